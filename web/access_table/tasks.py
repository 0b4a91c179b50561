"""Who gets which answer at the addresses of tasks and of their due dates."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CYCLE_DESK,
    IN_OFFICE,
    NOBODY,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    task_lines,
)

MOVERS: Final = CYCLE_DESK | ADMINISTRATORS
"""Who may open cycles and move due dates, of any task."""
_READ_TASK: Final = task_lines(
    own=Answer.YES, open_=Answer.YES, colleague=Answer.YES, next_step=Answer.YES, finished=Answer.YES
)
_KNOWN_TASKS: Final = (
    Thing.OWN_TASK, Thing.OPEN_TASK, Thing.COLLEAGUES_TASK, Thing.NEXT_STEP, Thing.FINISHED_TASK,
)  # fmt: skip
_FOREIGN_TASKS: Final = (Thing.OTHER_OFFICES_TASK, Thing.FAR_TASK)
_CLOCK: Final = (
    *(line(thing, IN_OFFICE, Answer.UNKNOWN) for thing in _KNOWN_TASKS),
    *(line(thing, MOVERS | AUDITORS, Answer.UNKNOWN) for thing in _FOREIGN_TASKS),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)
_CLOCK_ORDER: Final = (
    *(
        Line(thing, {Answer.CHECKED: MOVERS, Answer.FORBIDDEN: IN_OFFICE - MOVERS}, Answer.UNKNOWN)
        for thing in _KNOWN_TASKS
    ),
    *(Line(thing, {Answer.CHECKED: MOVERS, Answer.FORBIDDEN: AUDITORS}, Answer.UNKNOWN) for thing in _FOREIGN_TASKS),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)
_NOT_KEPT: Final = task_lines(
    own=Answer.CONFLICT,
    open_=Answer.CONFLICT,
    colleague=Answer.CONFLICT,
    next_step=Answer.CONFLICT,
    finished=Answer.CONFLICT,
)

# fmt: off
TASKS: Final[tuple[Route, ...]] = (
    Route("GET", "tasks.home", _l("The first page"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.inbox", _l("One's own lists of tasks"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.show", _l("Look at a task"), _READ_TASK),
    Route("GET", "clocks.show", _l("Until when a task is due, and what happened to that date"), _CLOCK),
    Route("POST", "clocks.order", _l("Extend a due date by order, or let it stand still"), _CLOCK_ORDER),
    Route("GET", "tasks.diagram", _l("The diagram of a task's process"), _READ_TASK),
    Route("GET", "tasks.enclosures", _l("Which files an edition lacks before it is sent on"), _READ_TASK),
    Route("GET", "tasks.due_sum", _l("Why a task is due that day"), _READ_TASK),
    Route("POST", "tasks.claim", _l("Take a task"), task_lines(
        own=Answer.YES, open_=Answer.YES, colleague=Answer.CONFLICT, next_step=Answer.FORBIDDEN,
        finished=Answer.CONFLICT,
    )),
    Route("POST", "tasks.release", _l("Give a task back to the group"), task_lines(
        own=Answer.YES, open_=Answer.CONFLICT, colleague=Answer.FORBIDDEN, next_step=Answer.FORBIDDEN,
        finished=Answer.CONFLICT, repair={Thing.COLLEAGUES_TASK: Answer.YES, Thing.NEXT_STEP: Answer.CONFLICT},
    )),
    Route("GET", "tasks.choose_colleague", _l("Choose a colleague for a task"), task_lines(
        own=Answer.YES, open_=Answer.YES, colleague=Answer.FORBIDDEN, next_step=Answer.FORBIDDEN,
        finished=Answer.CONFLICT, repair={Thing.COLLEAGUES_TASK: Answer.YES, Thing.NEXT_STEP: Answer.YES},
    )),
    Route("POST", "tasks.hand_over", _l("Hand a task over to a colleague"), task_lines(
        own=Answer.YES, open_=Answer.YES, colleague=Answer.FORBIDDEN, next_step=Answer.FORBIDDEN,
        finished=Answer.CONFLICT, repair={Thing.COLLEAGUES_TASK: Answer.YES, Thing.NEXT_STEP: Answer.CHECKED},
    )),
    Route("POST", "tasks.draft", _l("Keep what is typed into a task"), task_lines(
        own=Answer.YES, open_=Answer.FORBIDDEN, colleague=Answer.FORBIDDEN, next_step=Answer.FORBIDDEN,
        finished=Answer.YES,  # one's own: what was on its way when the task was sent is no conflict
    )),
    Route("POST", "tasks.complete", _l("Finish a task"), task_lines(
        own=Answer.YES, open_=Answer.YES, colleague=Answer.CONFLICT, next_step=Answer.FORBIDDEN,
        finished=Answer.CONFLICT,
    )),
    Route("POST", "plans.returns.attach", _l("Attach files to the data of one's own task"), _NOT_KEPT),
    Route("POST", "plans.returns.detach", _l("Take a file out of the data of one's own task"), _NOT_KEPT),
    Route("GET", "tasks.ask_take_back", _l("Ask whether a finished task can be taken back"), _READ_TASK),
    Route("POST", "tasks.take_back", _l("Take back what one has finished"), _NOT_KEPT),
    Route("POST", "tasks.unite", _l("Put the plans that wait for one's body into one task"), _NOT_KEPT),
    Route("GET", "tasks.ask_correction", _l("Ask whether what a body has recorded can be corrected"), _READ_TASK),
    Route("POST", "tasks.make_correction", _l("Correct what one's body has recorded, or take it back"), _NOT_KEPT),
)
# fmt: on

"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    NOT_KEPT_LINES,
    SIGNED_IN,
    Answer,
    Route,
    Thing,
    page_lines,
    task_lines,
    under,
)

_READ_TASK: Final = task_lines(
    own=Answer.YES, open_=Answer.YES, colleague=Answer.YES, next_step=Answer.YES, finished=Answer.YES
)

ROUTES: Final = under(
    "tasks",
    Route("GET", "tasks.home", _l("The first page"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.inbox", _l("One's own lists of tasks"), page_lines(SIGNED_IN)),
    Route("GET", "tasks.show", _l("Look at a task"), _READ_TASK),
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
    Route("GET", "tasks.ask_take_back", _l("Ask whether a finished task can be taken back"), _READ_TASK),
    Route("POST", "tasks.take_back", _l("Take back what one has finished"), NOT_KEPT_LINES),
    Route("POST", "tasks.unite", _l("Put the plans that wait for one's body into one task"), NOT_KEPT_LINES),
    Route("GET", "tasks.ask_correction", _l("Ask whether what a body has recorded can be corrected"), _READ_TASK),
    Route("POST", "tasks.make_correction", _l("Correct what one's body has recorded, or take it back"), NOT_KEPT_LINES),
)  # fmt: skip

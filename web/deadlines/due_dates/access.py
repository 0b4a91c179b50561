"""The access table entries for the page of a task's deadline."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    IN_OFFICE,
    MOVERS,
    NOBODY,
    Answer,
    Line,
    Route,
    Thing,
    line,
    under,
)

_KNOWN_TASKS: Final = (
    Thing.OWN_TASK,
    Thing.OPEN_TASK,
    Thing.COLLEAGUES_TASK,
    Thing.NEXT_STEP,
    Thing.FINISHED_TASK,
)
_FOREIGN_TASKS: Final = (Thing.OTHER_OFFICES_TASK, Thing.FAR_TASK)
_CLOCK: Final = (
    *(line(task_kind, IN_OFFICE, Answer.UNKNOWN) for task_kind in _KNOWN_TASKS),
    *(line(task_kind, MOVERS | AUDITORS, Answer.UNKNOWN) for task_kind in _FOREIGN_TASKS),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)
_CLOCK_ORDER: Final = (
    *(
        Line(task_kind, {Answer.CHECKED: MOVERS, Answer.FORBIDDEN: IN_OFFICE - MOVERS}, Answer.UNKNOWN)
        for task_kind in _KNOWN_TASKS
    ),
    *(
        Line(task_kind, {Answer.CHECKED: MOVERS, Answer.FORBIDDEN: AUDITORS}, Answer.UNKNOWN)
        for task_kind in _FOREIGN_TASKS
    ),
    line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
)

ROUTES: Final = under(
    "tasks",
    Route("GET", "clocks.show", _l("A task's due date and its history"), _CLOCK),
    Route("POST", "clocks.order", _l("Extend or pause a deadline by order"), _CLOCK_ORDER),
)

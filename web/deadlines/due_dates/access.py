"""Who gets which answer at the addresses of this room: its lines of the access table."""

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

ROUTES: Final = under(
    "tasks",
    Route("GET", "clocks.show", _l("A task's due date and its history"), _CLOCK),
    Route("POST", "clocks.order", _l("Extend or pause a deadline by order"), _CLOCK_ORDER),
)  # fmt: skip

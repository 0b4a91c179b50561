"""The access table entries for the page of a task's deadline.

Each rule names a kind of task, the response for some roles, and the response for everybody else. The response `UNKNOWN`
is 404, and `CHECKED` means that access is allowed and the input is then validated.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    DEADLINE_MANAGERS,
    IN_OFFICE,
    NOBODY,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    under_heading,
)

_KNOWN_TASKS: Final = (
    AccessTarget.OWN_TASK,
    AccessTarget.OPEN_TASK,
    AccessTarget.COLLEAGUES_TASK,
    AccessTarget.NEXT_STEP,
    AccessTarget.FINISHED_TASK,
)
_FOREIGN_TASKS: Final = (AccessTarget.OTHER_OFFICES_TASK, AccessTarget.FAR_TASK)
_VIEW_RULES: Final = (
    *(line(task_kind, IN_OFFICE, ExpectedResponse.UNKNOWN) for task_kind in _KNOWN_TASKS),
    *(line(task_kind, DEADLINE_MANAGERS | AUDITORS, ExpectedResponse.UNKNOWN) for task_kind in _FOREIGN_TASKS),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)
_ORDER_RULES: Final = (
    *(
        AccessLine(
            task_kind,
            {ExpectedResponse.CHECKED: DEADLINE_MANAGERS, ExpectedResponse.FORBIDDEN: IN_OFFICE - DEADLINE_MANAGERS},
            ExpectedResponse.UNKNOWN,
        )
        for task_kind in _KNOWN_TASKS
    ),
    *(
        AccessLine(
            task_kind,
            {ExpectedResponse.CHECKED: DEADLINE_MANAGERS, ExpectedResponse.FORBIDDEN: AUDITORS},
            ExpectedResponse.UNKNOWN,
        )
        for task_kind in _FOREIGN_TASKS
    ),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = under_heading(
    "tasks",
    Route("GET", "clocks.show", _l("A task's due date and its history"), _VIEW_RULES),
    Route("POST", "clocks.order", _l("Extend or pause a deadline by order"), _ORDER_RULES),
)

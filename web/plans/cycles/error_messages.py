"""The messages for the error codes of planning cycles."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "calendar_refused": _l("Every step needs its date. Fill in those that are missing."),
    "cycle_refused": _l(
        "A cycle can only be opened once, and new units can only join while it is in progress. Check its years, units"
        " and status."
    ),
    "cycle_outdated": _l(
        "This cycle uses an earlier version that does not support adding units. Ask an administrator to migrate it to"
        " the current one."
    ),
    "intake_open": _l(
        "An intake can only be reopened when it is closed and plans are missing. Check the current status."
    ),
    "date_followed": _l("This date change has already been acted on and cannot be undone. Reschedule it instead."),
}

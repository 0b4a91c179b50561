"""The messages for the error codes of due dates, escalation, holidays and analytics."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "analytics_filter_unknown": _l("This version, cycle, region or unit does not exist. Choose one from the list."),
    "holiday_refused": _l("A holiday needs a name and a date, and must not be a duplicate. Check both."),
    "year_unknown": _l("This year is not valid. Enter a year of the Buddhist era, such as 2570."),
    "unit_refused": _l("A period is counted in working days, calendar days, months or years. Choose one of these."),
    "ladder_refused": _l(
        "An escalation policy needs a name and a reason, and each level must notify someone or take an action. Check "
        "these."
    ),
    "clock_order_refused": _l(
        "A due date can only be changed by an issued order that applies to its current status. Check the order and "
        "the new date."
    ),
    "already_reminded": _l("A reminder has already been sent today. You can send another tomorrow."),
    "nobody_to_remind": _l(
        "Nobody is in this position or above it, so nobody can be reminded. Ask an administrator to fill it."
    ),
    "cause_refused": _l(
        "A cause can only be recorded for a late step. Choose one from the list, or describe another cause."
    ),
}

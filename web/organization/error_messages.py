"""The messages for the error codes of offices, positions, acting orders and accounts."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "own_work": _l("You cannot sign what you wrote. Reassign the task to someone else."),
    "period_refused": _l("The last day must not be before the first. Correct one of them."),
    "position_taken": _l("Somebody holds this position in that period. Choose other days, or end their term first."),
    "unknown_person": _l("This person is not in the register. Search for the name again."),
    "office_exists": _l("The province has an office of this name already. Use that one, or give another name."),
    "unknown_unit": _l("This unit is not in the register. Choose one from the list."),
    "office_refused": _l(
        "Only an open office of a province, with a name, can be used here. Check its name and whether it is closed."
    ),
    "unknown_role": _l("This unit has no such position. Choose one from the list."),
    "unknown_record": _l("This term, order or absence is not in the register. Reload the page, and choose again."),
    "order_refused": _l(
        "An acting order needs its number, and a person who may act in the position and is not in it yet. Check "
        "number, person and days."
    ),
    "absence_refused": _l(
        "An absence must not be in the past or overlap another, and the substitute must be available. Check both."
    ),
    "account_change_refused": _l("This change does not apply to the account any more. Open its page again."),
    "staffing_refused": _l("Only the head of the office or an administrator can fill this position. Ask one of them."),
    "substitutes_refused": _l(
        "Only roles of the same office or the one above it act for a role, each named once. Choose again."
    ),
}

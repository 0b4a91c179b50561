"""The messages for the error codes of the budget ledger."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "budget_changed": _l("Someone else changed this budget record in the meantime. Review it and save again."),
    "budget_entry_invalid": _l("An entry is missing, too long or out of range. Correct it and try again."),
    "budget_total_mismatch": _l("The lines do not add up to the document's total. Check the amounts."),
    "budget_shares_exceed_line": _l("The shares add up to more than the budget line. Reduce one of them."),
    "budget_funds_insufficient": _l("Not enough money is available. Reduce the amount or choose another source."),
    "budget_funds_in_use": _l("This money is reserved, moved, returned or lapsed. Withdraw or reverse that first."),
    "budget_letter_recorded": _l(
        "The totals already include a letter with this number, even if it was later withdrawn or renumbered. To "
        "change its amounts, open the latest allotment and choose “Correct this statement”. If this is a different "
        "letter, add its year in brackets after the number."
    ),
}

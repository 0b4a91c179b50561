"""The warnings and errors of the reader for the Comptroller General's spending report."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

_MESSAGES: Final[Mapping[str, LazyString]] = {
    "no_sheet": _l(
        "No visible sheet lists the provinces with columns for the budget after transfers, PO and payments."
    ),
    "unknown_sheet": _l("No visible sheet is named “%(text)s”."),
    "central": _l("It lists the money that central agencies allot to provinces, but not the provinces' own budgets."),
    "partial": _l("It covers only capital expenditure or carried-over money, not the whole budget of the year."),
    "sheets_differ": _l("These sheets have different figures for the same date: %(text)s."),
    "unit": _l("Row %(text)s repeats a unit, or its name and code do not identify the same unit."),
    "amount": _l("Cell %(text)s does not hold a valid amount."),
    "parts": _l("Cell %(text)s is not the sum of current and capital expenditure."),
    "total": _l("The rows do not add up to the total in cell %(text)s. Rows may have been changed or deleted."),
    "date": _l("The report's date is in the future or before its fiscal year."),
    "typed_date": _l("“%(text)s” is not a date. Type it like 3/7/2569."),
    "no_date": _l("The sheet does not state the date of its figures."),
    "several_dates": _l("The sheet gives several dates for its figures: %(text)s."),
    "missing_units": _l("The report has no row for: %(text)s."),
    "unknown_units": _l("These rows name no known province or cluster and were skipped: %(text)s."),
    "rounded": _l("The amounts are rounded to %(text)s baht. The original workbook has the exact amounts."),
    "odd_number": _l(
        "These cells are written unlike the other numbers in their column: %(text)s. "
        "Check whether their point or comma separates thousands or decimals."
    ),
    "no_split": _l("Columns of current or capital expenditure are missing, so that split is incomplete."),
    "no_total": _l("The sheet has no total row, so the sums could not be checked."),
    "no_scale": _l("The sheet states no unit of money. The amounts were read in units of %(text)s baht."),
    "several_sheets": _l("Several sheets list the provinces. Only the newest was read: %(text)s."),
}


def spending_message(code: object, text: object) -> str:
    """Return the sentence for a notice or a problem."""
    return str(_MESSAGES[str(code)]) % {"text": text}

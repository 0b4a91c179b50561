"""The messages for the error codes of monitoring."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "progress_report_incomplete": _l("A project has no valid answer. Open the report again and complete it."),
    "completion_check_incomplete": _l("A project has no valid answer. Open the report again and complete it."),
    "completion_check_not_open": _l("No check is open for that date. Change the date, or save without a result."),
    "signal_date_invalid": _l("Choose a date between tomorrow and one year from today."),
    "spending_target_invalid": _l("Enter a percentage from 0 to 100. Targets are cumulative, so they cannot fall."),
    "year_end_not_leftover": _l("Enter an amount for an activity whose contract or payment is already imported."),
    "year_end_spending_unknown": _l(
        "Some payments or commitments are unknown. Import them, or confirm that they count as zero."
    ),
    "year_end_amount_too_high": _l("These amounts exceed the unpaid budget or return committed money. Lower them."),
    "year_end_reason_required": _l("Give a reason for changing the suggested amounts."),
    "year_end_expired": _l("The carry-over has ended. Record its extension first, or enter 0."),
    "year_end_compensated": _l(
        "A later year compensates this lapse. Check the spending, or withdraw that request if it is pending."
    ),
}

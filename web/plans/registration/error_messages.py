"""The messages for the error codes of registering a plan that was approved earlier."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "registration_unit": _l("Choose a province or cluster that plans in this installation."),
    "registration_period": _l("Enter a period of four or five years, such as 2566-2570."),
    "registration_period_taken": _l(
        "The unit already has a plan for these years. Correct the period, or choose the registration that this one "
        "supersedes."
    ),
    "registration_future": _l("The approval date is in the future. Enter the date that the letter gives."),
    "registration_after_adoption": _l(
        "Only a plan approved before the unit started using this system can be registered. Correct the date, or "
        "record the approval in a planning cycle."
    ),
    "registration_dates_out_of_order": _l(
        "The approval must fall within the period or the three fiscal years before it. Correct the date or the period."
    ),
    "registration_letter": _l("Enter the number of the approval letter, in at most 200 characters."),
    "registration_letter_repeated": _l(
        "This letter is already registered. Correct its number, or choose the registration that this one supersedes."
    ),
    "registration_scan": _l("Attach a scan of the approval letter."),
    "registration_book": _l("Attach the plan book as a PDF or a text document."),
    "registration_supersedes": _l("Choose a registration that has not been superseded."),
    "registration_rows": _l(
        "Some rows have no name or are marked for removal. Complete or delete them, and attach the list again."
    ),
}

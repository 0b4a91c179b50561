"""The messages for the error codes of partnerships."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "partnership_changed": _l(
        "This partnership or offer has changed. Check its page, and open the form again from there."
    ),
    "partnership_record_missing": _l("Record or correct this on the partnership's page. The task follows by itself."),
    "partnership_entry_invalid": _l("This entry is missing or not valid. An agreement has 1 to 50 commitments."),
    "partnership_amount_invalid": _l("Enter a positive amount in baht, such as 250,000."),
    "partnership_proof_missing": _l("Name the document, attach it, or both."),
    "partnership_more_than_promised": _l("More would be delivered than promised. Correct the amount or the agreement."),
    "partnership_has_deliveries": _l(
        "Deliveries are recorded for this. Withdraw them first, or close the partnership."
    ),
    "partnership_too_many_offers": _l("Too many offers are waiting. Please contact the provincial office directly."),
}

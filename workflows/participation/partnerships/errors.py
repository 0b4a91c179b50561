"""The reasons for which a command on a partnership is refused."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class PartnershipNotFound(DomainError):
    """The record does not exist, or the person may not read it."""

    code = "partnership_not_found"
    status = HTTPStatus.NOT_FOUND


class AgreementExists(DomainError):
    """An agreement with the same title, partner and date of signature is already recorded."""

    code = "agreement_exists"
    user_message = N_(
        "An agreement with this title and partner is already recorded. "
        "Edit it from the list of partnerships, or change the title if this is another agreement."
    )


class PartnershipChanged(DomainError):
    """The record has changed, or is at another step."""

    code = "partnership_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This partnership or offer has changed. Check its page, and open the form again from there.")


class RecordMissing(DomainError):
    """This task ends when its record is saved on the partnership's page."""

    code = "partnership_record_missing"
    user_message = N_("Record or correct this on the partnership's page. The task follows by itself.")


class InvalidTerms(DomainError):
    """An entry is missing or is not one of the choices."""

    code = "partnership_entry_invalid"
    user_message = N_("This entry is missing or not valid. An agreement has 1 to 50 commitments.")


class InvalidAmount(DomainError):
    """The amount is not a positive number of baht."""

    code = "partnership_amount_invalid"
    user_message = N_("Enter a positive amount in baht, such as 250,000.")


class ProofMissing(DomainError):
    """The record has neither a document's reference nor a file."""

    code = "partnership_proof_missing"
    user_message = N_("Name the document, attach it, or both.")


class MoreThanPromised(DomainError):
    """The deliveries would exceed the promised amount."""

    code = "partnership_more_than_promised"
    user_message = N_("More would be delivered than promised. Correct the amount or the agreement.")


class HasDeliveries(DomainError):
    """Recorded deliveries depend on this commitment."""

    code = "partnership_has_deliveries"
    user_message = N_("Deliveries are recorded for this. Withdraw them first, or close the partnership.")


class TooManyOffers(DomainError):
    """Too many offers await a review."""

    code = "partnership_too_many_offers"
    user_message = N_("Too many offers are waiting. Please contact the provincial office directly.")

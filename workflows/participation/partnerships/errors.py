"""The reasons for which a command on a partnership is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class PartnershipNotFound(DomainError):
    """The record does not exist, or the person may not read it."""

    code = "partnership_not_found"


class PartnershipChanged(DomainError):
    """The record has changed, or is at another step."""

    code = "partnership_changed"


class RecordMissing(DomainError):
    """This task ends when its record is saved on the partnership's page."""

    code = "partnership_record_missing"


class InvalidTerms(DomainError):
    """An entry is missing or is not one of the choices."""

    code = "partnership_entry_invalid"


class InvalidAmount(DomainError):
    """The amount is not a positive number of baht."""

    code = "partnership_amount_invalid"


class ProofMissing(DomainError):
    """The record has neither a document's reference nor a file."""

    code = "partnership_proof_missing"


class MoreThanPromised(DomainError):
    """The deliveries would exceed the promised amount."""

    code = "partnership_more_than_promised"


class HasDeliveries(DomainError):
    """Recorded deliveries depend on this commitment."""

    code = "partnership_has_deliveries"


class TooManyOffers(DomainError):
    """Too many offers await a review."""

    code = "partnership_too_many_offers"

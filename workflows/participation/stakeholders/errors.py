"""The reasons for which the stakeholder register refuses a command."""

from __future__ import annotations

from workflows.core.errors import DomainError


class InvalidStakeholder(DomainError):
    """A value is empty, too long or unknown. The fact `field` names it."""

    code = "stakeholder_invalid"


class StakeholderExists(DomainError):
    """The register already has an organisation with this name. The fact `name` is its registered spelling."""

    code = "stakeholder_exists"


class StakeholderChanged(DomainError):
    """Someone else changed the entry in the meantime."""

    code = "stakeholder_changed"


class OfficeManaged(DomainError):
    """Only the head of the provincial office may rename or reopen this office."""

    code = "stakeholder_office_managed"


class InviteesFixed(DomainError):
    """The invitation is already submitted for signature or sent."""

    code = "invitees_fixed"


class MergeRefused(DomainError):
    """The two entries are the same, lie in different provinces, or the one that stays cannot take over the work."""

    code = "stakeholder_merge_refused"

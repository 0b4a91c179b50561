"""The reasons for which the stakeholder register refuses a command."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class InvalidStakeholder(DomainError):
    """A value is empty, too long or unknown. The fact `field` names it."""

    code = "stakeholder_invalid"
    user_message = N_("This entry is missing, too long or not valid. Correct it and save again.")


class InvalidStakeholderEmail(InvalidStakeholder):
    """An email address cannot be used."""

    code = "stakeholder_email_invalid"
    user_message = N_("Enter an email address such as office@example.go.th, or several with commas.")


class StakeholderExists(DomainError):
    """The register already has an organisation with this name. The fact `name` is its registered spelling."""

    code = "stakeholder_exists"
    user_message = N_("This organisation is already registered. For a namesake, add its district to the name.")


class StakeholderChanged(DomainError):
    """Someone else changed the entry in the meantime."""

    code = "stakeholder_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("This was changed in the meantime. Review it and save again.")


class OfficeManaged(DomainError):
    """Only the head of the provincial office may rename or reopen this office."""

    code = "stakeholder_office_managed"
    user_message = N_("Ask the head of the provincial office to rename or reopen this office.")


class InviteesFixed(DomainError):
    """The invitation is already submitted for signature or sent."""

    code = "invitees_fixed"
    status = HTTPStatus.CONFLICT
    user_message = N_("The invitees can be chosen only while the meeting is being planned. Check the plan's status.")


class MergeRefused(DomainError):
    """The two entries are the same, lie in different provinces, or the one that stays cannot take over the work."""

    code = "stakeholder_merge_refused"
    user_message = N_(
        "Choose another entry of the same province. Only a public body can take over data or commitments."
    )

"""The reasons for which a command on an invitation is refused."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class MeetingClosed(DomainError):
    """The minutes are recorded, or the consultation has ended."""

    code = "invitation_meeting_closed"
    status = HTTPStatus.CONFLICT
    user_message = N_(
        "This meeting is recorded or has ended. To correct its attendance, withdraw the completed task for the minutes."
    )


class ConsultationPaused(DomainError):
    """Expected a consultation that can give a new office its task, but it is paused or has ended."""

    code = "invitation_consultation_paused"
    status = HTTPStatus.CONFLICT
    user_message = N_("This work has ended or is paused, so it cannot continue. Check the current status.")


class InvalidEntry(DomainError):
    """A name is missing or too long, or a choice is unknown. The fact `field` names it."""

    code = "invitation_entry_invalid"
    user_message = N_("This entry is missing or too long. Fill it in, with at most 300 characters.")


class InvalidEmail(DomainError):
    """The text is not exactly one email address."""

    code = "invitation_email_invalid"
    user_message = N_("Enter an email address such as office@example.go.th, or several with commas.")


class NoRepresentativeCheckedIn(DomainError):
    """Expected an invitee who is checked in through a representative."""

    code = "invitation_no_representative_checked_in"
    user_message = N_("No representative of this invitee is checked in. Check the representative in first.")


class AlreadyCheckedIn(DomainError):
    """Somebody without an invitation was checked in under this name, for another sector."""

    code = "walk_in_exists"
    user_message = N_(
        "This name is already checked in, with another sector. "
        "Undo that check-in first, or add the office to the name if this is somebody else."
    )


class AlreadyInvited(DomainError):
    """An invitee has this name."""

    code = "invitation_exists"
    user_message = N_("An invitee already has this name. Search for the name instead.")


class TooManyComments(DomainError):
    """The invitee has sent as many comments as one link allows."""

    code = "invitation_comments_limit"
    user_message = N_("One link takes up to 50 comments. Send further ones to the organisers.")


class InvalidNumbers(DomainError):
    """The text is not a list of the printed list's numbers and ranges."""

    code = "invitation_numbers_invalid"
    user_message = N_("These are not all numbers on the list. Enter them like this: 1-40, 43, 45.")

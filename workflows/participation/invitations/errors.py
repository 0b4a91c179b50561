"""The reasons for which a command on an invitation is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class MeetingClosed(DomainError):
    """The minutes are recorded, or the consultation has ended."""

    code = "invitation_meeting_closed"


class InvalidEntry(DomainError):
    """A name is missing or too long, or a choice is unknown. The fact `field` names it."""

    code = "invitation_entry_invalid"


class InvalidEmail(DomainError):
    """The text is not exactly one email address."""

    code = "invitation_email_invalid"


class AlreadyInvited(DomainError):
    """An invitee has this name."""

    code = "invitation_exists"


class TooManyComments(DomainError):
    """The invitee has sent as many comments as one link allows."""

    code = "invitation_comments_limit"


class InvalidNumbers(DomainError):
    """The text is not a list of the printed list's numbers and ranges."""

    code = "invitation_numbers_invalid"

"""The errors of reminders and delay causes on the deadline board."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class DeadlineNotFound(DomainError):
    """Expected an active due date that the user may see, but there is none.

    The deadline is not running, or the user may not see it.
    """

    code = "deadline_not_found"
    status = HTTPStatus.NOT_FOUND


class AlreadyReminded(DomainError):
    """Expected a due date of which nobody was reminded today, but somebody was."""

    code = "already_reminded"
    user_message = N_("A reminder has already been sent today. You can send another tomorrow.")


class NobodyToRemind(DomainError):
    """Expected an owner, but the position is held by nobody and none is above it."""

    code = "nobody_to_remind"
    user_message = N_(
        "Nobody is in this position or above it, so nobody can be reminded. Ask an administrator to fill it."
    )


class CauseRefused(DomainError):
    """Expected a late step and one of the known causes, with a note if the cause is "other"."""

    code = "cause_refused"
    fields = ("cause",)
    user_message = N_(
        "A cause can only be recorded for a late step. Choose one from the list, or describe another cause."
    )

"""The errors of correction notes."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class OriginalNotFound(DomainError):
    """Expected a finished record that the actor's position has made, but there is none.

    The record does not exist, or another position made it.
    """

    code = "original_not_found"
    status = HTTPStatus.NOT_FOUND


class ApprovalIsOpen(DomainError):
    """Expected a record that nobody is approving, but an approval of this request is open."""

    code = "approval_is_open"
    status = HTTPStatus.CONFLICT
    user_message = N_("This request is being approved. To change it, ask to have it back.")

"""The errors of correction notes."""

from __future__ import annotations

from http import HTTPStatus

from workflows.core.errors import DomainError


class OriginalNotFound(DomainError):
    """Expected a finished record that the actor's position has made, but there is none.

    The record does not exist, or another position made it.
    """

    code = "original_not_found"
    status = HTTPStatus.NOT_FOUND

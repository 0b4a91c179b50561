"""Defines the base class of domain errors, which explain why an action was rejected."""

from __future__ import annotations

from typing import ClassVar


class DomainError(Exception):
    """The domain rejected the action; nothing has changed.

    A business rule refused the action, and nothing was changed.
    """

    code: ClassVar[str] = "domain_error"

    def __init__(self, message: str | None = None, **facts: object) -> None:
        self.message = message or (type(self).__doc__ or "").strip().splitlines()[0]
        self.facts = facts
        super().__init__(self.message)


class ValueRefused(DomainError):
    """Expected a value of the planning domain, but got something else."""

    code = "value_refused"

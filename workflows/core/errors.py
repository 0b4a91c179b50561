"""Defines the base class of domain errors, which explain why an action was rejected."""

from __future__ import annotations

from typing import ClassVar


def N_(text: str) -> str:  # noqa: N802 - the conventional name in gettext
    """Return the text unchanged. Message extraction finds it, and `web` translates it when it is shown."""
    return text


class DomainError(Exception):
    """The domain rejected the action; nothing has changed.

    A business rule refused the action, and nothing was changed.
    """

    code: ClassVar[str] = "domain_error"
    user_message: ClassVar[str] = ""
    """Tells the user what is wrong and what to do. Mark it with `N_`, so that pages can translate it."""

    def __init__(self, message: str | None = None, **facts: object) -> None:
        self.message = message or (type(self).__doc__ or "").strip().splitlines()[0]
        self.facts = facts
        super().__init__(self.message)


class ValueRefused(DomainError):
    """Expected a value of the planning domain, but got something else."""

    code = "value_refused"
    user_message = N_(
        "An answer has the wrong type for this step. Check dates, numbers and the outcome, or tell the administrator."
    )

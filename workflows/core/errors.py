"""Defines the base class of domain errors, which explain why an action was rejected."""

from __future__ import annotations

from http import HTTPStatus
from typing import ClassVar, Final


def N_(text: str) -> str:  # noqa: N802 - the conventional name in gettext
    """Return the text unchanged. Message extraction finds it, and `web` translates it when it is shown."""
    return text


CHANGED_MEANWHILE: Final = N_(
    "Someone else changed this after you opened it. Check the current status and decide again."
)
REASON_FIELDS: Final = ("comment", "answers", "outcomes", "reason", "note")
"""The keys under which forms ask for a reason."""


class DomainError(Exception):
    """The domain rejected the action; nothing has changed."""

    code: ClassVar[str] = "domain_error"
    status: ClassVar[HTTPStatus] = HTTPStatus.UNPROCESSABLE_ENTITY
    """The status of a response that reports the error. `CONFLICT` means that the data or its state has changed."""
    fields: ClassVar[tuple[str, ...]] = ()
    """The keys of the form fields in which the user can fix the error. The first one that a form has shows it."""
    user_message: ClassVar[str] = ""
    """Tells the user what is wrong and what to do. Mark it with `N_`, so that pages can translate it."""

    def __init__(self, message: str | None = None, **facts: object) -> None:
        self.message = message or (type(self).__doc__ or "").strip().splitlines()[0]
        self.facts = facts
        super().__init__(self.message)

    @property
    def field_keys(self) -> tuple[str, ...]:
        """The keys of the fields that may show this error. One that was raised with `field` names that one first."""
        field = self.facts.get("field")
        return (field, *self.fields) if isinstance(field, str) else self.fields


def ensure_possible(refusal: Exception | None) -> None:
    """Raise the result of a `why_not_…` function, unless it is None."""
    if refusal is not None:
        raise refusal


class ValueRefused(DomainError):
    """Expected a value of the planning domain, but got something else."""

    code = "value_refused"
    user_message = N_(
        "An answer has the wrong type for this step. Check dates, numbers and the outcome, or tell the administrator."
    )


class NothingToChange(DomainError):
    """Expected a change for a reason or a source to explain, but the stored values are the same."""

    code = "nothing_to_change"
    fields = ("reason", "note", "source")
    user_message = N_(
        "This text is saved only with a change, and the stored values are already the same. Make the change, or leave "
        "this page."
    )

"""Converts the web forms that earlier releases stored as requests into commands."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, TypeAlias

from workflows.organization.approvals.commands import ChangeCommand
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.models import ChangeRequest

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class StoredForm:
    """The endpoint to which a form was sent, the arguments in its URL, and its fields."""

    endpoint: str
    arguments: Mapping[str, Any]
    form: Mapping[str, Sequence[str]]
    summary: str = ""  # what the approver was shown

    @property
    def fields(self) -> dict[str, str]:
        """The first value of each field."""
        return {name: self.first(name) for name in self.form}

    def number(self, name: str) -> int:
        """Return a field as a whole number, or 0."""
        return int(value) if (value := self.first(name)).isdecimal() else 0

    def first(self, name: str) -> str:
        """Return the first value of a field, or an empty string."""
        return next(iter(self.form.get(name, ())), "")


Converter: TypeAlias = Callable[["UnitOfWork", StoredForm], ChangeCommand[Any]]
CONVERTERS: Final[dict[str, Converter]] = {}


def converts(*endpoints: str) -> Callable[[Converter], Converter]:
    """Register a function that reads the stored forms of these endpoints."""

    def register(converter: Converter) -> Converter:
        CONVERTERS.update(dict.fromkeys(endpoints, converter))
        return converter

    return register


def convert_stored_form(uow: UnitOfWork, request: ChangeRequest) -> ChangeCommand[Any]:
    """Return the command that a stored form asks for. Raises a `DomainError` if the form is no longer valid."""
    endpoint, arguments, form = json.loads(request.payload)
    stored_form = StoredForm(endpoint, arguments, form, request.says)
    if stored_form.endpoint not in CONVERTERS:
        raise RequestOutdated(request_id=request.id)
    return CONVERTERS[stored_form.endpoint](uow, stored_form)

"""The base of the edit forms for offices and people, and the messages that name who changed a value."""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Mapping
from typing import TypeVar

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.record_forms import EditForm, conflict_message
from saanphaen.web.core.record_forms.versions import Conflict, RemovedRow
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile, comparable_text

Record = TypeVar("Record")


class RegisterEditForm(EditForm[Record], ABC):
    """An edit form for the register of offices and people, whose messages name who changed a field.

    `shown` holds the values that the user saw. A command that waits for approval keeps them, to notice later changes.
    """

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"

    def __init__(self, record: Record, initial: Mapping[str, object] | None = None, *, instance: object = "") -> None:
        super().__init__(record, initial, instance=instance)
        self.shown: Mapping[str, str] = {}

    @abstractmethod
    def lock_record(self, uow: UnitOfWork) -> Record:
        """Lock the record and return its present state."""

    @abstractmethod
    def changed_by(self, read: Reading, key: str, /) -> str | None:
        """Return the id of the person who last changed a field."""

    def author_of(self, key: str) -> str:
        """Return the name of the person who last changed a field."""
        with current_or_new_reading() as read:
            return _name_of(read, self.changed_by(read, key))

    @override
    def lock(self, uow: UnitOfWork) -> Record:
        lock_administration(uow.session)  # Staffing commands take this lock before any other.
        record = self.lock_record(uow)
        self.shown = {key: comparable_text(value) for key, value in self.values_of(record).items()}
        return record

    @override
    def _show_conflict(self, conflict: Conflict | RemovedRow) -> None:
        value = self.fields[conflict.key].in_words(conflict.stored)
        self.add_error(conflict.key, conflict_message(value, self.author_of(conflict.key)))


def changed_since_request(error: ChangedMeanwhile) -> str:
    """Return a message for an approver about who has changed which value since the request was made."""
    with current_or_new_reading() as read:
        authors = _authors(read, error)
    return " ".join(
        _(
            "Since this was requested, %(who)s has changed it to “%(value)s”.",
            who=authors[key],
            value=_format_value(value),
        )
        for key, value in error.changed_values.items()
    )


def _authors(read: Reading, error: ChangedMeanwhile) -> dict[str, str]:
    return {key: _name_of(read, person) for key, person in error.authors.items()}


def _name_of(read: Reading, person: str | None) -> str:
    return directory().names_of(read.session, [person] if person else []).get(person or "", str(_("Somebody else")))


def _format_value(value: object) -> str:
    if isinstance(value, dt.date):
        return long_date(value)
    if isinstance(value, bool):
        return str(_("yes") if value else _("no"))
    return str(value or "–")

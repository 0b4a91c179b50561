"""Identifies the person whose data is exported or anonymised, with every name and address that they have had."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.web.administration.privacy.tables import table
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.organization.models import Person, RegisterCorrection
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX

REMARK: Final = re.compile(r"\s*\([^()]*\)\s*$")  # the end of นายสมชาย ใจดี (รักษาการ)
MIN_NAME_LENGTH: Final = 5
IDENTIFYING_COLUMNS: Final = ("name", "email")
"""The columns of the register whose corrections hold a person's former names and addresses."""
ADDRESS: Final = re.compile(r"(?<![\w.+%-])\w[\w.+%'-]*@[\w-]+(?:\.[\w-]+)+", re.ASCII)  # somchai.j@nan.go.th
ERASED_ID: Final = re.compile(re.escape(ANONYMISED_NAME_PREFIX) + r"[0-9A-F]{8}\]")
"""Matches the reference that replaces an anonymised name. Its number is random and cannot be traced."""


class PersonUnknown(DomainError):
    """Expected a person of the organisation, but there is none with this id.

    The person is not in the staff register.
    """

    code = "person_not_found"
    status = HTTPStatus.NOT_FOUND


@dataclass(frozen=True, slots=True)
class DataSubject:
    """A data subject and the names and email addresses to search for, longest first.

    `id` is empty for somebody who is not in the staff register and is only mentioned in texts.
    """

    id: str
    name: str
    names: tuple[str, ...]
    addresses: tuple[str, ...] = ()

    @property
    def is_erased(self) -> bool:
        """Whether the person has already been anonymised."""
        return ERASED_ID.fullmatch(self.name) is not None


def find_subject(session: Session, person_id: str, *, other_names: Sequence[str] = ()) -> DataSubject:
    """Return a person with all their present and former names and addresses, and `other_names`.

    Raises:
        PersonUnknown: There is no person with this ID.
    """
    person = session.get(Person, person_id)
    if person is None:
        raise PersonUnknown(
            f"Expected a person of the organisation, but {person_id!r} was not found.", person=person_id
        )
    corrections = select(RegisterCorrection.before).filter_by(person_id=person_id)
    contacts = [
        contact for query in contact_queries() for contact in session.scalars(query.where(Person.id == person_id))
    ]
    spellings = [
        person.name,
        person.email or "",
        *other_names,
        *session.scalars(corrections.where(RegisterCorrection.what.in_(IDENTIFYING_COLUMNS))),
        *(contact for contact in contacts if contact and ADDRESS.fullmatch(contact)),
    ]
    return _subject(person.id, person.name, spellings)


def contact_queries() -> list[Select[str, str]]:
    """Return the queries for what people sign in with or are notified at, each with the person's present name."""
    accounts, identities, channels = (table(name).c for name in ("web_account", "web_identity", "note_address"))
    has_account = accounts.person_id == Person.id
    return [
        select(accounts.login, Person.name).where(has_account),
        select(identities.shown, Person.name).where(has_account, identities.account_id == accounts.id),
        select(channels.address, Person.name).where(channels.person_id == Person.id),
    ]


def named_subject(name: str, *, other_names: Sequence[str] = ()) -> DataSubject:
    """Return a subject who is not in the staff register, such as a speaker or guest at a consultation."""
    return _subject("", name.strip(), [name, *other_names])


def bare_name(name: str) -> str:
    """Return a name without its titles and without a remark in brackets, with single spaces."""
    return " ".join(split_title(REMARK.sub("", name))[1].split())


def _subject(person_id: str, name: str, spellings: Iterable[str]) -> DataSubject:
    texts = {" ".join(text.split()) for text in spellings if not ERASED_ID.search(text)}
    addresses = {text for text in texts if ADDRESS.fullmatch(text)}
    names = texts - addresses
    # A single word without its title could be an ordinary word.
    names |= {bare for bare in map(bare_name, names) if " " in bare}
    long_enough = {text for text in names if len(text) >= MIN_NAME_LENGTH}
    return DataSubject(person_id, name, _longest_first(long_enough), _longest_first(set(map(str.lower, addresses))))


def _longest_first(texts: set[str]) -> tuple[str, ...]:
    return tuple(sorted(texts, key=lambda text: (-len(text), text)))

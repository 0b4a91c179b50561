"""Identifies the person whose data is exported or anonymised, and the spellings of their name."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.corrections import ANONYMISED_NAME_PREFIX, corrections_of

_TITLES: Final = re.compile(
    r"^(?:นางสาว|นาย|นาง|น\.ส\.|ดร\.|ผศ\.|รศ\.|ศ\.|ว่าที่ร้อยตรี|ว่าที่ ร\.ต\.|ร้อยตรี|ร้อยโท|ร้อยเอก"
    r"|พันตรี|พันโท|พันเอก|พล\S*|ม\.ล\.|ม\.ร\.ว\.|Mr\.?|Mrs\.?|Ms\.?)\s*"
)
_REMARK: Final = re.compile(r"\s*\([^()]*\)\s*$")
MIN_NAME_LENGTH: Final = 5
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
    """A data subject and the names to search for, longest first.

    `id` is empty for somebody who is not in the staff register and is only mentioned in texts.
    """

    id: str
    name: str
    names: tuple[str, ...]

    @property
    def is_erased(self) -> bool:
        """Whether the person has already been anonymised."""
        return ERASED_ID.fullmatch(self.name) is not None


def find_subject(session: Session, person_id: str, *, other_names: Sequence[str] = ()) -> DataSubject:
    """Return a person with their registered name, that name without a title, former names and `other_names`.

    Raises:
        PersonUnknown: There is no person with this ID.
    """
    person = session.get(Person, person_id)
    if person is None:
        raise PersonUnknown(
            f"Expected a person of the organisation, but {person_id!r} was not found.", person=person_id
        )
    earlier = [row.before for row in corrections_of(session, person) if row.what == "name"]
    return DataSubject(person.id, person.name, _name_variants(person.name, [*other_names, *earlier]))


def named_subject(name: str, *, other_names: Sequence[str] = ()) -> DataSubject:
    """Return a subject who is not in the staff register, such as a speaker or guest at a consultation."""
    return DataSubject("", name.strip(), _name_variants(name.strip(), other_names))


def _name_variants(name: str, other_names: Sequence[str]) -> tuple[str, ...]:
    if ERASED_ID.fullmatch(name):
        return ()
    variants = {name, *(other.strip() for other in other_names)}
    for full_name in (name, _REMARK.sub("", name)):
        without_title = _TITLES.sub("", full_name).strip()
        if " " in without_title:  # A single word could be somebody else's name, or an ordinary word.
            variants |= {full_name, without_title}
    return tuple(
        sorted(
            (variant for variant in variants if len(variant) >= MIN_NAME_LENGTH),
            key=lambda variant: (-len(variant), variant),
        )
    )

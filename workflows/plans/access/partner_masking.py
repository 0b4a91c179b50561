"""Masks text for partners, hiding personal numbers and the names recorded at a plan's meetings.

A partner is an outside office that contributes to a plan or is consulted on it.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import fields, is_dataclass, replace
from typing import Any, Final, TypeVar, cast

from sqlalchemy import select, union
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.names.name_titles import FORMS_OF_ADDRESS, split_title
from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT, mask_around
from saanphaen.workflows.core.personal_data.patterns import NO_PERSON, WORD_ENDS
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.models import Attendance, Consultation, Invitation, Opinion, PlanStep
from saanphaen.workflows.plans.states import StepState

_MIN_UNTITLED_NAME_LENGTH: Final = 4  # shorter names also occur inside other words
_MAX_NAMES: Final = 5000
_FORM_OF_ADDRESS: Final = re.compile(rf"(?:(?:{FORMS_OF_ADDRESS}){WORD_ENDS}\s*)+")
_PLACE_OR_TRADE: Final = re.compile(r"หมู่|ม\.|ตำบล|บ้าน|ค้า")  # turns a title into the name of an office or a trade
_FREE_TEXT_FIELDS: Final = frozenset(
    {
        "comment",
        "reason",
        "note",
        "remarks",
        "correction",
        "proof",
        "text",
        "on_what",
        "outside_words",
        "passed_to",
        "summary",
        "needs",
        "source",
        "projects",
        "legal_basis",
        "survey",
        "duplicates",
        "consolidation",
        "cause_note",
        "sent_back",
    }
)
"""The names of the fields that hold text typed by users, in all views of a plan."""
_View = TypeVar("_View")


class PartnerMask:
    """Finds and masks personal numbers, and any of the given names that belong to people."""

    def __init__(self, names: Iterable[str]) -> None:
        self._profile = replace(PLAN_TEXT, known_names=compile_name_pattern(names))

    def find_personal_data(self, text: str) -> list[str]:
        """Return the pieces of a text that would be masked."""
        return list(dict.fromkeys(piece for piece, kind in self._profile.split_by_data_kind(text) if kind))

    def mask_text(self, text: str) -> str:
        """Return the text with a placeholder for each name and personal number."""
        return self._profile.mask(text)

    def mask_view(self, view: _View) -> _View:
        """Return a view with its free text masked at any depth. Parts without free text are not copied."""
        return cast("_View", self._mask_value(view, ""))

    def _mask_value(self, value: Any, field_name: object, office_phones: Collection[str] = ()) -> Any:
        if isinstance(value, str):
            is_free_text = value and field_name in _FREE_TEXT_FIELDS
            return mask_around(value, office_phones, self.mask_text) if is_free_text else value
        if type(value) in {tuple, list}:
            masked_elements = [self._mask_value(element, field_name) for element in value]
            return (
                value
                if all(new is old for new, old in zip(masked_elements, value, strict=True))
                else type(value)(masked_elements)
            )
        if isinstance(value, dict):
            changed = self._mask_fields(value.items())
            return value | changed if changed else value
        if is_dataclass(value) and not isinstance(value, type):
            changed = self._mask_fields(
                ((field.name, getattr(value, field.name)) for field in fields(value) if field.init),
                # The view of an answer lists the numbers that a planner has confirmed as an office's.
                getattr(value, "office_phones", ()),
            )
            return replace(value, **changed) if changed else value
        return value

    def _mask_fields(
        self, field_values: Iterable[tuple[str, object]], office_phones: Collection[str] = ()
    ) -> dict[str, Any]:
        """Mask each field, and return only the fields that masking replaced."""
        return {
            name: new for name, old in field_values if (new := self._mask_value(old, name, office_phones)) is not old
        }


def compile_name_pattern(names: Iterable[str]) -> re.Pattern[str] | None:
    """Return a pattern for the usual spellings of these people's names, or None if none of them is a person."""
    spellings = sorted(
        {spelling for name in names for spelling in _spellings(name)}, key=lambda spelling: (-len(spelling), spelling)
    )
    pattern = rf"(?:(?:{FORMS_OF_ADDRESS})\s*){{0,2}}(?:{'|'.join(spellings)}){WORD_ENDS}"
    return re.compile(pattern, re.IGNORECASE) if spellings else None


def names_on_record(session: Session, document_id: int) -> list[str]:
    """Return the names of a plan's invitees, attendees, speakers and authors of offices' opinions.

    The names of offices that have an inbox are excluded.
    """
    rounds = select(Consultation.id).where(Consultation.document_id == document_id)
    invited = select(Invitation.name).where(Invitation.consultation_id.in_(rounds))
    offices = invited.where(Invitation.unit.is_not(None))
    attendees = select(Attendance.name).where(Attendance.consultation_id.in_(rounds), Attendance.name.not_in(offices))
    speakers = select(Opinion.speaker).where(Opinion.consultation_id.in_(rounds), Opinion.speaker.not_in(offices))
    # `GIVE_OPINION_STEP` holds the IDs of the process and the step in which an office writes its opinion.
    completed_opinion_step = (
        PlanStep.process_id == GIVE_OPINION_STEP[0],
        PlanStep.element_id == GIVE_OPINION_STEP[1],
        PlanStep.state == StepState.DONE,
    )
    authors = (
        select(Person.name)
        .join(PlanStep, PlanStep.actor == Person.id)
        .where(PlanStep.document_id == document_id, *completed_opinion_step)
    )
    return list(
        session.scalars(union(invited.where(Invitation.unit.is_(None)), attendees, speakers, authors).limit(_MAX_NAMES))
    )


@once_per_reading
def load_partner_mask(session: Session, document_id: int) -> PartnerMask:
    """Return the mask that is applied to a plan's texts when partners read them."""
    return PartnerMask(names_on_record(session, document_id))


def _spellings(name: str) -> Iterator[str]:
    """Yield patterns for each person in a recorded name: the full name, and a title with the first name."""
    for part in re.split(r"[()\[\],;/]|\sและ", tidy(name)):
        words = [word for word in part.split() if any(character.isalpha() for character in word)]
        for start in range(len(words)):
            candidate = " ".join(words[start:])
            title, rest = split_title(candidate)
            is_first = start == 0 and tidy(name).startswith(words[0])
            if form_of_address := _FORM_OF_ADDRESS.match(rest):
                yield from _spellings_after_informal_title(rest[form_of_address.end() :], is_first=is_first)
            if title is None and (not is_first or NO_PERSON.match(rest)):
                continue
            first_name, *surnames = map(re.escape, rest.split()[:2])
            if len(rest) >= _MIN_UNTITLED_NAME_LENGTH and (surnames or title is None):
                yield r"\s*".join([first_name, *surnames])
            if len(first_name) > 1:
                recorded_titles = [re.escape(candidate.removesuffix(rest).strip())] if title else []
                yield rf"(?:{'|'.join([*recorded_titles, FORMS_OF_ADDRESS])})\s*{first_name}" + "".join(
                    rf"(?:\s*{surname})?" for surname in surnames
                )


def _spellings_after_informal_title(rest: str, *, is_first: bool) -> Iterator[str]:
    """Yield patterns for the name after an informal title. An office such as ผู้ใหญ่บ้านหมู่ 3 yields none."""
    if rest and not NO_PERSON.match(rest) and not _PLACE_OR_TRADE.match(rest) and (is_first or " " in rest):
        # The formal title "Mr" is added so that the rest is recognised as a person's name.
        yield from _spellings(rest if split_title(rest)[0] else f"นาย{rest}")

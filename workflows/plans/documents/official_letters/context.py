"""A task with one of its letters, and the words that all letters have for bodies, days and what is unknown."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from engine import Actor, Task
from workflows.core.form_values import number, text
from workflows.organization.bodies import Body, Outcome
from workflows.organization.positions.corrections import called
from workflows.organization.positions.signature_blocks import posts_of
from workflows.plans.consultation import consultations
from workflows.plans.documents.rendering.letter_kinds import ENCLOSURES, LetterKind, Said
from workflows.plans.documents.rendering.style import Digits, Style
from workflows.plans.editions.required_files import INVITING, SIGNINGS
from workflows.plans.editions.task_edition import editions_before, sent_until
from workflows.plans.models import Decision, Document
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.states import NATIONAL, Level

if TYPE_CHECKING:
    from engine import UnitOfWork

BLANK: Final = "." * 20
"""Stands for what is not known yet, or is written in by hand."""
PLAIN: Final = Style(digits=Digits.ARABIC)
BODIES: Final[Mapping[str, str]] = {
    Body.PROVINCE_COMMITTEE: "คณะกรรมการบริหารงานจังหวัดแบบบูรณาการ",
    Body.CLUSTER_COMMITTEE: "คณะกรรมการบริหารงานกลุ่มจังหวัดแบบบูรณาการ",
    Body.CENTRAL_TEAM: "ทีมบูรณาการกลาง",
    Body.REGIONAL_SUBCOMMITTEE: "คณะอนุกรรมการประจำภาค",
    Body.POLICY_COMMITTEE: "คณะกรรมการนโยบายการบริหารงานเชิงพื้นที่แบบบูรณาการ",
    Body.CABINET: "คณะรัฐมนตรี",
}
WORDS: Final[Mapping[str, str]] = {
    Outcome.APPROVE: "เห็นชอบ", Outcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต", Outcome.AGREE: "เห็นชอบ",
    Outcome.AGREE_IN_PRINCIPLE: "เห็นชอบในหลักการ", Outcome.NOTE: "รับทราบ", Outcome.RETURN: "ส่งกลับแก้ไข",
    Outcome.DEFER: "เลื่อนการพิจารณา", Outcome.REVISE: "ทบทวนแผน", Outcome.NO_CHANGE: "ไม่ทบทวนแผน",
    Outcome.DISAGREE: "ไม่เห็นชอบ", Outcome.REJECT: "ไม่เห็นชอบ",
    "accepted": "รับ", "partly": "รับบางส่วน", "declined": "ไม่รับ", "answered": "ชี้แจงแล้ว", "carried": "ยกไปฉบับถัดไป",
    "passed_on": "ส่งต่อ", "noted": "รับทราบ",
}  # fmt: skip
_WEEKDAYS: Final = ("จันทร์", "อังคาร", "พุธ", "พฤหัสบดี", "ศุกร์", "เสาร์", "อาทิตย์")


@dataclass(frozen=True, slots=True, kw_only=True)
class Occasion:
    """A task with one of its letters; of an open task that is a draft, from what is typed so far."""

    kind: LetterKind
    document: Document
    task: Task
    given: Mapping[str, object]
    by: Actor | None  # who has finished it, or would
    at: dt.datetime
    mark: str = ""  # which completion, and which correction of its decision; a draft has none
    decision: Decision | None = None
    is_numbered_later: bool = False

    @property
    def number(self) -> str:
        """The letter's number as it was typed."""
        return text(self.given, "document_number")

    @property
    def is_signed_online(self) -> bool:
        """Whether its signer completed the task in the system."""
        return not self.is_draft and self.by is not None and self.task.element_id in {INVITING, *SIGNINGS}

    @property
    def takes_seal(self) -> bool:
        """Whether its PDF gets the office seal."""
        return self.is_signed_online and self.kind not in ENCLOSURES

    @property
    def takes_number(self) -> bool:
        """Whether the registry's number can be entered or corrected. A number that was signed cannot change."""
        is_letter = self.kind in {LetterKind.INVITATION, LetterKind.SUBMISSION, LetterKind.UNCHANGED}
        return is_letter and self.is_signed_online and (self.is_numbered_later or not self.number)

    @property
    def is_draft(self) -> bool:
        """Whether its task is still open."""
        return not self.mark

    @property
    def is_national(self) -> bool:
        """Whether it is the slip of a body above the plan's unit."""
        return self.decision is not None and self.decision.body in NATIONAL


Found = tuple[Said, Sequence[Said]]


def signature_lines(read: UnitOfWork, by: Actor | None, at: dt.datetime) -> tuple[str, str]:
    """Return the name of somebody and the lines under it."""
    if by is None:
        return BLANK, ""
    person = called(read.session, [by.id]).get(by.id)
    return person.at(at) if person else BLANK, "\n".join(posts_of(read.session, by.capacity, at))


def committee_of(document: Document) -> Body:
    """Return the committee of the unit that makes a plan."""
    return Body.PROVINCE_COMMITTEE if document.level == Level.PROVINCE else Body.CLUSTER_COMMITTEE


def edition_of(read: UnitOfWork, it: Occasion) -> int | None:
    """Return the number of the edition that a letter is about."""
    if it.decision is not None and it.is_national:
        return it.decision.edition_number
    if it.kind in {LetterKind.MINUTES, LetterKind.OPINIONS}:
        return consultations.consulted_in(read.session, it.task.instance_id)
    chosen = number(it.given, "edition")
    if chosen or (it.kind is LetterKind.ANSWERS and it.task.element_id != ANSWERS_POSTPONEMENT):
        return chosen
    before = editions_before(read.session, it.task).get(it.document.plan_key)
    return before or sent_until(read.session, it.document, it.at)


def day_words(one: dt.date | None) -> str:
    """Return a day, or room to write it."""
    return PLAIN.day(one) if one else BLANK


def time_words(one: dt.time | None) -> str:
    """Return a time, or room to write it."""
    return BLANK if one is None else f"{one:%H.%M}"


def weekday_words(on: dt.date | None) -> str:
    """Return a date with its day of the week."""
    return f"วัน{_WEEKDAYS[on.weekday()] if on else ''}ที่ {day_words(on)}"


def when_words(on: dt.date | None, hour: dt.time | None) -> str:
    """Return when a meeting is called for. A missing time is a blank to fill in by hand."""
    return f"{weekday_words(on)} เวลา {time_words(hour)} น."

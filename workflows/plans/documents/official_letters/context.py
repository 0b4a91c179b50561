"""Defines the context of an official letter, and the shared wording for bodies, dates and blanks."""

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
"""The placeholder for a value that is not known yet or is filled in by hand."""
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
    Outcome.APPROVE: "เห็นชอบ",
    Outcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต",
    Outcome.AGREE: "เห็นชอบ",
    Outcome.AGREE_IN_PRINCIPLE: "เห็นชอบในหลักการ",
    Outcome.NOTE: "รับทราบ",
    Outcome.RETURN: "ส่งกลับแก้ไข",
    Outcome.DEFER: "เลื่อนการพิจารณา",
    Outcome.REVISE: "ทบทวนแผน",
    Outcome.NO_CHANGE: "ไม่ทบทวนแผน",
    Outcome.DISAGREE: "ไม่เห็นชอบ",
    Outcome.REJECT: "ไม่เห็นชอบ",
    "accepted": "รับ",
    "partly": "รับบางส่วน",
    "declined": "ไม่รับ",
    "answered": "ชี้แจงแล้ว",
    "carried": "ยกไปฉบับถัดไป",
    "passed_on": "ส่งต่อ",
    "noted": "รับทราบ",
}
_WEEKDAYS: Final = ("จันทร์", "อังคาร", "พุธ", "พฤหัสบดี", "ศุกร์", "เสาร์", "อาทิตย์")


@dataclass(frozen=True, slots=True, kw_only=True)
class Occasion:
    """A task and one of its letters. For an open task, the letter is a draft of the values typed so far."""

    kind: LetterKind
    document: Document
    task: Task
    given: Mapping[str, object]
    by: Actor | None  # The user who completed the task or, for a draft, would complete it.
    at: dt.datetime
    # Identifies the completion of the task and the correction of its decision. Empty for a draft.
    mark: str = ""
    decision: Decision | None = None
    is_numbered_later: bool = False

    @property
    def number(self) -> str:
        """The letter's number as it was typed."""
        return text(self.given, "document_number")

    @property
    def is_signed_online(self) -> bool:
        """Whether the letter's signer completed the task in the system."""
        return not self.is_draft and self.by is not None and self.task.element_id in {INVITING, *SIGNINGS}

    @property
    def takes_seal(self) -> bool:
        """Whether the letter's PDF gets the office seal."""
        return self.is_signed_online and self.kind not in ENCLOSURES

    @property
    def takes_number(self) -> bool:
        """Whether the registry's number can be entered or corrected. A number that was signed cannot change."""
        is_letter = self.kind in {LetterKind.INVITATION, LetterKind.SUBMISSION, LetterKind.UNCHANGED}
        return is_letter and self.is_signed_online and (self.is_numbered_later or not self.number)

    @property
    def is_draft(self) -> bool:
        """Whether the letter's task is still open."""
        return not self.mark

    @property
    def is_national(self) -> bool:
        """Whether the letter is the resolution slip of a national body."""
        return self.decision is not None and self.decision.body in NATIONAL


Found = tuple[Said, Sequence[Said]]


def signature_lines(read: UnitOfWork, signer: Actor | None, at: dt.datetime) -> tuple[str, str]:
    """Return the signer's name and the titles that are printed below it."""
    if signer is None:
        return BLANK, ""
    person = called(read.session, [signer.id]).get(signer.id)
    return person.at(at) if person else BLANK, "\n".join(posts_of(read.session, signer.capacity, at))


def committee_of(document: Document) -> Body:
    """Return the committee of the unit that makes a plan."""
    return Body.PROVINCE_COMMITTEE if document.level == Level.PROVINCE else Body.CLUSTER_COMMITTEE


def edition_of(read: UnitOfWork, context: Occasion) -> int | None:
    """Return the number of the edition that a letter is about."""
    if context.decision is not None and context.is_national:
        return context.decision.edition_number
    if context.kind in {LetterKind.MINUTES, LetterKind.OPINIONS}:
        return consultations.consulted_in(read.session, context.task.instance_id)
    chosen = number(context.given, "edition")
    if chosen or (context.kind is LetterKind.ANSWERS and context.task.element_id != ANSWERS_POSTPONEMENT):
        return chosen
    task_edition = editions_before(read.session, context.task).get(context.document.plan_key)
    return task_edition or sent_until(read.session, context.document, context.at)


def day_words(day: dt.date | None) -> str:
    """Return a formatted date, or a blank to fill in by hand."""
    return PLAIN.day(day) if day else BLANK


def time_words(time_of_day: dt.time | None) -> str:
    """Return a formatted time, or a blank to fill in by hand."""
    return BLANK if time_of_day is None else f"{time_of_day:%H.%M}"


def weekday_words(day: dt.date | None) -> str:
    """Return a date with its day of the week."""
    return f"วัน{_WEEKDAYS[day.weekday()] if day else ''}ที่ {day_words(day)}"


def when_words(day: dt.date | None, start_time: dt.time | None) -> str:
    """Return the date and time of a meeting. A missing time is a blank to fill in by hand."""
    return f"{weekday_words(day)} เวลา {time_words(start_time)} น."

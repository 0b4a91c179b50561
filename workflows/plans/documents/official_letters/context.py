"""Defines the context of an official letter, and the shared wording for bodies, dates and blanks."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Actor, Task
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.corrections import name_histories
from saanphaen.workflows.organization.positions.signature_blocks import printed_signature_lines
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.documents.rendering.letter_kinds import INVITATION_ATTACHMENTS, FieldValues, LetterKind
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.editions.task_edition import editions_for_task, last_submitted_edition_at
from saanphaen.workflows.plans.models import Decision, Document
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.states import NATIONAL_BODIES, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

BLANK: Final = "." * 20
"""The placeholder for a value that is not known yet or is filled in by hand."""
ARABIC_DIGITS_STYLE: Final = DocumentStyle(digits=Digits.ARABIC)
BODY_NAMES: Final[Mapping[str, str]] = {
    DecisionBody.PROVINCE_COMMITTEE: "คณะกรรมการบริหารงานจังหวัดแบบบูรณาการ",
    DecisionBody.CLUSTER_COMMITTEE: "คณะกรรมการบริหารงานกลุ่มจังหวัดแบบบูรณาการ",
    DecisionBody.CENTRAL_TEAM: "ทีมบูรณาการกลาง",
    DecisionBody.REGIONAL_SUBCOMMITTEE: "คณะอนุกรรมการประจำภาค",
    DecisionBody.POLICY_COMMITTEE: "คณะกรรมการนโยบายการบริหารงานเชิงพื้นที่แบบบูรณาการ",
    DecisionBody.CABINET: "คณะรัฐมนตรี",
}
OUTCOME_LABELS: Final[Mapping[str, str]] = {
    DecisionOutcome.APPROVE: "เห็นชอบ",
    DecisionOutcome.APPROVE_WITH_OBSERVATIONS: "เห็นชอบโดยมีข้อสังเกต",
    DecisionOutcome.AGREE: "เห็นชอบ",
    DecisionOutcome.AGREE_IN_PRINCIPLE: "เห็นชอบในหลักการ",
    DecisionOutcome.NOTE: "รับทราบ",
    DecisionOutcome.RETURN: "ส่งกลับแก้ไข",
    DecisionOutcome.DEFER: "เลื่อนการพิจารณา",
    DecisionOutcome.REVISE: "ทบทวนแผน",
    DecisionOutcome.NO_CHANGE: "ไม่ทบทวนแผน",
    DecisionOutcome.DISAGREE: "ไม่เห็นชอบ",
    DecisionOutcome.REJECT: "ไม่เห็นชอบ",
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
class LetterContext:
    """A task and one of its letters. For an open task, the letter is a draft of the values typed so far."""

    kind: LetterKind
    document: Document
    task: Task
    form_values: Mapping[str, object]
    by: Actor | None  # The user who completed the task or, for a draft, would complete it.
    at: dt.datetime
    # Identifies the completion of the task and the correction of its decision. Empty for a draft.
    mark: str = ""
    decision: Decision | None = None
    # The office's registry added the number after the signature.
    is_numbered_later: bool = False

    @property
    def number(self) -> str:
        """The letter's number as it was typed."""
        return text(self.form_values, "document_number")

    @property
    def is_signed_online(self) -> bool:
        """Whether the letter's signer completed the task in the system."""
        return (
            not self.is_draft
            and self.by is not None
            and self.task.element_id in {SIGN_INVITATION_STEP, *SIGNING_STEP_IDS}
        )

    @property
    def takes_seal(self) -> bool:
        """Whether the letter's PDF gets the office seal, which is the installation's digital signature."""
        return self.is_signed_online and self.kind not in INVITATION_ATTACHMENTS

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
        return self.decision is not None and self.decision.body in NATIONAL_BODIES


FieldsAndRows = tuple[FieldValues, Sequence[FieldValues]]


def signature_lines(read: UnitOfWork, signer: Actor | None, at: dt.datetime) -> tuple[str, str]:
    """Return the signer's name and the titles that are printed below it."""
    if signer is None:
        return BLANK, ""
    person = name_histories(read.session, [signer.id]).get(signer.id)
    return person.at(at) if person else BLANK, "\n".join(printed_signature_lines(read.session, signer.capacity, at))


def committee_of(document: Document) -> DecisionBody:
    """Return the committee of the unit that makes a plan."""
    return DecisionBody.PROVINCE_COMMITTEE if document.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_COMMITTEE


def letter_edition_number(read: UnitOfWork, context: LetterContext) -> int | None:
    """Return the number of the edition that a letter is about."""
    if context.decision is not None and context.is_national:
        return context.decision.edition_number
    if context.kind in {LetterKind.MINUTES, LetterKind.OPINIONS}:
        return consultations.find_consulted_edition(read.session, context.task.instance_id)
    chosen = number(context.form_values, "edition")
    if chosen or (context.kind is LetterKind.ANSWERS and context.task.element_id != ANSWER_POSTPONEMENT_STEP):
        return chosen
    task_edition = editions_for_task(read.session, context.task).get(context.document.plan_key)
    return task_edition or last_submitted_edition_at(read.session, context.document, context.at)


def format_date_or_blank(day: dt.date | None) -> str:
    """Return a formatted date, or a blank to fill in by hand."""
    return ARABIC_DIGITS_STYLE.day(day) if day else BLANK


def format_time_or_blank(time_of_day: dt.time | None) -> str:
    """Return a formatted time, or a blank to fill in by hand."""
    return BLANK if time_of_day is None else f"{time_of_day:%H.%M}"


def format_date_with_weekday(day: dt.date | None) -> str:
    """Return a date with its day of the week."""
    return f"วัน{_WEEKDAYS[day.weekday()] if day else ''}ที่ {format_date_or_blank(day)}"


def format_meeting_time(day: dt.date | None, start_time: dt.time | None) -> str:
    """Return the date and time of a meeting. A missing time is a blank to fill in by hand."""
    return f"{format_date_with_weekday(day)} เวลา {format_time_or_blank(start_time)} น."

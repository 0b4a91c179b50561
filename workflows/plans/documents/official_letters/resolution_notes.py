"""Words what a letter or slip must add about the resolution that it cites: its edition and its correction notes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT
from saanphaen.workflows.organization.approvals.queries import get_request
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.documents.official_letters.context import (
    LetterContext,
    format_date_or_blank,
    letter_edition_number,
)
from saanphaen.workflows.plans.documents.official_letters.decision_facts import find_cited_decision
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.models import PaperRecordKind
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind, corrections_for, original_of_decision
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, LETTER_NOTES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_KINDS: Final = frozenset({LetterKind.SUBMISSION, LetterKind.UNCHANGED})


def resolution_notes(read: UnitOfWork, letter: LetterContext) -> tuple[str, ...]:
    """Return a paragraph for each note. A signed letter leaves out the corrections that followed its signature."""
    if letter.kind is LetterKind.RESOLUTION:
        return tuple(_describe_correction(read, note) for note in slip_corrections(read, letter))
    if letter.kind not in _KINDS or (decision := find_cited_decision(read, letter)) is None:
        return ()
    corrections = corrections_for(read.session, *original_of_decision(read.session, decision))
    paragraphs = [_describe_correction(read, note) for note in corrections if note.at <= letter.at]
    enclosed = letter_edition_number(read, letter) if letter.kind is LetterKind.SUBMISSION else None
    if enclosed and decision.edition_number and enclosed != decision.edition_number:
        # "The committee's resolution concerns edition 2, whereas the enclosed plan is edition 3."
        paragraphs.insert(
            0, f"ทั้งนี้ มติของคณะกรรมการเป็นมติต่อแผนฉบับที่ {decision.edition_number} ส่วนแผนที่ส่งมาด้วยเป็นฉบับที่ {enclosed}"
        )
    return tuple(paragraphs) if paragraphs and not _predates_notes(read, letter) else ()


def slip_corrections(read: UnitOfWork, letter: LetterContext) -> Sequence[EntryNote]:
    """Return the notes that a resolution slip prints, oldest first.

    A national body's slip prints none, because a note on its task may concern another plan of the same meeting.
    """
    if letter.kind is not LetterKind.RESOLUTION or letter.decision is None or letter.is_national:
        return ()
    return corrections_for(read.session, *original_of_decision(read.session, letter.decision))


def _predates_notes(read: UnitOfWork, letter: LetterContext) -> bool:
    """Return whether the letter was signed under a release that printed no notes. A new print must not add any."""
    return not letter.is_draft and any(
        entry.at >= letter.at and LETTER_NOTES not in entry.details
        for entry in read.history.latest(letter.task.instance_id, kinds=(EDITION_DECIDED,))
        if "decision" in entry.details and entry.details.get("outcome") == DecisionOutcome.SIGN
    )


def _describe_correction(read: UnitOfWork, note: EntryNote) -> str:
    """Say when the record of the resolution was corrected, with the note's text and any correct letter number.

    One record holds all the work done before adoption, so its note may concern another stage than the resolution.
    """
    is_earlier_work = (
        note.kind == OriginalKind.PAPER_RECORD
        and get_request(read.session, int(note.entry_key)).kind == PaperRecordKind.BEFORE_ADOPTION
    )
    record = "บันทึกงานที่ดำเนินการก่อนเริ่มใช้ระบบ ซึ่งรวมถึงมติของคณะกรรมการ " if is_earlier_work else "บันทึกมติของคณะกรรมการ"
    text = " ".join(PLAN_TEXT.mask(note.reason).split())
    number = f" (เลขที่หนังสือที่ถูกต้อง {note.value})" if note.value else ""
    return f"อนึ่ง {record}มีหมายเหตุแก้ไขเมื่อวันที่ {format_date_or_blank(day_of(note.at))} ว่า “{text}”{number}"

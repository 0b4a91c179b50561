"""Collects the notice, resolution and minutes that the page of a consultation meeting shows."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, present_user
from saanphaen.web.core.display.correction_notes import correction_texts
from saanphaen.web.plans.documents.letter_number_form import LetterNumberForm
from saanphaen.web.plans.documents.letter_page import LetterRow, readable_letters
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.queries.letters import invitation_of
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind, corrected_original_of_signature
from saanphaen.workflows.processes.claiming import can_work_on

_NOTICE: Final = (LetterKind.INVITATION, LetterKind.AGENDA, LetterKind.INVITED)


@dataclass(frozen=True, slots=True)
class MeetingDocuments:
    """The documents of a meeting that the user may read. `task` is set if the user can record its minutes now."""

    notice: list[LetterRow]
    minutes: LetterRow | None
    task: Task | None
    unnumbered: LetterContext | None  # the signed invitation, until it has its number
    number_form: LetterNumberForm | None
    corrections: list[str]  # the notes on the invitation that the rows of `notice` do not show

    def recorded(self, key: str) -> str:
        """Return one text of the final minutes."""
        return STAFF.mask(text(self.minutes.letter.form_values, key)) if self.minutes else ""


def documents_of(read: Reading, round_: Round) -> MeetingDocuments:
    """Return the latest document of each kind that belongs to this round."""
    instance_id = str(round_.consultation.process_instance_id)
    letters = readable_letters(read, round_.document)
    rows = {letter.kind: LetterRow(letter, None) for letter in letters if letter.task.instance_id == instance_id}
    minutes = rows.get(LetterKind.MINUTES)
    task = minutes.letter.task if minutes and minutes.letter.is_draft else None
    unnumbered = next((row.letter for row in rows.values() if row.letter.takes_number and not row.letter.number), None)
    notice = [rows[kind] for kind in _NOTICE if kind in rows]
    signing_task_id = invitation_of(read, round_.consultation).signing_task_id
    original_kind, original_key = corrected_original_of_signature(read.session, signing_task_id)
    is_shown_in_rows = original_kind is OriginalKind.TASK and any(row.letter.task.id == original_key for row in notice)
    return MeetingDocuments(
        corrections=[] if is_shown_in_rows else correction_texts(original_kind, original_key),
        unnumbered=unnumbered,
        number_form=LetterNumberForm(unnumbered) if unnumbered and may_draft(present_user(), round_.document) else None,
        notice=notice,
        minutes=minutes,
        task=task if task and can_work_on(read, task, present_user().actor) else None,
    )

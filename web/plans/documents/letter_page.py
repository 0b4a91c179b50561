"""Prepares a plan's official letters for display in a task and on the plan's letters page.

A letter is generated from a task, and is a draft while that task is open. A "print" is the stored copy of a finished
letter, and a slip reports a committee's resolution on one plan.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.documents.letter_number_form import LetterNumberForm
from saanphaen.web.plans.documents.views import blueprint, serve_document
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.documents.models import PrintKind, StoredLetter
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.official_letters.printing import (
    current_version_and_letterhead,
    file_name,
    find_current_print,
    letters_of_task,
    list_plan_letters,
    list_stored_letters,
    may_read_letter,
    resolution_slips_of_task,
)
from saanphaen.workflows.plans.documents.print_records import PrintSource
from saanphaen.workflows.plans.documents.rendering.filled_forms import DRAFT
from saanphaen.workflows.plans.documents.rendering.letter_kinds import (
    INVITATION_ATTACHMENTS,
    LetterKind,
    letter_kinds_at_step,
)
from saanphaen.workflows.plans.editions.generated_minutes import CommitteeMeeting, committee_meetings
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import (
    ANNOUNCE_STEP,
    GIVE_OPINION_STEP,
    SIGN_INVITATION_STEP,
    SIGNING_STEP_IDS,
)
from saanphaen.workflows.plans.models import Document, PaperRecordKind, PlanFile
from saanphaen.workflows.plans.queries.provenance import provenance_for_plans
from saanphaen.workflows.plans.seals.register import own_certificate

LETTER_NAMES: Final[Mapping[LetterKind, LazyString]] = {
    LetterKind.DATA_REQUEST: _l("Data request letter"),
    LetterKind.INVITATION: _l("Invitation letter"),
    LetterKind.INVITED: _l("List of those invited"),
    LetterKind.AGENDA: _l("Agenda of the consultative meeting"),
    LetterKind.MINUTES: _l("Minutes of the consultative meeting"),
    LetterKind.OPINIONS: _l("Answers to the opinions"),
    LetterKind.COMMITTEE_AGENDA: _l("Agenda of the committee"),
    LetterKind.RESOLUTION: _l("Resolution slip"),
    LetterKind.SUBMISSION: _l("Plan submission letter"),
    LetterKind.UNCHANGED: _l("Letter stating that the plan is not revised"),
    LetterKind.ANSWERS: _l("Letter with the answers to observations"),
    LetterKind.ANNOUNCEMENT: _l("Announcement of the plan"),
}
_RECEIVED_LETTERS_BY_STEP: Final = {
    ("provincial-plan", "return_data"): (LetterKind.DATA_REQUEST,),
    GIVE_OPINION_STEP: (LetterKind.INVITATION, LetterKind.AGENDA),
}
"""The letters that the assignee of each of these steps has received."""
_SIGNING_STEPS: Final = SIGNING_STEP_IDS | {SIGN_INVITATION_STEP, ANNOUNCE_STEP}
FULL_ACCESS_READERS: Final = frozenset({Reader.OWN, Reader.WATCHER})
"""The plan's own staff, auditors and administrators, who may also read superseded copies of letters."""


@dataclass(frozen=True, slots=True)
class LetterRow:
    """A letter in a list. `stored_copy` is its stored copy, which is None until somebody first requests it."""

    letter: LetterContext
    stored_copy: StoredLetter | None
    meeting: CommitteeMeeting | None = None  # Its notice and minutes are listed in place of the task's own agenda.

    @property
    def name(self) -> str:
        """The letter's name, with the meeting number if it reports a body's decision."""
        name = str(LETTER_NAMES[self.letter.kind])
        decision = self.letter.decision
        meeting_number = decision.meeting_no if decision is not None else ""
        return f"{name} · {_('meeting %(number)s', number=meeting_number)}" if meeting_number else name

    def url(self, suffix: str, *, show: bool = False) -> str:
        """Return the URL of the letter in one file format."""
        letter = self.letter
        url_values = plan_url_arguments(letter.document.plan_key)
        return url_for(
            "documents.letter",
            **url_values,
            kind=letter.kind,
            suffix=suffix,
            task=letter.task.id,
            show=1 if show else None,
        )


def current_reader(document: Document) -> Reader:
    """Return the signed-in person's kind of read access to a plan."""
    return classify_reader(current_user.actor.capacity, document)


def readable_letters(read: Reading, document: Document, kind: LetterKind | None = None) -> list[LetterContext]:
    """Return the letters of a visible plan that the signed-in person may read."""
    return [
        letter
        for letter in list_plan_letters(read, document, kind)
        if may_read_letter(current_reader(document), letter)
    ]


def awaits_signature(letter: LetterContext) -> bool:
    """Return whether a letter is the one that its open task signs, and not an attachment."""
    return letter.is_draft and letter.task.element_id in _SIGNING_STEPS and letter.kind not in INVITATION_ATTACHMENTS


def letters_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the letters that a task produces, or that requested the task."""
    if slips := [
        letter
        for letter in resolution_slips_of_task(read, task)
        if may_read_letter(current_reader(letter.document), letter)
    ]:
        return _slots({"rows": _rows(read, slips, ()), "of_plans": True})
    received = _RECEIVED_LETTERS_BY_STEP.get((task.process_id, task.element_id), ())
    has_any = received or letter_kinds_at_step(task.process_id, task.element_id)
    document = find_document(read.session, task.business_key or "") if has_any else None
    if document is None:
        return None
    if received:
        sent = [
            letter
            for letter in list_plan_letters(read, document, received[0])
            if letter.mark and letter.at <= task.created_at
        ]
        letters = [replace(letter, kind=kind) for letter in sent[-1:] for kind in received]
    else:
        letters = [
            letter
            for letter in letters_of_task(read, document, task)
            if may_read_letter(current_reader(document), letter)
        ]
    if not letters:
        return None
    prints = () if letters[0].is_draft or received else list_stored_letters(read.session, document)
    context = {
        "rows": _rows(read, letters, prints),
        "is_own": not received,
        "is_signed_here": awaits_signature(letters[0]),
        "letterhead_url": url_for("documents.letterhead", **plan_url_arguments(document.plan_key))
        if may_draft(current_user, document)
        else "",
        "page": letters_url(document.plan_key),
    }
    return _slots(context)


def _slots(context: Mapping[str, object]) -> Contribution:
    return Contribution("documents/slots/letters.html", context, _("Letters and minutes"))


@blueprint.app_template_global()
def letters_url(plan_key: str) -> str:
    """Return the URL of the letters on a plan's Documents tab."""
    return url_for("plans.plan", tab="documents", _anchor="letters", **plan_url_arguments(plan_key))


@blueprint.app_template_global()
def plan_letters(document: Document, refused_number: LetterNumberForm | None = None) -> dict[str, object]:
    """Return the letters that the user may read, and what a planner needs to number or regenerate them."""
    has_full_access = current_reader(document) in FULL_ACCESS_READERS
    with current_or_new_reading() as read:
        prints = list_stored_letters(read.session, document)
        rows = _rows(read, readable_letters(read, document), prints)
        papers = provenance_for_plans(read.session, [document.id]).values() if has_full_access else ()
        may_edit = may_draft(current_user, document)
        may_renew = may_edit and bool(prints)
        certificate = own_certificate(read.session, read.now) if may_renew else None
        settings = current_version_and_letterhead(read.session, document, read.now) if may_renew else None
    current_copies = {row.stored_copy for row in rows}
    number_forms = {row.letter.task.id: LetterNumberForm(row.letter) for row in rows if row.letter.takes_number}
    if refused_number is not None:
        number_forms[refused_number.instance] = refused_number
    not_letters = {PaperRecordKind.BEFORE_ADOPTION, PaperRecordKind.AGENCY_REPLY}
    return {
        "url": letters_url(document.plan_key),
        "rows": rows,
        "superseded_copies": [copy for copy in prints if has_full_access and copy not in current_copies],
        "names": LETTER_NAMES,
        "number_forms": number_forms,
        "scans": [paper for paper in papers if paper.kind not in not_letters],
        "writes": may_edit,
        "own_certificate": certificate,
        "current_settings": settings,
    }


def serve_letter(document: Document, kind: LetterKind, suffix: str, body: bytes, *, is_draft: bool) -> Response:
    """Send a letter's file and log the access."""
    name = file_name(kind, suffix)
    if is_draft:
        name = DRAFT + name
    # A letter has no file row, so an unsaved one stands in for the access log.
    source = PrintSource(PrintKind.DRAFT if is_draft else PrintKind.REPORT, document.id)
    return serve_document(PlanFile(id=0, document_id=document.id), name, suffix, body, source)


def _rows(read: Reading, letters: Sequence[LetterContext], prints: Sequence[StoredLetter]) -> list[LetterRow]:
    agenda = LetterKind.COMMITTEE_AGENDA
    plans = {letter.document.id for letter in letters if letter.kind is agenda}
    meetings = {meeting.task_id: meeting for meeting in committee_meetings(read.session, plans)} if plans else {}
    return [
        LetterRow(letter, None, meetings[letter.task.id])
        if letter.kind is agenda and letter.task.id in meetings
        else LetterRow(letter, find_current_print(prints, letter))
        for letter in letters
    ]

"""Prints the official letters of a plan's tasks on first request, and stores them.

The hashes of stored letters go into the audit log. Completing a task prints nothing, because the audit log already has
the values from which a letter is printed later.

A letter's `mark` identifies the task completion and decision behind it, so a stored print with another mark is
outdated. A resolution slip reports a committee's decision. The office seal is a digital signature on the PDF.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, HistoryEntry, Task, TaskState
from saanphaen.workflows.core.files.integrity import Damage
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.documents.form_versions import load_style, styles_for
from saanphaen.workflows.plans.documents.forms import render_letter
from saanphaen.workflows.plans.documents.models import Letterhead, StoredLetter, Template
from saanphaen.workflows.plans.documents.official_letters.added_fields import (
    added_field_texts,
)
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext, letter_edition_number
from saanphaen.workflows.plans.documents.official_letters.facts import collect_letter_facts
from saanphaen.workflows.plans.documents.official_letters.letterheads import default_letterhead, letterhead_of
from saanphaen.workflows.plans.documents.official_letters.resolution_notes import slip_corrections
from saanphaen.workflows.plans.documents.print_data import render_with_fallback
from saanphaen.workflows.plans.documents.rendering.letter_kinds import (
    INVITATION_ATTACHMENTS,
    LETTER_DEFINITIONS,
    STEPS,
    Audience,
    FieldValues,
    LetterKind,
    letter_kinds_at_step,
)
from saanphaen.workflows.plans.documents.rendering.letter_layout import (
    ADDED_FIELD,
    LetterBlock,
    LetterFacts,
    build_letter,
)
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.signatures import build_seal_statement
from saanphaen.workflows.plans.editions.lifecycle import find_edition
from saanphaen.workflows.plans.editions.required_files import (
    PLAN_MEETING_STEP,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
)
from saanphaen.workflows.plans.models import Decision, Document, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.models.decision import IS_CURRENT_DECISION
from saanphaen.workflows.plans.review.remark_answers import remarks_to_answer
from saanphaen.workflows.plans.rules.paper_source import RECORDED_FROM_PAPER
from saanphaen.workflows.plans.rules.registry_numbers import NUMBERED_IN, numbered_completions
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.seals.sealing import Sealer
from saanphaen.workflows.plans.seals.statement import SealStatement
from saanphaen.workflows.plans.signing.document_evidence import LETTER_STORED, PRINTED
from saanphaen.workflows.plans.states import NATIONAL_BODIES, StepState
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

SUFFIXES: Final = ("pdf", "docx")
_MAX_ROWS: Final = 1_000
_NO_RESOLUTIONS: Final = (
    DecisionOutcome.RECALLED,
    DecisionOutcome.SKIPPED,
    DecisionOutcome.OBJECT,
    DecisionOutcome.END,
)


@dataclass(frozen=True, slots=True)
class LetterOrder:
    """The data for rendering a letter, loaded in advance so that no transaction is open during rendering."""

    facts: LetterFacts
    styles: Sequence[DocumentStyle]
    letterhead_id: int
    statement: SealStatement | None = None  # only if it was signed online

    def print(self, *suffixes: str, sealer: Sealer | None = None) -> tuple[dict[str, bytes], DocumentStyle]:
        """Render the letter with the first version that works, and return the files and that version.

        With a `sealer`, the PDF of a letter that was signed online gets the office seal.

        Raises:
            NotPrinted: Every version fails.
        """

        def render(suffix: str, style: DocumentStyle) -> bytes:
            if suffix != "pdf" or sealer is None or self.statement is None:
                return render_letter(suffix, self.facts, style)
            pdf = render_letter(suffix, replace(self.facts, is_sealed=True), style)
            return sealer.seal(pdf, self.statement)

        return render_with_fallback(self.styles, lambda style: {suffix: render(suffix, style) for suffix in suffixes})


def list_plan_letters(read: UnitOfWork, document: Document, kind: LetterKind | None = None) -> list[LetterContext]:
    """Return the letters of a plan, optionally of one kind, the oldest first. Open tasks give drafts."""
    steps = STEPS if kind is None else LETTER_DEFINITIONS[kind].steps
    query = select(PlanStep.task_id).where(
        PlanStep.document_id == document.id, PlanStep.element_id.in_(steps), PlanStep.state != StepState.CANCELLED
    )
    task_ids = read.session.scalars(query.order_by(PlanStep.id).limit(_MAX_ROWS)).all()
    tasks = read.tasks.named(task_ids)
    completions: dict[str, Sequence[HistoryEntry]] = {}
    letters: list[LetterContext] = []
    for task_id in task_ids:
        if task_id in tasks:
            task_letters = letters_of_task(read, document, tasks[task_id], completions)
            letters.extend(letter for letter in task_letters if kind in {None, letter.kind})
    slips = (
        _find_resolution_slips(read, Decision.document_id == document.id)
        if kind in {None, LetterKind.RESOLUTION}
        else []
    )
    for slip in slips:
        later_indexes = (index for index, letter in enumerate(letters) if letter.at > slip.at or letter.is_draft)
        letters.insert(next(later_indexes, len(letters)), slip)
    return letters


def resolution_slips_of_task(read: UnitOfWork, task: Task) -> list[LetterContext]:
    """Return the resolution slips of a completed national review task, one for each plan."""
    is_finished = task.process_id == NATIONAL_REVIEW_PROCESS and task.state is TaskState.COMPLETED
    return _find_resolution_slips(read, Decision.task_id == task.id) if is_finished else []


def _find_resolution_slips(read: UnitOfWork, condition: ColumnElement[bool]) -> list[LetterContext]:
    resolved = (
        Decision.body.in_(NATIONAL_BODIES),
        Decision.outcome.not_in(_NO_RESOLUTIONS),
        Decision.paper_id.is_(None),
        IS_CURRENT_DECISION,
    )
    query = select(Decision, Document).join(Document, Document.id == Decision.document_id).where(condition, *resolved)
    decisions = read.session.execute(query.order_by(Decision.id).limit(_MAX_ROWS)).all()
    tasks = (
        read.tasks.named([decision.task_id for decision, _document in decisions if decision.task_id])
        if decisions
        else {}
    )
    return [
        LetterContext(
            kind=LetterKind.RESOLUTION,
            document=document,
            task=tasks[decision.task_id],
            form_values={},
            by=Actor.recorded(decision.actor, decision.capacity),
            at=decision.at,
            mark=f".{decision.id}",
            decision=decision,
        )
        for decision, document in decisions
        if decision.task_id in tasks
    ]


def letters_of_task(
    read: UnitOfWork, document: Document, task: Task, completions: dict[str, Sequence[HistoryEntry]] | None = None
) -> Iterator[LetterContext]:
    """Yield the letters of a completed task, or the drafts of an open one.

    `completions` caches the audit entries of completed tasks by process instance.
    """
    kinds = letter_kinds_at_step(task.process_id, task.element_id)
    if task.ended_at is None:
        if kinds != [LetterKind.ANSWERS] or _needs_answer_letter(read.session, document, task):
            yield from (
                LetterContext(kind=kind, document=document, task=task, form_values={}, by=None, at=read.now)
                for kind in kinds
            )
        return
    if not kinds or task.state is not TaskState.COMPLETED or task.element_id == PLAN_MEETING_STEP.element_id:
        return
    completions = {} if completions is None else completions
    if task.instance_id not in completions:
        completions[task.instance_id] = numbered_completions(read, task.instance_id, RECORDED_FROM_PAPER)
    task_entries = (entry for entry in completions[task.instance_id] if entry.details.get("task") == task.id)
    completion = next(task_entries, None)
    previous_entry = next(task_entries, None)
    if completion is None or not _produces_letter(task, kinds[0], completion.details):
        return
    form_values = mapping(completion.details.get("variables"))
    actor = Actor.recorded(completion.actor, completion.capacity)
    mark = str(completion.details.get(NUMBERED_IN, completion.seq))  # A new number replaces the stored copy.
    letter = LetterContext(
        kind=kinds[0],
        document=document,
        task=task,
        form_values=form_values,
        by=actor,
        at=completion.at,
        mark=mark,
        is_numbered_later=NUMBERED_IN in completion.details,
    )
    # If the task was done on paper, the uploaded scan is the letter. At most its attachments are generated.
    if previous_entry is not None and previous_entry.kind == RECORDED_FROM_PAPER:
        is_wet_signature = mapping(previous_entry.details.get("paper")).get("kind") == PaperRecordKind.WET_SIGNATURE
        letter = replace(letter, by=None)
        kinds = [kind for kind in kinds if is_wet_signature and kind in INVITATION_ATTACHMENTS]
    if LetterKind.RESOLUTION in kinds:
        decision_query = select(Decision).where(Decision.task_id == task.id).order_by(Decision.id.desc()).limit(1)
        if (decision := read.session.scalar(decision_query)) is not None:
            if decision.outcome == DecisionOutcome.RECALLED:
                return
            letter = replace(
                letter,
                decision=decision,
                by=Actor.recorded(decision.actor, decision.capacity),
                at=decision.at,
                mark=f"{completion.seq}.{decision.id}",
            )
    yield from (_with_note_in_mark(read, replace(letter, kind=kind)) for kind in kinds)


def _with_note_in_mark(read: UnitOfWork, letter: LetterContext) -> LetterContext:
    """Add a slip's last correction note to its mark, so that a print without that note is outdated."""
    notes = slip_corrections(read, letter)
    return replace(letter, mark=f"{letter.mark}.{notes[-1].id}") if notes else letter


def _needs_answer_letter(session: Session, document: Document, task: Task) -> bool:
    return task.element_id == ANSWER_POSTPONEMENT_STEP or bool(remarks_to_answer(session, document.plan_key))


def _produces_letter(task: Task, kind: LetterKind, details: Mapping[str, object]) -> bool:
    """Return whether a completed task has a letter. A returned plan or an empty answer has none."""
    form_values = mapping(details.get("variables"))
    if task.element_id in {SIGN_INVITATION_STEP, SIGN_SUBMISSION_STEP}:
        return DecisionOutcome.RETURN not in {details.get("outcome"), form_values.get("outcome")}
    is_answered = any(text(row, "how") for row in rows(form_values.get("remark_answers")))
    return kind is not LetterKind.ANSWERS or is_answered or task.element_id == ANSWER_POSTPONEMENT_STEP


def may_read_letter(reader: Reader, context: LetterContext) -> bool:
    """Return whether a reader of a plan may read one of its letters. Only the plan's unit may read drafts."""
    if reader is Reader.OWN or context.is_draft:
        return reader is Reader.OWN
    audience = LETTER_DEFINITIONS[context.kind].audience
    submitted_at = context.document.submitted_at
    # Watchers are auditors and administrators. `Audience.ABOVE` means the regional and national reviewers.
    if reader is Reader.WATCHER or audience is Audience.ALL:
        return True
    is_for_reviewers = (
        audience is Audience.ABOVE or context.is_national or context.task.element_id == ANSWER_POSTPONEMENT_STEP
    )
    return reader is Reader.REVIEWER and (is_for_reviewers or (submitted_at is not None and context.at <= submitted_at))


def build_letter_order(
    read: UnitOfWork,
    context: LetterContext,
    *,
    use_current_style: bool = False,
    site: str = "",
    style: DocumentStyle | None = None,
) -> LetterOrder:
    """Return the data for rendering a letter, with the version and letterhead of the letter's date.

    With `use_current_style`, the current version and letterhead are used instead. A preview passes its unsaved `style`.
    """
    at = read.now if use_current_style else context.at
    letterhead = letterhead_of(read.session, context.document, at)
    styles = [style] if style else styles_for(read.session, context.document, at=at)
    return LetterOrder(
        _facts(read, context, letterhead, site, styles), styles, letterhead.id, _statement(read, context)
    )


def resealing_order(read: UnitOfWork, letter: LetterContext, *, site: str) -> LetterOrder:
    """Return an order with the wording and the letterhead of the letter's stored copy."""
    session = read.session
    if (stored := find_current_print(list_stored_letters(session, letter.document), letter)) is None:
        return build_letter_order(read, letter, site=site)
    letterhead = session.get(Letterhead, stored.letterhead) or default_letterhead(session, letter.document.unit)
    style = (
        load_style(session, session.get_one(Template, int(stored.version)))
        if stored.version.isdigit()
        else DocumentStyle()
    )
    return LetterOrder(
        _facts(read, letter, letterhead, site, [style]), [style], letterhead.id, _statement(read, letter)
    )


def _facts(
    read: UnitOfWork, letter: LetterContext, letterhead: Letterhead, site: str, styles: Sequence[DocumentStyle]
) -> LetterFacts:
    """Return a letter's facts. The office's added fields are read only if a layout prints one."""
    facts = collect_letter_facts(read, letter, letterhead, site)
    if not any(ADDED_FIELD in style.letters for style in styles):
        return facts
    return replace(facts, said={**facts.said, **added_field_texts(read, letter, styles[0])})


def _statement(read: UnitOfWork, letter: LetterContext) -> SealStatement | None:
    """Return the statement for the office seal, or None if the letter gets no seal."""
    if letter.by is None or not letter.takes_seal:
        return None
    number = letter_edition_number(read, letter)
    edition = find_edition(read.session, letter.document, number) if number else None
    statement = build_seal_statement(read.session, letter.document, edition, letter.by, letter.at)
    return replace(statement, title=f"{LETTER_DEFINITIONS[letter.kind].name} {statement.title}")


def preview_letter(read: UnitOfWork, context: LetterContext) -> tuple[FieldValues, list[LetterBlock]]:
    """Return the facts of a letter and its lines as a page shows them, in Arabic digits."""
    order = build_letter_order(read, context)
    letter, _style = render_with_fallback(
        order.styles, lambda style: build_letter(order.facts, replace(style, digits=Digits.ARABIC))
    )
    return order.facts.said, [block for block in letter.blocks if isinstance(block, LetterBlock)]


def list_stored_letters(session: Session, document: Document) -> Sequence[StoredLetter]:
    """Return the stored prints of a plan's letters, the newest first."""
    query = select(StoredLetter).where(StoredLetter.document_id == document.id)
    return session.scalars(query.order_by(StoredLetter.id.desc()).limit(_MAX_ROWS)).all()


def find_current_print(prints: Sequence[StoredLetter], context: LetterContext) -> StoredLetter | None:
    """Return the current print of a letter, or None if nobody has requested the letter yet."""
    return next(
        (
            stored
            for stored in prints
            if (stored.task_id, stored.kind, stored.mark) == (context.task.id, context.kind, context.mark)
        ),
        None,
    )


class StoredCopy(NamedTuple):
    """The current copy of a letter. `is_new` is False if somebody else stored it first."""

    id: int
    is_new: bool


def store_letter(
    uow: UnitOfWork,
    context: LetterContext,
    files: Mapping[str, bytes],
    version_and_letterhead: tuple[str, int],
    *,
    replaces: int | None,
) -> StoredCopy:
    """Store a print of a letter and return its id.

    If a concurrent request has already stored a print, the id of that print is returned instead.
    """
    session = uow.session
    instance_id = str(context.document.process_instance_id or context.task.instance_id)
    uow.instances.hold(instance_id)
    document = session.get_one(Document, context.document.id, with_for_update=True)
    if (
        existing := find_current_print(list_stored_letters(session, document), context)
    ) is not None and existing.id != replaces:
        return StoredCopy(existing.id, is_new=False)
    stored = StoredLetter(
        document_id=document.id,
        task_id=context.task.id,
        kind=context.kind,
        mark=context.mark,
        version=version_and_letterhead[0],
        letterhead=version_and_letterhead[1],
        actor=uow.actor.id,
        capacity=uow.actor.capacity,
        at=uow.now,
        **files,
        **{f"{suffix}_sha256": hashlib.sha256(body).hexdigest() for suffix, body in files.items()},
    )
    session.add(stored)
    session.flush()
    printed = [{"name": file_name(context.kind, suffix), "sha256": sha256} for suffix, sha256 in stored.hashes.items()]
    details = {
        "plan": document.plan_key,
        "letter": str(context.kind),
        "of_task": context.task.id,
        "print": stored.id,
        PRINTED: printed,
    }
    uow.history.attest(
        instance_id, LETTER_STORED, details | ({"replaces": existing.id} if existing else {}), element_id=None
    )
    return StoredCopy(stored.id, is_new=True)


def file_name(kind: LetterKind, suffix: str) -> str:
    """Return the file name of a letter."""
    return f"{LETTER_DEFINITIONS[kind].name}.{suffix}"


def read_stored_letter(stored: StoredLetter, suffix: str) -> bytes:
    """Return the PDF or Word file of a stored letter.

    Raises:
        SealBroken: The file does not match its hash.
    """
    body = stored.pdf if suffix == "pdf" else stored.docx
    if hashlib.sha256(body).hexdigest() != stored.hashes[suffix]:
        raise SealBroken(sha256=stored.hashes[suffix], damage=Damage.ALTERED)
    return body


def current_version_and_letterhead(session: Session, document: Document, now: dt.datetime) -> tuple[str, int]:
    """Return the version and the letterhead id that a new print of a letter would use."""
    return styles_for(session, document)[0].version, letterhead_of(session, document, now).id

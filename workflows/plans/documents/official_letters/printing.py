"""The letters of a plan's tasks: printed when first asked for, then kept, with their hashes in the audit trail.

Finishing a task does nothing for them: the audit trail has what it was finished with.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from engine import Actor, HistoryEntry, Task, TaskState
from workflows.core.files.integrity import Damage
from workflows.core.form_values import mapping, rows, text
from workflows.organization.bodies import Outcome
from workflows.plans.access.edition_access import Reader
from workflows.plans.content.errors import SealBroken
from workflows.plans.documents.form_versions import style_of, styles_for
from workflows.plans.documents.forms import printed_letter
from workflows.plans.documents.models import KeptLetter, Letterhead, Template
from workflows.plans.documents.official_letters.context import Occasion, edition_of
from workflows.plans.documents.official_letters.facts import facts_of
from workflows.plans.documents.official_letters.letterheads import default_letterhead, letterhead_of
from workflows.plans.documents.print_data import in_first_of
from workflows.plans.documents.rendering.letter_kinds import (
    ENCLOSURES,
    SORTS,
    STEPS,
    Audience,
    LetterKind,
    Said,
    kinds_at,
)
from workflows.plans.documents.rendering.letter_layout import Block, Facts, letter_of
from workflows.plans.documents.rendering.style import Digits, Style
from workflows.plans.documents.signatures import statement_of
from workflows.plans.editions.lifecycle import find_edition
from workflows.plans.editions.required_files import INVITING, MEETING, SIGNING
from workflows.plans.models import Decision, Document, PaperKind, Step
from workflows.plans.models.decision import STANDS
from workflows.plans.review.remark_answers import remarks_to_answer
from workflows.plans.rules.paper_source import RECORDED_FROM_PAPER
from workflows.plans.rules.registry_numbers import NUMBERED_IN, numbered_completions
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.seals.sealing import Sealer
from workflows.plans.seals.statement import Statement
from workflows.plans.signing.document_evidence import LETTER_KEPT, PRINTED
from workflows.plans.states import NATIONAL, StepState
from workflows.plans.tracking.waiting_for import REVIEW

if TYPE_CHECKING:
    from engine import UnitOfWork

SUFFIXES: Final = ("pdf", "docx")
_MOST: Final = 1_000
_NO_RESOLUTIONS: Final = (Outcome.RECALLED, Outcome.SKIPPED, Outcome.OBJECT, Outcome.END)


@dataclass(frozen=True, slots=True)
class LetterOrder:
    """What a printer needs of a letter, read once, so that no transaction is open while it prints."""

    facts: Facts
    styles: Sequence[Style]
    letterhead: int
    statement: Statement | None = None  # only if it was signed online

    def print(self, *suffixes: str, sealer: Sealer | None = None) -> tuple[dict[str, bytes], Style]:
        """Return its files in the first version that does not fail, and that version.

        With a `sealer`, the PDF of a letter that was signed online gets the office seal.

        Raises:
            NotPrinted: All fail.
        """

        def render(suffix: str, style: Style) -> bytes:
            if suffix != "pdf" or sealer is None or self.statement is None:
                return printed_letter(suffix, self.facts, style)
            pdf = printed_letter(suffix, replace(self.facts, is_sealed=True), style)
            return sealer.seal(pdf, self.statement)

        return in_first_of(self.styles, lambda style: {suffix: render(suffix, style) for suffix in suffixes})


def letters_in(read: UnitOfWork, document: Document, kind: LetterKind | None = None) -> list[Occasion]:
    """Return the letters of a plan, or those of a kind, the oldest first; its open tasks have drafts."""
    steps = STEPS if kind is None else SORTS[kind].steps
    wanted = select(Step.task_id).where(
        Step.document_id == document.id, Step.element_id.in_(steps), Step.state != StepState.CANCELLED
    )
    ids = read.session.scalars(wanted.order_by(Step.id).limit(_MOST)).all()
    tasks, known = read.tasks.named(ids), dict[str, Sequence[HistoryEntry]]()
    found = (one for task in ids if task in tasks for one in letters_of_task(read, document, tasks[task], known))
    own = [one for one in found if kind in {None, one.kind}]
    slips = _slips(read, Decision.document_id == document.id) if kind in {None, LetterKind.RESOLUTION} else []
    for slip in slips:
        own.insert(next((place for place, one in enumerate(own) if one.at > slip.at or one.is_draft), len(own)), slip)
    return own


def slips_of(read: UnitOfWork, task: Task) -> list[Occasion]:
    """Return the slips in which a task of the national review has ended, one for each plan."""
    is_finished = task.process_id == REVIEW and task.state is TaskState.COMPLETED
    return _slips(read, Decision.task_id == task.id) if is_finished else []


def _slips(read: UnitOfWork, which: ColumnElement[bool]) -> list[Occasion]:
    resolved = (
        Decision.body.in_(NATIONAL),
        Decision.outcome.not_in(_NO_RESOLUTIONS),
        Decision.paper_id.is_(None),
        STANDS,
    )
    wanted = select(Decision, Document).join(Document, Document.id == Decision.document_id).where(which, *resolved)
    found = read.session.execute(wanted.order_by(Decision.id).limit(_MOST)).all()
    tasks = read.tasks.named([one.task_id for one, _document in found if one.task_id]) if found else {}
    return [
        Occasion(
            kind=LetterKind.RESOLUTION, document=document, task=tasks[one.task_id], given={},
            by=Actor(one.actor, one.capacity), at=one.at, mark=f".{one.id}", decision=one,
        )
        for one, document in found
        if one.task_id in tasks
    ]  # fmt: skip


def letters_of_task(
    read: UnitOfWork, document: Document, task: Task, known: dict[str, Sequence[HistoryEntry]] | None = None
) -> Iterator[Occasion]:
    """Yield those in which a task has ended, or will; `known` keeps the completions of each run."""
    kinds = kinds_at(task.process_id, task.element_id)
    if task.ended_at is None:
        if kinds != [LetterKind.ANSWERS] or _is_to_answer(read.session, document, task):
            yield from (
                Occasion(kind=one, document=document, task=task, given={}, by=None, at=read.now) for one in kinds
            )
        return
    if not kinds or task.state is not TaskState.COMPLETED or task.element_id == MEETING.element_id:
        return
    known = {} if known is None else known
    if task.instance_id not in known:
        known[task.instance_id] = numbered_completions(read, task.instance_id, RECORDED_FROM_PAPER)
    own = (one for one in known[task.instance_id] if one.details.get("task") == task.id)
    line, before = next(own, None), next(own, None)
    if line is None or not _ends_in_letter(task, kinds[0], line.details):
        return
    given, by = mapping(line.details.get("variables")), Actor(line.actor, line.capacity)
    mark = str(line.details.get(NUMBERED_IN, line.seq))  # A new number replaces the stored copy.
    done = Occasion(
        kind=kinds[0],
        document=document,
        task=task,
        given=given,
        by=by,
        at=line.at,
        mark=mark,
        is_numbered_later=NUMBERED_IN in line.details,
    )
    if before is not None and before.kind == RECORDED_FROM_PAPER:  # the scan is the letter
        is_wet = mapping(before.details.get("paper")).get("kind") == PaperKind.WET_SIGNATURE
        done, kinds = replace(done, by=None), [kind for kind in kinds if is_wet and kind in ENCLOSURES]
    if LetterKind.RESOLUTION in kinds:
        last = select(Decision).where(Decision.task_id == task.id).order_by(Decision.id.desc()).limit(1)
        if (one := read.session.scalar(last)) is not None:
            if one.outcome == Outcome.RECALLED:
                return
            done = replace(
                done, decision=one, by=Actor(one.actor, one.capacity), at=one.at, mark=f"{line.seq}.{one.id}"
            )
    yield from (replace(done, kind=kind) for kind in kinds)


def _is_to_answer(session: Session, document: Document, task: Task) -> bool:
    return task.element_id == ANSWERS_POSTPONEMENT or bool(remarks_to_answer(session, document.plan_key))


def _ends_in_letter(task: Task, kind: LetterKind, details: Mapping[str, object]) -> bool:
    given = mapping(details.get("variables"))
    if task.element_id in {INVITING, SIGNING}:
        return Outcome.RETURN not in {details.get("outcome"), given.get("outcome")}
    is_answered = any(text(row, "how") for row in rows(given.get("remark_answers")))
    return kind is not LetterKind.ANSWERS or is_answered or task.element_id == ANSWERS_POSTPONEMENT


def reads_letter(reader: Reader, it: Occasion) -> bool:
    """Tell whether somebody who sees a plan reads one of its letters; drafts are its unit's own."""
    if reader is Reader.OWN or it.is_draft:
        return reader is Reader.OWN
    audience, handed_in = SORTS[it.kind].audience, it.document.submitted_at
    if reader is Reader.WATCHER or audience is Audience.ALL:
        return True
    has_gone_up = audience is Audience.ABOVE or it.is_national or it.task.element_id == ANSWERS_POSTPONEMENT
    return reader is Reader.REVIEWER and (has_gone_up or (handed_in is not None and it.at <= handed_in))


def order_of(read: UnitOfWork, it: Occasion, *, anew: bool = False, site: str = "") -> LetterOrder:
    """Return what a letter is printed from: in the version and letterhead of its day, or `anew` of today."""
    at = read.now if anew else it.at
    head = letterhead_of(read.session, it.document, at)
    styles = styles_for(read.session, it.document, at=at)
    return LetterOrder(facts_of(read, it, head, site), styles, head.id, _statement(read, it))


def resealing_order(read: UnitOfWork, letter: Occasion, *, site: str) -> LetterOrder:
    """Return an order with the wording and the letterhead of the letter's stored copy."""
    session = read.session
    if (kept := standing(prints_of(session, letter.document), letter)) is None:
        return order_of(read, letter, site=site)
    head = session.get(Letterhead, kept.letterhead) or default_letterhead(session, letter.document.unit)
    style = style_of(session, session.get_one(Template, int(kept.version))) if kept.version.isdigit() else Style()
    return LetterOrder(facts_of(read, letter, head, site), [style], head.id, _statement(read, letter))


def _statement(read: UnitOfWork, letter: Occasion) -> Statement | None:
    if letter.by is None or not letter.takes_seal:
        return None
    number = edition_of(read, letter)
    edition = find_edition(read.session, letter.document, number) if number else None
    statement = statement_of(read.session, letter.document, edition, letter.by, letter.at)
    return replace(statement, title=f"{SORTS[letter.kind].name} {statement.title}")


def wording_of(read: UnitOfWork, it: Occasion) -> tuple[Said, list[Block]]:
    """Return the facts of a letter and its lines as a page shows them, in Arabic digits."""
    order = order_of(read, it)
    letter, _style = in_first_of(order.styles, lambda one: letter_of(order.facts, replace(one, digits=Digits.ARABIC)))
    return order.facts.said, [one for one in letter.blocks if isinstance(one, Block)]


def prints_of(session: Session, document: Document) -> Sequence[KeptLetter]:
    """Return all that was kept of a plan's letters, the newest first."""
    kept = select(KeptLetter).where(KeptLetter.document_id == document.id)
    return session.scalars(kept.order_by(KeptLetter.id.desc()).limit(_MOST)).all()


def standing(prints: Sequence[KeptLetter], it: Occasion) -> KeptLetter | None:
    """Return which of them is the letter; None until somebody has asked for it."""
    return next((one for one in prints if (one.task_id, one.kind, one.mark) == (it.task.id, it.kind, it.mark)), None)


def keep_letter(
    uow: UnitOfWork, it: Occasion, files: Mapping[str, bytes], made_of: tuple[str, int], *, replaces: int | None
) -> int:
    """Keep a print with the version and letterhead that it is `made_of`, and return its id, or that of a faster one."""
    session, run = uow.session, str(it.document.process_instance_id or it.task.instance_id)
    uow.instances.hold(run)
    document = session.get_one(Document, it.document.id, with_for_update=True)
    if (there := standing(prints_of(session, document), it)) is not None and there.id != replaces:
        return there.id
    kept = KeptLetter(
        document_id=document.id, task_id=it.task.id, kind=it.kind, mark=it.mark, version=made_of[0],
        letterhead=made_of[1], actor=uow.actor.id, capacity=uow.actor.capacity, at=uow.now, **files,
        **{f"{suffix}_sha256": hashlib.sha256(body).hexdigest() for suffix, body in files.items()},
    )  # fmt: skip
    session.add(kept)
    session.flush()
    printed = [{"name": file_name(it.kind, suffix), "sha256": sha256} for suffix, sha256 in kept.hashes.items()]
    said = {
        "plan": document.plan_key,
        "letter": str(it.kind),
        "of_task": it.task.id,
        "print": kept.id,
        PRINTED: printed,
    }
    uow.history.attest(run, LETTER_KEPT, said | ({"replaces": there.id} if there else {}), element_id=None)
    return kept.id


def file_name(kind: LetterKind, suffix: str) -> str:
    """Return what the file of a letter is called."""
    return f"{SORTS[kind].name}.{suffix}"


def bytes_kept(kept: KeptLetter, suffix: str) -> bytes:
    """Return a file of a print.

    Raises:
        SealBroken: It is not what its hash names.
    """
    body = kept.pdf if suffix == "pdf" else kept.docx
    if hashlib.sha256(body).hexdigest() != kept.hashes[suffix]:
        raise SealBroken(sha256=kept.hashes[suffix], damage=Damage.ALTERED)
    return body


def made_of_today(session: Session, document: Document, now: dt.datetime) -> tuple[str, int]:
    """Return the version and the letterhead in which a letter would be printed anew."""
    return styles_for(session, document)[0].version, letterhead_of(session, document, now).id

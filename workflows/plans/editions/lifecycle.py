"""Plan documents and their editions: open, add an edition, seal it, submit, publish, keep unchanged."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import Row, bindparam, func, select
from sqlalchemy.orm import Session

from engine import Actor, Prepared
from workflows.core.database.read_cache import is_reading, once_per_key, once_per_reading
from workflows.core.form_values import day, mapping, text
from workflows.organization.bodies import Body
from workflows.organization.structure.installation_scope import adopt
from workflows.plans.editions.generated_files import write_out
from workflows.plans.editions.printed_documents import order_papers
from workflows.plans.errors import EditionFrozen, PlanClosed, PlanNotFound
from workflows.plans.models import Cycle, CycleUnit, Document, Edition, PlanFile
from workflows.plans.records import EDITIONS, FILES
from workflows.plans.states import FINAL_STATES, DocumentState, EditionState, FileRole, Level

_HAS_CONTENT: Final = (
    select(PlanFile.id).where(PlanFile.document_id == Document.id, PlanFile.role == str(FileRole.CONTENT)).exists()
)
_OF_KEY: Final = Prepared(
    select(Document.id, _HAS_CONTENT.label("content")).where(Document.plan_key == bindparam("key"))
)
_LAST: Final = Prepared(
    select(Edition.number, Edition.state)
    .where(Edition.document_id == bindparam("plan"))
    .order_by(Edition.number.desc())
    .limit(1)
)
_WITH_CYCLES: Final = (
    select(Document, _HAS_CONTENT.label("content"), Cycle, CycleUnit)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .outerjoin(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
    .where(Document.plan_key.in_(bindparam("keys")))
)
_FILES_OF_EDITION: Final = select(PlanFile).where(PlanFile.edition_id == bindparam("edition")).order_by(PlanFile.id)
_WITH_CONTENT: Final = "plans_with_content"


@once_per_reading
def find_document(session: Session, plan_key: str) -> Document | None:
    """Return a plan by its key, None where there is none; asked of every task, also of those that belong to no plan."""
    if is_reading(session):
        return find_documents(session, [plan_key]).get(plan_key)
    session.flush()
    found = _OF_KEY.row(session.connection(), {"key": plan_key})
    session.info.setdefault(_WITH_CONTENT, {})[plan_key] = None if found is None else bool(found["content"])
    return None if found is None else session.get(Document, found["id"])


def find_documents(session: Session, plan_keys: Collection[str]) -> dict[str, Document]:
    """Return plans by their keys, with one statement. Keys of anything else are left out."""
    rows = _with_cycles(session, [key for key in plan_keys if "/" in key])
    with_content = session.info.setdefault(_WITH_CONTENT, {})
    for key in plan_keys:
        with_content[key] = bool(rows[key].content) if key in rows else None
    return {key: row[0] for key, row in rows.items()}


@once_per_key
def _with_cycles(session: Session, plan_keys: Collection[str]) -> dict[str, Row[Document, bool, Cycle, CycleUnit]]:
    """Load plans with their cycles and units, which `Session.get` then finds without a statement."""
    return {row[0].plan_key: row for row in session.execute(_WITH_CYCLES, {"keys": list(plan_keys)})}


def has_content(session: Session, plan_key: str) -> bool | None:
    """Tell whether any edition of a plan has content, as the session has found it last; None where it is no plan.

    That comes with the plan, so that one with only files costs no statement for what it does not have.
    """
    if plan_key not in session.info.get(_WITH_CONTENT, ()):
        find_document(session, plan_key)
    known: bool | None = session.info[_WITH_CONTENT][plan_key]
    return known


def get_document(session: Session, plan_key: str) -> Document:
    """Return a plan by its key.

    Raises:
        PlanNotFound: There is none.
    """
    document = find_document(session, plan_key)
    if document is None:
        raise PlanNotFound(f"Expected a plan {plan_key!r}, but there is none.", plan=plan_key)
    return document


def ensure_at_work(document: Document) -> None:
    """Refuse to change a plan that has come to its end.

    Raises:
        PlanClosed: It has.
    """
    if document.state in FINAL_STATES:
        told = f"Expected a plan at work, but {document.plan_key} is {document.state}."
        raise PlanClosed(told, state=document.state)


def drafters_of(document: Document) -> str:
    """Return the candidate group that writes a plan, keeps its files and answers remarks on it."""
    return _drafters(document.level, document.unit)


def drafts_for(groups: Collection[str], level: str, unit: str) -> bool:
    """Tell whether one of these positions writes the plans of a province or cluster."""
    return _drafters(level, unit) in groups


def _drafters(level: str, unit: str) -> str:
    return f"province_strategy@{unit}" if level == Level.PROVINCE else f"cluster_office@{unit}"


def open_document(session: Session, document: Document, *, instance_id: str, now: dt.datetime) -> None:
    """Tie a plan to its running process."""
    document.process_instance_id = int(instance_id)
    document.opened_at = now
    adopt(session, document.unit, now)
    document.state = DocumentState.DRAFTING
    session.flush()


def signer_of(document: Document) -> Body:
    """Return who signs the submission of a plan."""
    return Body.GOVERNOR if document.level == Level.PROVINCE else Body.CLUSTER_HEAD


def committee_of(document: Document) -> Body:
    """Return the committee that resolves on a plan."""
    return Body.PROVINCE_COMMITTEE if document.level == Level.PROVINCE else Body.CLUSTER_COMMITTEE


def find_edition(session: Session, document: Document, number: int) -> Edition | None:
    """Return an edition by its number, None where there is none."""
    return next((edition for edition in EDITIONS.of(session, document.id) if edition.number == number), None)


def last_edition(session: Session, document: Document) -> Edition | None:
    """Return the edition with the highest number, None where there is none yet."""
    editions = EDITIONS.of(session, document.id)
    return editions[-1] if editions else None


@once_per_reading
def last_number(session: Session, document: Document) -> tuple[int, bool]:
    """Return the number of that edition, 0 where there is none, and whether it is a draft."""
    session.flush()
    last = _LAST.row(session.connection(), {"plan": document.id})
    return (0, False) if last is None else (last["number"], last["state"] == EditionState.DRAFT)


def get_edition(session: Session, document: Document, number: int) -> Edition:
    """Return an edition by its number.

    Raises:
        PlanNotFound: There is none.
    """
    found = find_edition(session, document, number)
    if found is None:
        raise PlanNotFound(f"Expected edition {number} of {document.plan_key}, but there is none.", edition=number)
    return found


def newest_draft(session: Session, document: Document) -> int | None:
    """Return the number of the edition at work; None where there is none, or nothing is in it yet."""
    return max((draft.number for draft in drafts_with_files(session, document.id)), default=None)


def drafts_with_files(session: Session, plan_id: int) -> list[Edition]:
    """Return the drafts of a plan that are not empty, the oldest first."""
    drafts = [edition for edition in EDITIONS.of(session, plan_id) if edition.state == EditionState.DRAFT]
    filled = {file.edition_id for file in FILES.of(session, plan_id)} if drafts else set()
    return [draft for draft in drafts if draft.id in filled]


def add_edition(session: Session, document: Document, *, actor: Actor, now: dt.datetime, note: str = "") -> Edition:
    """Make the next numbered edition, a draft without files."""
    last = session.scalar(select(func.max(Edition.number)).where(Edition.document_id == document.id)) or 0
    edition = Edition(
        document_id=document.id,
        number=last + 1,
        state=EditionState.DRAFT,
        note=note,
        hash=hash_of([]),
        changed_at=now,
        created_at=now,
        created_by=actor.id,
        capacity=actor.capacity,
    )
    session.add(edition)
    session.flush()
    return edition


def ensure_draft(session: Session, edition: Edition) -> None:
    """Refuse to change what was sent on or decided; from now on nobody else seals it before this transaction ends.

    Raises:
        EditionFrozen: It is no draft any more.
    """
    hold(session, edition)
    if edition.state != EditionState.DRAFT:
        raise EditionFrozen(
            f"Expected a draft, but edition {edition.number} is {edition.state}; make a new one.",
            edition=edition.number,
            state=edition.state,
        )


def hold(session: Session, edition: Edition) -> None:
    """Keep others from adding files to an edition until the transaction ends: what is decided on is what is hashed."""
    session.refresh(edition, with_for_update=True)


def seal(
    session: Session, edition: Edition, state: EditionState, *, now: dt.datetime, with_papers: bool = True
) -> None:
    """Seal an edition: it goes to a body, or one has decided on it. Files, their order and hash stay from then on."""
    hold(session, edition)
    if edition.state in (EditionState.DECIDED, state):
        return
    if edition.state == EditionState.DRAFT:
        files = files_of(session, edition)
        write_out(session, files)
        if with_papers:
            order_papers(session, files, now)
        edition.hash = hash_of(files)
        edition.sealed_at = now
    edition.state = state
    session.flush()


def files_changed(session: Session, edition: Edition, *, now: dt.datetime) -> None:
    """Take down what the files of a draft come to now."""
    edition.hash = hash_of(files_of(session, edition))
    edition.changed_at = now
    session.flush()


def files_of(session: Session, edition: Edition) -> Sequence[PlanFile]:
    """Return the files of an edition in the order in which they came."""
    if not is_reading(session):  # A command would read the files of all editions again at each call.
        return session.scalars(_FILES_OF_EDITION, {"edition": edition.id}).all()
    return [file for file in FILES.of(session, edition.document_id) if file.edition_id == edition.id]


def hash_of(files: Sequence[PlanFile]) -> str:
    """Return the hash of an edition: over role, name and SHA-256 of each file."""
    lines = sorted(f"{file.role}\t{file.name}\t{file.sha256}" for file in files)
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


def submit(session: Session, document: Document, edition: Edition, signature: object, *, now: dt.datetime) -> None:
    """Record that a plan was handed in with this edition, which does not change any more."""
    seal(session, edition, EditionState.SUBMITTED, now=now)
    document.state = DocumentState.SUBMITTED
    document.submitted_at = now
    document.submission_number = text(mapping(signature), "document_number") or None
    session.flush()


def keep_unchanged(session: Session, document: Document, signature: object, *, now: dt.datetime) -> None:
    """Record that the plan in force stays as it is in this cycle."""
    document.state = DocumentState.UNCHANGED
    document.submitted_at = now
    document.submission_number = text(mapping(signature), "document_number") or None
    session.flush()


def end(session: Session, document: Document) -> None:
    """Record that a plan that was not approved ends in this cycle; the one in force stays."""
    document.state = DocumentState.REJECTED
    session.flush()


def announce(session: Session, document: Document, announcement: object) -> None:
    """Record where and when the approved plan was published."""
    values = mapping(announcement)
    document.state = DocumentState.ANNOUNCED
    document.announced_on = day(values, "date")
    document.url = text(values, "url") or None
    document.emenscr_code = text(values, "emenscr") or None
    session.flush()

"""The lifecycle of plans and editions: opening, adding an edition, sealing, submitting and announcing.

A `Document` is the plan of one province or cluster (its unit) in one planning cycle. An edition is a numbered version
of its files, which is editable until it is sealed. A plan "has content" if it is written in the application, and does
not consist only of uploaded files.

Minutes and the survey report belong to the whole plan, so uploading them starts no edition. National reviewers get a
newer edition only after they return or reject the signed one.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import Row, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, Prepared
from saanphaen.workflows.core.database.read_cache import is_reading, once_per_key, once_per_reading
from saanphaen.workflows.core.form_values import day, mapping, text
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.structure.installation_scope import adopt
from saanphaen.workflows.plans.editions.generated_files import write_generated_files
from saanphaen.workflows.plans.editions.printed_documents import queue_generated_documents
from saanphaen.workflows.plans.errors import EditionFrozen, PlanClosed, PlanNotFound
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document, Edition, PlanFile
from saanphaen.workflows.plans.records import EDITIONS, FILES
from saanphaen.workflows.plans.states import (
    FINAL_STATES,
    DocumentState,
    EditionState,
    FileRole,
    PlanLevel,
    plan_key_of_intake,
)

_HAS_CONTENT: Final = (
    select(PlanFile.id).where(PlanFile.document_id == Document.id, PlanFile.role == str(FileRole.CONTENT)).exists()
)
_PLAN_BY_KEY: Final = Prepared(
    select(Document.id, _HAS_CONTENT.label("content")).where(Document.plan_key == bindparam("key"))
)
_LAST_EDITION: Final = Prepared(
    select(Edition.number, Edition.state)
    .where(Edition.document_id == bindparam("plan"))
    .order_by(Edition.number.desc())
    .limit(1)
)
_PLANS_WITH_CYCLES: Final = (
    select(Document, _HAS_CONTENT.label("content"), Cycle, CycleUnit)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .outerjoin(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
    .where(Document.plan_key.in_(bindparam("keys")))
)
_FILES_OF_EDITION: Final = select(PlanFile).where(PlanFile.edition_id == bindparam("edition")).order_by(PlanFile.id)


@once_per_reading
def find_document(session: Session, plan_key: str) -> Document | None:
    """Return a plan by its key, or None. This is called for every task, including tasks without a plan."""
    if is_reading(session):
        return find_documents(session, [plan_key]).get(plan_key)
    session.flush()
    row = _PLAN_BY_KEY.row(session.connection(), {"key": plan_key})
    return None if row is None else session.get(Document, row["id"])


def find_documents(session: Session, plan_keys: Collection[str]) -> dict[str, Document]:
    """Return plans by their keys, with one statement. Keys that identify no plan are skipped."""
    # Only plan keys contain a slash, so the business keys of other processes need no query.
    rows = _load_plans_with_cycles(session, [key for key in plan_keys if "/" in key])
    return {key: row[0] for key, row in rows.items()}


@once_per_key
def _load_plans_with_cycles(
    session: Session, plan_keys: Collection[str]
) -> dict[str, Row[Document, bool, Cycle, CycleUnit]]:
    """Load plans with their cycles and units, which `Session.get` then finds without a statement."""
    return {row[0].plan_key: row for row in session.execute(_PLANS_WITH_CYCLES, {"keys": list(plan_keys)})}


def has_content(session: Session, plan_key: str) -> bool | None:
    """Return whether any edition of a plan has content, or None if the key identifies no plan."""
    if is_reading(session):
        loaded = _load_plans_with_cycles(session, [plan_key] if "/" in plan_key else []).get(plan_key)
        return None if loaded is None else bool(loaded.content)
    session.flush()
    row = _PLAN_BY_KEY.row(session.connection(), {"key": plan_key})
    return None if row is None else bool(row["content"])


def get_document(session: Session, plan_key: str) -> Document:
    """Return a plan by its key.

    Raises:
        PlanNotFound: The plan does not exist.
    """
    document = find_document(session, plan_key)
    if document is None:
        raise PlanNotFound(f"Expected a plan {plan_key!r}, but there is none.", plan=plan_key)
    return document


def plan_behind(session: Session, document: Document) -> Document:
    """Return the plan for which an intake collects projects. A plan is returned as it is."""
    return get_document(session, plan_key_of_intake(document.plan_key)) if document.is_intake else document


def ensure_plan_in_progress(document: Document) -> None:
    """Check that a plan can still be changed.

    Raises:
        PlanClosed: The plan is in a final state.
    """
    if document.state in FINAL_STATES:
        message = f"Expected a plan at work, but {document.plan_key} is {document.state}."
        raise PlanClosed(message, state=document.state)


def planner_group_of(document: Document) -> str:
    """Return the candidate group that writes a plan, manages its files and answers remarks on it."""
    return _planner_group(document.level, document.unit)


def includes_planner_group(groups: Collection[str], level: str, unit: str) -> bool:
    """Return whether one of these candidate groups writes the plans of a province or cluster."""
    return _planner_group(level, unit) in groups


def _planner_group(level: str, unit: str) -> str:
    return f"province_strategy@{unit}" if level == PlanLevel.PROVINCE else f"cluster_office@{unit}"


def open_document(session: Session, document: Document, *, instance_id: str, now: dt.datetime) -> None:
    """Link a plan to its process instance and mark it as being drafted."""
    document.process_instance_id = int(instance_id)
    document.opened_at = now
    # Record that the unit now works in this installation.
    adopt(session, document.unit, now)
    document.state = DocumentState.DRAFTING
    session.flush()


def signer_of(document: Document) -> DecisionBody:
    """Return who signs the submission of a plan."""
    return DecisionBody.GOVERNOR if document.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_HEAD


def committee_of(document: Document) -> DecisionBody:
    """Return the committee that resolves on a plan."""
    return DecisionBody.PROVINCE_COMMITTEE if document.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_COMMITTEE


def find_edition(session: Session, document: Document, number: int) -> Edition | None:
    """Return an edition by its number, or None."""
    return next((edition for edition in EDITIONS.of(session, document.id) if edition.number == number), None)


def last_edition(session: Session, document: Document) -> Edition | None:
    """Return the edition with the highest number, or None if the plan has no edition yet."""
    editions = EDITIONS.of(session, document.id)
    return editions[-1] if editions else None


@once_per_reading
def latest_edition_status(session: Session, document: Document) -> tuple[int, bool]:
    """Return the number of the latest edition (0 if there is none) and whether it is a draft."""
    session.flush()
    last = _LAST_EDITION.row(session.connection(), {"plan": document.id})
    return (0, False) if last is None else (last["number"], last["state"] == EditionState.DRAFT)


def get_edition(session: Session, document: Document, number: int) -> Edition:
    """Return an edition by its number.

    Raises:
        PlanNotFound: The edition does not exist.
    """
    edition = find_edition(session, document, number)
    if edition is None:
        raise PlanNotFound(f"Expected edition {number} of {document.plan_key}, but there is none.", edition=number)
    return edition


def newest_draft_number(session: Session, document: Document) -> int | None:
    """Return the number of the newest draft that has files, or None."""
    return max((draft.number for draft in drafts_with_files(session, document.id)), default=None)


def drafts_with_files(session: Session, plan_id: int) -> list[Edition]:
    """Return the drafts of a plan that are not empty, the oldest first."""
    drafts = [edition for edition in EDITIONS.of(session, plan_id) if edition.state == EditionState.DRAFT]
    edition_ids_with_files = {file.edition_id for file in FILES.of(session, plan_id)} if drafts else set()
    return [draft for draft in drafts if draft.id in edition_ids_with_files]


def add_edition(session: Session, document: Document, *, actor: Actor, now: dt.datetime, note: str = "") -> Edition:
    """Create the next numbered edition as a draft without files."""
    highest_number = session.scalar(select(func.max(Edition.number)).where(Edition.document_id == document.id)) or 0
    edition = Edition(
        document_id=document.id,
        number=highest_number + 1,
        state=EditionState.DRAFT,
        note=note,
        hash=hash_files([]),
        changed_at=now,
        created_at=now,
        created_by=actor.id,
        # The position in which the user acts.
        capacity=actor.capacity,
    )
    session.add(edition)
    session.flush()
    return edition


def ensure_draft(session: Session, edition: Edition) -> None:
    """Check that an edition is a draft, and lock it so that nobody else seals it during this transaction.

    Raises:
        EditionFrozen: The edition has been submitted or decided on.
    """
    lock_edition(session, edition)
    if edition.state != EditionState.DRAFT:
        raise EditionFrozen(
            f"Expected a draft, but edition {edition.number} is {edition.state}; make a new one.",
            edition=edition.number,
            state=edition.state,
        )


def lock_edition(session: Session, edition: Edition) -> None:
    """Lock an edition until the transaction ends, so that nobody adds a file between hashing and deciding."""
    session.refresh(edition, with_for_update=True)


def seal_edition(
    session: Session, edition: Edition, state: EditionState, *, now: dt.datetime, generate_documents: bool = True
) -> None:
    """Seal an edition that is submitted or decided on. Its files, their order and its hash are then fixed."""
    lock_edition(session, edition)
    if edition.state in (EditionState.DECIDED, state):
        return
    if edition.state == EditionState.DRAFT:
        files = files_of(session, edition)
        write_generated_files(session, files)
        if generate_documents:
            queue_generated_documents(session, files, now)
        edition.hash = hash_files(files)
        edition.sealed_at = now
    edition.state = state
    session.flush()


def update_draft_hash(session: Session, edition: Edition, *, now: dt.datetime) -> None:
    """Update a draft's hash and modification time after its files have changed."""
    edition.hash = hash_files(files_of(session, edition))
    edition.changed_at = now
    session.flush()


def files_of(session: Session, edition: Edition) -> Sequence[PlanFile]:
    """Return the files of an edition in the order in which they were added."""
    if not is_reading(session):  # A command would read the files of all editions again at each call.
        return session.scalars(_FILES_OF_EDITION, {"edition": edition.id}).all()
    return [file for file in FILES.of(session, edition.document_id) if file.edition_id == edition.id]


def hash_files(files: Sequence[PlanFile]) -> str:
    """Return the hash of an edition, which covers the role, name and SHA-256 of each file."""
    lines = sorted(f"{file.role}\t{file.name}\t{file.sha256}" for file in files)
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


def submit(session: Session, document: Document, edition: Edition, signature: object, *, now: dt.datetime) -> None:
    """Record that a plan was submitted for national review, and seal the submitted edition."""
    seal_edition(session, edition, EditionState.SUBMITTED, now=now)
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


def end_rejected_plan(session: Session, document: Document) -> None:
    """Record that a rejected plan has ended for this cycle. The plan in force remains valid."""
    document.state = DocumentState.REJECTED
    session.flush()


def announce(session: Session, document: Document, announcement: object) -> None:
    """Record where and when the approved plan was published."""
    values = mapping(announcement)
    document.state = DocumentState.ANNOUNCED
    document.announced_on = day(values, "date")
    document.url = text(values, "url") or None
    # eMENSCR is the national system for monitoring government plans.
    document.emenscr_code = text(values, "emenscr") or None
    session.flush()

"""Reads the origin of work recorded from paper: its real date, and who entered and confirmed it.

In a row with a `paper_id`, the actor is the recorder and the timestamp is the time of entry. "Adoption" is the day on
which a province or cluster began to use the application.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.engine import HistoryEntry
from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.core.database.registers import Register
from saanphaen.workflows.core.form_values import mapping, number, text
from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.plans.editions.required_files import AMEND_DRAFT_STEP, PLAN_MEETING_STEP, SIGN_INVITATION_STEP
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind, PlanStep


@dataclass(frozen=True, slots=True)
class Provenance:
    """A paper record prepared for display. `unit` and `level` are those of the record's plan."""

    id: int
    document_id: int
    request_id: int
    kind: str
    stage: str
    # The letter's number, or a description of the evidence.
    reference: str
    dated: dt.date
    recorded_by: str
    confirmed_by: str | None
    entered_at: dt.datetime
    unit: str
    level: str
    scan_sha256: str | None

    @property
    def is_before_adoption(self) -> bool:
        """Whether the work was done before the unit adopted the installation."""
        return self.kind == PaperRecordKind.BEFORE_ADOPTION

    @property
    def happened_at(self) -> dt.datetime:
        """The start of the day on which the work was really done."""
        return moment_of(self.dated, dt.time())

    def is_after(self, due: dt.datetime | None) -> bool:
        """Return whether the paper is dated after a deadline. Deadlines do not apply before adoption."""
        return due is not None and not self.is_before_adoption and self.happened_at > due


def _load_papers_of_plans(session: Session, document_ids: Collection[int]) -> list[tuple[int, Provenance]]:
    return [
        (paper.document_id, paper)
        for paper in _read_provenance(session, PaperRecord.document_id.in_(document_ids)).values()
    ]


_PAPER_RECORDS: Final = Register(_load_papers_of_plans)


def is_pre_adoption_preparation(step: PlanStep, paper: Provenance | None) -> bool:
    """Return whether a step only prepared a meeting that was held before adoption.

    The minutes do not say when such a step was done.
    """
    prepares_meeting = step.element_id in {
        PLAN_MEETING_STEP.element_id,
        SIGN_INVITATION_STEP,
        AMEND_DRAFT_STEP.element_id,
    }
    return prepares_meeting and paper is not None and paper.is_before_adoption


def provenance_for_plans(session: Session, document_ids: Collection[int]) -> dict[int, Provenance]:
    """Return the records of some plans by id, oldest first."""
    papers = [paper for papers in _PAPER_RECORDS.of_each(session, document_ids).values() for paper in papers]
    return {paper.id: paper for paper in sorted(papers, key=lambda paper: paper.id)}


def provenance_for_same_plan(session: Session, paper_id: int) -> dict[int, Provenance]:
    """Return a record together with the others of its plan, which a page usually needs next."""
    plan = select(PaperRecord.document_id).where(PaperRecord.id == paper_id).correlate(None)
    return _read_provenance(session, PaperRecord.document_id.in_(plan))


def paper_record_ids_by_task(session: Session, task_ids: Collection[str]) -> dict[str, int]:
    """Return the record id of each of these tasks that was completed from paper."""
    rows = (
        session.execute(select(PlanStep.task_id, PlanStep.paper_id).where(PlanStep.task_id.in_(task_ids)))
        if task_ids
        else ()
    )
    return {task: paper for task, paper in rows if paper is not None}


def paper_record_ids_for_entries(session: Session, entries: Sequence[HistoryEntry]) -> list[int | None]:
    """Return, for each audit entry, the id of the record that it cites or whose task it completes."""
    tasks = [text(entry.details, "task") if entry.kind == "task_completed" else "" for entry in entries]
    papers = (mapping(entry.details.get("paper")) for entry in entries)
    cited = [(number(paper, "request"), text(paper, "stage")) for paper in papers]
    paper_ids_by_task = paper_record_ids_by_task(session, set(tasks) - {""})
    requests = {request for request, _stage in cited if request}
    records = _read_provenance(session, PaperRecord.request_id.in_(requests)).values() if requests else ()
    ids: dict[tuple[int | None, str], int] = {(paper.request_id, paper.stage): paper.id for paper in records}
    return [paper_ids_by_task.get(task) or ids.get(key) for task, key in zip(tasks, cited, strict=True)]


def finished_at(session: Session, task_id: str, now: dt.datetime) -> dt.datetime | None:
    """Return the moment by which a task's deadline is judged; None for work that was done before adoption."""
    belongs_to_task = PaperRecord.id.in_(select(PlanStep.paper_id).where(PlanStep.task_id == task_id))
    paper = next(iter(_read_provenance(session, belongs_to_task).values()), None)
    if paper is None:
        return now
    return None if paper.is_before_adoption else paper.happened_at


def tasks_before_adoption(session: Session) -> list[int]:
    """Return the ids of the tasks done before adoption. Only a unit's first plans can have any."""
    join_condition = (PaperRecord.document_id == PlanStep.document_id) & (PaperRecord.id == PlanStep.paper_id)
    before_adoption = PaperRecord.kind == PaperRecordKind.BEFORE_ADOPTION
    plans = select(PaperRecord.document_id).where(before_adoption).correlate(None)
    tasks = (
        select(PlanStep.task_id)
        .join(PaperRecord, join_condition)
        .where(before_adoption, PlanStep.document_id.in_(plans))
    )
    return [int(task) for task in session.scalars(tasks)]


def _read_provenance(session: Session, condition: ColumnElement[bool]) -> dict[int, Provenance]:
    rows = session.execute(
        select(PaperRecord, Document.unit, Document.level, ApprovalFile.sha256)
        .join(Document, Document.id == PaperRecord.document_id)
        .outerjoin(ApprovalFile, ApprovalFile.id == PaperRecord.scan_id)
        .where(condition)
        .order_by(PaperRecord.id)
    )
    return {
        row.id: Provenance(
            id=row.id,
            document_id=row.document_id,
            request_id=row.request_id,
            kind=row.kind,
            stage=row.stage,
            reference=row.reference,
            dated=row.dated,
            recorded_by=row.recorded_by,
            confirmed_by=row.confirmed_by,
            entered_at=row.entered_at,
            unit=unit,
            level=level,
            scan_sha256=sha256,
        )
        for row, unit, level, sha256 in rows
    }

"""Finds the paper record that a task or decision comes from, and formats it for the audit trail.

A paper record documents work that was done offline and entered afterwards.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind, PlanStep

RECORDED_FROM_PAPER: Final = "recorded_from_paper"
"""The kind of the audit entry that precedes the completion of a task from paper."""
# The tasks that only a paper letter completes, as process ID and element ID.
RECORD_LETTER: Final = ("external-review", "record_letter")
TO_CLUSTER: Final = ("provincial-plan", "record_cluster_letter")
FROM_MEMBER: Final = ("cluster-plan", "record_member_input")


def paper_record_of_task(session: Session, task_id: str) -> PaperRecord | None:
    """Return the record from which a task was completed, or is being completed in this transaction."""
    return session.scalar(
        select(PaperRecord).join(PlanStep, PlanStep.paper_id == PaperRecord.id).where(PlanStep.task_id == task_id)
    )


def is_from_paper(session: Session, task_id: str) -> bool:
    """Return whether a task has a paper record."""
    return paper_record_of_task(session, task_id) is not None


def is_before_adoption(session: Session, task_id: str) -> bool:
    """Return whether a task is recorded as done before its unit adopted the installation."""
    paper = paper_record_of_task(session, task_id)
    return paper is not None and paper.kind == PaperRecordKind.BEFORE_ADOPTION


def paper_record_of_latest_step(session: Session, document: Document, elements: Collection[str]) -> PaperRecord | None:
    """Return the record of the latest of some steps of a plan, or None if that step did not come from paper."""
    steps = select(PlanStep.paper_id).where(PlanStep.document_id == document.id, PlanStep.element_id.in_(elements))
    latest = steps.order_by(PlanStep.id.desc()).limit(1).scalar_subquery()
    return session.scalar(select(PaperRecord).where(PaperRecord.id == latest))


def paper_audit_details(session: Session, paper: PaperRecord) -> dict[str, object]:
    """Return a record as audit entries contain it.

    `stage` is the code of the `PlanStage` that the work belongs to, such as "draft" or "consultation". It is empty for
    a received file that completes no task. `request` is the ID of the `ApprovalRequest` that entered the record.
    """
    return {
        "kind": str(paper.kind),
        "stage": paper.stage,
        "sender": paper.sender,
        "reference": paper.reference,
        "dated": paper.dated.isoformat(),
        "scan": session.get_one(ApprovalFile, paper.scan_id).sha256 if paper.scan_id is not None else None,
        "recorded_by": paper.recorded_by,
        "confirmed_by": paper.confirmed_by,
        "request": paper.request_id,
    }

"""Demo data: a local government answers the request for data by letter, and the planner records it."""

from __future__ import annotations

from collections.abc import Mapping
from io import BytesIO
from typing import TYPE_CHECKING

from saanphaen.engine import TaskFilter
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.approvals.requests import submit
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.paper_records.task_letters import RecordReply
from saanphaen.workflows.simulation.replay.player import sample_pdf

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def record_reply(uow: UnitOfWork, key: str, *, office: str, answers: Mapping[str, object], store: FileStore) -> None:
    """Complete the open task of an office from an invented letter."""
    (task,) = uow.tasks.find(TaskFilter(business_key=key, candidate_groups=[office]))
    scan = Attachment("หนังสือส่งข้อมูล.pdf", store.put(BytesIO(sample_pdf("Reply"))))
    submit(uow, RecordReply(task.id, Letter("มส 51003/412", day_of(uow.now), scan), dict(answers)))

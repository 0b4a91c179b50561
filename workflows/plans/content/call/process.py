"""Binds an invitation to the process `project-call`, which gives one office the task of proposing projects."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select

from saanphaen import engine
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.organization.assignees import PROJECT_CALL
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.call.errors import DraftsUnsent
from saanphaen.workflows.plans.content.models import ContentAssignment, Offer
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.ownership.office_shares import proposing_office
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import plan_behind
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

PROPOSE_PROJECTS: Final = Action("call.propose", "propose_projects")
_PROPOSING: Final = Reason(
    Ground.RECORD,
    "An office can send new proposals only while this step is open.",
    "หน่วยงานส่งข้อเสนอโครงการใหม่ได้เฉพาะเมื่อขั้นตอนนี้เปิดอยู่",
)
_OFFICE: Final = Reason(
    Ground.PRIVACY,
    "Only the invited office may read and send its drafts.",
    "เฉพาะหน่วยงานที่ได้รับเชิญเท่านั้นที่อ่านและส่งร่างข้อเสนอของตนได้",
)


def _ensure_all_sent(acting: ActorContext, invitation: ContentAssignment, _event: engine.events.TaskCompleted) -> None:
    """Refuse to end an office's task while it has drafts that it could no longer send afterwards."""
    session = acting.session
    intake = session.get_one(Document, invitation.document_id)
    office = split_group(invitation.uid)[1]
    sent = set(session.scalars(select(Offer.uid).filter_by(document_id=plan_behind(session, intake).id)))
    projects = get_working_content(session, intake).every(Project)
    if any(proposing_office(project.body) == office and project.uid not in sent for project in projects):
        raise DraftsUnsent


INVITATION: Final[Binding[ContentAssignment]] = Binding(
    single_task_contract(PROJECT_CALL, PROPOSE_PROJECTS, _PROPOSING, FixedRole(PROPOSE_PROJECTS, _OFFICE)),
    ContentAssignment.run,
    # The completion only checks, so reopening has nothing to undo.
    {PROPOSE_PROJECTS: ActionEffects(completed=_ensure_all_sent, undone=lambda *_arguments: None)},
    can_resume=True,
)
"""An invitation is an assignment in the intake, whose `uid` is the invited position."""

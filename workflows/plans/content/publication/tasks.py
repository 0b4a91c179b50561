"""Gives a plan's planners one task for the files that are kept off the public site.

The task ends by itself when no file is left. Completing it records why the remaining ones stay private.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from saanphaen import engine
from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.organization.assignees import PUBLICATION_CHECK
from saanphaen.workflows.plans.content.publication.errors import CitizenNumberInReason
from saanphaen.workflows.plans.content.publication.models import PublicationDecision, PublicationTask, Ruling
from saanphaen.workflows.plans.content.publication.queries import undecided_files
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

REVIEW: Final = Action("publication.review", "review_private_files")
_TIME_TO_REVIEW: Final = dt.timedelta(days=3)
_SETTLED_REASON: Final = "ไม่มีไฟล์ที่รอการตรวจสอบก่อนเผยแพร่แล้ว"
_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step lists the files that are kept off the public site, and records why any of them stay private.",
    "ขั้นตอนนี้แสดงไฟล์ที่ยังไม่เผยแพร่ต่อประชาชน และบันทึกเหตุผลที่ไม่เผยแพร่",
)
_ROLE_REASON: Final = Reason(
    Ground.PRIVACY,
    "Only a plan's planners may decide whether its files become public.",
    "เฉพาะเจ้าหน้าที่แผนเท่านั้นที่ตัดสินใจได้ว่าจะเผยแพร่ไฟล์ของแผนหรือไม่",
)


def update_task(uow: UnitOfWork, document: Document) -> None:
    """Start or end a plan's task, so that it is open exactly while a file needs a decision."""
    task = lock_plan(uow, document) or PublicationTask(document_id=document.id, instance_id="")
    if not undecided_files(uow.session, document, uow.now).hashes:
        end_task(uow, document)
    elif not task.instance_id:
        due = proposed_due_day(uow.session, document.unit, uow.now, _TIME_TO_REVIEW)
        variables = {"plan": document.plan_key, "due": due.isoformat()}
        PUBLICATION_BINDING.start(uow, task, document.unit, document.title, variables)


def end_settled_task(uow: UnitOfWork, document: Document) -> None:
    """End a plan's task if the present transaction has removed its last reason."""
    task = uow.session.get(PublicationTask, document.id)
    if task and task.instance_id:
        update_task(uow, document)


def end_task(uow: UnitOfWork, document: Document) -> None:
    """End a plan's task, if it has one."""
    if task := uow.session.get(PublicationTask, document.id):
        PUBLICATION_BINDING.stop(uow, task, _SETTLED_REASON)


def lock_plan(uow: UnitOfWork, document: Document) -> PublicationTask | None:
    """Lock a plan after its task's case, as a completion does, and return the task's record."""
    uow.session.flush()
    task = uow.session.get(PublicationTask, document.id)
    if task and task.instance_id:
        uow.instances.hold(task.instance_id)
    uow.session.refresh(document, with_for_update=True)
    return uow.session.get(PublicationTask, document.id, populate_existing=True)


def _keep_private(context: ActorContext, task: PublicationTask, event: engine.events.TaskCompleted) -> None:
    reason = str(event.variables.get("reason") or "").strip()
    if not reason:
        raise ReasonRequired("Expected a reason for keeping the files private, but there is none.")
    if any(find_citizen_numbers(reason)):
        raise CitizenNumberInReason
    document = context.session.get_one(Document, task.document_id, with_for_update=True)
    files = undecided_files(context.session, document, context.now)
    names = {book.stored.sha256: book.name for book in files.books}
    context.session.add_all(
        PublicationDecision(
            document_id=document.id,
            sha256=sha256,
            name=names.get(sha256, ""),
            ruling=Ruling.KEEP_PRIVATE,
            reason=reason,
            actor=context.actor.id,
            capacity=context.actor.capacity,
            at=context.now,
        )
        for sha256 in dict.fromkeys(files.hashes)
    )


def _detach(_context: ActorContext, task: PublicationTask, _event: engine.events.InstanceEnded) -> None:
    task.instance_id = ""


PUBLICATION_BINDING: Final[Binding[PublicationTask]] = Binding(
    single_task_contract(PUBLICATION_CHECK, REVIEW, _STEP_REASON, FixedRole(REVIEW, _ROLE_REASON)),
    PublicationTask.instance_id,
    {REVIEW: ActionEffects(completed=_keep_private)},
    ended=_detach,
)

"""Records the requests that were started before their readers were stored, from their tasks and their history."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import EngineTables
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.requests.models import RequestRow, RequestTask
from saanphaen.workflows.organization.requests.readers import Request, find_request
from saanphaen.workflows.organization.requests.recording import (
    Start,
    add_readers,
    record_offer,
    record_optional_work,
    record_start,
    record_task,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_INSTANCE: Final = EngineTables.instances.c
_DEFINITION: Final = EngineTables.definitions.c
_HISTORY: Final = EngineTables.history.c
_TASK_KINDS: Final = ("task_created", "task_claimed", "task_assigned", "task_offered", "task_completed")


def _unrecorded_cases(read: UnitOfWork) -> Iterable[int]:
    own_versions = select(_DEFINITION.id).where(_DEFINITION.key.not_in(SHIPPED))
    return read.session.scalars(
        select(_INSTANCE.id).where(
            _INSTANCE.definition_id.in_(own_versions),
            _INSTANCE.parent_id.is_(None),
            _INSTANCE.id.not_in(select(RequestRow.id)),
        )
    )


def _record_case(uow: UnitOfWork, case_id: int, _installation: Installation) -> None:
    case = uow.instances.get_many([str(case_id)])[str(case_id)]
    starts = uow.history.of_instance(case.id, limit=1, kinds=("instance_started",))
    start = Start(case.id, case.started_by, starts[0].capacity if starts else "", case.started_at)
    record_start(uow.session, uow.deployments.process(case.definition_id), start)
    if request := find_request(uow.session, case.id):
        _record_tasks(uow, request)
        _record_escalations(uow, request)
        running = select(_INSTANCE.id).where(_INSTANCE.root_id == case_id, _INSTANCE.ended_at.is_(None))
        for instance_id in uow.session.scalars(running).all():
            record_optional_work(uow, str(instance_id))


def _record_tasks(uow: UnitOfWork, request: Request) -> None:
    instances = select(_INSTANCE.id).where(_INSTANCE.root_id == int(request.id))
    entries = select(_HISTORY.kind, _HISTORY.actor, _HISTORY.details).where(
        _HISTORY.instance_id.in_(instances), _HISTORY.kind.in_(_TASK_KINDS)
    )
    history = [(kind, actor, json.loads(details)) for kind, actor, details in uow.session.execute(entries)]
    for kind, actor, details in history:
        has_held = kind in {"task_claimed", "task_completed"}
        add_readers(uow.session, request.id, people=[actor if has_held else details.get("assignee")])
    task_ids = select(EngineTables.tasks.c.id).where(EngineTables.tasks.c.instance_id.in_(instances))
    for task_id in uow.session.scalars(task_ids.order_by(EngineTables.tasks.c.id)).all():
        (task,) = uow.tasks.named([str(task_id)]).values()
        if task.process_id not in SHIPPED:
            process = uow.deployments.process(task.definition_id)
            record_task(uow.session, request, process, task, task.created_at)
    for kind, _actor, details in history:
        if kind == "task_offered":
            record_offer(uow.session, request.id, details["task"], details["groups"])


def _record_escalations(uow: UnitOfWork, request: Request) -> None:
    told = select(DeadlineEvent.told).where(
        RequestTask.request_id == int(request.id),
        TaskDeadline.task_id == RequestTask.task_id,
        DeadlineEvent.clock_id == TaskDeadline.id,
    )
    for audiences in uow.session.scalars(told).all():
        people = [person for person, audience in json.loads(audiences or "{}").items() if audience != Audience.OWNER]
        add_readers(uow.session, request.id, people=people)


CONVERSION: Final = Conversion("Finding the readers of requests", _unrecorded_cases, _record_case, batch_size=50)

"""Opens and completes the tasks of partnerships. Their due dates drive the usual reminders and escalation."""

from __future__ import annotations

import datetime as dt
from contextlib import nullcontext
from typing import Final

from engine import Task, TaskFilter, UnitOfWork
from workflows.data.permissions import OWNER_ROLES
from workflows.definitions import task_of_an_office
from workflows.matters import LONGEST_SUBJECT, matter_key
from workflows.organization.capacities import holders_of
from workflows.organization.doers import PARTNER_COMMITMENT, PARTNERSHIP
from workflows.organization.last_administrator import can_sign_in
from workflows.organization.roles import group
from workflows.organization.scope import planner_of
from workflows.organization.units import get_unit
from workflows.partnerships.models import Commitment, Partnership
from workflows.partnerships.states import State, Step
from workflows.shipped.commands import deploy_if_missing
from workflows.thai import shortened

_SETTLED: Final = "partnership-settled"
_NOT_NEEDED: Final = "ข้อตกลงความร่วมมือสิ้นสุดหรือมีการแก้ไข"


def start(uow: UnitOfWork, process_id: str, unit: str, subject: str, **variables: object) -> str:
    """Start a shipped process for a unit, and return the instance's id."""
    key = matter_key(shortened(" ".join(subject.split()), LONGEST_SUBJECT), get_unit(uow.session, unit).name_th)
    with uow.as_system():
        deploy_if_missing(uow, process_id, task_of_an_office)
        return uow.instances.start(process_id, {"unit": unit, "secretariat": planner_of(unit), **variables}, key).id


def start_partnership(uow: UnitOfWork, partnership: Partnership) -> None:
    """Start the process, which skips the committee for a signed agreement."""
    unit = get_unit(uow.session, partnership.unit)
    partnership.instance_id = start(
        uow, PARTNERSHIP, unit.code, partnership.title, partnership=str(partnership.id), sha256=partnership.sha256,
        signed=partnership.state == State.ACTIVE, is_closed=False,
        committee_position=_or_planners(uow, unit.code, group(f"{unit.kind}_committee", unit.code)),
    )  # fmt: skip


def open_tasks(uow: UnitOfWork, instance_id: str) -> list[Task]:
    """Return the open tasks of an instance, if there is one."""
    return list(uow.tasks.find(TaskFilter(instance_id=instance_id), limit=20)) if instance_id else []


def finish(uow: UnitOfWork, instance_id: str, step: Step, **variables: object) -> bool:
    """Complete a step if it is open. The system does so if the task belongs to somebody else."""
    uow.session.flush()
    tasks = [one for one in open_tasks(uow, instance_id) if one.element_id == step]
    for task in tasks:
        with uow.as_system() if uow.tasks.refusal("complete", task, uow.actor) else nullcontext():
            uow.tasks.complete(task.id, variables)
    return bool(tasks)


def finish_partnership(uow: UnitOfWork, partnership: Partnership) -> None:
    """Complete a closed agreement's process. If it has not asked for the result yet, it skips that step."""
    instance_id = partnership.instance_id
    if not finish(uow, instance_id, Step.CLOSE, result=partnership.result) and _is_running(uow, instance_id):
        with uow.as_system():
            uow.instances.set_variables(instance_id, {"is_closed": True, "result": partnership.result})
    update_tasks(uow, partnership)


def stop(uow: UnitOfWork, instance_id: str) -> None:
    """Cancel an instance if it is running."""
    if _is_running(uow, instance_id):
        with uow.as_system():
            uow.instances.cancel(instance_id, reason=_NOT_NEEDED)


def update_tasks(uow: UnitOfWork, partnership: Partnership) -> None:
    """Give each open commitment one task, and ask for the result when none is left."""
    for one in partnership.all_commitments:
        if one.kept_on:
            finish(uow, one.instance_id, Step.FOLLOW)
        elif not one.is_open:
            stop(uow, one.instance_id)
        elif not _is_running(uow, one.instance_id):
            _follow(uow, one)
    instance_id = partnership.instance_id
    if any(one.is_open for one in partnership.commitments):
        if any(task.element_id == Step.CLOSE for task in open_tasks(uow, instance_id)):  # after a correction
            stop(uow, instance_id)
            start_partnership(uow, partnership)
    elif _is_running(uow, instance_id) and not open_tasks(uow, instance_id):
        with uow.as_system():
            uow.messages.correlate(_SETTLED, str(partnership.id), time_to_live=dt.timedelta())
    uow.session.flush()


def _follow(uow: UnitOfWork, one: Commitment) -> None:
    unit, subject = one.partnership.unit, f"{one.partner.name_th}: {one.description}"
    position = _or_planners(uow, unit, group(OWNER_ROLES[one.owner.kind], one.owner.code) if one.owner else "")
    one.instance_id = start(uow, PARTNER_COMMITMENT, unit, subject, position=position, due=one.due_on.isoformat())


def _or_planners(uow: UnitOfWork, unit: str, position: str) -> str:
    holders = holders_of(uow.session, position, uow.now) if position else ()
    return position if can_sign_in(uow.session, [one.actor.id for one in holders]) else planner_of(unit)


def _is_running(uow: UnitOfWork, instance_id: str) -> bool:
    return bool(instance_id) and uow.instances.get(instance_id).ended_at is None

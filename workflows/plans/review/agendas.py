"""Merges the agendas of a national body into one task, and removes plans from an agenda.

Plans go through national review in batches, and `Document.bundle` is a plan's batch number. An agenda is the task in
which a committee (body) decides on one batch. Agendas are changed through engine repairs, which set variables or move
tokens in the running process.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import RepairAct, RepairPlan, RepairStep, Task, TaskFilter, TimeChoice
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.plans.errors import AgendasChanged
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.review import batches
from saanphaen.workflows.plans.schedule.cycles import get_cycle, plans_of_cycle
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

AGENDAS_MERGED_AUDIT_KIND: Final = "agendas_united"
"""The kind of the audit entry that records a merge of agendas."""
MERGE_REASON: Final = "แผนของงานนี้รวมไว้ในงานเดียวกับแผนอื่นที่รออยู่ในขั้นตอนเดียวกันแล้ว"
"""The reason given for the repairs that merge agendas. It distinguishes them from recalls in the history."""
REGIONAL_REVIEW_STEP: Final = "regional_review"  # this step ends by its own condition when no plan is left
# Sends the official letter with the Cabinet's results.
CIRCULAR_STEP: Final = "circulate"
_WHEN_EMPTY: Final = {
    "policy_resolution": (RepairAct.REPEAT, "national_item"),
    "cabinet_resolution": (RepairAct.REPEAT, "cabinet_item"),
    CIRCULAR_STEP: (RepairAct.MOVE, "bundle_ended"),
}
"""For each step, the repair action and target step for a batch whose last plan has been removed."""
AGENDA_STEPS: Final = (REGIONAL_REVIEW_STEP, *_WHEN_EMPTY)
_MAX_AGENDAS: Final = 200  # per body; each agenda has a plan, and there are fewer provinces and clusters


def agenda_plan_keys(task: Task) -> list[str]:
    """Return the keys of the plans on an agenda, in its order."""
    return [text(row, "plan_key") for row in rows(task.variables.get("plans"))]


def follow_up_tasks(read: UnitOfWork, task: Task) -> list[Task] | None:
    """Return the open review tasks that continue with a finished task's plans, or None if it had none.

    One instance reviews all plans of a cycle, so its other open tasks do not follow from the finished task.
    """
    screened_key = text(mapping(task.variables.get("plan")), "plan_key")
    plan_keys = {screened_key, *agenda_plan_keys(task)} - {""} if task.process_id == NATIONAL_REVIEW_PROCESS else set()
    if not plan_keys:
        return None
    steps = (*AGENDA_STEPS, "close_intake") if screened_key else AGENDA_STEPS
    tasks_per_step = (
        read.tasks.find(TaskFilter(instance_id=task.instance_id, element_id=step), limit=_MAX_AGENDAS) for step in steps
    )
    open_tasks = [read.tasks.get(open_task.id) for step_tasks in tasks_per_step for open_task in step_tasks]
    on_agenda = [open_task for open_task in open_tasks if not plan_keys.isdisjoint(agenda_plan_keys(open_task))]
    return on_agenda or [open_task for open_task in open_tasks if open_task.element_id not in AGENDA_STEPS]


def supports_separate_batches(read: UnitOfWork, task: Task) -> bool:
    """Return whether plans can change batches in this review. Earlier process versions keep all together."""
    return "none_left" in read.deployments.process(task.definition_id).elements


def parallel_agenda_tasks(read: UnitOfWork, task: Task) -> list[Task]:
    """Return the same body's other open agenda tasks at the same step, oldest first."""
    if task.process_id != NATIONAL_REVIEW_PROCESS or task.element_id not in AGENDA_STEPS or task.ended_at is not None:
        return []
    step_tasks = read.tasks.find(
        TaskFilter(instance_id=task.instance_id, element_id=task.element_id), limit=_MAX_AGENDAS
    )
    other_ids = [
        other.id for other in step_tasks if other.id != task.id and other.candidate_groups == task.candidate_groups
    ]
    return (
        [read.tasks.get(task_id) for task_id in sorted(other_ids, key=int)]
        if other_ids and supports_separate_batches(read, task)
        else []
    )


def merge_agendas(uow: UnitOfWork, task_id: str, others: Collection[str]) -> tuple[Task, list[Task]]:
    """Merge several agenda tasks of a body into one task, and claim it for the actor.

    All their plans continue in the oldest batch.

    Tasks are never merged automatically, because a plan may have arrived after the meeting took place.

    Returns:
        The new task, and the replaced tasks as they were before the merge, starting with `task_id`.

    Raises:
        TaskNotActive: The task has ended.
        AgendasChanged: One of the other tasks has ended, or is not an agenda of this body.
        NotAuthorized: The actor may not record this body's decisions.
        TaskAlreadyClaimed: A colleague has claimed one of the tasks.
        RepairRefused: The review is paused.
    """
    task = uow.tasks.hold(task_id)
    chosen = [other for other in parallel_agenda_tasks(uow, task) if other.id in others]
    if not chosen or len(chosen) != len(set(others)):
        raise AgendasChanged(task=task_id)
    agenda_tasks = [task, *chosen]
    for agenda_task in agenda_tasks:
        uow.tasks.check("complete" if agenda_task.assignee == uow.actor.id else "claim", agenda_task)
    cycle = get_cycle(uow.session, task.business_key or "")
    task_by_plan = {key: agenda_task for agenda_task in agenda_tasks for key in agenda_plan_keys(agenda_task)}
    plans = [plan for plan in plans_of_cycle(uow.session, cycle) if plan.plan_key in task_by_plan]
    oldest_plan = min(plans, key=lambda plan: plan.bundle)
    for plan in plans:
        plan.bundle = oldest_plan.bundle
    uow.session.flush()
    uow.history.attest(
        task.instance_id, AGENDAS_MERGED_AUDIT_KIND, {"plans": sorted(task_by_plan)}, element_id=task.element_id
    )
    surviving_task = task_by_plan[oldest_plan.plan_key]
    with uow.as_system():
        for agenda_task in agenda_tasks:
            if agenda_task is not surviving_task:
                _restrict_agenda(uow, agenda_task, [], MERGE_REASON)
        merged_task = _reopen_with_plans(uow, surviving_task, agenda_tasks, plans)
    uow.tasks.claim(merged_task.id)
    return uow.tasks.get(merged_task.id), agenda_tasks


def remove_from_agenda(uow: UnitOfWork, document: Document, reason: str) -> None:
    """Remove a plan from the next body's open task, if there is one. A task left without plans ends."""
    waiting = select(PlanStep.task_id).where(
        PlanStep.cycle_id == document.cycle_id,
        PlanStep.state == StepState.OPEN,
        PlanStep.document_id.is_(None),
        PlanStep.element_id.in_(AGENDA_STEPS),
    )
    for task in map(uow.tasks.get, uow.session.scalars(waiting).all()):
        # "row_place" preserves each plan's original position on the agenda.
        plans = [{"row_place": position, **row} for position, row in enumerate(rows(task.variables.get("plans")))]
        remaining = [row for row in plans if text(row, "plan_key") != document.plan_key]
        if len(remaining) < len(plans):
            _restrict_agenda(uow, task, remaining, reason)


def _restrict_agenda(uow: UnitOfWork, task: Task, remaining: Sequence[object], reason: str) -> None:
    """Reduce an agenda to the remaining plans."""
    (token_id,) = (candidate.id for candidate in uow.instances.tokens(task.instance_id) if candidate.task == task.id)
    step = RepairStep(RepairAct.SET, variables={"plans": remaining}, scope=token_id)
    if not remaining and task.element_id in _WHEN_EMPTY:
        action, target = _WHEN_EMPTY[task.element_id]
        step = RepairStep(action, (token_id,), target)
    uow.repairs.carry_out(RepairPlan(task.instance_id, (step,)), reason=reason)
    if remaining:  # The task's name counts its plans, and each step reads them from a different variable.
        region = {**mapping(task.variables.get("region")), "plans": remaining}
        uow.tasks.name_anew(task.id, {**task.variables, "plans": remaining, "settled": remaining, "region": region})


def _reopen_with_plans(uow: UnitOfWork, task: Task, agenda_tasks: Sequence[Task], plans: Sequence[Document]) -> Task:
    """Restart a task with all these plans, so that its name reflects them. Its deadline is unchanged."""
    tokens = uow.instances.tokens(task.instance_id)
    position = next(position for position, token in enumerate(tokens) if token.task == task.id)
    scope_ids = {token.element_id: token.id for token in tokens[:position]}  # a scope is listed before what is in it
    if task.element_id == REGIONAL_REVIEW_STEP:
        (region,) = batches.build_regional_agendas(uow.session, get_cycle(uow.session, task.business_key or ""), plans)
        setup_steps = [RepairStep(RepairAct.SET, variables={"region": region}, scope=scope_ids["by_region"])]
    elif task.element_id == CIRCULAR_STEP:
        settled = [row for agenda_task in agenda_tasks for row in rows(agenda_task.variables.get("plans"))]
        setup_steps = [RepairStep(RepairAct.SET, variables={"settled": settled}, scope=scope_ids["meetings"])]
    else:
        setup_steps = []  # the preceding step reads the agenda from the batch
    target = task.element_id if setup_steps else _WHEN_EMPTY[task.element_id][1]
    steps = (*setup_steps, RepairStep(RepairAct.REPEAT, (tokens[position].id,), target))
    repair = RepairPlan(task.instance_id, steps, {task.element_id: TimeChoice.KEEP})
    result = uow.repairs.carry_out(repair, reason=MERGE_REASON)
    return next(opened.task for opened in result.opened if opened.task is not None)

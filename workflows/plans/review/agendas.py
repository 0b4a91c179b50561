"""Plans that came to a body on different ways stand on one agenda again, and plans leave an agenda."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import RepairAct, RepairPlan, RepairStep, Task, TaskFilter, TimeChoice
from workflows.core.form_values import mapping, rows, text
from workflows.plans.errors import AgendasChanged
from workflows.plans.models import Document, Step
from workflows.plans.review import batches
from workflows.plans.review.national_review import documents_of
from workflows.plans.schedule.cycles import get_cycle
from workflows.plans.states import StepState
from workflows.plans.tracking.waiting_for import REVIEW

if TYPE_CHECKING:
    from engine import UnitOfWork

UNITED: Final = "agendas_united"
"""The kind of the line in the history of a review."""
WHY_UNITED: Final = "แผนของงานนี้รวมไว้ในงานเดียวกับแผนอื่นที่รออยู่ในขั้นตอนเดียวกันแล้ว"
"""The reason of the moves by which that is done; history tells them from a recall by it."""
REGIONAL: Final = "regional_review"  # it ends by its own condition when no plan is left
CIRCULAR: Final = "circulate"
_WHEN_EMPTY: Final = {
    "policy_resolution": (RepairAct.REPEAT, "national_item"),
    "cabinet_resolution": (RepairAct.REPEAT, "cabinet_item"),
    CIRCULAR: (RepairAct.MOVE, "bundle_ended"),
}
"""Where a bundle goes on whose last plan has left it."""
WITH_AGENDA: Final = (REGIONAL, *_WHEN_EMPTY)
_MOST: Final = 200  # agendas of one body: each has a plan, and all provinces and clusters are fewer


def plans_of(task: Task) -> list[str]:
    """Return the keys of the plans on an agenda, in its order."""
    return [text(row, "plan_key") for row in rows(task.variables.get("plans"))]


def going_on_from(read: UnitOfWork, task: Task) -> list[Task] | None:
    """Return the open tasks of a review that go on with the plans of a finished one; None where it had no plans.

    A review is one run for all plans of a cycle, so what else is open in it does not follow from that task.
    """
    screened = text(mapping(task.variables.get("plan")), "plan_key")
    own = {screened, *plans_of(task)} - {""} if task.process_id == REVIEW else set()
    if not own:
        return None
    steps = (*WITH_AGENDA, "close_intake") if screened else WITH_AGENDA
    found = (read.tasks.find(TaskFilter(instance_id=task.instance_id, element_id=step), limit=_MOST) for step in steps)
    whole = [read.tasks.get(one.id) for same in found for one in same]
    on_agenda = [one for one in whole if not own.isdisjoint(plans_of(one))]
    return on_agenda or [one for one in whole if one.element_id not in WITH_AGENDA]


def go_their_own_way(read: UnitOfWork, task: Task) -> bool:
    """Tell whether a plan can change its bundle in this review; in those of earlier versions all go together."""
    return "none_left" in read.deployments.process(task.definition_id).elements


def beside(read: UnitOfWork, task: Task) -> list[Task]:
    """Return the other open tasks in which the same body has plans before it at the same step, the oldest first."""
    if task.process_id != REVIEW or task.element_id not in WITH_AGENDA or task.ended_at is not None:
        return []
    same = read.tasks.find(TaskFilter(instance_id=task.instance_id, element_id=task.element_id), limit=_MOST)
    others = [one.id for one in same if one.id != task.id and one.candidate_groups == task.candidate_groups]
    return [read.tasks.get(one) for one in sorted(others, key=int)] if others and go_their_own_way(read, task) else []


def unite(uow: UnitOfWork, task_id: str, others: Collection[str]) -> tuple[Task, list[Task]]:
    """Let the plans of several tasks of a body stand in one, which the actor has; they go on in the oldest bundle.

    Returns:
        The new task, and those that were withdrawn for it as they stood, the named one first.

    Raises:
        TaskNotActive: The task is over.
        AgendasChanged: One of the others is over, or is no agenda of this body.
        NotAuthorized: The actor does not record for this body.
        TaskAlreadyClaimed: A colleague has one of them.
        RepairRefused: The review is paused.
    """
    task = uow.tasks.hold(task_id)
    chosen = [one for one in beside(uow, task) if one.id in others]
    if not chosen or len(chosen) != len(set(others)):
        raise AgendasChanged(task=task_id)
    parts = [task, *chosen]
    for part in parts:
        uow.tasks.check("complete" if part.assignee == uow.actor.id else "claim", part)
    cycle = get_cycle(uow.session, task.business_key or "")
    holding = {key: part for part in parts for key in plans_of(part)}
    plans = [plan for plan in documents_of(uow.session, cycle) if plan.plan_key in holding]
    first = min(plans, key=lambda plan: plan.bundle)
    for plan in plans:
        plan.bundle = first.bundle
    uow.session.flush()
    uow.history.attest(task.instance_id, UNITED, {"plans": sorted(holding)}, element_id=task.element_id)
    kept = holding[first.plan_key]
    with uow.as_system():
        for part in parts:
            if part is not kept:
                _leave(uow, part, [], WHY_UNITED)
        united = _open_anew(uow, kept, parts, plans)
    uow.tasks.claim(united.id)
    return uow.tasks.get(united.id), parts


def take_off(uow: UnitOfWork, document: Document, why: str) -> None:
    """Take a plan out of the task of whoever is next, if there is one yet; a task without plans ends."""
    waiting = select(Step.task_id).where(
        Step.cycle_id == document.cycle_id,
        Step.state == StepState.OPEN,
        Step.document_id.is_(None),
        Step.element_id.in_(WITH_AGENDA),
    )
    for task in map(uow.tasks.get, uow.session.scalars(waiting).all()):
        plans = [{"row_place": place, **row} for place, row in enumerate(rows(task.variables.get("plans")))]
        left = [row for row in plans if text(row, "plan_key") != document.plan_key]
        if len(left) < len(plans):
            _leave(uow, task, left, why)


def _leave(uow: UnitOfWork, task: Task, left: Sequence[object], why: str) -> None:
    """Leave only these plans on an agenda."""
    (token,) = (one.id for one in uow.instances.tokens(task.instance_id) if one.task == task.id)
    step = RepairStep(RepairAct.SET, variables={"plans": left}, scope=token)
    if not left and task.element_id in _WHEN_EMPTY:
        act, to = _WHEN_EMPTY[task.element_id]
        step = RepairStep(act, (token,), to)
    uow.repairs.carry_out(RepairPlan(task.instance_id, (step,)), reason=why)
    if left:  # its name counts its plans, whichever variable its step takes them from
        region = {**mapping(task.variables.get("region")), "plans": left}
        uow.tasks.name_anew(task.id, {**task.variables, "plans": left, "settled": left, "region": region})


def _open_anew(uow: UnitOfWork, task: Task, parts: Sequence[Task], plans: Sequence[Document]) -> Task:
    """Let a task begin again with all these plans, so that its name tells of them; it gains no time by that."""
    tokens = uow.instances.tokens(task.instance_id)
    place = next(place for place, token in enumerate(tokens) if token.task == task.id)
    around = {token.element_id: token.id for token in tokens[:place]}  # a scope is listed before what is in it
    if task.element_id == REGIONAL:
        (region,) = batches.by_region(uow.session, get_cycle(uow.session, task.business_key or ""), plans)
        before = [RepairStep(RepairAct.SET, variables={"region": region}, scope=around["by_region"])]
    elif task.element_id == CIRCULAR:
        settled = [row for part in parts for row in rows(part.variables.get("plans"))]
        before = [RepairStep(RepairAct.SET, variables={"settled": settled}, scope=around["meetings"])]
    else:
        before = []  # the step before it reads the agenda from the bundle
    to = task.element_id if before else _WHEN_EMPTY[task.element_id][1]
    steps = (*before, RepairStep(RepairAct.REPEAT, (tokens[place].id,), to))
    repair = RepairPlan(task.instance_id, steps, {task.element_id: TimeChoice.KEEP})
    done = uow.repairs.carry_out(repair, reason=WHY_UNITED)
    return next(one.task for one in done.opened if one.task is not None)

"""Previews the effects of an action on other people, so that the user sees counts and names before confirming.

There is no separate prediction logic. The action is really performed, and its effects are read from the engine's events
(`uow.happened`) and the database. If the user has not yet been shown exactly these effects, the transaction is rolled
back (`web.core.forms.confirm_effects`).

An intake is a period of collection. A cluster collects its provinces' input and offers (proposed projects), and the
national review collects submitted plans into a batch that goes to the committees together.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen import engine
from saanphaen.engine import TaskFilter
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.organization.models import Position, PositionAppointment
from saanphaen.workflows.organization.requests.readers import as_told_to
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.data_requests.inputs import members_without_input
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import (
    Carrying,
    ClusterInput,
    Cycle,
    CycleDue,
    CycleRescheduling,
    Document,
    Observation,
    PlanStep,
)
from saanphaen.workflows.plans.rules.steps import ANSWER_REJECTION_STEP, COLLECTION_CLOSING_STEPS
from saanphaen.workflows.plans.schedule.cycles import find_cycle, find_cycle_due, get_cycle
from saanphaen.workflows.plans.schedule.imposed_dates import last_return, resubmission_deadline
from saanphaen.workflows.plans.states import CarriedBy, DocumentState, PlanLevel, ReviewStage, StepState
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

if TYPE_CHECKING:
    from saanphaen.engine import Actor, Task, UnitOfWork

_MAX_LISTED_TASKS: Final = 1_000  # per suspended instance or closed office
_MAX_JOBS: Final = 2_000


class SideEffectKind(StrEnum):
    """The kinds of effect that an action can have on other people, with the most serious first."""

    OVER = "over"  # a plan will not be submitted again in its cycle
    ENDS = "ends"  # an open task is cancelled
    CLOSED = "closed"  # input from another office is no longer awaited
    UNANSWERED = "unanswered"  # an offer has no answer when its cluster closes the intake
    LATER = "later"  # a plan that is not ready goes into a later batch
    CARRIED = "carried"  # a remark on a plan, or an input to it, is carried to the next edition
    LEAVES = "leaves"  # a person loses a position
    ALONE = "alone"  # an open task's position no longer has a holder
    RESTS = "rests"  # an open task cannot be completed while its instance is suspended
    DATE = "date"  # a date in a cycle's calendar changes
    MOVES = "moves"  # an open task's due date changes
    AGAIN = "again"  # an ended task is reopened


class OutstandingStep(StrEnum):
    """The step that a plan still needs before it can join a later batch."""

    SENDING = "sending"
    CORRECTION = "correction"
    SCREENING = "screening"  # the unit has done its part and has no due date


@dataclass(frozen=True, slots=True, kw_only=True)
class Effect:
    """One effect of an action on someone else's task, plan, position or date."""

    # What happens to the task, plan, position or date.
    fate: SideEffectKind
    name: str  # the name of the affected task or plan
    unit: str = ""
    groups: tuple[str, ...] = ()  # the candidate groups, for a task without an assignee
    person: str | None = None
    subject: str | None = None  # The business key of the affected plan or cycle.
    due: dt.datetime | None = None
    new_due: dt.datetime | None = None
    owed: OutstandingStep | None = None  # the step to which `due` applies
    key: str = ""  # distinguishes this effect from similar ones


@dataclass(frozen=True, slots=True)
class Effects:
    """All the effects of an action on other people."""

    # The effects, with the most serious first.
    found: tuple[Effect, ...] = ()
    # Whether the action can be undone.
    can_be_withdrawn: bool = field(default=False, compare=False)

    @property
    def fingerprint(self) -> str:
        """A hash of the effects. The confirmation sends it back to show which effects the user saw."""
        return hashlib.sha256(repr(sorted(map(repr, self.found))).encode()).hexdigest()[:32]

    @property
    def counts(self) -> Mapping[SideEffectKind, int]:
        """The number of effects of each kind, with the most serious kind first."""
        counts = Counter(effect.fate for effect in self.found)
        return {fate: counts[fate] for fate in SideEffectKind if counts[fate]}


ExtraEffects = Callable[["UnitOfWork"], Iterable[Effect]]
"""A function that reads, in an action's transaction, the effects that the engine's events do not show."""


def collect_side_effects(
    uow: UnitOfWork, *, first_event_index: int = 0, extra_effects: ExtraEffects | None = None
) -> Effects:
    """Return the effects that this transaction has had on other people.

    Args:
        uow: The transaction of the action.
        first_event_index: The number of events that occurred before the action.
        extra_effects: Reads additional effects, besides those of the completed step.
    """
    events = uow.happened[first_event_index:]
    effects = [*_task_effects(events, uow.actor), *_suspension_effects(uow, events)]
    for event in events:
        if isinstance(event, engine.events.TaskCompleted) and event.actor == uow.actor.id:
            effects += _EFFECTS_BY_STEP.get((event.process_id, event.element_id), _no_effects)(uow, event)
    if extra_effects is not None:
        effects += extra_effects(uow)
    return Effects(tuple(sorted(effects, key=_effect_sort_key)))


def _effect_sort_key(effect: Effect) -> tuple[object, ...]:
    """Sort by seriousness, then by unit. Shorter codes come first, so that office 2 precedes office 10."""
    return list(SideEffectKind).index(effect.fate), len(effect.unit), effect.unit, effect.name, effect.key


def already_due_jobs(uow: UnitOfWork) -> frozenset[int]:
    """Return the jobs that are already waiting for a worker, independently of the action."""
    return frozenset(uow.jobs.due(_MAX_JOBS))


def run_follow_up_jobs(uow: UnitOfWork, *, skipped_jobs: frozenset[int]) -> None:
    """Run, in a trial run, the jobs that would follow an action at once in their own transactions.

    These are messages, signals and expired timers. The jobs in `skipped_jobs` are not run, and neither are postponed
    steps, which exist to keep one transaction from locking many plans.
    """
    seen = set(skipped_jobs)
    looked_up: set[int] = set()
    postponed: set[int] = set()
    for _ in range(_MAX_JOBS):
        waiting = [job for job in (*uow.woken, *uow.jobs.due(len(seen) + 1)) if job not in seen]
        if not waiting:
            return
        seen.add(waiting[0])
        if waiting[0] not in looked_up:  # A job that has just run may have added it.
            postponed = {job.id for job in uow.jobs.postponed()}
            looked_up.update(waiting)
        if waiting[0] not in postponed:
            uow.jobs.run(waiting[0])


def _task_effects(events: Sequence[engine.events.Event], actor: Actor) -> Iterator[Effect]:
    """Yield the cancelled, reopened and rescheduled tasks, ignoring tasks that the action itself created."""
    created_ids = {event.task_id for event in events if isinstance(event, engine.events.TaskCreated)}
    rescheduled: dict[str, Effect] = {}
    cancelled_ids: set[str] = set()
    for event in events:
        if not isinstance(event, engine.events.TaskEvent) or event.task_id in created_ids:
            continue
        if isinstance(event, engine.events.TaskCancelled) and not event.handed_on and not _is_actors_task(event, actor):
            cancelled_ids.add(event.task_id)
            # A task that only serves to close an intake is not worth reporting.
            if (event.process_id, event.element_id) not in COLLECTION_CLOSING_STEPS:
                yield _task_effect(event, event.task_id, SideEffectKind.ENDS, event.due_at)
        elif isinstance(event, engine.events.TaskReopened) and not _is_actors_task(event, actor):
            yield _task_effect(event, event.task_id, SideEffectKind.AGAIN, event.due_at)
        elif isinstance(event, engine.events.TaskDueChanged) and event.due_at != event.previous_due_at:
            earlier_change = rescheduled.get(event.task_id)
            original_due = earlier_change.due if earlier_change is not None else event.previous_due_at
            rescheduled[event.task_id] = _task_effect(
                event, event.task_id, SideEffectKind.MOVES, original_due, event.due_at
            )
    yield from (
        effect
        for task_id, effect in rescheduled.items()
        if task_id not in cancelled_ids and effect.due != effect.new_due
    )


def own_cancelled_tasks(uow: UnitOfWork) -> Iterator[Effect]:
    """Yield the actor's own tasks that an action cancelled, for actions where that is not obvious."""
    for event in uow.happened:
        if isinstance(event, engine.events.TaskCancelled) and not event.handed_on and _is_actors_task(event, uow.actor):
            yield _task_effect(event, event.task_id, SideEffectKind.ENDS, event.due_at)


def _task_effect(
    task: Task | engine.events.TaskEvent,
    key: str,
    kind: SideEffectKind,
    due: dt.datetime | None,
    new_due: dt.datetime | None = None,
) -> Effect:
    return Effect(
        fate=kind,
        name=task.name,
        unit=unit_of(task.candidate_groups),
        groups=tuple(task.candidate_groups),
        person=task.assignee,
        subject=task.business_key,
        due=due,
        new_due=new_due,
        key=key,
    )


def _is_actors_task(event: engine.events.TaskEvent, actor: Actor) -> bool:
    """Return whether a task concerns only the actor."""
    if event.assignee is not None or not event.candidate_groups:
        return event.assignee == actor.id
    return actor.groups.issuperset(event.candidate_groups)


def _suspension_effects(uow: UnitOfWork, events: Sequence[engine.events.Event]) -> Iterator[Effect]:
    """Yield the tasks that cannot be completed because their instance was suspended."""
    for event in events:
        if isinstance(event, engine.events.InstanceSuspended):
            for task in uow.tasks.find(TaskFilter(instance_id=event.instance_id), limit=_MAX_LISTED_TASKS):
                yield _task_effect(task, task.id, SideEffectKind.RESTS, task.due_at)


# Effects of particular steps


def _no_effects(_uow: UnitOfWork, _event: engine.events.TaskCompleted) -> Iterable[Effect]:
    return ()


def _plans_missing_batch(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield the plans that are not ready when the intake closes, each with the step that it still needs."""
    cycle = find_cycle(uow.session, event.business_key or "")
    if cycle is None:
        return
    awaited = (ReviewStage.AWAITED, ReviewStage.ARRIVED)
    plans = select(Document).where(Document.cycle_id == cycle.id, Document.review_stage.in_(awaited))
    for plan in uow.session.scalars(plans.order_by(Document.unit)):
        owed, due = _pending_step(uow, cycle, plan)
        yield Effect(
            fate=SideEffectKind.LATER,
            name=plan.title,
            unit=plan.unit,
            subject=plan.plan_key,
            due=due,
            owed=owed,
            key=plan.plan_key,
        )


def _pending_step(uow: UnitOfWork, cycle: Cycle, plan: Document) -> tuple[OutstandingStep, dt.datetime | None]:
    """Return the step that a plan needs before it can join a batch, and its unit's due date for that."""
    if plan.review_stage == ReviewStage.ARRIVED or plan.state == DocumentState.SUBMITTED:
        return OutstandingStep.SCREENING, None
    if resubmit_by := resubmission_deadline(uow.session, plan.plan_key):
        return OutstandingStep.CORRECTION, end_of(resubmit_by)
    if last_return(uow.session, plan) is not None:
        correcting = (
            PlanStep.document_id == plan.id,
            PlanStep.element_id == "correct",
            PlanStep.state == StepState.OPEN,
        )
        return OutstandingStep.CORRECTION, uow.session.scalar(select(PlanStep.due).where(*correcting).limit(1))
    submission_deadline = find_cycle_due(uow.session, cycle, "submission", plan.unit)
    return OutstandingStep.SENDING, submission_deadline.due if submission_deadline else None


def _closed_cluster_intake_effects(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield the provinces without input and the unanswered offers when a cluster closes its intake."""
    cluster = find_document(uow.session, event.business_key or "")
    if cluster is None:
        return
    key = cluster.plan_key
    cycle = uow.session.get_one(Cycle, cluster.cycle_id)
    for member in members_without_input(uow.session, cycle, cluster):
        yield Effect(fate=SideEffectKind.CLOSED, name=cluster.title, unit=member.unit, subject=key, key=key)
    for proposal in load_proposals(uow.session, cluster):
        if proposal.awaits_answer:
            offer_key = f"offer:{proposal.current.row.id}"
            yield Effect(fate=SideEffectKind.UNANSWERED, name=proposal.name, unit=proposal.sender, key=offer_key)


def _ended_plan_effects(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield a plan that its unit ends, the actor's cancelled tasks, and everything carried to the next edition."""
    plan = find_document(uow.session, event.business_key or "")
    if plan is None or plan.state != DocumentState.REJECTED:
        return
    yield Effect(fate=SideEffectKind.OVER, name=plan.title, unit=plan.unit, subject=plan.plan_key, key=plan.plan_key)
    yield from own_cancelled_tasks(uow)
    carried = select(Observation).join(Carrying).where(Carrying.document_id == plan.id, Carrying.why == CarriedBy.END)
    for remark in uow.session.scalars(carried):
        yield Effect(fate=SideEffectKind.CARRIED, name=remark.text, unit=plan.unit, key=f"remark:{remark.id}")
    for cluster_input in uow.session.scalars(select(ClusterInput).where(ClusterInput.document_id == plan.id)):
        yield Effect(
            fate=SideEffectKind.CARRIED,
            name=cluster_input.projects,
            unit=cluster_input.province,
            key=f"input:{cluster_input.id}",
        )


_EFFECTS_BY_STEP: Final[Mapping[tuple[str, str], Callable[..., Iterable[Effect]]]] = {
    CLOSE_INTAKE_STEP: _plans_missing_batch,
    ("cluster-plan", "close_gathering"): _closed_cluster_intake_effects,
    ("provincial-plan", ANSWER_REJECTION_STEP): _ended_plan_effects,
    ("cluster-plan", ANSWER_REJECTION_STEP): _ended_plan_effects,
    ("action-plan", ANSWER_REJECTION_STEP): _ended_plan_effects,
}


def closed_office_effects(unit: str, uow: UnitOfWork) -> Iterator[Effect]:
    """Yield the appointments that closing an office has ended, and the open tasks left without a holder."""
    if get_unit(uow.session, unit).closed_at != uow.now:
        return  # the office was reopened
    positions = uow.session.scalars(select(Position.code).where(Position.unit == unit)).all()
    ended_appointments = select(PositionAppointment).where(
        PositionAppointment.position.in_(positions), PositionAppointment.valid_to == uow.now
    )
    for appointment in uow.session.scalars(ended_appointments.order_by(PositionAppointment.id)):
        person_id = appointment.person_id
        key = str(appointment.id)
        yield Effect(
            fate=SideEffectKind.LEAVES,
            name=appointment.title,
            unit=unit,
            groups=(appointment.position,),
            person=person_id,
            key=key,
        )
    if positions:
        for waiting in uow.tasks.find(TaskFilter(candidate_groups=positions), limit=_MAX_LISTED_TASKS):
            task = as_told_to(uow.session, waiting, uow.actor.id, uow.now)
            groups = task.candidate_groups
            due = task.due_at
            yield Effect(
                fate=SideEffectKind.ALONE,
                name=task.name,
                unit=unit,
                groups=groups,
                subject=task.business_key,
                due=due,
                key=task.id,
            )


def rescheduling_effects(code: str, uow: UnitOfWork) -> Iterator[Effect]:
    """Yield the cycle date that an action has just rescheduled, and the intakes that closed as a result."""
    cycle = get_cycle(uow.session, code)
    query = select(CycleRescheduling, CycleDue).join(CycleDue, CycleDue.id == CycleRescheduling.due_id)
    query = query.where(CycleDue.cycle_id == cycle.id, CycleRescheduling.at == uow.now).order_by(
        CycleRescheduling.id.desc()
    )
    for rescheduling, deadline in uow.session.execute(query.limit(1)):
        name = CALENDAR_NAMES.get(deadline.step, deadline.step)
        key = f"{deadline.step}:{deadline.unit}"
        yield Effect(
            fate=SideEffectKind.DATE,
            name=name,
            unit=deadline.unit,
            due=rescheduling.old_due,
            new_due=rescheduling.new_due,
            key=key,
        )
    yield from _closed_inputs(uow, cycle)


def _closed_inputs(uow: UnitOfWork, cycle: Cycle) -> Iterator[Effect]:
    """Yield the provinces whose clusters stopped waiting because the action brought the cut-off date forward."""
    closed = select(Document).where(
        Document.cycle_id == cycle.id, Document.level == PlanLevel.CLUSTER, Document.inputs_closed_at == uow.now
    )
    for cluster in uow.session.scalars(closed.order_by(Document.unit)):
        missing = [unit.unit for unit in members_without_input(uow.session, cycle, cluster)]
        for unit in missing or [cluster.unit]:
            key = cluster.plan_key
            yield Effect(fate=SideEffectKind.CLOSED, name=cluster.title, unit=unit, subject=key, key=key)

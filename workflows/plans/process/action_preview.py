"""What an act does to others, read off the act itself: whoever does it is told before, in numbers and names.

There is no second logic that foretells. The act is done, what it has done is read from the engine's events and from the
registers, and where nobody has been shown just this, the transaction is rolled back (`web.core.forms.confirm_effects`).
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

import engine
from engine import TaskFilter
from workflows.core.calendar import end_of
from workflows.organization.models import Holding, Position
from workflows.organization.roles import unit_of
from workflows.organization.units import get_unit
from workflows.plans.content.offers.queries import counting, offers_to
from workflows.plans.data_requests.inputs import missing_of
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.models import Carrying, ClusterInput, Cycle, CycleDue, CycleReissue, Document, Observation, Step
from workflows.plans.rules.steps import ANSWERS_REJECTION, CLOSING
from workflows.plans.schedule.cycles import due_row, find_cycle, get_cycle
from workflows.plans.schedule.imposed_dates import date_to_be_back, last_return
from workflows.plans.states import CarriedBy, DocumentState, Level, ReviewStage, StepState
from workflows.processes.calendar_steps import CALENDAR_NAMES

if TYPE_CHECKING:
    from engine import Actor, Task, UnitOfWork

_LISTED: Final = 1_000  # tasks of one run that stands still
_MOST_JOBS: Final = 2_000


class Fate(StrEnum):
    """What becomes of something that is somebody else's, the weightiest first."""

    OVER = "over"  # a plan is not presented again in its cycle
    ENDS = "ends"  # an open task is over, unfinished
    CLOSED = "closed"  # what was still awaited from others is awaited no longer
    UNANSWERED = "unanswered"  # an offer has no answer when its cluster closes the intake
    LATER = "later"  # a plan that is not there goes into a further bundle
    CARRIED = "carried"  # a remark on a plan, or an input to it, is left to the next edition
    LEAVES = "leaves"  # somebody holds a position no longer
    ALONE = "alone"  # nobody holds the position any more whose open task it is
    RESTS = "rests"  # nobody can finish an open task
    DATE = "date"  # a date of a calendar is another one
    MOVES = "moves"  # an open task is due at another time
    AGAIN = "again"  # what had ended is open again


class Owed(StrEnum):
    """What has still to happen to a plan that goes into a further bundle."""

    SENDING = "sending"
    CORRECTION = "correction"
    SCREENING = "screening"  # its unit has done its part, and has no date


@dataclass(frozen=True, slots=True, kw_only=True)
class Effect:
    """Something of somebody's, and what becomes of it."""

    fate: Fate
    name: str  # of the task, or the plan
    unit: str = ""
    groups: tuple[str, ...] = ()  # who may do it, where nobody has it
    person: str | None = None
    subject: str | None = None  # business key
    due: dt.datetime | None = None
    new_due: dt.datetime | None = None
    owed: Owed | None = None  # what `due` is the date of
    key: str = ""  # tells it from others
    is_typed: bool = field(default=False, repr=False)  # a task has a draft; typing on does not change the mark


@dataclass(frozen=True, slots=True)
class Effects:
    """All that an act does to others."""

    found: tuple[Effect, ...] = ()
    can_be_taken_back: bool = field(default=False, compare=False)

    @property
    def mark(self) -> str:
        """Names what was shown: equal effects have one mark, and whoever confirms sends it."""
        return hashlib.sha256(repr(sorted(map(repr, self.found))).encode()).hexdigest()[:32]

    @property
    def counts(self) -> Mapping[Fate, int]:
        """How many of each kind, the weightiest first."""
        counted = Counter(one.fate for one in self.found)
        return {fate: counted[fate] for fate in Fate if counted[fate]}


Further = Callable[["UnitOfWork"], Iterable[Effect]]
"""Reads in the transaction of an act what its events do not tell."""


def effects_of(uow: UnitOfWork, *, since: int = 0, further: Further | None = None) -> Effects:
    """Return what has been done to others in this transaction.

    Args:
        uow: The transaction of the act.
        since: How many events there were before it.
        further: What else to read, beside what belongs to the step that was finished.
    """
    events = uow.happened[since:]
    found = [*_of_tasks(events, uow.actor), *_resting(uow, events)]
    for event in events:
        if isinstance(event, engine.events.TaskCompleted) and event.actor == uow.actor.id:
            found += _BY_STEP.get((event.process_id, event.element_id), _nothing)(uow, event)
    if further is not None:
        found += further(uow)
    return Effects(tuple(sorted(found, key=_order)))


def _order(one: Effect) -> tuple[object, ...]:
    """Sort the weightiest first, then by unit: of a province the second office before the tenth."""
    return list(Fate).index(one.fate), len(one.unit), one.unit, one.name, one.key


def due_before(uow: UnitOfWork) -> frozenset[int]:
    """Return the jobs that wait for a worker already, whatever the act does."""
    return frozenset(uow.jobs.due(_MOST_JOBS))


def run_on(uow: UnitOfWork, *, besides: frozenset[int]) -> None:
    """Do in a trial what follows an act at once in transactions of its own: messages, signals, times that are up."""
    seen = set(besides)
    for _ in range(_MOST_JOBS):
        waiting = [job for job in (*uow.woken, *uow.jobs.due(len(seen) + 1)) if job not in seen]
        if not waiting:
            return
        seen.add(waiting[0])
        uow.jobs.run(waiting[0])


def _of_tasks(events: Sequence[engine.events.Event], actor: Actor) -> Iterator[Effect]:
    opened = {event.task_id for event in events if isinstance(event, engine.events.TaskCreated)}
    moved: dict[str, Effect] = {}
    ended: set[str] = set()
    for event in events:
        if not isinstance(event, engine.events.TaskEvent) or event.task_id in opened:
            continue
        if isinstance(event, engine.events.TaskCancelled) and not event.handed_on and not _is_own(event, actor):
            ended.add(event.task_id)
            if (event.process_id, event.element_id) not in CLOSING:
                yield _effect(event, event.task_id, Fate.ENDS, event.due_at)
        elif isinstance(event, engine.events.TaskReopened) and not _is_own(event, actor):
            yield _effect(event, event.task_id, Fate.AGAIN, event.due_at)
        elif isinstance(event, engine.events.TaskDueChanged) and event.due_at != event.previous_due_at:
            first = moved.get(event.task_id)
            before = first.due if first is not None else event.previous_due_at
            moved[event.task_id] = _effect(event, event.task_id, Fate.MOVES, before, event.due_at)
    yield from (one for task, one in moved.items() if task not in ended and one.due != one.new_due)


def own_ended(uow: UnitOfWork) -> Iterator[Effect]:
    """Yield the tasks of the actor's own that an act has withdrawn, for acts that do not say so by themselves."""
    for event in uow.happened:
        if isinstance(event, engine.events.TaskCancelled) and not event.handed_on and _is_own(event, uow.actor):
            yield _effect(event, event.task_id, Fate.ENDS, event.due_at)


def _effect(
    of: Task | engine.events.TaskEvent,
    key: str,
    fate: Fate,
    due: dt.datetime | None,
    new_due: dt.datetime | None = None,
) -> Effect:
    return Effect(
        fate=fate,
        name=of.name,
        unit=unit_of(of.candidate_groups),
        groups=tuple(of.candidate_groups),
        person=of.assignee,
        subject=of.business_key,
        due=due,
        new_due=new_due,
        key=key,
    )


def _is_own(event: engine.events.TaskEvent, actor: Actor) -> bool:
    """Tell whether a task concerns nobody but who acts."""
    if event.assignee is not None or not event.candidate_groups:
        return event.assignee == actor.id
    return actor.groups.issuperset(event.candidate_groups)


def _resting(uow: UnitOfWork, events: Sequence[engine.events.Event]) -> Iterator[Effect]:
    """Yield what nobody can finish while its run stands still."""
    for event in events:
        if isinstance(event, engine.events.InstanceSuspended):
            for task in uow.tasks.find(TaskFilter(instance_id=event.instance_id), limit=_LISTED):
                yield _effect(task, task.id, Fate.RESTS, task.due_at)


# -- what belongs to a step ------------------------------------------------------------------------------------------


def _nothing(_uow: UnitOfWork, _event: engine.events.TaskCompleted) -> Iterable[Effect]:
    return ()


def _left_out_of_bundle(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield the plans that an intake closes without, each with what it still needs."""
    cycle = find_cycle(uow.session, event.business_key or "")
    if cycle is None:
        return
    awaited = (ReviewStage.AWAITED, ReviewStage.ARRIVED)
    plans = select(Document).where(Document.cycle_id == cycle.id, Document.review_stage.in_(awaited))
    for plan in uow.session.scalars(plans.order_by(Document.unit)):
        owed, due = _owed(uow, cycle, plan)
        yield Effect(
            fate=Fate.LATER,
            name=plan.title,
            unit=plan.unit,
            subject=plan.plan_key,
            due=due,
            owed=owed,
            key=plan.plan_key,
        )


def _owed(uow: UnitOfWork, cycle: Cycle, plan: Document) -> tuple[Owed, dt.datetime | None]:
    """Return what a plan needs to come into a bundle, and by when its unit has to do that."""
    if plan.review_stage == ReviewStage.ARRIVED or plan.state == DocumentState.SUBMITTED:
        return Owed.SCREENING, None
    if back := date_to_be_back(uow.session, plan.plan_key):
        return Owed.CORRECTION, end_of(back)
    if last_return(uow.session, plan) is not None:
        correcting = (Step.document_id == plan.id, Step.element_id == "correct", Step.state == StepState.OPEN)
        return Owed.CORRECTION, uow.session.scalar(select(Step.due).where(*correcting).limit(1))
    usual = due_row(uow.session, cycle, "submission", plan.unit)
    return Owed.SENDING, usual.due if usual else None


def _of_closed_gathering(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield the provinces that a cluster closes its intake without, and the offers that it has not answered."""
    cluster = find_document(uow.session, event.business_key or "")
    if cluster is None:
        return
    key, cycle = cluster.plan_key, uow.session.get_one(Cycle, cluster.cycle_id)
    for member in missing_of(uow.session, cycle, cluster):
        yield Effect(fate=Fate.CLOSED, name=cluster.title, unit=member.unit, subject=key, key=key)
    for one in counting(offers_to(uow.session, cluster)).values():
        if one.waits:
            yield Effect(fate=Fate.UNANSWERED, name=one.row.name, unit=one.row.province, key=f"offer:{one.row.id}")


def _of_ended_plan(uow: UnitOfWork, event: engine.events.TaskCompleted) -> Iterator[Effect]:
    """Yield a plan that its unit lets end, with the unit's own tasks and all that is left to the next edition."""
    plan = find_document(uow.session, event.business_key or "")
    if plan is None or plan.state != DocumentState.REJECTED:
        return
    yield Effect(fate=Fate.OVER, name=plan.title, unit=plan.unit, subject=plan.plan_key, key=plan.plan_key)
    yield from own_ended(uow)
    carried = select(Observation).join(Carrying).where(Carrying.document_id == plan.id, Carrying.why == CarriedBy.END)
    for remark in uow.session.scalars(carried):
        yield Effect(fate=Fate.CARRIED, name=remark.text, unit=plan.unit, key=f"remark:{remark.id}")
    for sent in uow.session.scalars(select(ClusterInput).where(ClusterInput.document_id == plan.id)):
        yield Effect(fate=Fate.CARRIED, name=sent.projects, unit=sent.province, key=f"input:{sent.id}")


_BY_STEP: Final[Mapping[tuple[str, str], Callable[..., Iterable[Effect]]]] = {
    ("national-review", "close_intake"): _left_out_of_bundle,
    ("cluster-plan", "close_gathering"): _of_closed_gathering,
    ("provincial-plan", ANSWERS_REJECTION): _of_ended_plan,
    ("cluster-plan", ANSWERS_REJECTION): _of_ended_plan,
    ("action-plan", ANSWERS_REJECTION): _of_ended_plan,
}


def of_closed_office(unit: str, uow: UnitOfWork) -> Iterator[Effect]:
    """Yield who has just lost a position in an office, and the open tasks that nobody there can do any more."""
    if get_unit(uow.session, unit).closed_at != uow.now:
        return  # it was opened again
    positions = uow.session.scalars(select(Position.code).where(Position.unit == unit)).all()
    ended = select(Holding).where(Holding.position.in_(positions), Holding.valid_to == uow.now)
    for row in uow.session.scalars(ended.order_by(Holding.id)):
        who, key = row.person_id, str(row.id)
        yield Effect(fate=Fate.LEAVES, name=row.title, unit=unit, groups=(row.position,), person=who, key=key)
    if positions:
        for task in uow.tasks.find(TaskFilter(candidate_groups=positions), limit=_LISTED):
            groups, due = task.candidate_groups, task.due_at
            yield Effect(
                fate=Fate.ALONE,
                name=task.name,
                unit=unit,
                groups=groups,
                subject=task.business_key,
                due=due,
                key=task.id,
            )


def of_reissue(code: str, uow: UnitOfWork) -> Iterator[Effect]:
    """Yield the date of a cycle that an act has just given anew, and what has closed by that."""
    cycle = get_cycle(uow.session, code)
    made = select(CycleReissue, CycleDue).join(CycleDue, CycleDue.id == CycleReissue.due_id)
    made = made.where(CycleDue.cycle_id == cycle.id, CycleReissue.at == uow.now).order_by(CycleReissue.id.desc())
    for row, date in uow.session.execute(made.limit(1)):
        name, key = CALENDAR_NAMES.get(date.step, date.step), f"{date.step}:{date.unit}"
        yield Effect(fate=Fate.DATE, name=name, unit=date.unit, due=row.old_due, new_due=row.new_due, key=key)
    yield from _closed_inputs(uow, cycle)


def _closed_inputs(uow: UnitOfWork, cycle: Cycle) -> Iterator[Effect]:
    """Yield the provinces for which their clusters wait no longer: the cut-off has come by the act itself."""
    closed = select(Document).where(
        Document.cycle_id == cycle.id, Document.level == Level.CLUSTER, Document.inputs_closed_at == uow.now
    )
    for cluster in uow.session.scalars(closed.order_by(Document.unit)):
        missing = [unit.unit for unit in missing_of(uow.session, cycle, cluster)]
        for unit in missing or [cluster.unit]:
            key = cluster.plan_key
            yield Effect(fate=Fate.CLOSED, name=cluster.title, unit=unit, subject=key, key=key)

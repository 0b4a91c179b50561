"""Who or what moves each running plan on: a person with a task, a date that comes, a message that somebody owes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, true
from sqlalchemy.orm import Session

from workflows.core.form_values import mapping, rows, text
from workflows.plans.models import Cycle, Document, Step
from workflows.plans.rules.paper_source import RECORD_LETTER
from workflows.plans.states import FINAL_STATES, CycleState, DocumentState, Level, ReviewStage, StepState
from workflows.plans.tracking.incidents import stuck_run

if TYPE_CHECKING:
    from engine import UnitOfWork

REVIEW: Final = "national-review"
_INPUTS: Final = "cluster_inputs"  # goes beside a province's own plan, and does not move it

Filled = Callable[[Session, Collection[str], dt.datetime], Collection[str]]
"""Tells which of several positions somebody is in."""


class By(StrEnum):
    """What moves a plan on."""

    TASK = "task"
    DATE = "date"
    MESSAGE = "message"
    VACANT = "vacant"  # there is a task, and nobody is in a position that may do it
    NOBODY = "nobody"  # it was handed in, and no body has it before it
    INCIDENT = "incident"  # its process has stopped, and an open incident reports that
    STOPPED = "stopped"  # its process has stopped, and no incident is open


STUCK: Final = frozenset({By.VACANT, By.NOBODY, By.INCIDENT, By.STOPPED})


@dataclass(frozen=True, slots=True)
class Mover:
    """What a plan waits for; `groups` are the positions that have the task, or should."""

    plan_key: str
    title: str
    unit: str
    cycle: str
    by: By
    step: str = ""
    task_id: str = ""
    groups: tuple[str, ...] = ()
    since: dt.datetime | None = None

    @property
    def is_stuck(self) -> bool:
        """Whether nobody can move the plan on before something is mended."""
        return self.by in STUCK

    @property
    def is_unreported(self) -> bool:
        """Whether the plan is stuck, and no incident says so already."""
        return self.is_stuck and self.by is not By.INCIDENT


def movers(read: UnitOfWork, filled: Filled, *, cycle: str | None = None) -> list[Mover]:
    """Return for each running plan, of one cycle or of all, what moves it on."""
    of_cycles = select(Cycle).where(Cycle.state == CycleState.ISSUED, Cycle.code == cycle if cycle else true())
    found = [ways for one in read.session.scalars(of_cycles).all() for ways in _of_cycle(read, one)]
    asked = {group for ways in found for mover in ways for group in mover.groups}
    there = set(filled(read.session, asked, read.now)) if asked else set()
    return [_first_that_can(read, ways, there) for ways in found]


def _of_cycle(read: UnitOfWork, cycle: Cycle) -> Iterator[Sequence[Mover]]:
    """Yield for each running plan all that could move it on."""
    running = (Document.cycle_id == cycle.id, Document.state.not_in(FINAL_STATES))
    documents = read.session.scalars(select(Document).where(*running).order_by(Document.unit)).all()
    own: dict[int | None, list[Step]] = {}
    for step in _open_steps(read.session, cycle, Step.document_id.is_not(None)):
        own.setdefault(step.document_id, []).append(step)
    handed_in = [one for one in documents if one.state == DocumentState.SUBMITTED]
    bodies = _of_bodies(read, cycle, handed_in) if handed_in else {}
    for document in documents:
        if document.state == DocumentState.SUBMITTED:
            letters = (one for one in own.get(document.id, ()) if one.process_id == RECORD_LETTER[0])
            awaited = next(letters, bodies.get(document.plan_key))
            yield [_told(cycle, document, awaited, By.TASK if awaited else _stopped(read, document) or By.NOBODY)]
            continue
        steps = [one for one in own.get(document.id, ()) if document.level == Level.CLUSTER or one.stage != _INPUTS]
        yield [_told(cycle, document, step, By.TASK) for step in steps] or [
            _told(cycle, document, None, _by_itself(read, document))
        ]


def _of_bodies(read: UnitOfWork, cycle: Cycle, documents: Sequence[Document]) -> Mapping[str, Step]:
    """Return the task of a national body that each of these plans waits for."""
    found: dict[str, Step] = {}
    steps = [one for one in _open_steps(read.session, cycle, Step.document_id.is_(None)) if one.process_id == REVIEW]
    for step in steps:
        variables = read.tasks.get(step.task_id).variables
        named = [mapping(variables.get("plan")), *rows(variables.get("plans"))]
        found |= {text(row, "plan_key"): step for row in named}
    of_bundles = {one.bundle: found[one.plan_key] for one in documents if one.bundle and one.plan_key in found}
    for document in documents:
        if document.review_stage == ReviewStage.REGIONAL and document.bundle in of_bundles:
            found.setdefault(document.plan_key, of_bundles[document.bundle])  # another region has still to meet
        waits = document.review_stage == ReviewStage.AWAITED or (not document.bundle and cycle.gathering)
        if waits and steps:  # it is in the bundle that is gathered, or in the next one when this one is over
            found.setdefault(document.plan_key, steps[-1])
    return found


def _open_steps(session: Session, cycle: Cycle, which: ColumnElement[bool]) -> Sequence[Step]:
    wanted = select(Step).where(Step.cycle_id == cycle.id, Step.state == StepState.OPEN, which)
    return session.scalars(wanted.order_by(Step.id)).all()


def _stopped(read: UnitOfWork, document: Document) -> By | None:
    stuck = stuck_run(read, document.plan_key, has_tasks=False)
    return None if stuck is None else By.INCIDENT if stuck.incident else By.STOPPED


def _by_itself(read: UnitOfWork, document: Document) -> By:
    """Tell what a plan without a task waits for where its process stands."""
    if document.process_instance_id is None:
        return By.NOBODY
    kinds = {token.kind for token in read.instances.tokens(str(document.process_instance_id))}
    if kinds & {"timer", "job"}:
        return By.DATE
    if kinds & {"message", "signal"}:
        return By.MESSAGE
    return _stopped(read, document) or (By.MESSAGE if "child" in kinds else By.STOPPED)


def _told(cycle: Cycle, document: Document, step: Step | None, otherwise: By) -> Mover:
    whose = (document.plan_key, document.title, document.unit, cycle.code)
    if step is None:
        return Mover(*whose, otherwise, since=document.submitted_at)
    groups = tuple(filter(None, step.groups.split(",")))
    return Mover(*whose, By.TASK, step.name, step.task_id, groups, step.opened_at)


def _first_that_can(read: UnitOfWork, ways: Sequence[Mover], there: Collection[str]) -> Mover:
    """Return the first for whose task somebody is there: in one of its positions, or named for it."""
    for mover in ways:
        if mover.by is not By.TASK or any(group in there for group in mover.groups):
            return mover
    tasks = read.tasks.named([mover.task_id for mover in ways])
    named = (mover for mover in ways if tasks[mover.task_id].assignee or tasks[mover.task_id].candidate_users)
    return next(named, replace(ways[0], by=By.VACANT))

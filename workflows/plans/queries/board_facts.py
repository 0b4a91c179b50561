"""What the board of a cycle is made of: plans, dates, finished tasks and decisions, read at once for all units."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from typing import Final

from sqlalchemy import BindParameter, Executable, bindparam, case, exists, func, literal, null, or_, select, union_all
from sqlalchemy.orm import Session, aliased

from workflows.core.calendar import came_late, late_from, moment_of
from workflows.organization.bodies import Body, Outcome
from workflows.plans.models import Cycle, CycleUnit, Decision, Document, PaperKind, Step
from workflows.plans.queries.provenance import Provenance, provenance_in
from workflows.plans.queries.skipped_decisions import (
    CONSULTATION,
    LeftOutView,
    consultations_without_tasks,
    left_out_by_stage,
    left_out_under,
)
from workflows.plans.records import CYCLE_DUES, DECISIONS, STEPS
from workflows.plans.rules.steps import ANSWERS_REJECTION
from workflows.plans.states import NATIONAL, Level, StepState, Subject
from workflows.plans.tracking.plan_status import WITH_SKIPS, Pending, pending_of, standings_of
from workflows.plans.tracking.progress import WorkingDays
from workflows.plans.tracking.skipped_reviews import skipped_decisions

_CLUSTERS: Final = (
    select(CycleUnit, Document.inputs_closed_at)
    .outerjoin(Document, (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit))
    .where(CycleUnit.cycle_id.in_(bindparam("cycles")), CycleUnit.level == Level.CLUSTER)
)


@dataclass(frozen=True, slots=True)
class Finished:
    """What the finished tasks of a stage come to: the last name, and how late the latest was."""

    name: str
    working_days_late: int  # of those that came in time
    left_out: bool
    missed: bool  # one was done after its date, if only on the days off that follow it
    took: int | None  # working days of the longest that came after its date; None where none did
    paper: Provenance | None = None  # the record that finished the stage


@dataclass(frozen=True)
class Facts:
    """All that the cells are made of, read at once."""

    session: Session
    cycle: Cycle
    now: dt.datetime
    working_days: WorkingDays
    documents: Mapping[str, Document]
    standings: Mapping[int, str]
    pending: Mapping[int, Sequence[Pending]]
    finished: Mapping[tuple[int, str], Finished]  # by document and stage
    dues: Mapping[tuple[str, str], dt.datetime]  # by step and unit, "" for all
    reviewed: Mapping[
        int, tuple[dt.datetime, Provenance | None]
    ]  # when cabinet decided and by which letter, by document
    rejected: Mapping[int, tuple[str, str]]  # who did not approve last, and why, by document
    closed: frozenset[str]  # the clusters that have closed their inputs
    kept: frozenset[int]  # the documents that are not to be revised
    clusters: Mapping[str | None, CycleUnit]
    counted: dict[tuple[dt.datetime, dt.datetime, str], int] = field(default_factory=dict)

    @cached_property
    def left_out(self) -> tuple[LeftOutView, ...]:
        """What the plans and their cycle have gone on without; read only where a cell says so."""
        return left_out_under(self.session, {self.cycle.code, *(one.plan_key for one in self.documents.values())})

    @cached_property
    def left_out_by_stage(self) -> Mapping[tuple[int, str], LeftOutView]:
        """The same, by document and stage."""
        return left_out_by_stage(self.session, list(self.documents.values()), self.left_out)

    @cached_property
    def skipped_nationally(self) -> Mapping[int | None, Decision]:
        """The last national decision that was skipped, for each plan that is past its review."""
        ids = [document for document, standing in self.standings.items() if standing in WITH_SKIPS.values()]
        skipped = skipped_decisions(self.session, ids) if ids else ()
        return {one.document_id: one for one in skipped if one.body in NATIONAL}

    def due(self, step: str, unit: str) -> dt.datetime | None:
        """Return the date of a step for a unit: its own, else that of all."""
        return self.dues.get((step, unit)) or self.dues.get((step, ""))

    def days(self, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        """Count once what stages of a unit share."""
        key = (start, end, unit)
        if key not in self.counted:
            self.counted[key] = self.working_days(self.session, start, end, unit)
        return self.counted[key]


def read_facts(
    session: Session,
    cycles: Sequence[Cycle],
    now: dt.datetime,
    working_days: WorkingDays,
    documents: Sequence[Document],
) -> dict[int, Facts]:
    """Read what the boards say of these plans, by cycle, with the same few statements however many there are."""
    ids, cycle_ids = [document.id for document in documents], [cycle.id for cycle in cycles]
    decided = [row for rows in DECISIONS.of_each(session, ids).values() for row in rows if _is_on_the_board(row)]
    revising = {row.document_id or 0: row.outcome for row in decided if row.body != Body.CABINET}
    clusters = session.execute(_CLUSTERS, {"cycles": cycle_ids}).all()
    finished, from_paper = _finished(session, cycle_ids, ids)
    papers = provenance_in(session, from_paper)
    if papers:
        finished |= _by_real_dates(session, finished, papers, working_days)
    standings, pending = standings_of(session, documents), pending_of(session, documents, now)
    dues = CYCLE_DUES.of_each(session, cycle_ids)
    reviewed = {
        row.document_id or 0: (
            moment_of(row.meeting_date, dt.time()) if row.paper_id and row.meeting_date else row.at,
            papers.get(row.paper_id or 0),
        )
        for row in decided
        if row.body == Body.CABINET
    }
    return {
        cycle.id: Facts(
            session=session,
            cycle=cycle,
            now=now,
            working_days=working_days,
            documents={document.unit: document for document in documents if document.cycle_id == cycle.id},
            standings=standings,
            pending=pending,
            finished=finished,
            dues={(row.step, row.unit): row.due for row in dues[cycle.id]},
            reviewed=reviewed,
            rejected={
                row.document_id or 0: (row.body, row.comment) for row in decided if row.outcome == Outcome.REJECT
            },
            closed=frozenset(unit.unit for unit, closed_at in clusters if closed_at and unit.cycle_id == cycle.id),
            kept=frozenset(document for document, outcome in revising.items() if outcome == Outcome.NO_CHANGE),
            clusters={unit.unit: unit for unit, _closed_at in clusters if unit.cycle_id == cycle.id},
        )
        for cycle in cycles
    }


def _is_on_the_board(decision: Decision) -> bool:
    is_on_revising = decision.subject == Subject.REVIEW and decision.body != Body.CENTRAL_TEAM
    return decision.body == Body.CABINET or is_on_revising or decision.outcome == Outcome.REJECT


@cache
def _of_finished() -> Executable:
    """Select what the finished tasks of each plan and stage come to: a unit may have many of a stage."""
    documents: BindParameter[int] = bindparam("documents", expanding=True)
    of_plans = (Step.cycle_id.in_(bindparam("cycles")), Step.document_id.in_(documents))
    done_too = aliased(Step)
    made_up = exists().where(  # it was done after all, or others have done the same
        done_too.document_id == Step.document_id,
        done_too.element_id == Step.element_id,
        done_too.state == StepState.DONE,
        or_(done_too.id > Step.id, done_too.done_at > Step.opened_at),
    )
    missing = case((Step.outcome == Outcome.SKIPPED, case((made_up, 0), else_=1)), else_=0)
    after_its_date = Step.opened_at > Step.due
    finished = (
        select(
            Step.document_id,
            Step.stage,
            func.max(case((after_its_date, 0), else_=Step.working_days_late)).label("late"),
            func.max(case((after_its_date, func.coalesce(Step.working_days_late, 0)))).label("took"),
            func.max(case(((Step.done_at > Step.due) & (Step.opened_at <= Step.due), 1), else_=0)).label("missed"),
            func.max(Step.id).label("last"),
            func.max(missing).label("missing"),
            func.max(Step.paper_id).label("paper"),
        )
        .where(*of_plans, or_(Step.state == StepState.DONE, Step.outcome == Outcome.SKIPPED))
        .where(Step.element_id != ANSWERS_REJECTION)  # it is no drafting
        .group_by(Step.document_id, Step.stage)
        .subquery()
    )
    done = select(
        *finished.c["document_id", "stage", "late", "missed"], Step.name, *finished.c["missing", "took", "paper"]
    ).join(Step, Step.id == finished.c.last)
    idle = consultations_without_tasks(documents).subquery()
    skipped = select(idle.c.id, literal(CONSULTATION), literal(0), literal(0), idle.c.name, literal(1), null(), null())
    return union_all(done, skipped)


def _finished(
    session: Session, cycles: Sequence[int], documents: Sequence[int]
) -> tuple[dict[tuple[int, str], Finished], set[int]]:
    """Return the finished stages, and the ids of the plans that have steps from paper."""
    rows = session.execute(_of_finished(), {"cycles": cycles, "documents": documents})
    found = sorted(rows, key=lambda row: row.missing)  # the last one counts
    return {
        (document_id, stage): Finished(name, late or 0, bool(is_missing), bool(missed), took)
        for document_id, stage, late, missed, name, is_missing, took, _paper in found
    }, {row.document_id for row in found if row.paper}


def _by_real_dates(
    session: Session,
    finished: Mapping[tuple[int, str], Finished],
    papers: Mapping[int, Provenance],
    working_days: WorkingDays,
) -> dict[tuple[int, str], Finished]:
    """Return the stages that have paper records, with lateness counted to the date on the paper."""
    plans, stages = {one.document_id for one in papers.values()}, {one.stage for one in papers.values()}
    done = (step for steps in STEPS.of_each(session, plans).values() for step in steps if step.state == StepState.DONE)
    counted = (step for step in done if step.stage in stages and step.element_id != ANSWERS_REJECTION)
    steps: dict[tuple[int | None, str], list[Step]] = defaultdict(list)
    for step in sorted(counted, key=lambda step: (step.done_at or step.opened_at, step.id)):
        steps[step.document_id, step.stage].append(step)
    found = {}
    for key, latest in {(one.document_id, one.stage): one for one in papers.values()}.items():
        # Entering the amended draft does not change when an earlier consultation was held.
        own = [step for step in steps[key] if not (latest.is_before_adoption and step.element_id == "amend_draft")]
        late, took = list[int](), list[int]()
        for step in own:
            paper = papers.get(step.paper_id or 0)
            if paper.is_after(step.due) if paper else step.due and step.done_at and step.done_at > step.due:
                (took if came_late(step.due, step.opened_at) else late).append(
                    days_late(session, step, paper, working_days)
                )
        is_one_of_many = latest.kind in {PaperKind.AGENCY_REPLY, PaperKind.FROM_MEMBER, PaperKind.RECEIVED_EDITION}
        ended_it = not is_one_of_many and (not own or own[-1].paper_id == latest.id)
        entered = finished.get(key)
        found[key] = Finished(
            name=entered.name if entered else "",
            working_days_late=max(late, default=0),
            left_out=bool(entered and entered.left_out),
            missed=bool(late),
            took=max(took, default=None),
            paper=latest if ended_it else None,
        )
    return found


def days_late(session: Session, step: Step, paper: Provenance | None, working_days: WorkingDays) -> int:
    """Return how many working days late a finished step was, by the date on its paper if it has one."""
    if paper is None:
        return step.working_days_late or 0
    if step.due is None or not paper.is_after(step.due):
        return 0
    return working_days(session, late_from(step.due, step.opened_at), paper.happened_at, paper.unit)

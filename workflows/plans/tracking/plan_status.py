"""Where plans stand, worked out once: in one word, and what each waits for. Pages, boards, lists and forms read it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from sqlalchemy import (
    ColumnElement,
    Executable,
    ScalarSelect,
    and_,
    bindparam,
    case,
    false,
    func,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from workflows.core.calendar import came_late, how_pressing, late_from
from workflows.organization.bodies import Outcome
from workflows.plans.editions.edition_status import last_outcomes
from workflows.plans.models import STANDS, Consultation, CycleDue, CycleUnit, Decision, Document, Step
from workflows.plans.records import CYCLE_DUES
from workflows.plans.rules.paper_source import RECORD_LETTER
from workflows.plans.rules.steps import ANSWERS_REJECTION, shown_in
from workflows.plans.states import FINAL_STATES, NATIONAL, DocumentState, Level, ReviewStage, StepState
from workflows.plans.tracking.skipped_reviews import finished_with_skips

RESOLVED: Final = "resolved"  # it has passed cabinet, of which its unit hears by circular
REFUSED: Final = "refused"  # it was not approved, and is with its unit
DEFERRED: Final = "deferred"  # a body has postponed it to its next meeting
SET_BACK: Final = (DocumentState.RETURNED.value, REFUSED, DEFERRED)
"""The standings that are said wherever a plan is listed: the step at which it waits does not tell them."""
WITH_SKIPS: Final[Mapping[str, str]] = {
    DocumentState.SUBMITTED: "skipped_awaiting_circular",
    DocumentState.APPROVED: "skipped_to_publish",
    DocumentState.ANNOUNCED: "skipped_published",
}
"""By state, the standing of a plan that is past the national review although a review step was skipped."""
REVIEW: Final = "review"
INTAKE: Final = "cluster_inputs"
WINDOW: Final = "window_closes"  # the meeting is over, and the public was promised a later day

_REVIEWS: Final[Mapping[str, tuple[str, str]]] = {
    ReviewStage.AWAITED: ("central_team@TH", "central_screening"),
    ReviewStage.ARRIVED: ("central_team@TH", "central_screening"),
    ReviewStage.SCREENED: ("regional_subcommittee@{region}", "regional_review"),
    ReviewStage.REGIONAL: ("policy_committee@TH", "policy_committee"),
    ReviewStage.POLICY: ("cabinet@TH", "cabinet"),
    ReviewStage.FINAL: ("nesdc@TH", "notification"),
}
"""Whom a plan that was handed in waits for, and until which step of the calendar; the tasks are the cycle's."""
_OPEN_INTAKE: Final = and_(
    Step.state == StepState.OPEN,
    Step.document_id.is_(None),
    Step.process_id == "national-review",
    Step.element_id == "close_intake",
)
"""The desk's task of closing the intake: until then no region has a plan that was screened and is in no bundle."""
_AWAITS_LETTER: Final = and_(Step.state == StepState.OPEN, Step.process_id == RECORD_LETTER[0])
"""While a plan waits for a letter, nobody here knows which external body has it, or whether that body is late."""
_BY_THE_NATION: Final = and_(Decision.body.in_(sorted(NATIONAL)), STANDS)
_OBJECTION: Final = and_(
    Step.process_id.in_(("provincial-plan", "cluster-plan", "action-plan")),
    Step.element_id == ANSWERS_REJECTION,
    Step.state == StepState.DONE,
    Step.outcome == Outcome.OBJECT,
)
"""The step by which a plan that was not approved came before its body again."""
_TAKES_INPUTS: Final = and_(
    Document.level == Level.CLUSTER,
    Document.opened_at.is_not(None),
    Document.state.not_in(sorted(FINAL_STATES)),
    Document.inputs_closed_at.is_(None),
)
"""What `_takes_inputs` tells of one plan, for the database."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Pending:
    """What presses most in one stage of a plan: a task of its own, or a `step` of the calendar that others owe it."""

    stage: str
    since: dt.datetime
    due: dt.datetime | None
    task_id: str | None = None
    name: str = ""
    step: str = ""
    groups: tuple[str, ...] = ()
    count: int = 1  # how much is open in the stage
    element_id: str = ""

    @property
    def came_late(self) -> bool:
        """Tell whether its date had passed before it came."""
        return came_late(self.due, self.since)

    @property
    def counted_from(self) -> dt.datetime | None:
        """The moment to which days are left, and after which they are late."""
        return late_from(self.due, self.since)


def standings_of(session: Session, documents: Sequence[Document]) -> dict[int, str]:
    """Return where plans stand in one word: their state, `RESOLVED`, `REFUSED`, `DEFERRED` or one of `WITH_SKIPS`."""
    last, skipped = last_outcomes(session, documents), finished_with_skips(session, documents)
    found = {}
    for one in documents:
        found[one.id] = one.state
        if one.id in skipped:
            found[one.id] = WITH_SKIPS[one.state]
        elif one.state == DocumentState.SUBMITTED and one.review_stage == ReviewStage.FINAL:
            found[one.id] = RESOLVED
        elif one.state == DocumentState.RETURNED and last.get(one.id) == Outcome.REJECT:
            found[one.id] = REFUSED
        elif one.state == DocumentState.SUBMITTED and last.get(one.id) == Outcome.DEFER:
            found[one.id] = DEFERRED
    return found


def pending_of(
    session: Session, documents: Sequence[Document], now: dt.datetime, *, by_step: bool = False
) -> dict[int, list[Pending]]:
    """Return what plans wait for in order of urgency, with one entry for each stage or, if asked, for each step."""
    found: dict[int, list[Pending]] = {one.id: [] for one in documents}
    tasks = list(_tasks(session, documents, now, by_step=by_step))
    by_letter = _awaiting_letters(session, [document for document, pending in tasks if pending.stage == REVIEW])
    for document, pending in (*tasks, *_owed(session, [one for one in documents if one.id not in by_letter])):
        found[document].append(pending)
    at_home = (one for one in documents if one.state in {DocumentState.DRAFTING, DocumentState.RETURNED})
    if idle := [one.id for one in at_home if all(wait.stage == INTAKE for wait in found[one.id])]:
        for document, pending in _windows(session, idle, now):
            found[document].append(pending)
    for waits in found.values():
        waits.sort(key=lambda one: how_pressing(one.due, one.since, now))
    return found


def is_overdue(now: dt.datetime, *, by_own_fault: bool = False) -> ColumnElement[bool]:
    """Return the condition of `Document` that something of `pending_of` is past its date, if asked by own fault."""
    task = select(Step.id).where(
        Step.cycle_id == Document.cycle_id,
        Step.state == StepState.OPEN,
        Step.document_id == Document.id,
        Step.due < now,
    )
    step = case({stage: step for stage, (_group, step) in _REVIEWS.items()}, value=Document.review_stage)
    closing = select(func.min(Step.due)).where(Step.cycle_id == Document.cycle_id, _OPEN_INTAKE).scalar_subquery()
    is_gathered = and_(Document.review_stage == ReviewStage.SCREENED, Document.bundle == 0)
    owed = func.coalesce(case((is_gathered, closing)), _due_of(step))
    by_letter = select(Step.id).where(Step.document_id == Document.id, _AWAITS_LETTER).exists()
    review = and_(Document.state == DocumentState.SUBMITTED, owed < now, ~by_letter)
    intake = and_(_TAKES_INPUTS, _due_of(INTAKE) < now)
    if by_own_fault:
        decided = select(func.max(Decision.at)).where(Decision.document_id == Document.id, _BY_THE_NATION)
        objected = select(func.max(Step.done_at)).where(Step.document_id == Document.id, _OBJECTION)
        sent = func.coalesce(Document.submitted_at, Document.opened_at)
        task = task.where(Step.opened_at <= Step.due)
        came = (func.coalesce(one.scalar_subquery(), sent) <= owed for one in (decided, objected))
        review = and_(review, sent <= owed, *came)
        intake = and_(intake, Document.opened_at <= _due_of(INTAKE))
    return func.coalesce(or_(task.exists(), review, intake), false())  # what has no date is not late


def _due_of(step: ColumnElement[str] | str) -> ScalarSelect[dt.datetime]:
    """Return the date of a step for a `Document`: its unit's own, else that of all."""
    return (
        select(CycleDue.due)
        .where(CycleDue.cycle_id == Document.cycle_id, CycleDue.step == step)
        .where(or_(CycleDue.unit == "", CycleDue.unit == Document.unit))
        .order_by(CycleDue.unit.desc())
        .limit(1)
        .scalar_subquery()
    )


@cache
def _most_pressing(*, by_step: bool) -> Executable:
    """Select of each plan and stage the open task that presses most (`how_pressing`), picked in the index of steps."""
    is_open = (Step.cycle_id.in_(bindparam("cycles")), Step.state == StepState.OPEN)
    by_own_fault = case(((Step.due < bindparam("now")) & (Step.opened_at <= Step.due), Step.due))
    keys = ["cycle_id", "document_id", "stage", *(["element_id"] if by_step else [])]
    columns = [getattr(Step, name) for name in keys]
    stages = (
        select(
            *columns,
            func.coalesce(func.min(by_own_fault), func.min(Step.due)).label("due"),
            func.min(Step.id).label("first"),
            func.count().label("tasks"),
        )
        .where(*is_open, Step.document_id.in_(bindparam("documents")))
        .group_by(*columns)
        .subquery()
    )
    same = aliased(Step)
    earliest = (
        select(same.id)
        .order_by(same.opened_at, same.id)
        .limit(1)
        .where(
            same.state == StepState.OPEN,
            *(getattr(same, name) == stages.c[name] for name in (*keys, "due")),
        )
    )
    return (
        select(stages, Step.task_id, Step.element_id, Step.name, Step.groups, Step.opened_at)
        .join(Step, Step.id == func.coalesce(earliest.correlate(stages).scalar_subquery(), stages.c.first))
        .where(*is_open)
        .order_by(Step.id)
    )


def _tasks(
    session: Session, documents: Sequence[Document], now: dt.datetime, *, by_step: bool
) -> Iterator[tuple[int, Pending]]:
    plans = {"cycles": sorted({one.cycle_id for one in documents}), "documents": [one.id for one in documents]}
    for row in session.execute(_most_pressing(by_step=by_step), {**plans, "now": now}):
        task = {"task_id": row.task_id, "name": row.name, "element_id": row.element_id}
        task["groups"] = tuple(filter(None, row.groups.split(",")))
        stage = shown_in(row.stage, row.element_id)
        yield row.document_id, Pending(stage=stage, since=row.opened_at, due=row.due, count=row.tasks, **task)


def _awaiting_letters(session: Session, documents: Sequence[int]) -> set[int | None]:
    waiting = select(Step.document_id).where(Step.document_id.in_(documents), _AWAITS_LETTER)
    return set(session.scalars(waiting)) if documents else set()


def _owed(session: Session, documents: Sequence[Document]) -> Iterator[tuple[int, Pending]]:
    """Yield what plans wait for by tasks that are not theirs: the next national body, the input of members."""
    sent = [one for one in documents if one.state == DocumentState.SUBMITTED]
    taking = [one for one in documents if _takes_inputs(one)]
    cycles = {one.cycle_id for one in (*sent, *taking)}
    if not cycles:
        return
    dates = (row for rows in CYCLE_DUES.of_each(session, cycles).values() for row in rows)
    dues = {(row.cycle_id, row.step, row.unit): row.due for row in dates}

    def due_of(plan: Document, step: str) -> dt.datetime | None:
        return dues.get((plan.cycle_id, step, plan.unit)) or dues.get((plan.cycle_id, step, ""))

    for one in taking:
        assert one.opened_at is not None
        yield one.id, Pending(stage=INTAKE, since=one.opened_at, due=due_of(one, INTAKE), step=INTAKE)
    if not sent:
        return
    homes = select(CycleUnit.cycle_id, CycleUnit.unit, CycleUnit.region).where(CycleUnit.cycle_id.in_(cycles))
    regions = {(cycle, unit): region for cycle, unit, region in session.execute(homes)}
    last = _last_moved(session, sent)
    intakes = _open_intakes(session, sent)
    for one in sent:
        group, step = _REVIEWS[one.review_stage]
        groups = (group.format(region=regions[one.cycle_id, one.unit]),)
        since = max(filter(None, (one.opened_at, one.submitted_at, last.get(one.id))), default=None)
        if since is None:
            continue
        owed = Pending(stage=REVIEW, since=since, due=due_of(one, step), step=step, groups=groups)
        if _is_gathered(one) and (intake := intakes.get(one.cycle_id)):
            desk = tuple(intake.groups.split(","))
            owed = replace(owed, name=intake.name, due=intake.due or owed.due, step="central_screening", groups=desk)
        yield one.id, owed


def _windows(session: Session, documents: Sequence[int], now: dt.datetime) -> Iterator[tuple[int, Pending]]:
    still_open = select(Consultation).where(
        Consultation.document_id.in_(documents), Consultation.window_closes_at > now
    )
    for one in session.scalars(still_open):
        since, name = one.window_opens_at or one.opened_at, "ครบกำหนดรับความเห็นจากประชาชน"
        yield (
            one.document_id,
            Pending(stage="consultation", since=since, due=one.window_closes_at, step=WINDOW, name=name),
        )


def _is_gathered(document: Document) -> bool:
    return document.review_stage == ReviewStage.SCREENED and not document.bundle


def _open_intakes(session: Session, documents: Sequence[Document]) -> dict[int, Step]:
    """Return by cycle the open intake in which some of these plans wait."""
    cycles = {one.cycle_id for one in documents if _is_gathered(one)}
    found = session.scalars(select(Step).where(Step.cycle_id.in_(cycles), _OPEN_INTAKE)) if cycles else ()
    return {step.cycle_id: step for step in found}


def _takes_inputs(document: Document) -> bool:
    is_open = document.opened_at is not None and document.state not in FINAL_STATES
    return document.level == Level.CLUSTER and is_open and document.inputs_closed_at is None


def _last_moved(session: Session, documents: Sequence[Document]) -> dict[int | None, dt.datetime]:
    """Return when a national body decided last on each plan, or its unit objected to that."""
    ids = [one.id for one in documents]
    said = select(Decision.document_id, Decision.at).where(Decision.document_id.in_(ids), _BY_THE_NATION)
    objected = select(Step.document_id, Step.done_at).where(Step.document_id.in_(ids), _OBJECTION)
    moves = union_all(said, objected).subquery()
    return {row.document_id: row.at for row in session.execute(select(moves).order_by(moves.c.at))}

"""The path of one plan: its tasks, and its stages with dates planned and actual."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from sqlalchemy.orm import Session

from workflows.core.calendar import came_late, day_of, end_of, late_from, moment_of
from workflows.organization.bodies import Body
from workflows.plans.editions.edition_status import last_rejection
from workflows.plans.editions.required_files import SIGNING
from workflows.plans.models import Cycle, Decision, Document, Step
from workflows.plans.queries.board import ACTIVE, BoardCell, CellState
from workflows.plans.queries.board_facts import days_late
from workflows.plans.queries.provenance import Provenance
from workflows.plans.queries.skipped_decisions import LeftOutView
from workflows.plans.records import CYCLE_DUES, DECISIONS
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT, ANSWERS_REJECTION, STAGE_NAMES, Stage, shown_in, stages_of
from workflows.plans.schedule.imposed_dates import last_return
from workflows.plans.states import FINAL_STATES, DocumentState, Level, StepState
from workflows.plans.tracking.progress import WorkingDays

INPUTS = "cluster_inputs"
REVIEW = "review"
_AFTER_MENDING = {"correct": "submission", "amend": "committee"}
"""Where a plan that was returned goes from the step in which it is mended, unless its substance changes."""
_WAY_BACK = {"draft": True, "consultation": False, "committee": False, "submission": True}
"""The stages from a return to the next submission, and whether every returned plan goes through them."""
_LATE = frozenset({CellState.LATE, CellState.DONE_LATE})
_GONE_AGAIN = frozenset({"committee", "submission", REVIEW})


class StageState(StrEnum):
    """How far a plan is with a stage."""

    DONE = "done"
    CURRENT = "current"
    UPCOMING = "upcoming"
    SKIPPED = "skipped"  # the path went on without it
    LEFT_OUT = "left_out"  # administrators have let the plan go on without a step of it
    REJECTED = "rejected"  # the plan was not approved, and has ended here


_REACHED = frozenset({StageState.DONE, StageState.CURRENT, StageState.LEFT_OUT})


@dataclass(frozen=True, slots=True)
class StepView:
    """A task of the plan: with whom, since when, until when, by whom done, how late in working days."""

    task_id: str
    stage: str
    name: str
    process_id: str
    element_id: str
    state: str
    groups: tuple[str, ...]
    opened_at: dt.datetime
    original_due: dt.datetime | None
    due: dt.datetime | None
    done_at: dt.datetime | None
    actor: str | None
    capacity: str | None
    outcome: str | None
    working_days_late: int
    working_days_left: int
    paper_id: int | None = None
    paper_at: dt.datetime | None = None  # the date on that paper; `done_at` is the time of entry

    @property
    def finished_at(self) -> dt.datetime | None:
        """When it was really done."""
        return self.paper_at or self.done_at

    @property
    def came_late(self) -> bool:
        """Tell whether its date had passed before it came: its days are those since then."""
        return came_late(self.due, self.opened_at)


@dataclass(frozen=True, slots=True)
class Rejection:
    """Who has not approved a plan, on which day, and why."""

    body: str
    day: dt.date
    reason: str


@dataclass(frozen=True, slots=True)
class StageView:
    """A stage of the path with dates planned and actual."""

    code: str
    name: str
    state: StageState
    original_due: dt.datetime | None
    due: dt.datetime | None
    started_at: dt.datetime | None
    finished_at: dt.datetime | None
    working_days_late: int
    left_out: LeftOutView | None = None
    runs_until: dt.datetime | None = None  # the date of what presses most in it now; `due` is that of the calendar
    came_late: bool = False
    set_by: str = ""  # the body whose date `due` is, since it returned the plan
    missed: bool = False  # it was done after its date, also where no working day had passed
    may_consult_first: bool = False  # of the next one after a return
    rejection: Rejection | None = None
    is_closed: bool = False  # its cluster waits for the input no longer
    comes_again: bool = False  # it was gone through, and the plan has come back since
    paper: Provenance | None = None  # the record that finished it


@dataclass(frozen=True, slots=True)
class _Standing:
    """How far a stage is, before its dates are looked at."""

    state: StageState
    started: dt.datetime | None = None
    finished: dt.datetime | None = None
    left_out: LeftOutView | None = None
    rejection: Rejection | None = None


def path_of(
    session: Session,
    cycle: Cycle,
    document: Document,
    steps: Sequence[StepView],
    *,
    cells: Mapping[str, BoardCell],
    is_kept: bool = False,
) -> tuple[StageView, ...]:
    """Return the stages of a plan in their order; how late each is, its cell of the board says."""
    stages = stages_of(
        Level(document.level),
        cycle.kind,
        feeds_cluster=INPUTS in cells and cells[INPUTS].state is not CellState.NONE,
    )
    rows = CYCLE_DUES.of(session, cycle.id)
    dues = {row.step: row for unit in ("", document.unit) for row in rows if row.unit == unit}
    found = []
    for stage in stages:
        cell = cells[stage.code]
        standing = _standing(session, document, stage, steps, cell=cell)
        due = dues.get(stage.due_step)
        found.append(
            StageView(
                code=stage.code,
                name=stage.name,
                state=standing.state,
                original_due=due.original_due if due is not None else None,
                due=due.due if due is not None else None,
                started_at=standing.started,
                finished_at=standing.finished if standing.state is StageState.DONE else None,
                working_days_late=cell.working_days if cell.came_late or cell.state in _LATE else 0,
                left_out=standing.left_out,
                runs_until=cell.due if cell.state in ACTIVE else None,
                came_late=cell.came_late,
                missed=cell.state is CellState.DONE_LATE,
                rejection=standing.rejection,
                is_closed=cell.state is CellState.CLOSED,
                paper=cell.paper,
            )
        )
    back = last_return(session, document) if document.submitted_at is not None else None
    found = [_with_lateness(_with_set_date(stage, steps, back), steps) for stage in found]
    return _with_again(_with_skipped(found, ended=is_kept or document.state in FINAL_STATES), steps)


def _with_again(stages: Sequence[StageView], steps: Sequence[StepView]) -> tuple[StageView, ...]:
    """Open the finished stages through which a plan that has come back must go once more."""
    ahead: set[str] = set()
    shipped = [one for one in steps if one.stage in STAGE_NAMES and one.stage != INPUTS]
    before_added = {_before(one, steps) for one in _open_added(steps)}
    on_their_way = [one for one in shipped[-1:] if one in before_added and one.element_id != SIGNING]
    for step in (*(one for one in steps if one.state == StepState.OPEN), *on_their_way):
        if step.element_id in {ANSWERS_POSTPONEMENT, ANSWERS_REJECTION}:
            continue  # an answer sends no edition
        if step.stage in _WAY_BACK:
            ahead.add("submission")
        if step.stage == "consultation" or _AFTER_MENDING.get(step.element_id) == "committee":
            ahead.add("committee")
    return tuple(
        replace(
            stage,
            state=StageState.UPCOMING,
            finished_at=None,
            working_days_late=0,
            came_late=False,
            missed=False,
            comes_again=True,
            paper=None,
        )
        if stage.code in ahead and stage.state is StageState.DONE
        else stage
        for stage in stages
    )


def with_added(stages: Sequence[StageView], steps: Sequence[StepView]) -> tuple[StageView, ...]:
    """Give each open step that administrators have added a stage of its own, behind what the plan has gone through."""
    found = list(stages)
    for step in _open_added(steps):
        codes, before = [stage.code for stage in found], _before(step, steps)
        if step.stage in codes:
            continue  # several do it
        place = codes.index(before.stage) if before is not None and before.stage in codes else 0
        while place < len(found) and found[place].state is not StageState.UPCOMING:
            if found[place].state is StageState.CURRENT and found[place].code != INPUTS:
                break
            place += 1
        own = StageView(
            code=step.stage,
            name=step.name,
            state=StageState.CURRENT,
            original_due=None,
            due=None,
            started_at=step.opened_at,
            finished_at=None,
            working_days_late=step.working_days_late,
            runs_until=step.due,
            came_late=step.came_late,
        )
        found.insert(place, own)
    return tuple(found)


def _open_added(steps: Sequence[StepView]) -> list[StepView]:
    return [one for one in steps if one.state == StepState.OPEN and one.stage not in STAGE_NAMES]


def _before(added: StepView, steps: Sequence[StepView]) -> StepView | None:
    """Return the shipped step from which a plan has come to an added one."""
    earlier = reversed(steps[: steps.index(added)])
    return next((one for one in earlier if one.stage in STAGE_NAMES and one.stage != INPUTS), None)


def _with_set_date(stage: StageView, steps: Sequence[StepView], back: Decision | None) -> StageView:
    """Give the date that a body has set to the stages through which the plan goes back to it."""
    if back is None or back.fix_by is None or stage.code not in _WAY_BACK:
        return stage
    again = any(one.stage == stage.code and (one.state == StepState.OPEN or one.opened_at > back.at) for one in steps)
    return replace(stage, due=end_of(back.fix_by), set_by=back.body) if again or _WAY_BACK[stage.code] else stage


def _with_lateness(stage: StageView, steps: Sequence[StepView]) -> StageView:
    """Mark a finished stage whose date had passed before its work came: it was neither in time nor at fault."""
    if stage.state is not StageState.DONE or stage.missed or stage.came_late or stage.paper:
        return stage
    came = [stage.started_at, *(one.opened_at for one in steps if one.stage == stage.code)]
    return replace(stage, came_late=any(came_late(stage.due, moment) for moment in came))


def next_stage(stages: Sequence[StageView], steps: Sequence[StepView]) -> StageView | None:
    """Return the stage that follows; after a return one that the plan goes through again, without its old date."""
    path = [stage for stage in stages if stage.code != INPUTS]
    by_code = {stage.code: stage for stage in path}
    at_work = [step for step in steps if step.state == StepState.OPEN and step.stage in by_code]
    for step in at_work:
        if step.element_id in _AFTER_MENDING:
            return replace(by_code[_AFTER_MENDING[step.element_id]], due=None, may_consult_first=True)
        if step.element_id == ANSWERS_REJECTION:
            return None  # the answer says what follows
    here = max((path.index(by_code[step.stage]) for step in at_work), default=len(path))
    following = path[here + 1] if here + 1 < len(path) else None
    if (
        following is not None
        and following.code in _GONE_AGAIN
        and (following.comes_again or following.state in _REACHED)
    ):
        return replace(following, due=None)
    upcoming = next((stage for stage in path if stage.state is StageState.UPCOMING), None)
    return replace(upcoming, due=None) if upcoming is not None and upcoming.comes_again and not at_work else upcoming


def step_view(
    session: Session,
    step: Step,
    unit: str,
    *,
    now: dt.datetime,
    working_days: WorkingDays,
    paper: Provenance | None = None,
) -> StepView:
    """Return a task of a plan with its lateness up to now, or up to when it was done."""
    open_ = step.state == StepState.OPEN
    late = days_late(session, step, paper, working_days)
    left = 0
    if open_ and step.due is not None:
        late = working_days(session, late_from(step.due, step.opened_at), now, unit)
        left = working_days(session, now, step.due, unit)
    return StepView(
        task_id=step.task_id,
        stage=shown_in(step.stage, step.element_id),
        name=step.name,
        process_id=step.process_id,
        element_id=step.element_id,
        state=step.state,
        groups=tuple(filter(None, step.groups.split(","))),
        opened_at=step.opened_at,
        original_due=step.original_due,
        due=step.due if paper is None or paper.is_after(step.due) else None,  # a late entry makes nobody late
        done_at=step.done_at,
        actor=step.actor,
        capacity=step.capacity,
        outcome=step.outcome,
        working_days_late=late,
        working_days_left=left,
        paper_id=step.paper_id,
        paper_at=paper.happened_at if paper else None,
    )


def _standing(
    session: Session,
    document: Document,
    stage: Stage,
    steps: Sequence[StepView],
    *,
    cell: BoardCell,
) -> _Standing:
    if stage.code == REVIEW:
        if asked := [one for one in steps if one.element_id == ANSWERS_REJECTION and one.state == StepState.OPEN]:
            return _Standing(StageState.CURRENT, asked[0].opened_at)
        return _review(session, document, cell)
    if stage.code == INPUTS and document.level == Level.CLUSTER and cell.paper is None:
        return _inputs(document)
    mine = [step for step in steps if step.stage == stage.code]
    started = min((step.opened_at for step in mine), default=None)
    hears_public = stage.code == "consultation" and cell.state in ACTIVE
    if hears_public or any(step.state == StepState.OPEN for step in mine):
        return _Standing(StageState.CURRENT, started)
    if cell.left_out is not None:
        return _Standing(StageState.LEFT_OUT, started, left_out=cell.left_out)
    ends = [cell.paper.happened_at] if cell.paper else [step.finished_at for step in mine if step.finished_at]
    finished = max(ends, default=None)
    return _Standing(StageState.DONE if mine or cell.paper else StageState.UPCOMING, started, finished)


def _review(session: Session, document: Document, cell: BoardCell) -> _Standing:
    """Return the national review, whose tasks are those of the cycle: it ends with what cabinet decided."""
    if document.state == DocumentState.SUBMITTED:
        return _Standing(StageState.CURRENT, document.submitted_at)
    if document.state == DocumentState.REJECTED:
        return _Standing(StageState.REJECTED, document.submitted_at, rejection=_rejection(session, document))
    if document.state != DocumentState.APPROVED and document.state not in FINAL_STATES:
        return _Standing(StageState.UPCOMING)
    decided = next((row for row in reversed(DECISIONS.of(session, document.id)) if row.body == Body.CABINET), None)
    if decided is not None:
        state = StageState.LEFT_OUT if cell.state is CellState.LEFT_OUT else StageState.DONE
        at = moment_of(decided.meeting_date, dt.time()) if decided.paper_id and decided.meeting_date else decided.at
        return _Standing(state, document.submitted_at, at, cell.left_out)
    return _Standing(StageState.UPCOMING)


def _rejection(session: Session, document: Document) -> Rejection | None:
    last = last_rejection(session, document)
    return Rejection(last.body, last.meeting_date or day_of(last.at), last.comment) if last is not None else None


def _inputs(document: Document) -> _Standing:
    """Return the intake of a cluster, which waits for messages of its provinces and has no task of its own."""
    if document.inputs_closed_at is not None:
        return _Standing(StageState.DONE, document.opened_at, document.inputs_closed_at)
    if document.opened_at is None or document.state in FINAL_STATES:
        return _Standing(StageState.UPCOMING)
    return _Standing(StageState.CURRENT, document.opened_at)


def _with_skipped(stages: Sequence[StageView], *, ended: bool) -> tuple[StageView, ...]:
    """Mark what the path passed by; the input to the cluster goes its own way and may come later."""
    begun = [
        place for place, stage in enumerate(stages) if stage.state is not StageState.UPCOMING and stage.code != INPUTS
    ]
    last = len(stages) if ended else max(begun, default=-1)
    return tuple(
        replace(stage, state=StageState.SKIPPED)
        if stage.state is StageState.UPCOMING and place < last and (ended or stage.code != INPUTS)
        else stage
        for place, stage in enumerate(stages)
    )

"""Forecasts when open steps and whole plans will end, from past durations.

A plan is stored as a `Document`, and its level says whether it belongs to a province or a cluster of provinces. A step
is one task, and a stage is a group of steps, such as the consultation.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, Final
from weakref import WeakKeyDictionary

from sqlalchemy import ColumnElement, Engine, Row, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import DaysOff, day_of
from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.deadlines.overview.duration_estimates import Durations
from saanphaen.workflows.deadlines.overview.forecast_dates import Outlook, outlook_of_path, outlook_of_step
from saanphaen.workflows.deadlines.overview.worklist import WorkItem
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.records import STEPS
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from saanphaen.workflows.plans.rules.steps import STAGES
from saanphaen.workflows.plans.states import FINAL_STATES, PlanLevel, StepState, is_action_key

MAX_ENDED_SAMPLES: Final = 100
"""How many of the latest completed steps or plans are used. Durations change over the years."""
MAX_OPEN_SAMPLES: Final = 200
"""How many open steps that started since then are used, oldest first. A cycle has fewer than this."""
_SIDE_STAGE: Final = "cluster_inputs"
"""A province's input to its cluster runs alongside the plan, and nothing waits for it."""

_STEP: Final = PlanStep.__table__.c
_DOCUMENT: Final = Document.__table__.c
# Work done before an office adopted this application is entered all at once, so it says nothing about durations.
_EARLIER_WORK: Final = select(PaperRecord.id).where(PaperRecord.kind == PaperRecordKind.BEFORE_ADOPTION)
_BEFORE_ADOPTION: Final = _EARLIER_WORK.where(PaperRecord.id == _STEP.paper_id).exists()
_PLANS_OF_LEVEL: Final = (
    select(_DOCUMENT.id, _DOCUMENT.state, _DOCUMENT.announced_on, _DOCUMENT.submitted_at)
    .where(_DOCUMENT.level == bindparam("level"), _DOCUMENT.opened_at.is_not(None), DEVELOPMENT_PLAN)
    .where(~_EARLIER_WORK.where(PaperRecord.document_id == _DOCUMENT.id).exists())
    .limit(MAX_ENDED_SAMPLES)
)
_HAS_ENDED: Final = _DOCUMENT.state.in_(sorted(FINAL_STATES))
_ENDED_PLANS: Final = _PLANS_OF_LEVEL.where(_HAS_ENDED).order_by(_DOCUMENT.id.desc()).cte("ended")
_WAS_BEGUN_SINCE: Final = _DOCUMENT.id > select(func.min(_ENDED_PLANS.c.id)).scalar_subquery()
_OPEN_PLANS: Final = _PLANS_OF_LEVEL.where(~_HAS_ENDED, _WAS_BEGUN_SINCE).order_by(_DOCUMENT.id).subquery()
_LATEST_PLANS: Final = select(_ENDED_PLANS).union_all(select(_OPEN_PLANS))
_STAGES_BEGUN: Final = (
    select(_STEP.document_id, _STEP.stage, func.min(_STEP.opened_at))
    .where(~_STEP.discarded, _STEP.document_id.in_(bindparam("plans", expanding=True)))
    .group_by(_STEP.document_id, _STEP.stage)
)


@dataclass(frozen=True, slots=True)
class _CachedEstimate:
    """The estimate for one kind of step, with the inputs that decide whether it is still current."""

    newest_step_id: int | None  # The ID of the newest completed step.
    day: dt.date
    non_working_days: DaysOff
    durations: Durations


_ESTIMATE_CACHE: Final[WeakKeyDictionary[Engine, dict[tuple[str, str], _CachedEstimate]]] = WeakKeyDictionary()


def forecast_steps(
    session: Session, items: Iterable[WorkItem], *, now: dt.datetime, days_off: DaysOff
) -> dict[int, Outlook]:
    """Forecast the end of open steps, by deadline ID, from the latest steps of the same kind in all units."""
    durations_by_kind: dict[tuple[str, str], Durations] = {}
    forecasts = {}
    for item in items:
        kind = (item.process_id, item.element_id)
        if kind not in durations_by_kind:
            durations_by_kind[kind] = _durations_of(session, *kind, now=now, days_off=days_off)
        forecasts[item.deadline_id] = outlook_of_step(
            durations_by_kind[kind], day_of(item.started_at), day_of(now), days_off
        )
    return forecasts


def forecast_plan(session: Session, document_id: int, *, now: dt.datetime, days_off: DaysOff) -> Outlook | None:
    """Forecast the end of a plan. Return None if it has ended, has not started or is an action plan.

    A stage lasts from its start to the start of the next one, including any returns and waiting. A skipped stage takes
    no time. The durations are estimated from the latest plans of the same level.
    """
    plan = shared_row(session, Document, document_id)
    if plan.state in FINAL_STATES or is_action_key(plan.plan_key):
        return None
    counted_steps = (step for step in STEPS.of(session, document_id) if not step.discarded)
    newest_first = sorted(counted_steps, key=lambda step: step.opened_at, reverse=True)
    stage_starts = {step.stage: step.opened_at for step in newest_first} | _review_begun(plan)
    codes = [stage.code for stage in STAGES[PlanLevel(plan.level)] if stage.code != _SIDE_STAGE]
    reached = [code for code in codes if code in stage_starts]
    if not reached:
        return None
    path = codes[codes.index(reached[-1]) :]
    stage_durations = _stage_durations(session, plan.level, codes, now=now, days_off=days_off)
    return outlook_of_path(
        [stage_durations[code] for code in path],
        day_of(stage_starts[reached[-1]]),
        day_of(now),
        days_off,
        seed=document_id,
    )


def _durations_of(
    session: Session, process_id: str, element_id: str, *, now: dt.datetime, days_off: DaysOff
) -> Durations:
    """Return the durations of a kind of step. The estimate is renewed daily and when a newer step ends."""
    kind = (_STEP.process_id == process_id, _STEP.element_id == element_id)
    newest = session.scalar(
        select(_STEP.id).where(*kind, _STEP.state == StepState.DONE).order_by(_STEP.id.desc()).limit(1)
    )
    estimates = _ESTIMATE_CACHE.setdefault(session.connection().engine, {})
    estimate = estimates.get((process_id, element_id))
    if (
        estimate is None
        or estimate.newest_step_id != newest
        or estimate.day != day_of(now)
        or estimate.non_working_days is not days_off
    ):
        durations = _estimate_durations(session, kind, now=now, days_off=days_off)
        estimate = estimates[process_id, element_id] = _CachedEstimate(newest, day_of(now), days_off, durations)
    return estimate.durations


def _estimate_durations(
    session: Session, kind: tuple[ColumnElement[bool], ...], *, now: dt.datetime, days_off: DaysOff
) -> Durations:
    moments = select(_STEP.id, _STEP.opened_at, _STEP.done_at)
    connection = session.connection()
    done = connection.execute(
        moments.where(*kind, _STEP.state == StepState.DONE, ~_STEP.discarded, ~_BEFORE_ADOPTION)
        .order_by(_STEP.id.desc())
        .limit(MAX_ENDED_SAMPLES)
    ).all()
    if not done:
        return Durations.estimate([])
    opened = select(_STEP.opened_at).where(*kind, _STEP.state == StepState.OPEN, _STEP.id > done[-1].id)
    waiting = connection.scalars(opened.order_by(_STEP.id).limit(MAX_OPEN_SAMPLES)).all()
    today = day_of(now)
    between = days_off.between
    ended = [
        max(0, between(day_of(opened_at), day_of(done_at) if done_at else today)) for _id, opened_at, done_at in done
    ]
    still_open = [max(0, between(day_of(opened_at), today)) for opened_at in waiting]
    return Durations.estimate(ended, still_open)


def _stage_durations(
    session: Session, level: str, codes: Sequence[str], *, now: dt.datetime, days_off: DaysOff
) -> Mapping[str, Durations]:
    """Return how long each stage lasted in the latest plans of a level."""
    plans = {row.id: row for row in _latest_plans(session, level)}
    ended: dict[str, list[int]] = {code: [] for code in codes}
    still_open: dict[str, list[int]] = {code: [] for code in codes}
    for document_id, stage_starts in _stage_starts(session, list(plans.values())).items():
        reached = [code for code in codes if code in stage_starts]
        if not reached:
            continue
        days = [day_of(stage_starts[code]) for code in reached]
        for code, (first, following) in zip(reached, pairwise(days), strict=False):
            ended[code].append(max(0, days_off.between(first, following)))
        for code in codes[: codes.index(reached[-1])]:
            if code not in stage_starts:
                ended[code].append(0)
        plan = plans[document_id]
        has_ended = plan.state in FINAL_STATES
        if has_ended and plan.announced_on is None:
            continue  # A plan that was rejected or left unchanged never completed its last stage.
        last = plan.announced_on or day_of(now)
        (ended if has_ended else still_open)[reached[-1]].append(max(0, days_off.between(days[-1], last)))
    return {code: Durations.estimate(ended[code], still_open[code]) for code in codes}


def _latest_plans(session: Session, level: str) -> list[Row[*tuple[Any, ...]]]:
    """Return the latest ended plans of a level, and those that were begun since."""
    return list(session.connection().execute(_LATEST_PLANS, {"level": level}))


def _stage_starts(session: Session, plans: Sequence[Row[*tuple[Any, ...]]]) -> dict[int, dict[str, dt.datetime]]:
    """Return when the stages of plans began."""
    starts: dict[int, dict[str, dt.datetime]] = {plan.id: {} for plan in plans}
    if plans:
        for document_id, stage, started_at in session.connection().execute(_STAGES_BEGUN, {"plans": list(starts)}):
            starts[document_id][stage] = started_at
    return {plan.id: starts[plan.id] | _review_begun(plan) for plan in plans}


def _review_begun(plan: Document | Row[*tuple[Any, ...]]) -> dict[str, dt.datetime]:
    """Return the start of the national review, which is when the plan was submitted."""
    return {"review": plan.submitted_at} if plan.submitted_at else {}

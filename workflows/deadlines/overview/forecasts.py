"""Reads past durations and forecasts: when open steps, and whole plans, are likely to end."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, Final
from weakref import WeakKeyDictionary

from sqlalchemy import ColumnElement, Engine, Row, bindparam, func, select
from sqlalchemy.orm import Session

from workflows.core.calendar import DaysOff, day_of
from workflows.core.database.read_cache import shared_row
from workflows.deadlines.overview.duration_estimates import Durations
from workflows.deadlines.overview.forecast_dates import Outlook, outlook_of_path, outlook_of_step
from workflows.deadlines.overview.worklist import WorkItem
from workflows.plans.models import Document, PaperKind, PaperRecord, Step
from workflows.plans.records import STEPS
from workflows.plans.rules.plan_types import DEVELOPMENT_PLAN
from workflows.plans.rules.steps import STAGES
from workflows.plans.states import FINAL_STATES, Level, StepState, is_action_key

ENDED_LOOKED_AT: Final = 100
"""The latest ended steps of a kind, or plans of a level: what things take changes over the years."""
OPEN_LOOKED_AT: Final = 200
"""With them come those that were begun since and are open, the longest waiting first; a cycle has fewer."""
_ASIDE: Final = "cluster_inputs"
"""A province's input to its cluster goes its own way beside the plan: nothing waits for it."""

_S: Final = Step.__table__.c
_D: Final = Document.__table__.c
# Work done before adoption is entered at once, so its steps and its plan say nothing about durations.
_EARLIER_WORK: Final = select(PaperRecord.id).where(PaperRecord.kind == PaperKind.BEFORE_ADOPTION)
_BEFORE_ADOPTION: Final = _EARLIER_WORK.where(PaperRecord.id == _S.paper_id).exists()
_OF_LEVEL: Final = (
    select(_D.id, _D.state, _D.announced_on, _D.submitted_at)
    .where(_D.level == bindparam("level"), _D.opened_at.is_not(None), DEVELOPMENT_PLAN)
    .where(~_EARLIER_WORK.where(PaperRecord.document_id == _D.id).exists())
    .limit(ENDED_LOOKED_AT)
)
_HAS_ENDED: Final = _D.state.in_(sorted(FINAL_STATES))
_ENDED_PLANS: Final = _OF_LEVEL.where(_HAS_ENDED).order_by(_D.id.desc())
_OPEN_PLANS: Final = _OF_LEVEL.where(~_HAS_ENDED, _D.id > bindparam("after")).order_by(_D.id)
_STAGES_BEGUN: Final = (
    select(_S.document_id, _S.stage, func.min(_S.opened_at))
    .where(_S.document_id.in_(bindparam("plans", expanding=True)))
    .group_by(_S.document_id, _S.stage)
)


@dataclass(frozen=True, slots=True)
class _Learnt:
    """What was learnt about a kind of steps, and from when it is."""

    newest: int | None  # the step that had ended last
    day: dt.date
    days_off: DaysOff
    durations: Durations


_LEARNT: Final[WeakKeyDictionary[Engine, dict[tuple[str, str], _Learnt]]] = WeakKeyDictionary()


def forecast_steps(
    session: Session, items: Iterable[WorkItem], *, now: dt.datetime, days_off: DaysOff
) -> dict[int, Outlook]:
    """Return when open steps are likely to end, by clock: from the latest ones of the same kind, in all units."""
    known: dict[tuple[str, str], Durations] = {}
    found = {}
    for item in items:
        kind = (item.process_id, item.element_id)
        if kind not in known:
            known[kind] = _durations_of(session, *kind, now=now, days_off=days_off)
        found[item.clock_id] = outlook_of_step(known[kind], day_of(item.started_at), day_of(now), days_off)
    return found


def forecast_plan(session: Session, document_id: int, *, now: dt.datetime, days_off: DaysOff) -> Outlook | None:
    """Return when a plan is likely to come to its end; None where it has, has not begun, or is an action plan.

    A stage lasts from its beginning to that of the next one, with all that was sent back and waited for between; one
    that a plan passed by took no time. What stages last is learnt from the latest plans of the same level.
    """
    plan = shared_row(session, Document, document_id)
    if plan.state in FINAL_STATES or is_action_key(plan.plan_key):
        return None
    newest_first = sorted(STEPS.of(session, document_id), key=lambda step: step.opened_at, reverse=True)
    begun = {step.stage: step.opened_at for step in newest_first} | _review_begun(plan)
    codes = [stage.code for stage in STAGES[Level(plan.level)] if stage.code != _ASIDE]
    reached = [code for code in codes if code in begun]
    if not reached:
        return None
    path = codes[codes.index(reached[-1]) :]
    passages = _passages(session, plan.level, codes, now=now, days_off=days_off)
    return outlook_of_path(
        [passages[code] for code in path], day_of(begun[reached[-1]]), day_of(now), days_off, seed=document_id
    )


def _durations_of(
    session: Session, process_id: str, element_id: str, *, now: dt.datetime, days_off: DaysOff
) -> Durations:
    """Return how long steps of a kind take: learnt each day, and as soon as a newer one has ended."""
    kind = (_S.process_id == process_id, _S.element_id == element_id)
    newest = session.scalar(select(_S.id).where(*kind, _S.state == StepState.DONE).order_by(_S.id.desc()).limit(1))
    learnt = _LEARNT.setdefault(session.connection().engine, {})
    known = learnt.get((process_id, element_id))
    if known is None or known.newest != newest or known.day != day_of(now) or known.days_off is not days_off:
        found = _learn(session, kind, now=now, days_off=days_off)
        known = learnt[process_id, element_id] = _Learnt(newest, day_of(now), days_off, found)
    return known.durations


def _learn(
    session: Session, kind: tuple[ColumnElement[bool], ...], *, now: dt.datetime, days_off: DaysOff
) -> Durations:
    moments = select(_S.id, _S.opened_at, _S.done_at)
    connection = session.connection()
    done = connection.execute(
        moments.where(*kind, _S.state == StepState.DONE, ~_BEFORE_ADOPTION)
        .order_by(_S.id.desc())
        .limit(ENDED_LOOKED_AT)
    ).all()
    if not done:
        return Durations.learn([])
    opened = select(_S.opened_at).where(*kind, _S.state == StepState.OPEN, _S.id > done[-1].id)
    waiting = connection.scalars(opened.order_by(_S.id).limit(OPEN_LOOKED_AT)).all()
    today, between = day_of(now), days_off.between
    ended = [max(0, between(day_of(begun), day_of(over) if over else today)) for _id, begun, over in done]
    still_open = [max(0, between(day_of(begun), today)) for begun in waiting]
    return Durations.learn(ended, still_open)


def _passages(
    session: Session, level: str, codes: Sequence[str], *, now: dt.datetime, days_off: DaysOff
) -> Mapping[str, Durations]:
    """Return how long each stage lasted in the latest plans of a level."""
    plans = {row.id: row for row in _latest_plans(session, level)}
    ended: dict[str, list[int]] = {code: [] for code in codes}
    still_open: dict[str, list[int]] = {code: [] for code in codes}
    for document_id, begun in _begun(session, list(plans.values())).items():
        reached = [code for code in codes if code in begun]
        if not reached:
            continue
        days = [day_of(begun[code]) for code in reached]
        for code, (first, following) in zip(reached, pairwise(days), strict=False):
            ended[code].append(max(0, days_off.between(first, following)))
        for code in codes[: codes.index(reached[-1])]:
            if code not in begun:
                ended[code].append(0)
        plan = plans[document_id]
        over = plan.state in FINAL_STATES
        last = plan.announced_on or day_of(now)
        (ended if over else still_open)[reached[-1]].append(max(0, days_off.between(days[-1], last)))
    return {code: Durations.learn(ended[code], still_open[code]) for code in codes}


def _latest_plans(session: Session, level: str) -> list[Row[*tuple[Any, ...]]]:
    """Return the latest ended plans of a level, and those that were begun since."""
    connection = session.connection()
    ended = connection.execute(_ENDED_PLANS, {"level": level}).all()
    return [*ended, *connection.execute(_OPEN_PLANS, {"level": level, "after": ended[-1].id})] if ended else []


def _begun(session: Session, plans: Sequence[Row[*tuple[Any, ...]]]) -> dict[int, dict[str, dt.datetime]]:
    """Return when the stages of plans began."""
    found: dict[int, dict[str, dt.datetime]] = {plan.id: {} for plan in plans}
    for document_id, stage, at in session.connection().execute(_STAGES_BEGUN, {"plans": list(found)}) if plans else ():
        found[document_id][stage] = at
    return {plan.id: found[plan.id] | _review_begun(plan) for plan in plans}


def _review_begun(plan: Document | Row[*tuple[Any, ...]]) -> dict[str, dt.datetime]:
    """Return the beginning of the national review, which is when the plan was handed in."""
    return {"review": plan.submitted_at} if plan.submitted_at else {}

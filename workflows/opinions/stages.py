"""The path of a plan in the six stages that the public is told of, each with its day."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import IntEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.calendar import day_of
from workflows.plans.cycles import due_row
from workflows.plans.models import Consultation, Cycle, Document, Step
from workflows.plans.states import DocumentState, Level, StepState


class Stage(IntEnum):
    """The stages, by their numbers."""

    GATHERING = 1
    WRITING = 2
    HEARING = 3
    ANSWERING = 4
    REVIEW = 5
    ANNOUNCING = 6


_LATER: Final = ("consultation", "submission", "cabinet", "announcement")
_DUE_STEPS: Final = {
    Level.PROVINCE: ("survey", "draft", *_LATER),
    Level.CLUSTER: ("cluster_inputs", "cluster_draft", *_LATER),
}


@dataclass(frozen=True, slots=True)
class Station:
    """A stage of one plan; `day` is when it ended, else when it is to end."""

    stage: Stage
    is_done: bool
    is_now: bool
    day: dt.date | None
    is_outdated: bool  # that day cannot be kept any more

    @property
    def is_left_out(self) -> bool:
        """Whether the plan has gone past the hearing without one."""
        return self.stage is Stage.HEARING and self.is_done and self.day is None


def stations_of(session: Session, document: Document, last: Consultation | None, *, now: dt.datetime) -> list[Station]:
    """Return the six stages of a plan with its last round; none where it has ended without a new edition in force."""
    if document.state in {DocumentState.UNCHANGED, DocumentState.REJECTED}:
        return []
    steps = select(Step.stage, func.min(Step.opened_at)).where(Step.document_id == document.id)
    begun = {
        row[0]: row[1] for row in session.execute(steps.where(Step.state != StepState.CANCELLED).group_by(Step.stage))
    }
    reached, cycle = _reached(document, last, begun, now), session.get_one(Cycle, document.cycle_id)
    heard = (last.window_closes_at or last.held_on or last.meeting_date) if last else None
    ends = (
        begun.get("draft"), last.opened_at if last else begun.get("committee"), heard, document.submitted_at,
        begun.get("announcement"), document.announced_on,
    )  # fmt: skip
    stations, earliest = [], day_of(now)
    for stage, ended, step in zip(Stage, ends, _DUE_STEPS[Level(document.level)], strict=True):
        is_done, end = stage < reached, ended
        if not is_done and not (stage is Stage.HEARING and heard):
            due = due_row(session, cycle, step, document.unit)
            end = due.due if due else None
        day = day_of(end) if isinstance(end, dt.datetime) else end
        stations.append(Station(stage, is_done, stage == reached, day, not is_done and (day or earliest) < earliest))
        earliest = earliest if is_done else max(earliest, day or earliest)
    return stations


def _reached(document: Document, last: Consultation | None, begun: dict[str, dt.datetime], now: dt.datetime) -> int:
    if document.state in {DocumentState.APPROVED, DocumentState.ANNOUNCED}:
        return Stage.ANNOUNCING + (document.state == DocumentState.ANNOUNCED)
    if document.state == DocumentState.SUBMITTED:
        return Stage.REVIEW
    if last is not None and last.closed_at is None and begun.get("committee", last.opened_at) <= last.opened_at:
        is_over = last.window_closes_at <= now if last.window_closes_at else last.held_on
        return Stage.ANSWERING if is_over or last.answered_at else Stage.HEARING
    if last is not None or "committee" in begun:
        return Stage.REVIEW if document.state == DocumentState.RETURNED else Stage.ANSWERING
    return Stage.WRITING if "draft" in begun else Stage.GATHERING

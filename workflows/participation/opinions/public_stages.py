"""The path of a plan in the six stages that the public is told of, each with its day."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.organization.bodies import SIGNERS, Outcome
from workflows.plans.models import Consultation, Cycle, Decision, Document, Step
from workflows.plans.queries.provenance import Provenance, provenance_in
from workflows.plans.schedule.cycles import due_row
from workflows.plans.states import NATIONAL, DocumentState, Level, StepState
from workflows.plans.tracking.skipped_reviews import CONSULTATION_SKIPPED, skipped_decisions


class Stage(IntEnum):
    """The stages, by their numbers."""

    GATHERING = 1
    WRITING = 2
    HEARING = 3
    ANSWERING = 4
    REVIEW = 5
    ANNOUNCING = 6


FORUM: Final = "forum"
_GATHERING: Final = {Level.PROVINCE: {"analysis", "survey"}, Level.CLUSTER: {"consolidate"}}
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
    skipped: tuple[str, ...] = ()  # `FORUM`, or the bodies whose decision was skipped in it
    paper: Provenance | None = None  # the record of how it ended, or of the letter that returned the plan

    @property
    def is_left_out(self) -> bool:
        """Whether the plan has gone past the hearing without one, or past a stage without a body's decision."""
        return self.is_done and (bool(self.skipped) or (self.stage is Stage.HEARING and self.day is None))


def stations_of(session: Session, document: Document, last: Consultation | None, *, now: dt.datetime) -> list[Station]:
    """Return the six stages of a plan with its last round; none where it has ended without a new edition in force."""
    if document.is_registered or document.state in {DocumentState.UNCHANGED, DocumentState.REJECTED}:
        return []
    steps = select(Step.stage, func.min(Step.opened_at)).where(Step.document_id == document.id)
    begun = {
        row[0]: row[1] for row in session.execute(steps.where(Step.state != StepState.CANCELLED).group_by(Step.stage))
    }
    reached, cycle = _reached(document, last, begun, now), session.get_one(Cycle, document.cycle_id)
    heard = (last.window_closes_at or last.held_on or last.meeting_date) if last else None
    skips = _skips(session, document, last) if reached > Stage.HEARING else {}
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
        is_outdated = not is_done and (day or earliest) < earliest
        stations.append(Station(stage, is_done, stage == reached, day, is_outdated, skips.get(stage, ())))
        earliest = earliest if is_done else max(earliest, day or earliest)
    return _with_papers(session, document, last, stations)


def _with_papers(
    session: Session, document: Document, last: Consultation | None, stations: list[Station]
) -> list[Station]:
    """Give the stages that were recorded from paper their records and real dates."""
    papers = provenance_in(session, [document.id])
    if not papers:
        return stations
    earlier = {paper.stage: paper for paper in papers.values() if paper.is_before_adoption}
    decisions = session.scalars(select(Decision).filter_by(document_id=document.id).order_by(Decision.id.desc())).all()
    signed = next((one for one in decisions if one.body in SIGNERS and one.outcome != Outcome.RETURN), None)
    reviewed = next((one for one in decisions if one.body in NATIONAL), None)
    gathering = _GATHERING[Level(document.level)]
    gathered = [earlier[code] for code in gathering] if earlier.keys() >= gathering else []
    sources = {
        Stage.GATHERING: max(gathered, key=lambda paper: (paper.dated, paper.id), default=None),
        Stage.WRITING: earlier.get("draft"),
        Stage.HEARING: papers.get(last.paper_id or 0) if last else None,
        Stage.ANSWERING: papers.get(signed.paper_id or 0) if signed else None,
        Stage.REVIEW: papers.get(reviewed.paper_id or 0) if reviewed else None,
    }
    for index, station in enumerate(stations):
        paper = sources.get(station.stage)
        if paper is not None and station.is_done:
            day = reviewed.meeting_date if reviewed and station.stage is Stage.REVIEW else paper.dated
            stations[index] = replace(station, day=day, paper=paper)
        elif station.is_now and document.state == DocumentState.RETURNED and station.stage is Stage.REVIEW:
            stations[index] = replace(station, paper=paper)
    return stations


def _skips(session: Session, document: Document, last: Consultation | None) -> dict[Stage, tuple[str, ...]]:
    bodies = [one.body for one in skipped_decisions(session, [document.id])]
    unheard = select(Document.id).where(Document.id == document.id, CONSULTATION_SKIPPED)
    return {
        Stage.HEARING: (FORUM,) if last and last.meeting_date and not last.held_on and session.scalar(unheard) else (),
        Stage.ANSWERING: tuple(body for body in bodies if body not in NATIONAL),
        Stage.REVIEW: tuple(body for body in bodies if body in NATIONAL),
    }


def _reached(document: Document, last: Consultation | None, begun: dict[str, dt.datetime], now: dt.datetime) -> int:
    if document.state in {DocumentState.APPROVED, DocumentState.ANNOUNCED}:
        return Stage.ANNOUNCING + (document.state == DocumentState.ANNOUNCED)
    if document.state == DocumentState.SUBMITTED:
        return Stage.REVIEW
    if last is not None and not last.answered_at and last.window_closes_at and now < last.window_closes_at:
        return Stage.HEARING
    if last is not None and last.closed_at is None and begun.get("committee", last.opened_at) <= last.opened_at:
        is_over = last.window_closes_at <= now if last.window_closes_at else last.held_on
        return Stage.ANSWERING if is_over or last.answered_at else Stage.HEARING
    if last is not None or "committee" in begun:
        return Stage.REVIEW if document.state == DocumentState.RETURNED else Stage.ANSWERING
    return Stage.WRITING if "draft" in begun else Stage.GATHERING

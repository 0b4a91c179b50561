"""Keeps requests in step with their tasks, and records the answers in the transaction that completes a task."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session

import engine
from workflows.calendar import day_of
from workflows.data import recording
from workflows.data.models import Measure
from workflows.data.observations import Changes, Origin, Outcome
from workflows.data.states import Channel
from workflows.data_requests import expiry_tasks, selection
from workflows.data_requests.answers import Answer, Note, NoteKind, Reply, observations_of, read_reply
from workflows.data_requests.errors import InvalidAnswer, UnconfirmedAnswer
from workflows.data_requests.grid import Row, load_grid
from workflows.data_requests.models import DataRequest
from workflows.data_requests.plausibility import unusual_answers
from workflows.data_requests.queries import request_of_task
from workflows.organization.doers import DATA_UPDATE
from workflows.organization.roles import split_group
from workflows.organization.units import get_unit
from workflows.plans.editions.documents import find_document
from workflows.plans.paper_source import paper_of_task
from workflows.plans.return_files import RETURNING
from workflows.plans.values import mapping, text
from workflows.process_listeners import for_processes

VARIABLE: Final = "figures"
"""The task variable with the answers: `cells`, `rest`, `provisional` and `confirmed`."""
PLANNING: Final = ("provincial-plan", "work_plan")
UPDATING: Final = (DATA_UPDATE, "update_data")


@for_processes(PLANNING[0], RETURNING[0], UPDATING[0])
def follow_requests(session: Session, event: object, now: dt.datetime) -> None:
    """Handle an event of the engine.

    Raises:
        InvalidSelection: The planner chose an unknown measure or office.
        InvalidAnswer: A cell cannot be read or was not requested.
        UnconfirmedJump: A number differs more than tenfold from the last one, and `confirmed` is not set.
        UnconfirmedAnswer: A number is unusual in another way, and `confirmed` is not set.
    """
    events = engine.events
    if not isinstance(event, events.TaskCreated | events.TaskCompleted | events.TaskCancelled | events.TaskReopened):
        return
    step = (event.process_id, event.element_id)
    if step == PLANNING and isinstance(event, events.TaskCompleted):
        _plan(session, event, now)
    elif step not in {RETURNING, UPDATING}:
        return
    elif isinstance(event, events.TaskCreated):
        _attach(session, event, now)
    elif request := request_of_task(session, event.task_id):
        request.closed_at = None if isinstance(event, events.TaskReopened) else now
        if request.plan_key is None and not (isinstance(event, events.TaskCancelled) and event.handed_on):
            expiry_tasks.release(session, request, day_of(now))
        if isinstance(event, events.TaskCompleted):
            _record(session, request, event, now)
        session.flush()


def _plan(session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    choice = event.variables.get(selection.VARIABLE)
    if choice is not None and (document := find_document(session, event.business_key or "")):
        earlier = update(DataRequest).filter_by(plan_key=document.plan_key, answered_at=None)
        session.execute(earlier.values(task_id=None, closed_at=now))  # a repair has repeated the step
        selection.request_for_plan(session, document, choice, now)


def _attach(session: Session, event: engine.events.TaskCreated, now: dt.datetime) -> None:
    """Give a request to its new task, which may replace one that a repair or migration has cancelled."""
    if event.process_id == DATA_UPDATE:
        same = DataRequest.instance_id == event.instance_id
    else:
        offices = [split_group(group)[1] for group in event.candidate_groups]
        is_wanted = DataRequest.task_id.is_not(None) | DataRequest.closed_at.is_(None)
        same = (DataRequest.plan_key == (event.business_key or "")) & DataRequest.office.in_(offices) & is_wanted
    if request := session.scalar(select(DataRequest).where(same).order_by(DataRequest.id.desc()).limit(1)):
        request.task_id, request.closed_at = event.task_id, None
        if request.plan_key:
            expiry_tasks.hand_over(session, request.measure_ids, day_of(now))
        session.flush()


def _record(session: Session, request: DataRequest, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    rows, paper = load_grid(session, request), paper_of_task(session, event.task_id)
    reply = _read(rows, event.variables.get(VARIABLE) or {}, day_of(now))
    figures = mapping(event.variables.get(VARIABLE))
    due_on = day_of(event.due_at) if event.due_at else None
    request.late = due_on is not None and (paper.dated if paper else day_of(now)) > due_on
    request.answered_at = now
    if not reply.answers:
        return
    origin = Origin(
        Channel.REQUEST,
        source=text(event.variables, "source") or get_unit(session, request.office).name_th,
        published_on=paper.dated if paper else None,
        reference=str(request.id),
        note=paper.reference if paper else "",
        due_on=due_on if request.late else None,
    )
    observations = observations_of(rows, reply, request.office, provisional=figures.get("provisional") is True).values()
    confirmed = figures.get("confirmed") is True
    expected = recording.preview(session, request.catalogue, observations, origin, actor=engine.SYSTEM, now=now)
    unusual = unusual_answers(session, rows, reply, expected)
    if unusual and not confirmed and not expected.jumps:  # recording refuses jumps with their own error
        raise UnconfirmedAnswer(cell=next(iter(unusual)))
    changes = recording.record(
        session, request.catalogue, observations, origin, now=now, requested=request.measure_ids,
        actor=engine.Actor(event.actor, event.capacity), confirmed=confirmed,
    )  # fmt: skip
    request.answers = request.answers | _with_notes(reply, changes, unusual)
    request.answered = len(request.answers)
    by_measure: dict[Measure, list[Answer | None]] = defaultdict(list)
    for row in rows:
        by_measure[row.measure] += map(reply.answers.get, row.cells.values())
    expiry_tasks.postpone_answered(session, by_measure, day_of(now))


def _with_notes(reply: Reply, changes: Changes, unusual: Mapping[str, Note]) -> dict[str, str]:
    """Return the answers in their stored form."""
    texts = {}
    for (key, answer), change in zip(reply.answers.items(), changes.items, strict=True):
        notes = list(answer.notes)
        if change.outcome is Outcome.REVISED and change.before not in {None, answer.number}:
            notes.append(Note(NoteKind.CORRECTED, change.before))
        if key in unusual:
            notes.append(unusual[key])
        texts[key] = answer._replace(notes=tuple(notes)).text
    return texts


def _read(rows: Sequence[Row], figures: object, today: dt.date) -> Reply:
    if not isinstance(figures, Mapping) or not isinstance(cells := figures.get("cells", {}), Mapping):
        raise InvalidAnswer
    texts = {key: str(value) for key, value in cells.items() if value is not None}
    reply = read_reply(rows, texts, text(figures, "rest"), today)
    if wrong := [*reply.problems, *(texts.keys() - {key for row in rows for key in row.cells.values()})]:
        raise InvalidAnswer(cell=wrong[0])
    return reply

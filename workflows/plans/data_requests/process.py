"""Requests statistics (measures) from offices and records the answers when process tasks change.

A request belongs either to a plan's process or to the process `data-update`, which asks for overdue values.

Completing a task raises `InvalidSelection` for an unknown measure or office, and `InvalidAnswer` for a cell that cannot
be read. An unusual number raises `UnconfirmedJump` or `UnconfirmedAnswer` unless `confirmed` is set.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.data import recording
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import Changes, ObservationOrigin, RecordingOutcome
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.data_requests import expiry_tasks, selection
from saanphaen.workflows.plans.data_requests.answers import (
    AnswerNote,
    CellAnswer,
    GridReply,
    NoteKind,
    observations_of,
    read_reply,
)
from saanphaen.workflows.plans.data_requests.errors import InvalidAnswer, UnconfirmedAnswer
from saanphaen.workflows.plans.data_requests.grid import GridRow, load_grid
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.data_requests.plausibility import unusual_answers
from saanphaen.workflows.plans.data_requests.queries import request_of_task
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.rules.paper_source import paper_record_of_task
from saanphaen.workflows.plans.rules.process_contracts import PROVINCIAL_PLAN, REQUEST_DATA, RETURN_DATA
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.final_steps import FinalReason

VARIABLE: Final = "figures"
"""The task variable with the answers.

It has the keys `cells`, `rest` (the answer for all empty cells), `provisional` and `confirmed`.
"""


def _create_plan_requests(acting: ActorContext, document: Document, event: engine.events.TaskCompleted) -> None:
    choice = event.variables.get(selection.VARIABLE)
    if choice is not None:
        earlier = update(DataRequest).filter_by(plan_key=document.plan_key, answered_at=None)
        closing = earlier.values(task_id=None, closed_at=acting.now).returning(DataRequest.id)
        if acting.session.scalars(closing).all():  # the step is being repeated
            engine.make_final(acting.session, FinalReason.RECORDED)
        selection.request_for_plan(acting.session, document, choice, acting.now)


def _drop_plan_requests(acting: ActorContext, document: Document, event: engine.events.TaskReopened) -> None:
    created = select(DataRequest).filter_by(plan_key=document.plan_key, created_at=event.completed_at, answered_at=None)
    for request in acting.session.scalars(created).all():
        expiry_tasks.return_measures_to_tasks(acting.session, request.measure_ids, day_of(request.created_at))
        acting.session.delete(request)


def _await_answers(acting: ActorContext, _document: Document, event: engine.events.TaskReopened) -> None:
    """Undo a reply without figures. A reply with figures is final, because they are in the catalogue."""
    if event.completed_at and (request := request_of_task(acting.session, event.task_id)) and not request.answered:
        request.answered_at = None
        request.late = False


def _attach_to_plan(acting: ActorContext, document: Document, event: engine.events.TaskEvent) -> None:
    """Give an office's request to its task, which may replace a task that an administrator cancelled."""
    session = acting.session
    if isinstance(event, engine.events.TaskReopened):
        if reopened := request_of_task(session, event.task_id):
            reopened.closed_at = None
        return
    offices = [split_group(group)[1] for group in event.candidate_groups]
    is_wanted = DataRequest.task_id.is_not(None) | DataRequest.closed_at.is_(None)
    requests = (
        select(DataRequest).filter_by(plan_key=document.plan_key).where(DataRequest.office.in_(offices), is_wanted)
    )
    if request := session.scalar(requests.order_by(DataRequest.id.desc()).limit(1)):
        _attach_to_task(acting, request, event)
        expiry_tasks.remove_measures_from_tasks(session, request.measure_ids, day_of(acting.now))


def _close_for_plan(acting: ActorContext, _document: Document, event: engine.events.TaskEvent) -> None:
    if request := request_of_task(acting.session, event.task_id):
        request.closed_at = acting.now
        if isinstance(event, engine.events.TaskCompleted):
            _record_answers(acting.session, request, event, acting.now)


def _attach_to_task(_acting: ActorContext, request: DataRequest, event: engine.events.TaskEvent) -> None:
    request.task_id = event.task_id
    request.closed_at = None


def _answer_update(acting: ActorContext, request: DataRequest, event: engine.events.TaskCompleted) -> None:
    _close_update(acting, request)
    _record_answers(acting.session, request, event, acting.now)


def _cancel_update(acting: ActorContext, request: DataRequest, event: engine.events.TaskCancelled) -> None:
    if event.handed_on:  # another task takes its place, and keeps its measures
        request.closed_at = acting.now
    else:
        _close_update(acting, request)


def _end_update(acting: ActorContext, request: DataRequest, _event: engine.events.InstanceEnded) -> None:
    if request.closed_at is None:
        _close_update(acting, request)


def _close_update(acting: ActorContext, request: DataRequest) -> None:
    request.closed_at = acting.now
    expiry_tasks.release_measures(acting.session, request, day_of(acting.now))


def _record_answers(
    session: Session, request: DataRequest, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Validate the answers of a completed task and record them in the data catalogue."""
    rows = load_grid(session, request)
    # If the office replied on paper, the date of its letter counts.
    paper = paper_record_of_task(session, event.task_id)
    reply = _parse_figures(rows, event.variables.get(VARIABLE) or {}, day_of(now))
    figures = mapping(event.variables.get(VARIABLE))
    due_on = day_of(event.due_at) if event.due_at else None
    request.late = due_on is not None and (paper.dated if paper else day_of(now)) > due_on
    request.answered_at = now
    if not reply.answers:
        return
    engine.make_final(session, FinalReason.RECORDED)
    origin = ObservationOrigin(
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
        session,
        request.catalogue,
        observations,
        origin,
        now=now,
        requested=request.measure_ids,
        actor=engine.Actor.recorded(event.actor, event.capacity),
        confirmed=confirmed,
    )
    request.answers = request.answers | _with_notes(reply, changes, unusual)
    request.answered = len(request.answers)
    by_measure: dict[Measure, list[CellAnswer | None]] = defaultdict(list)
    for row in rows:
        by_measure[row.measure] += map(reply.answers.get, row.cells.values())
    expiry_tasks.postpone_answered(session, by_measure, day_of(now))


def _with_notes(reply: GridReply, changes: Changes, unusual: Mapping[str, AnswerNote]) -> dict[str, str]:
    """Return the answers in their stored form."""
    texts = {}
    for (key, answer), change in zip(reply.answers.items(), changes.items, strict=True):
        notes = list(answer.notes)
        if change.outcome is RecordingOutcome.REVISED and change.before not in {None, answer.number}:
            notes.append(AnswerNote(NoteKind.CORRECTED, change.before))
        if key in unusual:
            notes.append(unusual[key])
        texts[key] = answer._replace(notes=tuple(notes)).text
    return texts


def _parse_figures(rows: Sequence[GridRow], figures: object, today: dt.date) -> GridReply:
    if not isinstance(figures, Mapping) or not isinstance(cells := figures.get("cells", {}), Mapping):
        raise InvalidAnswer
    texts = {key: str(without_exponent(value)) for key, value in cells.items() if value is not None}
    reply = read_reply(rows, texts, text(figures, "rest"), today)
    requested_keys = {key for row in rows for key in row.cells.values()}
    if invalid_keys := [*reply.problems, *(texts.keys() - requested_keys)]:
        raise InvalidAnswer(cell=invalid_keys[0])
    return reply


PLAN_REQUESTS: Final[Binding[Document]] = Binding(
    PROVINCIAL_PLAN,
    Document.process_instance_id,
    {
        REQUEST_DATA: ActionEffects(completed=_create_plan_requests, undone=_drop_plan_requests),
        RETURN_DATA: ActionEffects(
            opened=_attach_to_plan, completed=_close_for_plan, cancelled=_close_for_plan, undone=_await_answers
        ),
    },
)
UPDATE_REQUEST: Final = replace(
    expiry_tasks.UPDATE_REQUEST,
    effects={
        expiry_tasks.UPDATE: ActionEffects(opened=_attach_to_task, completed=_answer_update, cancelled=_cancel_update)
    },
    ended=_end_update,
)

"""Closes the questions and requests on a task that its reopening or migration has made pointless."""

from __future__ import annotations

import datetime as dt
from functools import partial

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.deadlines.conversation.commands import settle_note
from saanphaen.workflows.deadlines.conversation.models import AWAITS_ANSWER, CaseNote, NoteKind
from saanphaen.workflows.organization.supervision import responsible_positions


def close_unanswered_notes(session: Session, event: object, now: dt.datetime) -> None:
    """Close what was unanswered when a reopened task ended, and the request for time of a role that lost its task.

    Closing notes on reopening saves a statement in every completion.
    """
    if isinstance(event, engine.events.TaskReopened):
        unanswered = (
            update(CaseNote).filter_by(task_id=int(event.task_id), awaits_answer=True).where(CaseNote.at <= now)
        )
        session.connection().execute(unanswered.values(awaits_answer=False))
    elif isinstance(event, engine.events.TaskMigrated):
        requests = select(CaseNote.id).filter_by(task_id=int(event.task_id), kind=NoteKind.REQUEST).where(AWAITS_ANSWER)
        for note_id in session.connection().scalars(requests).all():
            engine.before_commit(session, (CaseNote, note_id), partial(_close_if_role_changed, note_id))


def _close_if_role_changed(note_id: int, uow: engine.UnitOfWork) -> None:
    request = uow.session.get_one(CaseNote, note_id)
    task = uow.tasks.get(str(request.task_id))
    if set(request.responsible.split(",")).isdisjoint(responsible_positions(uow.session, task, uow.now)):
        settle_note(uow, task, request)

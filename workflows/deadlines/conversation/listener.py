"""Keeps a task's questions and requests closed when the task is reopened."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import update
from sqlalchemy.orm import Session

import engine
from workflows.deadlines.conversation.models import CaseNote


def close_unanswered_notes(session: Session, event: object, now: dt.datetime) -> None:
    """Close what was unanswered when a reopened task ended. Doing it now saves a statement in every completion."""
    if isinstance(event, engine.events.TaskReopened):
        unanswered = (
            update(CaseNote).filter_by(task_id=int(event.task_id), awaits_answer=True).where(CaseNote.at <= now)
        )
        session.connection().execute(unanswered.values(awaits_answer=False))

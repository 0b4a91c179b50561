"""Makes a finished task searchable by the number of its letter or circular."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.form_values import text


def keep_letter_number(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Add a completed task's letter number to the search index (an engine listener)."""
    if isinstance(event, engine.events.TaskCompleted) and (number := text(event.variables, "document_number")):
        engine.find_task_by(session, event.task_id, number)

"""Adds search keywords to a task, such as the number of an official letter that the task sent."""

from __future__ import annotations

from sqlalchemy import func, update
from sqlalchemy.orm import Session

from saanphaen.engine.search_text import fold
from saanphaen.engine.store import TaskRow


def find_task_by(session: Session, task_id: str, text: str) -> None:
    """Add search keywords to a task. Call this from a handler or listener, with the session that it received."""
    words = func.coalesce(TaskRow.words + " ", "") + fold(text)
    session.connection().execute(update(TaskRow).where(TaskRow.id == int(task_id)).values(words=words))

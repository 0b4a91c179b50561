"""Numbers of letters and circulars: a finished task is found by them, and two spellings are compared."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

import engine
from workflows.plans.values import text
from workflows.thai import canonical


def keep_letter_number(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Give the number to the search (a listener of the engine)."""
    if isinstance(event, engine.events.TaskCompleted) and (number := text(event.variables, "document_number")):
        engine.find_task_by(session, event.task_id, number)


def comparable_number(number: str) -> str:
    """Return a letter number without the spaces, dots, digit style and leading ที่ that vary between typists."""
    return canonical(number).removeprefix("ที่").replace(" ", "").replace(".", "").casefold()

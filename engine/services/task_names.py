"""The name of an open task, worked out again by the expression of its step."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sqlalchemy import update

from engine.errors import NotAuthorized
from engine.events import TaskRenamed
from engine.execution.event_fields import run_facts, task_facts
from engine.execution.transaction import Run, Transaction
from engine.ports import SYSTEM
from engine.search_text import own_words
from engine.store import TaskRow


def name_anew(tx: Transaction, run: Run, row: Mapping[str, Any], variables: Mapping[str, object]) -> dict[str, Any]:
    """Return the row of a task with the name that it has now; where none can be worked out, it keeps its own."""
    from engine.feel import FeelError, compile_expression

    if tx.actor.id != SYSTEM.id:
        raise NotAuthorized("Expected the system to name a task, but a person asked for it.")
    element = run.deployed.process.elements[row["element_id"]]
    wording = element.user_task.name if element.user_task else None
    if wording is None or not wording.is_feel:
        return dict(row)
    try:
        name = compile_expression(wording.text).evaluate(
            variables, now=tx.now, zone=tx.config.zone, names_are_variables=True
        )
    except FeelError:
        return dict(row)
    if not isinstance(name, str) or not name:
        return dict(row)
    named = {"name": name, "words": own_words(name, element.name)}
    tx.connection.execute(update(TaskRow).where(TaskRow.id == row["id"]).values(named))
    changed = {**row, **named}
    tx.emit(TaskRenamed(**run_facts(tx, run), **task_facts(changed)))
    return changed

"""Recomputes an open task's name from the name expression of its step."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sqlalchemy import update

from saanphaen.engine.errors import NotAuthorized
from saanphaen.engine.events import TaskRenamed
from saanphaen.engine.execution.event_fields import instance_event_fields, task_event_fields
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import SYSTEM
from saanphaen.engine.search_text import task_search_text
from saanphaen.engine.store import TaskRow


def recompute_task_name(
    tx: Transaction, instance: LockedInstance, row: Mapping[str, Any], variables: Mapping[str, object]
) -> dict[str, Any]:
    """Update a task's name and return its row. If no name can be computed, the task keeps its current name."""
    from saanphaen.engine.feel import FeelError, compile_expression

    if tx.actor is not SYSTEM:
        raise NotAuthorized("Expected the system to name a task, but a person asked for it.")
    element = instance.deployed.process.elements[row["element_id"]]
    name_expression = element.user_task.name if element.user_task else None
    if name_expression is None or not name_expression.is_feel:
        return dict(row)
    try:
        name = compile_expression(name_expression.text).evaluate(
            variables, now=tx.now, zone=tx.config.zone, names_are_variables=True
        )
    except FeelError:
        return dict(row)
    if not isinstance(name, str) or not name:
        return dict(row)
    # `words` is the normalised text for the inbox search.
    name_columns = {"name": name, "words": task_search_text(name, element.name)}
    tx.connection.execute(update(TaskRow).where(TaskRow.id == row["id"]).values(name_columns))
    updated_row = {**row, **name_columns}
    tx.emit(TaskRenamed(**instance_event_fields(tx, instance), **task_event_fields(updated_row)))
    return updated_row

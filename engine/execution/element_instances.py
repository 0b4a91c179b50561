"""Records when tokens enter and leave elements, if `EngineConfig.element_instances` is set.

Each visit of a token to an element is one row, called an element instance. In the SQL statements, the parameter `run`
is the process instance's ID.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import bindparam, select, update
from sqlalchemy.dialects import postgresql, sqlite

from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.interpreter.contract import Effect, ElementEntered, ElementLeft
from saanphaen.engine.store import ElementInstanceRow
from saanphaen.engine.store.element_ids import element_instance_id
from saanphaen.engine.store.prepared import Prepared

_VISIT: Final = ElementInstanceRow.__table__.c
_IS_ACTIVE: Final = _VISIT.state == "active"
_ACTIVE_TOKENS: Final = select(_VISIT.token).where(_VISIT.instance_id == bindparam("run"), _IS_ACTIVE)
_END: Final = update(ElementInstanceRow).where(_IS_ACTIVE).values(state=bindparam("outcome"), ended_at=bindparam("at"))
_END_ONE: Final = Prepared(_END.where(_VISIT.instance_id == bindparam("run"), _VISIT.token == bindparam("key")))
_END_ALL: Final = Prepared(_END.where(_VISIT.instance_id == bindparam("run")))


def _upserts(*columns: str) -> dict[str, Prepared]:
    statements = {}
    for dialect, insert in (("sqlite", sqlite.insert), ("postgresql", postgresql.insert)):
        statement = insert(ElementInstanceRow)
        changes = {name: statement.excluded[name] for name in columns}
        statements[dialect] = Prepared(
            statement.on_conflict_do_update(index_elements=["instance_id", "token"], set_=changes)
        )
    return statements


# A row can already exist, because its token failed and is retried, or because an undo has freed the token's ID.
_ENTER: Final = _upserts("element_id", "name", "kind", "state", "ended_at", "started_at")
_RESUME: Final = _upserts("element_id", "name", "kind", "state", "ended_at")


def record(instance: LockedInstance, effects: Sequence[Effect]) -> None:
    """Write the visits that began or ended in one step."""
    tx = instance.tx
    if not tx.config.element_instances:
        return
    entered: dict[str, dict[str, object]] = {}
    for effect in effects:
        if isinstance(effect, ElementEntered):
            entered[effect.token] = _row(instance, effect)
        elif isinstance(effect, ElementLeft):
            state = "cancelled" if effect.cancelled else "completed"
            row = entered.get(effect.token)
            if row is None:
                _end(instance, effect.token, state)
            elif row["ended_at"] is None:
                row.update(state=state, ended_at=tx.now)
    _ENTER[tx.connection.dialect.name].put(tx.connection, *entered.values())


def replace_active(
    instance: LockedInstance, active: Sequence[ElementEntered], *, only_tokens: Collection[str] | None = None
) -> None:
    """Make these visits active, and cancel the other active ones, or only those of `only_tokens`."""
    tx = instance.tx
    if not tx.config.element_instances:
        return
    tokens = set(tx.connection.scalars(_ACTIVE_TOKENS, {"run": instance.id}) if only_tokens is None else only_tokens)
    for token in sorted(tokens - {visit.token for visit in active}):
        _end(instance, token, "cancelled")
    rows = [_row(instance, visit) for visit in active]
    _RESUME[tx.connection.dialect.name].put(tx.connection, *rows)


def cancel_active(instance: LockedInstance) -> None:
    """Cancel the visits that are still active when their instance ends."""
    if instance.tx.config.element_instances:
        _END_ALL.put(instance.tx.connection, {"run": instance.id, "outcome": "cancelled", "at": instance.tx.now})


def _end(instance: LockedInstance, token: str, state: str) -> None:
    _END_ONE.put(instance.tx.connection, {"run": instance.id, "key": token, "outcome": state, "at": instance.tx.now})


def _row(instance: LockedInstance, visit: ElementEntered) -> dict[str, object]:
    element = instance.deployed.process.elements[visit.element_id]
    kind = "eventSubProcess" if element.triggered_by_event else str(element.kind)
    return {
        "id": element_instance_id(instance.id, visit.token),
        "instance_id": instance.id,
        "token": visit.token,
        "element_id": element.id,
        "name": element.name or element.id,
        "kind": "multiInstanceBody" if element.multi_instance and not visit.is_repetition else kind,
        "state": "active",
        "started_at": instance.tx.now,
        "ended_at": None,
    }

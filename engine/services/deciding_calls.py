"""Finds the call activities whose called process contains a step at which a person must decide.

Skipping such an activity would also skip that decision. The application's `Reserved` port names these steps: protected
decisions, such as approvals, and steps that may be skipped only with a legal basis.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.model import CallSettings
from saanphaen.engine.errors import ProcessNotFound
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import Reserved
from saanphaen.engine.services.starting import find_called_version
from saanphaen.engine.states import InstanceState
from saanphaen.engine.store import InstanceRow

_INSTANCE: Final = InstanceRow.__table__.c
_OPEN_CHILDREN: Final = select(_INSTANCE.id, _INSTANCE.definition_id, _INSTANCE.parent_element_id).where(
    _INSTANCE.parent_id == bindparam("run"),
    _INSTANCE.state.in_([str(InstanceState.ACTIVE), str(InstanceState.SUSPENDED)]),
)


def find_calls_with_decisions(tx: Transaction, definition_id: int, instance_id: int) -> list[str]:
    """Return the IDs of a version's call activities that lead to a person's decision, at any depth.

    If an expression names the called process, that process is known only while the instance is waiting for it.
    """
    if (reserved := tx.ports.reserved) is None:
        return []
    elements = tx.models.get(tx.connection, definition_id).process.elements.values()
    calls = {element.id: element.call for element in elements if element.call is not None}
    deciding_ids = {
        step for step, call in calls.items() if _call_leads_to_decision(tx, reserved, definition_id, call, set())
    }
    for child in (
        tx.connection.execute(_OPEN_CHILDREN, {"run": instance_id}).all() if calls.keys() - deciding_ids else ()
    ):
        if child.parent_element_id not in deciding_ids and (
            _contains_decision(tx, reserved, child.definition_id, set())
            or find_calls_with_decisions(tx, child.definition_id, child.id)
        ):
            deciding_ids.add(child.parent_element_id)
    return [step for step in calls if step in deciding_ids]


def _call_leads_to_decision(
    tx: Transaction, reserved: Reserved, caller: int, call: CallSettings, seen: set[int]
) -> bool:
    binding = {"binding": call.binding, "version_tag": call.version_tag, "version": call.version}
    if not call.process_id.is_feel:
        with suppress(ProcessNotFound):
            return _contains_decision(
                tx, reserved, find_called_version(tx, caller, {"process_id": call.process_id.text, **binding}), seen
            )
    return False


def _contains_decision(tx: Transaction, reserved: Reserved, definition_id: int, seen: set[int]) -> bool:
    if definition_id in seen:
        return False
    seen.add(definition_id)
    process = tx.models.get(tx.connection, definition_id).process
    if reserved.steps(process) or reserved.required(process):
        return True
    calls = (element.call for element in process.elements.values() if element.call is not None)
    return any(_call_leads_to_decision(tx, reserved, definition_id, call, seen) for call in calls)

"""Brings the running cases of an earlier release under their bindings."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, Final

from engine import Instance, InstanceState
from workflows.bindings.binding import Binding, unit_variables
from workflows.bindings.listener import review
from workflows.organization.doers import FEATURE_PROCESSES

if TYPE_CHECKING:
    from engine import ProcessEngine

_BATCH: Final = 100
_REASON: Final = "เพิ่มข้อมูลที่ระบบรุ่นใหม่ใช้กำหนดผู้รับผิดชอบ"


def adopt_running_cases(engine: ProcessEngine, bindings: Iterable[Binding[Any]]) -> None:
    """Add the variables that edited steps use to name their roles, and report the cases that lack a step.

    A second call changes nothing.
    """
    for binding in {binding.contract.process_id: binding for binding in bindings}.values():
        if binding.contract.process_id in FEATURE_PROCESSES:
            for instance in _running(engine, binding.contract.process_id):
                _adopt(engine, binding, instance.id)


def _running(engine: ProcessEngine, process_id: str) -> Iterator[Instance]:
    after = None
    while True:
        with engine.reading() as read:
            page = read.instances.find(process_id=process_id, state=InstanceState.ACTIVE, limit=_BATCH, after=after)
        yield from page
        if len(page) < _BATCH:
            return
        after = page[-1].id


def _adopt(engine: ProcessEngine, binding: Binding[Any], instance_id: str) -> None:
    with engine.unit_of_work() as uow:
        uow.instances.hold(instance_id)
        instance = uow.instances.get(instance_id)
        unit = instance.variables.get("unit")
        if instance.state is InstanceState.ACTIVE and isinstance(unit, str):
            lacking = {name: value for name, value in unit_variables(unit).items() if name not in instance.variables}
            if lacking:
                uow.instances.set_variables(instance_id, lacking, reason=_REASON)
            review(binding, instance_id, uow)

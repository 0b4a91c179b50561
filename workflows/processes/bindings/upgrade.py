"""Upgrades the running cases that an earlier release of the application started.

A case is the process instance that a `Binding` links to a database record.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any, Final

from engine import Instance, InstanceState
from workflows.organization.assignees import FEATURE_PROCESSES
from workflows.processes.bindings.binding import Binding
from workflows.processes.bindings.listener import upgrade_case

if TYPE_CHECKING:
    from engine import ProcessEngine

_BATCH: Final = 100


def adopt_running_cases(engine: ProcessEngine, bindings: Iterable[Binding[Any]]) -> None:
    """Add the variables that edited steps use to name their roles, and report the cases that lack a step.

    A second call changes nothing. A suspended case is upgraded when it is resumed.
    """
    for binding in {binding.contract.process_id: binding for binding in bindings}.values():
        if binding.contract.process_id in FEATURE_PROCESSES:
            for instance in _running(engine, binding.contract.process_id):
                with engine.unit_of_work() as uow:
                    upgrade_case(binding, instance.id, uow)


def _running(engine: ProcessEngine, process_id: str) -> Iterator[Instance]:
    after = None
    while True:
        with engine.reading() as read:
            page = read.instances.find(process_id=process_id, state=InstanceState.ACTIVE, limit=_BATCH, after=after)
        yield from page
        if len(page) < _BATCH:
            return
        after = page[-1].id

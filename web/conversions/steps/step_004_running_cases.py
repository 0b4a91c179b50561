"""Gives running cases the variables with which edited steps name their roles, and reports those that lack a step.

A suspended case gets the same when it is resumed. Every case stays on its process version.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from saanphaen.engine import InstanceState
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.install import BINDINGS
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES
from saanphaen.workflows.processes.bindings.listener import upgrade_case

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_BINDINGS_BY_PROCESS: Final = {
    binding.contract.process_id: binding for binding in BINDINGS if binding.contract.process_id in FEATURE_PROCESSES
}


def _running_cases(read: UnitOfWork) -> Iterator[tuple[str, int]]:
    for process_id in _BINDINGS_BY_PROCESS:
        after = None
        while page := read.instances.find(process_id=process_id, state=InstanceState.ACTIVE, after=after):
            yield from ((process_id, int(instance.id)) for instance in page)
            after = page[-1].id


def _upgrade_case(uow: UnitOfWork, case: tuple[str, int], _installation: Installation) -> None:
    process_id, instance_id = case
    upgrade_case(_BINDINGS_BY_PROCESS[process_id], str(instance_id), uow)


CONVERSION: Final = Conversion("Checking the running cases", _running_cases, _upgrade_case, batch_size=20)

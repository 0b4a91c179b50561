"""Reports again each running case that lacks a step. Earlier releases let an administrator close that incident."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from saanphaen.engine import IncidentState
from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.install import BINDINGS
from saanphaen.workflows.processes.bindings.missing_steps import STEP_MISSING, report_missing_steps, running_records

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _cases_with_closed_reports(read: UnitOfWork) -> set[int]:
    return {int(instance_id) for instance_id in _reported_instances(read)}


def _reported_instances(read: UnitOfWork) -> Iterator[str]:
    after = None
    while page := read.incidents.find(state=IncidentState.RESOLVED, after=after):
        yield from (incident.instance_id for incident in page if incident.instance_id and incident.code == STEP_MISSING)
        after = page[-1].id


def _report_again(uow: UnitOfWork, instance_id: int, _installation: Installation) -> None:
    for binding, record in running_records(uow, BINDINGS, str(instance_id)):
        report_missing_steps(uow, binding, record)


CONVERSION: Final = Conversion("Listing the stopped cases", _cases_with_closed_reports, _report_again)

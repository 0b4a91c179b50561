"""Declares the commands, listeners and scheduled jobs of the organization area.

The application collects such declarations from every area (a package of `workflows`). The number in `Ordered` sorts an
entry among those of the other areas.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.approvals.changes import RequestRoutingJob
from saanphaen.workflows.organization.approvals.rule_command import ChangeApprovalRule
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.organization.delegation.moved_tasks import AbsenceJob, follow_assignments
from saanphaen.workflows.organization.requests.recording import RequestTracker
from saanphaen.workflows.organization.search_index import maintain_search_index
from saanphaen.workflows.organization.staffing.appointments import (
    AddMember,
    AppointPerson,
    IssueActingOrder,
    NameSuccessor,
)
from saanphaen.workflows.organization.staffing.people import CorrectPerson, EndLastDay, RecordDeparture, UndoDeparture
from saanphaen.workflows.organization.staffing.substitutes import ChangeSubstitutes
from saanphaen.workflows.organization.staffing.term_commands import (
    CloseOffice,
    CorrectTerm,
    EndTerm,
    TransferPerson,
    UndoAppointment,
    UndoEnd,
)
from saanphaen.workflows.organization.staffing.undo import UndoStaffImport

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener

STAFFING_COMMANDS: Final = (
    AppointPerson,
    AddMember,
    NameSuccessor,
    IssueActingOrder,
    EndTerm,
    TransferPerson,
    CorrectTerm,
    UndoEnd,
    UndoAppointment,
    CloseOffice,
    CorrectPerson,
    RecordDeparture,
    EndLastDay,
    UndoDeparture,
)


def _listeners() -> list[Ordered[EventListener]]:
    return [Ordered(5, RequestTracker()), Ordered(27, follow_assignments)]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(20, AbsenceJob()),
        Ordered(21, RequestRoutingJob()),
    ]


AREA: Final = AreaDeclarations(
    commands=(
        *STAFFING_COMMANDS,
        ChangeApprovalRule,
        ChangeSubstitutes,
        UndoStaffImport,
    ),
    listeners=_listeners,
    scheduled_jobs=_scheduled_jobs,
    session_listeners=(Ordered(20, maintain_search_index),),
)

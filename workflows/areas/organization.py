"""What the organization area contributes to the engine."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from workflows.configuration.approval_rule import ChangeApprovalRule
from workflows.configuration.substitutes import ChangeSubstitutes
from workflows.core.ordering import Ordered
from workflows.declarations import Area
from workflows.organization.absences import HandedOver
from workflows.organization.authority import Authority
from workflows.organization.words import keep_words
from workflows.staffing.appointments import AddMember, AppointPerson, IssueActingOrder, NameSuccessor
from workflows.staffing.people import CorrectPerson, EndLastDay, RecordDeparture, UndoDeparture
from workflows.staffing.terms import CloseOffice, CorrectTerm, EndTerm, TransferPerson, UndoAppointment, UndoEnd
from workflows.undo.staff import UndoStaffImport

if TYPE_CHECKING:
    from engine import Duty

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


def _scheduled_jobs(authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(20, HandedOver(authority)),
    ]


AREA: Final = Area(
    commands=(
        *STAFFING_COMMANDS,
        ChangeApprovalRule,
        ChangeSubstitutes,
        UndoStaffImport,
    ),
    scheduled_jobs=_scheduled_jobs,
    session_listeners=(Ordered(20, keep_words),),
)

"""What the participation area contributes to the engine."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from workflows.committees.process import MEETING
from workflows.core.ordering import Ordered
from workflows.invitations.issuing import issue_links
from workflows.opinions.contract import CONSULTATION
from workflows.opinions.guards import guard_rounds, guarded
from workflows.opinions.handlers import CONSULTATION_INVERSES, ConsultationHandlers
from workflows.opinions.owners import OFFICE_ANSWERS, TasksOfEndedRounds, mark_stopped_rounds
from workflows.organization.authority import Authority
from workflows.paper_records.closing_orders import RecordClosingOrder
from workflows.papers.annexes import ANSWERS_ANNEX
from workflows.partnerships.offers import OFFER
from workflows.partnerships.process import AGREEMENT
from workflows.partnerships.tasks import COMMITMENT
from workflows.plans.consultation.parties import Parties
from workflows.plans.declarations import HandlerTable, PlanningArea
from workflows.plans.models import Consultation, Edition
from workflows.plans.tracking.progress import WorkingDays
from workflows.undo.opinions import UndoOpinionImport
from workflows.undo.stakeholders import UndoStakeholderImport
from workflows.undo.surveys import UndoSurveyImport

if TYPE_CHECKING:
    from engine import Duty, EventListener
    from workflows.papers.sheets import Sheet


def _handlers(lower: HandlerTable, parties: Parties) -> HandlerTable:
    return {**guarded(lower), **ConsultationHandlers(parties, issue_links).table()}


def _planning_listeners(_working_days: WorkingDays) -> list[Ordered[EventListener]]:
    return [
        Ordered(20, guard_rounds),
        Ordered(70, mark_stopped_rounds),
    ]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(100, TasksOfEndedRounds()),
    ]


def _answers_annex(session: Session, consultation: Consultation, edition: Edition) -> Sheet:
    """Import the renderers on first use, so that a command that prints nothing starts without them."""
    from workflows.papers.answers import annex_of

    return annex_of(session, consultation, edition)


AREA: Final = PlanningArea(
    handlers=_handlers,
    inverses=CONSULTATION_INVERSES,
    planning_listeners=_planning_listeners,
    bindings=(
        Ordered(30, OFFICE_ANSWERS),
        Ordered(120, MEETING),
        Ordered(130, AGREEMENT),
        Ordered(140, COMMITMENT),
        Ordered(150, OFFER),
    ),
    contracts=(Ordered(10, CONSULTATION),),
    commands=(
        RecordClosingOrder,
        UndoOpinionImport,
        UndoStakeholderImport,
        UndoSurveyImport,
    ),
    provides=(ANSWERS_ANNEX.provided_by(_answers_annex),),
    scheduled_jobs=_scheduled_jobs,
)

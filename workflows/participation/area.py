"""Declares the handlers, listeners, commands and jobs that participation adds to the engine.

An area is a feature package that plugs into the planning application. The number in `Ordered` sorts an entry among
those of all areas. A binding connects a process to its database record, and an inverse undoes a handler.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.participation.committees.process import MEETING
from saanphaen.workflows.participation.committees.task_items import guard_resolutions, is_on_agenda, meetings_on_plans
from saanphaen.workflows.participation.invitations.issuing import issue_links
from saanphaen.workflows.participation.opinions.answers.agency_tasks import (
    OFFICE_ANSWERS,
    TasksOfEndedRounds,
    mark_stopped_rounds,
)
from saanphaen.workflows.participation.opinions.closing_orders import RecordClosingOrder
from saanphaen.workflows.participation.opinions.intake.undo import UndoOpinionImport
from saanphaen.workflows.participation.opinions.process.contract import CONSULTATION
from saanphaen.workflows.participation.opinions.process.guards import guard_handlers, guard_rounds
from saanphaen.workflows.participation.opinions.process.handlers import (
    CONSULTATION_INVERSES,
    ConsultationHandlers,
    discard_written_opinions,
)
from saanphaen.workflows.participation.partnerships.offers import OFFER
from saanphaen.workflows.participation.partnerships.process import AGREEMENT
from saanphaen.workflows.participation.partnerships.tasks import COMMITMENT
from saanphaen.workflows.participation.search.opinions import OPINIONS
from saanphaen.workflows.participation.search.records import AGREEMENTS, CONSULTATIONS, MEETINGS
from saanphaen.workflows.participation.stakeholders.commands import register_offices
from saanphaen.workflows.participation.stakeholders.undo import UndoStakeholderImport
from saanphaen.workflows.participation.surveys.closing import with_survey_closing
from saanphaen.workflows.participation.surveys.score_review import SCORE_REVIEW
from saanphaen.workflows.participation.surveys.undo import UndoSurveyImport
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.content.editing.office_registration import OFFICE_REGISTRAR
from saanphaen.workflows.plans.declarations import HandlerTable, PlanningArea
from saanphaen.workflows.plans.documents.annexes import ANSWERS_ANNEX
from saanphaen.workflows.plans.editions.generated_minutes import COMMITTEE_MEETINGS
from saanphaen.workflows.plans.models import Consultation, Edition
from saanphaen.workflows.plans.process.withdrawing_answers import DISCARD_OPINIONS, IS_ON_AGENDA
from saanphaen.workflows.plans.tracking.progress import WorkingDays

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener
    from saanphaen.workflows.plans.documents.rendering.filled_forms import Sheet


def _handlers(base_handlers: HandlerTable, parties: Parties) -> HandlerTable:
    """Add this area's checks to the handlers of the lower layers, and add the consultation handlers."""
    return {**guard_handlers(with_survey_closing(base_handlers)), **ConsultationHandlers(parties, issue_links).table()}


def _planning_listeners(_working_days: WorkingDays) -> list[Ordered[EventListener]]:
    return [
        Ordered(5, guard_resolutions),
        Ordered(20, guard_rounds),
        Ordered(70, mark_stopped_rounds),
    ]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(100, TasksOfEndedRounds()),
    ]


def _answers_annex(session: Session, consultation: Consultation, edition: Edition) -> Sheet:
    """Build the annex with the answers to a consultation's opinions.

    The renderers are imported on first use, so that a command that prints nothing starts without them.
    """
    from saanphaen.workflows.participation.documents.opinion_answers import build_answers_annex

    return build_answers_annex(session, consultation, edition)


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
        Ordered(151, SCORE_REVIEW),
    ),
    contracts=(Ordered(10, CONSULTATION),),
    commands=(
        RecordClosingOrder,
        UndoOpinionImport,
        UndoStakeholderImport,
        UndoSurveyImport,
    ),
    provides=(
        ANSWERS_ANNEX.provided_by(_answers_annex),
        COMMITTEE_MEETINGS.provided_by(meetings_on_plans),
        DISCARD_OPINIONS.provided_by(discard_written_opinions),
        IS_ON_AGENDA.provided_by(is_on_agenda),
        OFFICE_REGISTRAR.provided_by(register_offices),
    ),
    scheduled_jobs=_scheduled_jobs,
    search_index=(OPINIONS, MEETINGS, CONSULTATIONS, AGREEMENTS),
)

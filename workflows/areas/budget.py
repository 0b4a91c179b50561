"""What the budget area contributes to the engine."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from workflows.action_plans.ministries.answers import RecordAnswer
from workflows.action_plans.ministries.objections import OBJECTION, OBJECTION_COMMANDS
from workflows.action_plans.process.contracts import ACTION_CYCLE, ACTION_PLAN
from workflows.action_plans.process.handlers import with_action_plans
from workflows.action_plans.rules.checks import objections, record_of
from workflows.budget.follow_up import YEAR, StartFollowUp
from workflows.content.results import RESULT_SOURCE, ResultSource
from workflows.content.sealing import ACTION_PLAN_CHECKER
from workflows.core.ordering import Ordered
from workflows.evaluation.chapter import result_lines
from workflows.evaluation.commands import YEAR_EVALUATION
from workflows.evaluation.next_plan import open_lessons
from workflows.monitoring.reports import periods
from workflows.monitoring.reports.tasks import REPORT, ReportTasks
from workflows.monitoring.signals.commands import WARNING
from workflows.monitoring.signals.recompute import RecomputeSignals
from workflows.monitoring.visits.tasks import CHECK_REQUEST, VISIT, CheckTasks
from workflows.organization.authority import Authority
from workflows.papers.annual_editions import READ_ANNUAL_EDITION, AnnualEdition
from workflows.plans.consultation.parties import Parties
from workflows.plans.declarations import HandlerTable, PlanningArea
from workflows.plans.editions.generated_files import FILE_EXAMINERS
from workflows.plans.models import Document, Edition
from workflows.plans.states import FileRole
from workflows.project_changes.decisions import CHANGE
from workflows.project_changes.paper import RecordChangeDecision
from workflows.undo.budget import UndoBudgetImport
from workflows.undo.progress import UndoProgressImport
from workflows.undo.screening import UndoScreeningImport
from workflows.undo.spending import UndoSpendingImport

if TYPE_CHECKING:
    from engine import Duty


def _handlers(lower: HandlerTable, _parties: Parties) -> HandlerTable:
    return {**with_action_plans(lower), periods.WORK: periods.request_reports}


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(120, StartFollowUp()),
        Ordered(130, ReportTasks()),
        Ordered(140, CheckTasks()),
        Ordered(150, RecomputeSignals()),
    ]


def _read_annual_edition(session: Session, document: Document, edition: Edition, file: bytes) -> AnnualEdition:
    """Import the renderers on first use, so that a command that prints nothing starts without them."""
    from workflows.papers.annual.documents import read_edition

    return read_edition(session, document, edition, file)


AREA: Final = PlanningArea(
    handlers=_handlers,
    bindings=(
        Ordered(40, OBJECTION),
        Ordered(50, YEAR),
        Ordered(60, YEAR_EVALUATION),
        Ordered(70, CHANGE),
        Ordered(80, REPORT),
        Ordered(90, WARNING),
        Ordered(100, VISIT),
        Ordered(110, CHECK_REQUEST),
    ),
    contracts=(
        Ordered(60, ACTION_PLAN),
        Ordered(70, ACTION_CYCLE),
    ),
    commands=(
        RecordAnswer,
        *OBJECTION_COMMANDS,
        RecordChangeDecision,
        UndoBudgetImport,
        UndoProgressImport,
        UndoScreeningImport,
        UndoSpendingImport,
    ),
    provides=(
        FILE_EXAMINERS.provided_by({FileRole.CONTENT: objections}),
        ACTION_PLAN_CHECKER.provided_by(record_of),
        RESULT_SOURCE.provided_by(ResultSource(result_lines, open_lessons)),
        READ_ANNUAL_EDITION.provided_by(_read_annual_edition),
    ),
    scheduled_jobs=_scheduled_jobs,
)

"""Declares the budget area's handlers, process bindings, commands and scheduled jobs.

The application is assembled from such areas. The number in `Ordered` sorts an entry among those of all areas, and
`provides` implements extension points of the `plans` package and of the ledger.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.ministries.answers import RecordAnswer
from saanphaen.workflows.budget.action_plans.ministries.objections import OBJECTION, OBJECTION_COMMANDS, has_objections
from saanphaen.workflows.budget.action_plans.process.contracts import ACTION_CYCLE, ACTION_PLAN
from saanphaen.workflows.budget.action_plans.process.handlers import with_action_plans
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import link_new_proposals
from saanphaen.workflows.budget.action_plans.rules.checks import build_rules_record, find_content_errors
from saanphaen.workflows.budget.action_plans.screening.letters import unrecorded_letter
from saanphaen.workflows.budget.action_plans.screening.undo import UndoScreeningImport
from saanphaen.workflows.budget.evaluation.carried_results import funded_one_offs, latest_actuals
from saanphaen.workflows.budget.evaluation.chapter import build_results_chapter
from saanphaen.workflows.budget.evaluation.commands import REPEATED_EVALUATION, YEAR_EVALUATION
from saanphaen.workflows.budget.evaluation.next_plan import count_open_lessons
from saanphaen.workflows.budget.ledger.follow_up import YEAR, StartFollowUp
from saanphaen.workflows.budget.ledger.owners import link_years
from saanphaen.workflows.budget.ledger.undo import UndoBudgetImport
from saanphaen.workflows.budget.ledger.withdrawing import WITHDRAWAL_RULE
from saanphaen.workflows.budget.monitoring.reports import periods
from saanphaen.workflows.budget.monitoring.reports.tasks import REPORT, ReportTasks
from saanphaen.workflows.budget.monitoring.signals.commands import WARNING
from saanphaen.workflows.budget.monitoring.signals.recompute import RecomputeSignals
from saanphaen.workflows.budget.monitoring.undo_progress import UndoProgressImport
from saanphaen.workflows.budget.monitoring.undo_spending import UndoSpendingImport
from saanphaen.workflows.budget.monitoring.visits.tasks import CHECK_REQUEST, VISIT, CheckTasks
from saanphaen.workflows.budget.project_changes.decisions import CHANGE
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordChangeDecision, RecordSignedOrder
from saanphaen.workflows.budget.search import PROJECTS
from saanphaen.workflows.budget.withdrawals.rule import settle_dependents
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.content.linking.offices import LEDGER_LINKER
from saanphaen.workflows.plans.content.linking.planned_projects import PROPOSAL_LINKER
from saanphaen.workflows.plans.content.new_plan.previous_results import RESULT_SOURCE, ResultSource
from saanphaen.workflows.plans.content.storage.sealing import ACTION_PLAN_CHECKER
from saanphaen.workflows.plans.declarations import HandlerTable, PlanningArea, only_reads
from saanphaen.workflows.plans.documents.annual_editions import READ_ANNUAL_EDITION, AnnualEdition
from saanphaen.workflows.plans.editions.generated_files import FILE_VALIDATORS
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.paper_records.external_decisions import SCREENING_LETTER
from saanphaen.workflows.plans.process.cancellation import HAS_OBJECTIONS
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import Duty


def _handlers(base_handlers: HandlerTable, _parties: Parties) -> HandlerTable:
    return {**with_action_plans(base_handlers), periods.REQUEST_REPORTS_HANDLER: periods.request_reports}


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(120, StartFollowUp()),
        Ordered(130, ReportTasks()),
        Ordered(140, CheckTasks()),
        Ordered(150, RecomputeSignals()),
    ]


def _read_annual_edition(session: Session, document: Document, edition: Edition, file: bytes) -> AnnualEdition:
    """Import the renderers on first use, so that a command that prints nothing starts without them."""
    from saanphaen.workflows.budget.documents.annual.documents import read_edition

    return read_edition(session, document, edition, file)


AREA: Final = PlanningArea(
    handlers=_handlers,
    inverses={"action.ask_agencies": only_reads},
    bindings=(
        Ordered(40, OBJECTION),
        Ordered(50, YEAR),
        Ordered(60, YEAR_EVALUATION),
        Ordered(65, REPEATED_EVALUATION),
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
        RecordSignedOrder,
        UndoBudgetImport,
        UndoProgressImport,
        UndoScreeningImport,
        UndoSpendingImport,
    ),
    provides=(
        WITHDRAWAL_RULE.provided_by(settle_dependents),
        HAS_OBJECTIONS.provided_by(has_objections),
        FILE_VALIDATORS.provided_by({FileRole.CONTENT: find_content_errors}),
        ACTION_PLAN_CHECKER.provided_by(build_rules_record),
        RESULT_SOURCE.provided_by(
            ResultSource(build_results_chapter, count_open_lessons, funded_one_offs, latest_actuals)
        ),
        SCREENING_LETTER.provided_by(unrecorded_letter),
        PROPOSAL_LINKER.provided_by(link_new_proposals),
        LEDGER_LINKER.provided_by(link_years),
        READ_ANNUAL_EDITION.provided_by(_read_annual_edition),
    ),
    scheduled_jobs=_scheduled_jobs,
    search_index=(PROJECTS,),
)

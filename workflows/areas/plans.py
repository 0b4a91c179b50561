"""What the plans area contributes to the engine."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from workflows.arrivals import Arrivals
from workflows.clocks.positions import OrganizationPositions
from workflows.configuration.official_forms import AddFormVersion
from workflows.configuration.step_rules import ChangeBlockingFindings, ChangeRequiredFiles
from workflows.content.assignments.ended_plans import PartsOfEndedPlans, leave_parts_of_stopped
from workflows.content.assignments.submit_parts import PART
from workflows.content.live.following import follow_release, refresh_draft
from workflows.content.live.resolving import resolve_rows
from workflows.content.named_offices import offices_in_plans
from workflows.content.projects.project_index import seal_and_index
from workflows.content.queries import changed_by
from workflows.content.sealing import LIVE_BLOCK_RESOLVER
from workflows.core.ordering import Ordered
from workflows.data.releases.listeners import RELEASE_LISTENER
from workflows.data_requests.expiry_tasks import ExpiryTasks
from workflows.data_requests.process import PLAN_REQUESTS, UPDATE_REQUEST
from workflows.definitions import stage_of
from workflows.organization.authority import Authority
from workflows.organization.barring import PLAN_AUTHORS
from workflows.paper_records import external_decisions
from workflows.paper_records.before_adoption import RecordEarlierWork
from workflows.paper_records.external_decisions import RecordDecisions
from workflows.paper_records.options import expire_requests
from workflows.paper_records.task_letters import RecordClusterLetter, RecordReply
from workflows.paper_records.wet_signatures import RecordSignature
from workflows.papers.orders import Orders
from workflows.plans.added_returns import tell_of_returns
from workflows.plans.consultation.parties import Parties
from workflows.plans.contracts import CLUSTER_PLAN
from workflows.plans.declarations import HandlerTable, PlanningArea
from workflows.plans.editions.generated_files import FILE_REFRESHERS, FILE_WRITERS
from workflows.plans.editions.printed_documents import CONTENT_PRINTER
from workflows.plans.endings import wind_up_stopped
from workflows.plans.handlers import Handlers
from workflows.plans.handover.legacy_unsealed import seal_what_was_sent
from workflows.plans.letter_numbers import keep_letter_number
from workflows.plans.notices.deputy_notices import tell_of_signing
from workflows.plans.review.contracts import EXTERNAL_REVIEW, NATIONAL_REVIEW
from workflows.plans.review.remark_answers import keep_answers
from workflows.plans.schedule.contract import PLANNING_CYCLE
from workflows.plans.signing.authorship import authors_among
from workflows.plans.states import FileRole
from workflows.plans.submissions import check_submission
from workflows.plans.tracking.progress import Progress, WorkingDays
from workflows.plans.undo_handlers import INVERSES
from workflows.registration import audit
from workflows.registration.commands import RegisterPlan
from workflows.undo.content import UndoContentImport
from workflows.undo.references import UndoTreeImport
from workflows.undo.staff_dependencies import OFFICES_IN_PLANS

if TYPE_CHECKING:
    from engine import Duty, EventListener


def _handlers(lower: HandlerTable, parties: Parties) -> HandlerTable:
    return {**lower, **Handlers(parties).table(), external_decisions.WORK: external_decisions.store_decisions}


def _planning_listeners(working_days: WorkingDays) -> list[Ordered[EventListener]]:
    return [
        Ordered(10, check_submission),
        Ordered(30, keep_answers),
        Ordered(40, keep_letter_number),
        Ordered(50, wind_up_stopped),
        Ordered(60, leave_parts_of_stopped),
        Ordered(90, Progress(working_days=working_days, stage_of=stage_of)),
        Ordered(100, tell_of_signing),
        Ordered(110, expire_requests),
    ]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(40, Arrivals(positions=OrganizationPositions(), returns=tell_of_returns)),
        Ordered(90, PartsOfEndedPlans()),
        Ordered(110, ExpiryTasks()),
    ]


AREA: Final = PlanningArea(
    handlers=_handlers,
    inverses=INVERSES,
    planning_listeners=_planning_listeners,
    bindings=(
        Ordered(10, PLAN_REQUESTS),
        Ordered(20, PART),
        Ordered(160, UPDATE_REQUEST),
    ),
    contracts=(
        Ordered(20, CLUSTER_PLAN),
        Ordered(30, EXTERNAL_REVIEW),
        Ordered(40, NATIONAL_REVIEW),
        Ordered(50, PLANNING_CYCLE),
        Ordered(80, audit.CONTRACT),
    ),
    commands=(
        RecordDecisions,
        RecordClusterLetter,
        RecordReply,
        RecordSignature,
        RecordEarlierWork,
        RegisterPlan,
        AddFormVersion,
        ChangeBlockingFindings,
        ChangeRequiredFiles,
        UndoContentImport,
        UndoTreeImport,
    ),
    provides=(
        PLAN_AUTHORS.provided_by(partial(authors_among, changed_by=changed_by)),
        OFFICES_IN_PLANS.provided_by(offices_in_plans),
        RELEASE_LISTENER.provided_by(follow_release),
        FILE_WRITERS.provided_by({FileRole.CONTENT: seal_and_index}),
        FILE_REFRESHERS.provided_by({FileRole.CONTENT: refresh_draft}),
        LIVE_BLOCK_RESOLVER.provided_by(resolve_rows),
        CONTENT_PRINTER.provided_by(Orders()),
    ),
    scheduled_jobs=_scheduled_jobs,
    start_up=(Ordered(10, seal_what_was_sent),),
)

"""The one place where the domain is plugged into the engine: calendar, people, authority, handlers, listeners."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from engine import (
    SYSTEM,
    Actor,
    AuthorityPolicy,
    Clock,
    DefinitionRule,
    Deployment,
    DueDateCalendar,
    Duty,
    EngineConfig,
    EventListener,
    IdentityProvider,
    Ports,
    TaskHandler,
)
from workflows.action_plans.ministries.answers import RecordAnswer
from workflows.action_plans.ministries.objections import OBJECTION_COMMANDS
from workflows.action_plans.process.handlers import with_action_plans
from workflows.action_plans.rules.checks import objections, record_of
from workflows.approvals.commands import register
from workflows.arrivals import ArrivalKeeper, Arrivals
from workflows.arrivals.nobodys import tell_of_vacant
from workflows.bindings.listener import action_listener
from workflows.bindings.upgrade import adopt_running_cases
from workflows.budget.follow_up import StartFollowUp
from workflows.calendar import BANGKOK, DueDates, UnitCalendar, WorkingDaysBetween, seed_holidays
from workflows.clocks import ClockKeeper, Deeds, LadderSweep, OrganizationPositions
from workflows.configuration.registry import register_configuration
from workflows.content.assignments.ended_plans import PartsOfEndedPlans, leave_parts_of_stopped
from workflows.content.live.following import follow_release, refresh_draft
from workflows.content.live.resolving import resolve_rows
from workflows.content.projects.project_index import seal_and_index
from workflows.content.queries import changed_by
from workflows.content.results import ResultSource, results_from
from workflows.content.sealing import checked_by, resolved_by
from workflows.core.process_ids import SHIPPED
from workflows.data.releases.listeners import on_release
from workflows.data_requests.expiry_tasks import ExpiryTasks
from workflows.definitions import basis_of, bundle, messages, stage_of
from workflows.deploy_rules.added_roles import added_roles
from workflows.deploy_rules.added_steps import steps_on_one_way
from workflows.deploy_rules.default_outcomes import default_outcomes
from workflows.deploy_rules.exempting_answers import exempting_answers
from workflows.deploy_rules.failed_actions import naming_missing_steps
from workflows.deploy_rules.gate import NOT_APPROVED, definition_rules, known_offices
from workflows.deploy_rules.lost_results import lost_results
from workflows.deploy_rules.required_steps import NEED_GROUNDS, lawful_steps, required_steps
from workflows.deploy_rules.table_contracts import DECISION_MISTAKES
from workflows.evaluation.chapter import result_lines
from workflows.evaluation.next_plan import open_lessons
from workflows.exchange.progress import SubmitProgress
from workflows.exchange.values import SubmitValues
from workflows.invitations.issuing import issue_links
from workflows.monitoring.reports import periods
from workflows.monitoring.reports.tasks import ReportTasks
from workflows.monitoring.signals.recompute import RecomputeSignals
from workflows.monitoring.visits.tasks import CheckTasks
from workflows.notifications.orders import tell_of_other_end
from workflows.notifications.proposals import ProposalNotices
from workflows.opinions.guards import guard_rounds, guarded
from workflows.opinions.handlers import CONSULTATION_INVERSES, ConsultationHandlers
from workflows.opinions.owners import TasksOfEndedRounds, mark_stopped_rounds
from workflows.organization.absences import HandedOver
from workflows.organization.areas import areas_of
from workflows.organization.barring import know_authors
from workflows.organization.capacities import Directory
from workflows.organization.following import follow_terms
from workflows.organization.geography import NATION, areas_or_nation
from workflows.organization.lapsing import LapsedTasks
from workflows.organization.models import Unit
from workflows.organization.outlasting import cut_what_outlasts
from workflows.organization.roles import ROLES
from workflows.organization.units import seed_units
from workflows.organization.words import keep_words
from workflows.paper_records import external_decisions
from workflows.paper_records.options import COMMANDS as PAPER_COMMANDS
from workflows.paper_records.options import expire_requests
from workflows.papers.orders import Orders
from workflows.plans.access.masked_variables import masked_history
from workflows.plans.added_returns import tell_of_returns
from workflows.plans.consultation.organization_parties import KnownParties
from workflows.plans.consultation.parties import Parties
from workflows.plans.editions.generated_files import examined_by, refreshed_by, written_by
from workflows.plans.editions.printed_documents import printed_by
from workflows.plans.endings import wind_up_stopped
from workflows.plans.handlers import Handlers
from workflows.plans.handover.legacy_unsealed import seal_what_was_sent
from workflows.plans.letter_numbers import keep_letter_number
from workflows.plans.notices.deputy_notices import tell_of_signing
from workflows.plans.paper_source import is_from_paper
from workflows.plans.provenance import finished_at
from workflows.plans.review.remark_answers import keep_answers
from workflows.plans.schedule.cycles import UnitOfCycle, unit_of_cycle
from workflows.plans.schedule.due_dates import CycleDueDates
from workflows.plans.signing.authorship import authors_among, wrote
from workflows.plans.signing.decision_steps import BodiesDecide
from workflows.plans.states import FileRole
from workflows.plans.submissions import check_submission
from workflows.plans.tracking.progress import Progress, WorkingDays
from workflows.plans.undo_handlers import INVERSES
from workflows.processes import BINDINGS, CONTRACTS
from workflows.project_changes.paper import RecordChangeDecision
from workflows.project_changes.queries import is_paper_decision
from workflows.recounts import Recounting
from workflows.registration.commands import RegisterPlan
from workflows.service_accounts.commands import AddServiceAccount
from workflows.service_accounts.policy import TENANCY, ServiceAuthority
from workflows.shipped.commands import deploy_if_missing, upgrade_all
from workflows.staffing.registry import STAFFING_COMMANDS
from workflows.undo.registry import UNDO_COMMANDS

if TYPE_CHECKING:
    from engine import ProcessEngine

# A plan may be handed in long before the bundle that takes it, a province's input long before the cluster listens.
MESSAGES_LIVE = dt.timedelta(days=730)


def config(outbox: Collection[str] = (), patience: dt.timedelta | None = None) -> EngineConfig:
    """Return the engine's settings for Thailand's planning; events named in `outbox` are kept for sending too."""
    return EngineConfig(
        zone=BANGKOK,
        message_time_to_live=MESSAGES_LIVE,
        outbox=frozenset(outbox),
        path_events=False,
        max_variables_bytes=64_000_000,  # older diagrams take the answers to all opinions in one command
        patience=patience,
    )


def known_work() -> list[str]:
    """Return the types of work that service tasks may name."""
    return sorted(_handlers(KnownParties()))


def _handlers(parties: Parties) -> dict[str, TaskHandler]:
    by_letter: dict[str, TaskHandler] = {external_decisions.WORK: external_decisions.store_decisions}
    reports: dict[str, TaskHandler] = {periods.WORK: periods.request_reports}
    handlers = (
        guarded(with_action_plans(Handlers(parties).table()))
        | ConsultationHandlers(parties, issue_links).table()
        | by_letter
        | reports
    )
    return naming_missing_steps(handlers, CONTRACTS)


def _is_from_paper(session: Session, task_id: str) -> bool:
    return is_from_paper(session, task_id) or is_paper_decision(session, task_id)


def rules() -> tuple[DefinitionRule, ...]:
    """Return what the deploy gate asks of diagrams beside the engine's own rules."""
    return definition_rules(roles=ROLES, handlers=known_work(), contracts=CONTRACTS)


def open_engine(
    url: str,
    *,
    clock: Clock | None = None,
    migrate: bool = False,
    deploy: bool = False,
    outbox: Collection[str] = (),
    duties: Sequence[Duty] = (),
    patience: dt.timedelta | None = None,
) -> ProcessEngine:
    """Open the engine with the whole domain plugged in; a new database gets the country and its holidays.

    Args:
        url: `sqlite://` (in memory), `sqlite:///file.db` or `postgresql://…`.
        clock: The source of time; the system's, unless given.
        migrate: Bring an older database to this version.
        deploy: Deploy the shipped processes that are new or changed; customised versions stay in force.
        outbox: Names of events that are kept for sending too (e.g. "TaskCompleted").
        duties: The host's own, beside those of the domain.
        patience: How long a server may take for each answer; however long it takes, unless given.

    Raises:
        DatabaseUnavailable: The database does not answer, or is older and `migrate` was not given.
    """
    from engine import ApprovedDrafts, BatchedMigrations

    follow_terms(tell_of_other_end)
    know_authors(partial(authors_among, changed_by=changed_by))
    directory = Directory()
    authority = ServiceAuthority(directory, wrote=partial(wrote, changed_by=changed_by), from_paper=_is_from_paper)
    positions = OrganizationPositions()
    engine = open_with(
        url,
        clock=clock,
        parties=KnownParties(),
        roles=tuple(ROLES),
        calendar=DueDates(areas_of),
        working_days=WorkingDaysBetween(areas_of),
        identity=directory,
        authority=authority,
        listeners=(
            ClockKeeper(areas_of=areas_of, basis_of=basis_of, finished_at=finished_at),
            ArrivalKeeper(),
            ProposalNotices(),
        ),
        duties=(
            LapsedTasks(authority, left=tell_of_vacant),
            HandedOver(authority),
            recounting(),
            Arrivals(positions=positions, returns=tell_of_returns),
            LadderSweep(areas_of=areas_of, positions=positions, tells_with_task=True),
            Deeds(positions=positions),
            ApprovedDrafts(),
            BatchedMigrations(),
            PartsOfEndedPlans(),
            TasksOfEndedRounds(),
            ExpiryTasks(),
            StartFollowUp(),
            ReportTasks(),
            CheckTasks(),
            RecomputeSignals(),
            *duties,
        ),
        migrate=migrate,
        outbox=outbox,
        patience=patience,
    )
    try:
        if migrate or not is_prepared(engine):
            prepare(engine)
        seal_what_was_sent(engine)
        cut_what_outlasts(engine, tell_of_other_end)
        if deploy:
            deploy_definitions(engine)
    except BaseException:
        engine.close()
        raise
    return engine


def open_with(
    url: str,
    *,
    clock: Clock | None,
    parties: Parties,
    roles: Sequence[str],
    calendar: DueDateCalendar,
    working_days: WorkingDays,
    identity: IdentityProvider | None = None,
    authority: AuthorityPolicy | None = None,
    listeners: Sequence[EventListener] = (),
    duties: Sequence[Duty] = (),
    migrate: bool = False,
    outbox: Collection[str] = (),
    patience: dt.timedelta | None = None,
) -> ProcessEngine:
    """Open an engine with these parts plugged in beside what the room of plans brings, for trying a part alone."""
    from engine import ProcessEngine

    keep_words()
    register(*PAPER_COMMANDS, *STAFFING_COMMANDS, *UNDO_COMMANDS, RecordChangeDecision, RegisterPlan)
    register(AddServiceAccount, SubmitProgress, SubmitValues, RecordAnswer, *OBJECTION_COMMANDS)
    register_configuration()
    written_by(FileRole.CONTENT, seal_and_index)
    examined_by(FileRole.CONTENT, objections)
    refreshed_by(FileRole.CONTENT, refresh_draft)
    resolved_by(resolve_rows)
    checked_by(record_of)
    results_from(ResultSource(result_lines, open_lessons))
    on_release(follow_release)
    printed_by(Orders())
    handlers = _handlers(parties)
    ports = Ports(
        clock=clock,
        identity=identity,
        authority=authority,
        reserved=BodiesDecide(lawful_steps),
        calendar=CycleDueDates(calendar),
        working_days=UnitCalendar(areas_or_nation),
        handlers=handlers,
        inverses={**INVERSES, **CONSULTATION_INVERSES},
        rules=definition_rules(roles=roles, handlers=handlers, contracts=CONTRACTS),
        change_rules=(known_offices, added_roles, required_steps, steps_on_one_way),
        version_rules=(lost_results, exempting_answers),
        need_grounds=NEED_GROUNDS,
        not_approved=NOT_APPROVED | DECISION_MISTAKES,
        refuse_stuck=True,
        release_on_migration=True,
        proposal_rules=(default_outcomes,),
        tenancy=TENANCY,
        mask_history=masked_history,
        messages=messages(),
        listeners=(
            check_submission,
            guard_rounds,
            keep_answers,
            keep_letter_number,
            wind_up_stopped,
            leave_parts_of_stopped,
            mark_stopped_rounds,
            action_listener(BINDINGS),
            Progress(working_days=working_days, stage_of=stage_of),
            tell_of_signing,
            expire_requests,
            *listeners,
        ),
        duties=duties,
    )
    return ProcessEngine.open(
        url, clock=clock, ports=ports, config=config(outbox, patience), migrate=migrate, engine_only=False
    )


def deploy_definitions(engine: ProcessEngine, *, actor: Actor = SYSTEM) -> list[Deployment]:
    """Deploy the shipped processes, except those that the office has customised; the same bytes make no version."""
    results = upgrade_all(engine, actor=actor)
    adopt_running_cases(engine, BINDINGS)
    return [result for result in results if isinstance(result, Deployment)]


def deploy_missing(engine: ProcessEngine) -> int:
    """Deploy those shipped processes that no version is there of, whatever others have become; returns how many."""
    with engine.unit_of_work() as uow:
        return sum(deploy_if_missing(uow, process_id, bundle) for process_id in SHIPPED)


def is_prepared(engine: ProcessEngine) -> bool:
    """Tell whether a database knows the country."""
    with engine.reading() as read:
        return read.session.get(Unit, NATION) is not None


def prepare(engine: ProcessEngine) -> None:
    """Write the units with their positions and the holidays; what is there already stays as it is."""
    with engine.unit_of_work() as uow:
        seed_units(uow.session)
        seed_holidays(uow.session, uow.now)


def units_for_cycle(session: Session, codes: Sequence[str], at: dt.datetime) -> list[UnitOfCycle]:
    """Return provinces and clusters as a cycle takes them, with the clusters of that moment.

    Raises:
        UnknownUnit: There is no unit with such a code.
        CycleRefused: One is neither a province nor a cluster.
    """
    return [unit_of_cycle(session, code, at) for code in codes]


def recounting() -> Recounting:
    """Return the duty that moves open due dates after a change of the calendar."""
    return Recounting(areas_of=areas_of, positions=OrganizationPositions())

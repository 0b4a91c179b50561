"""Assembles the process engine with the whole planning domain.

An area is a feature package, such as plans or budget, which declares its commands, listeners, task handlers and
scheduled jobs (`Duty`). This module collects the declarations and passes them to the engine as `Ports`, the engine's
extension points.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.engine import (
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
from saanphaen.web.conversions.pending import pending_conversions, record_all_as_finished, require_converted
from saanphaen.workflows.administration.area import AREA as ADMINISTRATION
from saanphaen.workflows.administration.service_accounts.policy import TENANCY, ServiceAuthority
from saanphaen.workflows.budget.area import AREA as BUDGET
from saanphaen.workflows.budget.project_changes.queries import is_paper_decision
from saanphaen.workflows.core.calendar import BANGKOK, DueDates, UnitCalendar, WorkingDaysBetween, seed_holidays
from saanphaen.workflows.core.job_types import RESERVED_PREFIX, is_built_in
from saanphaen.workflows.core.ordering import Ordered, in_order
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.core.search.indexing import Indexer
from saanphaen.workflows.core.search.terms import Translate
from saanphaen.workflows.data.area import AREA as DATA
from saanphaen.workflows.deadlines.area import AREA as DEADLINES
from saanphaen.workflows.deadlines.area import calendar_recalculation_job
from saanphaen.workflows.deadlines.recalculation import DueDateRecalculationJob
from saanphaen.workflows.notifications.area import AREA as NOTIFICATIONS
from saanphaen.workflows.organization.approvals.commands import register
from saanphaen.workflows.organization.approvals.undo import UndoImport
from saanphaen.workflows.organization.area import AREA as ORGANIZATION
from saanphaen.workflows.organization.custom_cases import why_not_start
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import ROLES
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.units import seed_units
from saanphaen.workflows.participation.area import AREA as PARTICIPATION
from saanphaen.workflows.plans.access.masked_variables import masked_history
from saanphaen.workflows.plans.area import AREA as PLANS
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.content.queries import changed_by
from saanphaen.workflows.plans.declarations import HandlerTable, PlanningArea
from saanphaen.workflows.plans.rules.paper_source import is_from_paper
from saanphaen.workflows.plans.schedule.cycles import UnitOfCycle, unit_of_cycle
from saanphaen.workflows.plans.schedule.due_dates import CycleDueDates
from saanphaen.workflows.plans.signing.authorship import is_author_of_task_plan
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.plans.states import PLANS_AT_ONCE
from saanphaen.workflows.plans.tracking.progress import WorkingDays
from saanphaen.workflows.processes.area import AREA as PROCESSES
from saanphaen.workflows.processes.bindings.listener import action_listener
from saanphaen.workflows.processes.contracts import Contract
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS as TABLE_CONTRACTS
from saanphaen.workflows.processes.definitions import bundle, messages
from saanphaen.workflows.processes.deploy_rules.added_roles import added_roles
from saanphaen.workflows.processes.deploy_rules.added_steps import find_bypassed_steps
from saanphaen.workflows.processes.deploy_rules.default_outcomes import default_outcomes
from saanphaen.workflows.processes.deploy_rules.exempting_answers import exempting_answers
from saanphaen.workflows.processes.deploy_rules.failed_actions import with_missing_step_errors
from saanphaen.workflows.processes.deploy_rules.lost_results import lost_results
from saanphaen.workflows.processes.deploy_rules.playable.findings import playable_findings
from saanphaen.workflows.processes.deploy_rules.required_steps import (
    NEED_GROUNDS,
    legally_protected_steps,
    required_steps,
)
from saanphaen.workflows.processes.deploy_rules.validation import NOT_APPROVED, definition_rules, known_offices
from saanphaen.workflows.processes.optional_variables import optional_variables
from saanphaen.workflows.processes.repairs.closing_incidents import guard_closed_incidents
from saanphaen.workflows.processes.shipped.commands import deploy_if_missing, upgrade_all

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

AREAS: Final[tuple[AreaDeclarations, ...]] = (
    ORGANIZATION,
    NOTIFICATIONS,
    PROCESSES,
    DATA,
    PLANS,
    BUDGET,
    DEADLINES,
    PARTICIPATION,
    ADMINISTRATION,
)
"""The areas that contribute to the engine, from the lowest layer to the highest."""
_PLANNING_AREAS: Final = tuple(area for area in AREAS if isinstance(area, PlanningArea))

# A binding connects the steps of a shipped process to the domain code that runs for them.
BINDINGS: Final = in_order(binding for area in _PLANNING_AREAS for binding in area.bindings)
_UNBOUND_CONTRACTS: Final = in_order(contract for area in _PLANNING_AREAS for contract in area.contracts)
CONTRACTS: Final[Mapping[str, Contract]] = {
    contract.process_id: contract for contract in (*(binding.contract for binding in BINDINGS), *_UNBOUND_CONTRACTS)
}
"""What the application's code requires of each shipped process's diagram, by process ID."""
UNDO_COMMANDS: Final = tuple(command for area in AREAS for command in area.commands if issubclass(command, UndoImport))
_BINDINGS_ORDER: Final = 80
"""The position among the planning listeners at which the effects of all bindings run."""

# Messages must be kept this long, because a plan may be submitted long before its review batch opens, and a province
# may send its input long before the cluster waits for it.
MESSAGES_LIVE = dt.timedelta(days=730)


def _connect_areas() -> None:
    """Register the commands of every area and connect its hook implementations."""
    for area in AREAS:
        register(*area.commands)
        for provider in area.provides:
            provider.hook.connect(provider.implementation)


# Commands and hooks are global to the Python process, so they also serve engines that are opened elsewhere.
_connect_areas()


def config(outbox: Collection[str] = (), patience: dt.timedelta | None = None) -> EngineConfig:
    """Return the engine's settings for Thai planning.

    The events named in `outbox` are also stored for delivery. `patience` is the database timeout.
    """
    return EngineConfig(
        zone=BANGKOK,
        message_time_to_live=MESSAGES_LIVE,
        outbox=frozenset(outbox),
        repeated_sends=PLANS_AT_ONCE,
        path_events=False,
        element_instances=True,
        max_variables_bytes=64_000_000,  # older diagrams take the answers to all opinions in one command
        patience=patience,
    )


def known_work() -> list[str]:
    """Return the job types that service tasks may use."""
    return sorted(_handlers(KnownParties()))


def _handlers(parties: Parties) -> dict[str, TaskHandler]:
    """Collect the task handlers of all planning areas by job type."""
    handlers: HandlerTable = {}
    for area in _PLANNING_AREAS:
        handlers = area.handlers(handlers, parties)
    if unreserved := sorted(job_type for job_type in handlers if not is_built_in(job_type)):
        raise ValueError(f"An office may already use {unreserved[0]!r}. Begin new job types with {RESERVED_PREFIX!r}.")
    return with_missing_step_errors(handlers, CONTRACTS)


def _is_from_paper(session: Session, task_id: str) -> bool:
    """Return whether a task's result was decided on paper and entered afterwards."""
    return is_from_paper(session, task_id) or is_paper_decision(session, task_id)


def rules() -> tuple[DefinitionRule, ...]:
    """Return the rules that a diagram must pass at deployment, in addition to the engine's own."""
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
    """Open the engine with the whole planning domain. A new database gets Thailand's units and holidays.

    Args:
        url: `sqlite://` (in memory), `sqlite:///file.db` or `postgresql://…`.
        clock: The source of the current time. The default is the system clock.
        migrate: Upgrade an older database to this version: first its schema, then its data.
        deploy: Deploy the shipped processes that are new or changed; customised versions stay in force.
        outbox: Names of the events that are also stored for delivery, such as "TaskCompleted".
        duties: The host application's scheduled jobs, in addition to those of the domain.
        patience: The timeout for each response of the database server. By default there is none.

    Raises:
        DatabaseUnavailable: The database does not answer, or is not fully upgraded and `migrate` was not given.
    """
    engine = assemble_engine(url, clock=clock, migrate=migrate, outbox=outbox, duties=duties, patience=patience)
    try:
        if migrate or not is_prepared(engine):
            prepare(engine)
        if migrate:
            _convert_old_data(engine, url, clock)
        require_converted(engine)
        if deploy:
            deploy_definitions(engine)
    except BaseException:
        engine.close()
        raise
    return engine


def _convert_old_data(engine: ProcessEngine, url: str, clock: Clock | None) -> None:
    with engine.reading() as read:
        has_old_data = bool(pending_conversions(read.session))
    if has_old_data:
        from saanphaen.web.conversions.runner import convert_old_data

        with closing(assemble_engine(url, clock=clock)) as converting_engine:
            convert_old_data(converting_engine)


def assemble_engine(
    url: str,
    *,
    clock: Clock | None = None,
    migrate: bool = False,
    outbox: Collection[str] = (),
    duties: Sequence[Duty] = (),
    patience: dt.timedelta | None = None,
) -> ProcessEngine:
    """Open the engine with the whole planning domain, whether or not its data is converted. An upgrade needs this."""
    directory = Directory()
    # `is_author_of_task_plan` finds out whether a person is an author of the plan on which they are asked to decide.
    authority = ServiceAuthority(
        directory, is_author=partial(is_author_of_task_plan, changed_by=changed_by), has_paper_record=_is_from_paper
    )
    scheduled_jobs = in_order(job for area in AREAS for job in area.scheduled_jobs(authority))
    return open_with(
        url,
        clock=clock,
        parties=KnownParties(),
        roles=tuple(ROLES),
        calendar=DueDates(areas_of),
        working_days=WorkingDaysBetween(areas_of),
        identity=directory,
        authority=authority,
        listeners=in_order(listener for area in AREAS for listener in area.listeners()),
        duties=(*scheduled_jobs, *duties),
        migrate=migrate,
        outbox=outbox,
        patience=patience,
    )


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
    """Open an engine with the planning processes and only the given components, to test a part alone."""
    from saanphaen.engine import ProcessEngine

    for subscribe in in_order(listener for area in AREAS for listener in area.session_listeners):
        subscribe()
    planning_listeners = [listener for area in _PLANNING_AREAS for listener in area.planning_listeners(working_days)]
    planning_listeners.append(Ordered(_BINDINGS_ORDER, action_listener(BINDINGS)))
    handlers = _handlers(parties)
    ports = Ports(
        clock=clock,
        identity=identity,
        authority=authority,
        reserved=ReservedDecisionSteps(legally_protected_steps),
        calendar=CycleDueDates(calendar),
        working_days=UnitCalendar(areas_or_nation),
        handlers=handlers,
        # An inverse undoes the work of a task handler.
        inverses={job_type: inverse for area in _PLANNING_AREAS for job_type, inverse in area.inverses.items()},
        rules=definition_rules(roles=roles, handlers=handlers, contracts=CONTRACTS),
        change_rules=(known_offices, added_roles, required_steps, find_bypassed_steps),
        version_rules=(lost_results, exempting_answers),
        # the problems that are accepted only with a justification
        need_grounds=NEED_GROUNDS,
        # the warnings that block a deployment
        not_approved=NOT_APPROVED,
        refuse_stuck=True,
        proposal_rules=(default_outcomes, playable_findings),
        decision_owners={key: contract.process for key, contract in TABLE_CONTRACTS.items()},
        tenancy=TENANCY,
        optional_variables=optional_variables,
        start_refusal=why_not_start,
        mask_history=masked_history,
        messages=messages(),
        listeners=(*in_order(planning_listeners), partial(guard_closed_incidents, BINDINGS), *listeners),
        duties=duties,
    )
    return ProcessEngine.open(
        url, clock=clock, ports=ports, config=config(outbox, patience), migrate=migrate, engine_only=False
    )


def deploy_definitions(engine: ProcessEngine, *, actor: Actor = SYSTEM) -> list[Deployment]:
    """Deploy the shipped processes, except customised ones. Unchanged files create no new version."""
    results = upgrade_all(engine, actor=actor)
    return [result for result in results if isinstance(result, Deployment)]


def deploy_missing(engine: ProcessEngine) -> int:
    """Deploy the shipped processes that have no version yet, and return how many were deployed."""
    with engine.unit_of_work() as uow:
        return sum(deploy_if_missing(uow, process_id, bundle) for process_id in SHIPPED)


def is_prepared(engine: ProcessEngine) -> bool:
    """Return whether the database already contains the national unit, which `prepare` creates."""
    with engine.reading() as read:
        return read.session.get(Unit, NATION) is not None


def prepare(engine: ProcessEngine) -> None:
    """Create the units, their positions and the holidays. Existing records stay unchanged."""
    with engine.unit_of_work() as uow:
        lock_administration(uow.session)  # two upgrades may run at once
        if uow.session.get(Unit, NATION) is None:
            record_all_as_finished(uow.session, uow.now)
        seed_units(uow.session)
        seed_holidays(uow.session, uow.now)


def units_for_cycle(session: Session, codes: Sequence[str], at: dt.datetime) -> list[UnitOfCycle]:
    """Describe provinces and clusters for a planning cycle, with the cluster memberships at the given time.

    Raises:
        UnknownUnit: There is no unit with such a code.
        CycleRefused: A unit is neither a province nor a cluster.
    """
    return [unit_of_cycle(session, code, at) for code in codes]


def recalculation_job() -> DueDateRecalculationJob:
    """Return the scheduled job that recalculates open due dates after the holiday calendar changes."""
    return calendar_recalculation_job()


def search_indexer(engine: ProcessEngine, translate: Translate | None = None) -> Indexer:
    """Return the job that indexes the records of all areas for the search."""
    return Indexer(engine, (source for area in AREAS for source in area.search_index), translate)

"""Decides what service accounts may do. The engine asks this policy, so the rules hold for every entry point.

A service account is another system's access to the API. It must not interfere with the statutory processes, which are
the planning processes that ship with the product. The tenant of a process instance is the unit (area or office) to
which it belongs. An account that is not national may send user tasks only to that unit and to units above or below it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import (
    Actor,
    DecidedByOthers,
    EngineTables,
    Instance,
    NotAuthorized,
    NotFound,
    Process,
    Task,
    Tenancy,
)
from saanphaen.workflows.administration.service_accounts import statutory_processes
from saanphaen.workflows.administration.service_accounts.authentication import (
    ACTOR_PREFIX,
    Caller,
    account_id_of,
    can_see_unit,
    is_service,
    require_caller,
    units_visible_to_caller,
)
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.administration.service_accounts.statutory_processes import STATUTORY, is_statutory
from saanphaen.workflows.core.places.geography import NATION, containing_units
from saanphaen.workflows.organization.assignees import OFFICE_VARIABLE, UNIT_VARIABLE, first_positions
from saanphaen.workflows.organization.authority import HEADS, Authority, require_not_excluded
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import unit_of_instance
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.processes.deploy_rules.required_steps import legally_protected_steps

if TYPE_CHECKING:
    from saanphaen.engine import CommandTarget

__all__ = ["STATUTORY", "TENANCY", "ServiceAuthority", "is_statutory"]

_REQUIRED_SCOPE_BY_ACTION: Final = {
    "start": "start",
    "deploy": "deploy",
    **dict.fromkeys(("fetch_jobs", "finish_job", "fail_job", "throw_error"), "jobs"),
    **dict.fromkeys(("correlate", "broadcast"), "messages"),
    **dict.fromkeys(("assign", "release", "complete"), "tasks"),
    **dict.fromkeys(("cancel", "set_variables", "retry_incident"), "operate"),
}
_DECIDING_ROLES: Final = frozenset({*HEADS, "deputy_governor", *map(str, DecisionBody)})
_RESERVED_STEP_RULES: Final = ReservedDecisionSteps(legally_protected_steps)


def task_refusal(
    session: Session, at: dt.datetime, *, tenant: str, starter: str, groups: Collection[str], people: Collection[str]
) -> str:
    """Return why a task may not go to its candidates, or an empty string if it may.

    `engine.Tenancy` calls this function when the task opens, because the candidates may be computed.
    """
    if tenant == NATION:
        return ""
    candidates: list[Collection[str]] = [{group} for group in groups]
    candidates += [Directory().groups_of(session, Actor(person_id), at) for person_id in people]
    refusals = (positions_refusal(session, tenant, positions) for positions in candidates)
    refusal = next(filter(None, refusals), "")
    account_id = account_id_of(starter)
    account = session.get(ServiceAccount, account_id) if refusal and account_id else None
    return "" if account and account.unit == NATION else refusal


def positions_refusal(session: Session, tenant: str, positions: Collection[str]) -> str:
    """Return a refusal if all of these positions are in units unrelated to the tenant, or else an empty string."""
    units = {split_group(position)[1] for position in positions}
    if not units or any(
        unit in containing_units(tenant) or tenant in containing_units(unit) or not session.get(Unit, unit)
        for unit in units
    ):
        return ""
    return (
        f"An instance of {tenant} cannot send a task to {min(units)}. "
        f"Start it in {min(units)} or a unit above it, with an account that sees that unit."
    )


TENANCY: Final = Tenancy(
    unit_of_instance,
    default=NATION,
    protected=STATUTORY,
    restricts_author=is_service,
    call_refusal=statutory_processes.call_refusal,
    task_refusal=task_refusal,
    handler_refusal=statutory_processes.job_type_refusal,
    guards_assignments=True,
    shared_handlers=statutory_processes.SHARED_JOB_TYPES,
)


class ServiceAuthority(Authority):
    """Adds the rules for service accounts to those for people. An account holds no position."""

    @override
    def check(self, session: Session, act: str, actor: Actor, at: dt.datetime, instance: Instance | None) -> None:
        if not is_service(actor.id):
            super().check(session, act, actor, at, instance)
        elif act not in _REQUIRED_SCOPE_BY_ACTION or (_REQUIRED_SCOPE_BY_ACTION[act] == "operate" and instance is None):
            raise NotAuthorized(f"No service account may do this ({act}). A person must do it on the pages.", act=act)
        else:
            require_caller(session, actor, at).require(_REQUIRED_SCOPE_BY_ACTION[act])

    @override
    def check_start(
        self, session: Session, process: Process, variables: Mapping[str, object], actor: Actor, at: dt.datetime
    ) -> None:
        if not is_service(actor.id):  # `check_target` knows whether an account starts by a command or by a message.
            super().check_start(session, process, variables, actor, at)

    @override
    def check_task(
        self, session: Session, act: str, task: Task, actor: Actor, at: dt.datetime, *, assignee: str | None = None
    ) -> None:
        if not is_service(actor.id):
            super().check_task(session, act, task, actor, at, assignee=assignee)
            return
        self.check(session, act, actor, at, None)
        positions = set(task.candidate_groups)
        if not positions:
            for person in filter(None, (task.assignee, *task.candidate_users)):
                positions |= self.positions(session, Actor(person), at)
        roles = {split_group(position)[0] for position in positions}
        units = {split_group(position)[1] for position in positions}
        if roles & _DECIDING_ROLES:
            raise DecidedByOthers("This task belongs to a head or a committee, so a person must do it on the pages.")
        caller = require_caller(session, actor, at)
        if units and not any(can_see_unit(session, caller, unit) for unit in units):
            raise NotAuthorized(
                f"This task belongs to the unit {min(units)}, whose staff can do it on the pages.", act=act
            )
        for performer in filter(None, (actor.id, task.assignee)):
            require_not_excluded(session, act, task, performer)
        if act == "assign" and not (assignee and self.may_do(session, task, assignee, at)):
            raise NotAuthorized(f"{assignee!r} may not do this task. Assign it to one of its candidates.", act=act)

    def restricts(self, actor: Actor) -> bool:
        """Return whether the engine must call `check_target` for the actor's commands (engine.TargetPolicy)."""
        return is_service(actor.id)

    def check_target(self, session: Session, act: str, actor: Actor, at: dt.datetime, target: CommandTarget) -> None:
        """Keep an account within its units and lists, and away from statutory work (engine.TargetPolicy)."""
        caller = require_caller(session, actor, at)
        scope = _REQUIRED_SCOPE_BY_ACTION[act]
        if target.starts:
            caller.require(scope)
        if scope == "deploy":
            _check_deployment(caller, target)
            return
        may_start_instance = scope in {"start", "messages"}
        if may_start_instance and not all(target.tenants or [None]):
            raise NotAuthorized("A service account must name the unit for which it acts.")
        _check_units(session, caller, target)
        # For an existing instance, the first process is its own and the others are its callers.
        checked_processes = target.processes if may_start_instance else target.processes[:1]
        _check_listed(caller.processes, [process.id for process in checked_processes], "process")
        if scope == "jobs":
            _check_job(caller, act, target)
            return
        if scope == "messages" and not target.starts:
            if target.name in statutory_processes.shipped_events():
                raise DecidedByOthers(f"Only the statutory processes may send {target.name!r}. Use another name.")
            _check_listed(caller.messages, [target.name], "message or signal")
            receivers = _approved_receivers(session, target)
            _check_processes(receivers, replace(target, isolated=False), statutory_processes.shipped_events())
        _check_processes(target.processes, target, statutory_processes.shipped_events())
        # A message or signal confines its instance to the tenant, even if a national account sends it.
        if target.starts and (scope == "messages" or not caller.is_national):
            _check_first_task(session, target)
        if scope == "tasks" and target.element_id in _reserved_steps(target.processes[0]):
            raise DecidedByOthers("The law requires this step, so a person must do it.")


def _check_units(session: Session, caller: Caller, target: CommandTarget) -> None:
    """Refuse a command whose tenants or unit variables are outside the account's units."""
    if caller.is_national:
        return
    # None stands for "all tenants", which is never among the account's units.
    other_units = {None} if target.tenants is None else set(target.tenants) - {caller.unit}
    if other_units and other_units.difference(units_visible_to_caller(session, caller) or ()):
        raise NotFound("The account's unit and the units below it have no such record.")
    for name, code in _unit_variables(target.variables):
        is_unit = session.get(Unit, code) is not None
        # An office may name its own province, whose code is the prefix of the office's code.
        if not can_see_unit(session, caller, code) and is_unit and not caller.unit.startswith(f"{code}-"):
            raise NotAuthorized(f"The variable {name!r} names {code!r}, outside the account's unit {caller.unit}.")


def _check_first_task(session: Session, target: CommandTarget) -> None:
    """Refuse to start an instance whose first task would go to an unrelated unit."""
    positions = first_positions(target.processes[0], target.variables, target.element_id)
    for tenant in filter(None, target.tenants or ()):
        if refusal := positions_refusal(session, tenant, positions):
            raise NotAuthorized(refusal)


def _unit_variables(variables: Mapping[str, object]) -> list[tuple[str, str]]:
    return [(name, code) for name in (UNIT_VARIABLE, OFFICE_VARIABLE) if isinstance(code := variables.get(name), str)]


def _check_job(caller: Caller, action: str, target: CommandTarget) -> None:
    """Allow external jobs. In statutory work, only the diagram's output mappings decide what a result changes."""
    if refusal := statutory_processes.job_type_refusal(target.name):
        raise NotAuthorized(refusal)
    _check_listed(caller.job_types, [target.name], "job type")
    if not target.processes:
        # No specific job is named yet. "*" stands for a request to fetch the jobs of all processes.
        _check_listed(caller.processes, ["*"] if target.process_ids is None else target.process_ids, "process")
        return
    if target.element_id in _reserved_steps(target.processes[0]):
        raise DecidedByOthers("The law requires this step, so a service account cannot do it.")
    element = target.processes[0].elements.get(target.element_id)
    # With `brings_all`, every result becomes a variable despite the output mappings.
    is_mapped = action == "finish_job" and element is not None and element.outputs and not element.brings_all
    if (
        target.variables
        and not is_mapped
        and _statutory_refusal(target.processes, target, statutory_processes.shipped_events())
    ):
        raise DecidedByOthers("A job in statutory work returns variables only through its task's output mappings.")


def _check_deployment(caller: Caller, target: CommandTarget) -> None:
    """Refuse a deployment that the account may not make, or that could affect statutory processes."""
    if not caller.is_national:
        raise NotAuthorized("All units share the deployed processes, so only an account of the unit TH may deploy.")
    process_ids = {process.id for process in target.processes}
    _check_listed(caller.processes, process_ids, "process")
    for process in target.processes:
        if refusal := statutory_processes.authoring_refusal(process):
            raise NotAuthorized(refusal)
    in_use = list(statutory_processes.with_called_processes(target.versions(STATUTORY), target.versions))
    events = statutory_processes.literal_names_in(
        name for process in in_use for name in statutory_processes.event_name_expressions(process)
    )
    _check_processes(
        [*target.processes, *target.versions(process_ids)], target, events | statutory_processes.shipped_events()
    )
    called = statutory_processes.literal_names_in(
        call for process in in_use for call in statutory_processes.called_process_expressions(process)
    )
    elements = (element for process in in_use for element in process.elements.values())
    tables = statutory_processes.literal_names_in(
        element.decision.decision_id for element in elements if element.decision
    )
    decisions = {
        decision_id
        for decision_id in target.decisions
        if decision_id in tables or decision_id.startswith(statutory_processes.DECISION_PREFIX)
    }
    if reserved_ids := process_ids & called | decisions:
        raise NotAuthorized(f"A statutory process uses {min(reserved_ids)!r}. Give yours another ID.")
    if protected_id := next((version.id for version in target.versions(process_ids) if _reserved_steps(version)), ""):
        raise NotAuthorized(f"{protected_id!r} has legally required steps. Change it on the pages, or use another ID.")


def _approved_receivers(session: Session, target: CommandTarget) -> Iterator[Process]:
    """Yield the administrators' own processes that use a message or signal. People may have started them."""
    version = EngineTables.definitions.c
    custom_keys_query = select(version.key).where(
        version.key.not_in(STATUTORY), ~version.author.startswith(ACTOR_PREFIX)
    )
    for process in target.versions(session.scalars(custom_keys_query.distinct()).all()):
        if target.name in statutory_processes.literal_names_in(statutory_processes.event_name_expressions(process)):
            yield process


def _check_processes(processes: Iterable[Process], target: CommandTarget, events: Collection[str]) -> None:
    if refusal := _statutory_refusal(processes, target, events):
        raise NotAuthorized(refusal)


def _statutory_refusal(processes: Iterable[Process], target: CommandTarget, events: Collection[str]) -> str:
    """Return how the processes or the business key could affect statutory work, or an empty string."""
    for process in statutory_processes.with_called_processes(processes, target.versions):
        if refusal := statutory_processes.process_refusal(process, events, isolated=target.isolated):
            return refusal
    # A call activity passes the variable `business_key` to the called process as its key.
    return statutory_processes.key_refusal(target.business_key) or statutory_processes.key_refusal(
        target.variables.get("business_key")
    )


def _reserved_steps(process: Process) -> set[str]:
    """Return the IDs of the steps that a body decides or that the law requires."""
    return {*_RESERVED_STEP_RULES.steps(process), *_RESERVED_STEP_RULES.required(process)}


def _check_listed(allowed: frozenset[str], names: Iterable[str], kind: str) -> None:
    """Refuse names that are not in the account's list. An empty list allows every name."""
    if allowed and (unlisted_names := set(names) - allowed):
        raise NotAuthorized(
            f"The {kind} {min(unlisted_names)!r} is not in the account's list: {', '.join(sorted(allowed))}."
        )

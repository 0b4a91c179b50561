"""Assigns instances to tenants, and limits what a tenant's messages, signals and calls can reach.

A tenant is a named group of instances, such as those of one organisation. An isolated instance is confined to its
tenant, and no tenant can reach a protected process. The application sets the rules in its `Tenancy` port. An instance's
root is the instance at the top of its chain of callers.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from sqlalchemy import ColumnElement, ScalarSelect, bindparam, select

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.interpreter.contract import StepFailed, Wait
from saanphaen.engine.search_text import storable
from saanphaen.engine.store import DefinitionRow, InstanceRow

_DEFINITION: Final = DefinitionRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.alias("receiver")
_ROOT: Final = InstanceRow.__table__.alias("receiver_root")
_ISOLATED_STARTER: Final = select(_ROOT.c.started_by).where(_ROOT.c.id == bindparam("root"), _ROOT.c.isolated)
_CALLER: Final = select(_INSTANCE.c.definition_id, _INSTANCE.c.parent_id).where(_INSTANCE.c.id == bindparam("id"))
_MAX_LENGTH: Final = 255

PROTECTED_VERSIONS: Final = select(_DEFINITION.id).where(_DEFINITION.key.in_(bindparam("protected", expanding=True)))


def protected_process_ids(tx: Transaction) -> list[str]:
    """Return the IDs of the processes that no tenant can reach."""
    return list(tx.ports.tenancy.protected) if tx.ports.tenancy else []


def has_restricted_author(tx: Transaction, definition_id: int) -> bool:
    """Return whether a version's calls are isolated even if its instance is not."""
    tenancy = tx.ports.tenancy
    return bool(tenancy and tenancy.restricts_author(tx.models.get(tx.connection, definition_id).definition.author))


def call_refusal(tx: Transaction, definition_id: int, new_key: str | None) -> str:
    """Return the reason why an isolated call may not start a version, or an empty string if it may."""
    process = tx.models.get(tx.connection, definition_id).process
    if process.id in protected_process_ids(tx):
        return f"Expected a process that a tenant may call, but {process.id!r} is protected."
    return tx.ports.tenancy.call_refusal(process, new_key) if tx.ports.tenancy else ""


def handler_refusal(instance: LockedInstance, job_type: str) -> str:
    """Return the reason why an instance may not use the application's handler of a job type, or an empty string."""
    tenancy = instance.tx.ports.tenancy
    if tenancy is None:
        return ""
    is_isolated = instance.isolated_in and job_type not in tenancy.shared_handlers
    if not (is_isolated or tenancy.restricts_author(instance.deployed.definition.author)):
        return ""
    return tenancy.handler_refusal(job_type)


def calling_processes(tx: Transaction, parent_id: int | None) -> Iterator[Process]:
    """Yield the process of an instance's parent, and then the process of each further ancestor."""
    while parent_id is not None:
        definition_id, parent_id = tx.connection.execute(_CALLER, {"id": parent_id}).one()
        yield tx.models.get(tx.connection, definition_id).process


def jobs_see_scope(tx: Transaction, definition_id: int, parent_id: int | None) -> bool:
    """Return whether an instance's jobs get all variables in scope even if their task has input mappings."""
    deployed = tx.models.get(tx.connection, definition_id)
    process_ids = protected_process_ids(tx)
    if not deployed.jobs_see_scope or deployed.process.id in process_ids:
        return False
    return not process_ids or all(caller.id not in process_ids for caller in calling_processes(tx, parent_id))


def isolated_starter(instance: LockedInstance) -> str | None:
    """Return who started the root of an instance, or None if the root is not isolated."""
    if not instance.isolated_in:
        return None
    return (
        instance.tx.connection.scalar(_ISOLATED_STARTER, {"root": instance.root_id})
        if instance.parent_id
        else instance.started_by
    )


def check_candidates(instance: LockedInstance, wait: Wait) -> None:
    """Raise `StepFailed` if an isolated instance may not offer a user task to its candidates."""
    tx = instance.tx
    if tx.ports.tenancy is None or (starter := isolated_starter(instance)) is None:
        return
    people = [person for person in (wait.assignee, *wait.candidate_users) if person]
    if refusal := tx.ports.tenancy.task_refusal(
        tx.session, tx.now, tenant=instance.isolated_in, starter=starter, groups=wait.candidate_groups, people=people
    ):
        raise StepFailed(wait.element_id, "task_outside_tenant", refusal, wait.token)


def receiving_tenant(instance_id: ColumnElement[int]) -> ScalarSelect[str]:
    """Select an instance's tenant, or NULL if the instance or its root belongs to a protected process."""
    return (
        select(_INSTANCE.c.tenant)
        .where(_INSTANCE.c.id == instance_id, _INSTANCE.c.definition_id.not_in(PROTECTED_VERSIONS))
        .where(
            ~select(1).where(_ROOT.c.id == _INSTANCE.c.root_id, _ROOT.c.definition_id.in_(PROTECTED_VERSIONS)).exists()
        )
        .scalar_subquery()
    )


def checked_tenant(tenant: str | None) -> str:
    """Return the tenant that a caller named, or an empty string for None.

    Raises:
        InvalidArgument: The name is empty, too long, or cannot be stored.
    """
    if tenant is not None and not (0 < len(tenant) <= _MAX_LENGTH and storable(tenant)):
        raise InvalidArgument(f"Expected a tenant of 1 to {_MAX_LENGTH} characters that can be stored.")
    return tenant or ""


def derived_tenant(
    tx: Transaction, variables: Mapping[str, object], business_key: str | None, inherited: str | None
) -> str | None:
    """Return the tenant of a new instance that is not isolated."""
    tenancy = tx.ports.tenancy
    return inherited if tenancy is None else tenancy.tenant_of(variables, business_key) or inherited or tenancy.default

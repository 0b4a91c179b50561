"""Assigns instances to tenants, and limits what a tenant's messages, signals and calls can reach."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from sqlalchemy import ColumnElement, ScalarSelect, bindparam, select

from engine.errors import InvalidArgument
from engine.execution.transaction import Run, Transaction
from engine.interpreter.contract import StepFailed, Wait
from engine.search_text import storable
from engine.store import DefinitionRow, InstanceRow

_D: Final = DefinitionRow.__table__.c
_OWN: Final = InstanceRow.__table__.alias("receiver")
_ROOT: Final = InstanceRow.__table__.alias("receiver_root")
_ISOLATED_STARTER: Final = select(_ROOT.c.started_by).where(_ROOT.c.id == bindparam("root"), _ROOT.c.isolated)
_MAX_LENGTH: Final = 255

PROTECTED_VERSIONS: Final = select(_D.id).where(_D.key.in_(bindparam("protected", expanding=True)))


def protected(tx: Transaction) -> list[str]:
    """Return the IDs of the processes that no tenant can reach."""
    return list(tx.ports.tenancy.protected) if tx.ports.tenancy else []


def has_restricted_author(tx: Transaction, definition_id: int) -> bool:
    """Tell whether a version's calls are isolated even if its instance is not."""
    tenancy = tx.ports.tenancy
    return bool(tenancy and tenancy.restricts_author(tx.models.get(tx.connection, definition_id).definition.author))


def call_refusal(tx: Transaction, definition_id: int, new_key: str | None) -> str:
    """Say why an isolated call may not start a version, or return an empty string if it may."""
    process = tx.models.get(tx.connection, definition_id).process
    if process.id in protected(tx):
        return f"Expected a process that a tenant may call, but {process.id!r} is protected."
    return tx.ports.tenancy.call_refusal(process, new_key) if tx.ports.tenancy else ""


def check_candidates(run: Run, wait: Wait) -> None:
    """Raise `StepFailed` if an isolated instance may not offer a user task to its candidates."""
    tx = run.tx
    if not run.isolated_in or tx.ports.tenancy is None:
        return
    starter = tx.connection.scalar(_ISOLATED_STARTER, {"root": run.root_id}) if run.parent_id else run.started_by
    if starter is None:
        return
    people = [one for one in (wait.assignee, *wait.candidate_users) if one]
    if refusal := tx.ports.tenancy.task_refusal(
        tx.session, tx.now, tenant=run.isolated_in, starter=starter, groups=wait.candidate_groups, people=people
    ):
        raise StepFailed(wait.element_id, "task_outside_tenant", refusal, wait.token)


def receiving_tenant(instance_id: ColumnElement[int]) -> ScalarSelect[str]:
    """Select an instance's tenant, or NULL if the instance or its root belongs to a protected process."""
    return (
        select(_OWN.c.tenant)
        .where(_OWN.c.id == instance_id, _OWN.c.definition_id.not_in(PROTECTED_VERSIONS))
        .where(~select(1).where(_ROOT.c.id == _OWN.c.root_id, _ROOT.c.definition_id.in_(PROTECTED_VERSIONS)).exists())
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

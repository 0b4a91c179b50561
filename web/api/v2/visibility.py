"""Limits each request to the units and processes of its service account.

A unit is an area or office, which the API calls a tenant. The statutory processes are the planning processes that ship
with the product, and their data is hidden from this API.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, TypeVar

from saanphaen.engine import Condition, Hit, NotAuthorized, Query, QueryResult, UnitOfWork
from saanphaen.web.api.common.authentication import caller
from saanphaen.web.api.v2.keys import KeyKind, key_not_found
from saanphaen.workflows.administration.service_accounts.authentication import can_see_unit, units_visible_to_caller
from saanphaen.workflows.administration.service_accounts.policy import is_statutory
from saanphaen.workflows.organization.models import Unit

T = TypeVar("T")
DEFAULT_TENANT: Final = "<default>"


def unit_code(tenant_id: str | None) -> str:
    """Return the unit that a `tenantId` means."""
    return caller().unit if not tenant_id or tenant_id == DEFAULT_TENANT else tenant_id


def checked_tenant(uow: UnitOfWork, tenant_id: str | None) -> str:
    """Return the unit in which a command acts, if the account may act there."""
    unit = unit_code(tenant_id)
    if not unit.isprintable() or not can_see_unit(uow.session, caller(), unit) or uow.session.get(Unit, unit) is None:
        raise NotAuthorized("`tenantId` must be the code of the service account's unit or of a unit below it.")
    return unit


def visibility_conditions(uow: UnitOfWork) -> list[Condition]:
    """Return the conditions that every search of the account includes."""
    limits = {"tenant": units_visible_to_caller(uow.session, caller()), "process_id": caller().processes or None}
    return [Condition(field, sorted(values)) for field, values in limits.items() if values is not None]


def get_visible_record(
    uow: UnitOfWork, search: Callable[[Query], QueryResult[T]], kind: KeyKind, row_id: int
) -> Hit[T]:
    """Return one record. A record that the account cannot see gives the same error as a missing one."""
    hits = search(Query([Condition("id", [row_id]), *visibility_conditions(uow)])).hits
    if not hits:
        raise key_not_found(kind)
    return hits[0]


def hides_data(hit: Hit[Any]) -> bool:
    """Return whether a record belongs to a statutory process, or to a process that one has called."""
    return is_statutory(hit.definition.key) or is_statutory(hit.root_process_id)

"""Keeps a service account from sending user tasks to units that are neither above nor below its instance's unit."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.capacities import Directory
from workflows.organization.geography import NATION, containing_units
from workflows.organization.models import Unit
from workflows.organization.roles import split_group
from workflows.service_accounts.callers import account_id_of
from workflows.service_accounts.models import ServiceAccount


def task_refusal(
    session: Session, at: dt.datetime, *, tenant: str, starter: str, groups: Collection[str], people: Collection[str]
) -> str:
    """Check a task when it opens, because its candidates may be computed (engine.Tenancy)."""
    if tenant == NATION:
        return ""
    candidates = [*({one} for one in groups), *(Directory().groups_of(session, Actor(one), at) for one in people)]
    refusal = next(filter(None, (positions_refusal(session, tenant, one) for one in candidates)), "")
    account_id = account_id_of(starter)
    account = session.get(ServiceAccount, account_id) if refusal and account_id else None
    return "" if account and account.unit == NATION else refusal


def positions_refusal(session: Session, tenant: str, positions: Collection[str]) -> str:
    """Return a refusal if all of these positions are in units unrelated to the tenant, or else an empty string."""
    units = {split_group(one)[1] for one in positions}
    if not units or any(
        one in containing_units(tenant) or tenant in containing_units(one) or not session.get(Unit, one)
        for one in units
    ):
        return ""
    return (
        f"An instance of {tenant} cannot send a task to {min(units)}. "
        f"Start it in {min(units)} or a unit above it, with an account that sees that unit."
    )

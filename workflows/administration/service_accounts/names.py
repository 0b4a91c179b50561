"""Provides display names for service accounts, for pages that show who did something."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.administration.service_accounts.authentication import account_id_of
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount


def account_names(session: Session, actor_ids: Collection[str]) -> dict[str, str]:
    """Return the names of the service accounts among the actors, marked to distinguish them from people."""
    actors = {account_id: actor for actor in actor_ids if actor and (account_id := account_id_of(actor))}
    if not actors:
        return {}
    rows = session.execute(select(ServiceAccount.id, ServiceAccount.name).where(ServiceAccount.id.in_(actors)))
    return {actors[account_id]: f"{name} (API)" for account_id, name in rows}

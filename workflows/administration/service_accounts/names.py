"""Names service accounts where pages name people."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.administration.service_accounts.authentication import account_id_of
from workflows.administration.service_accounts.models import ServiceAccount


def account_names(session: Session, actor_ids: Collection[str]) -> dict[str, str]:
    """Return the names of the accounts among some actors, marked so that none passes for a person."""
    actors = {key: actor for actor in actor_ids if actor and (key := account_id_of(actor))}
    if not actors:
        return {}
    rows = session.execute(select(ServiceAccount.id, ServiceAccount.name).where(ServiceAccount.id.in_(actors)))
    return {actors[key]: f"{name} (API)" for key, name in rows}

"""Finds people whose account the host application has closed. They keep their positions but get no tasks."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Final

from sqlalchemy import Select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.safeguards.account_status import HostQuery

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_CLOSED: Final = HostQuery()


def register_closed_accounts_query(engine: ProcessEngine, query: Select[str]) -> None:
    """Register the query for the ids of all people whose account is closed."""
    _CLOSED.register(engine, query)


def people_with_closed_accounts(session: Session, people: Collection[str]) -> set[str]:
    """Return the given people whose account is closed."""
    return _CLOSED.filter_people(session, people)

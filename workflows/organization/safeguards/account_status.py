"""Holds queries for facts that only the host (the web application) knows, such as who can sign in.

It also says how long access to an account counts as recent, for two-person approval and for audit reports alike.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import TYPE_CHECKING, Any, Final, TypeAlias
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, Select
from sqlalchemy.orm import Session

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

PersonQuery: TypeAlias = "Select[*tuple[Any, ...]]"
"""A query whose first column is the id of a person."""


class HostQuery:
    """A query for ids of people, which the host application registers for each installation.

    One process may serve several installations, and a demo uses different criteria.
    """

    def __init__(self) -> None:
        self._queries: WeakKeyDictionary[Engine, PersonQuery] = WeakKeyDictionary()

    def register(self, engine: ProcessEngine, query: PersonQuery) -> None:
        """Register the query for an engine's database."""
        with engine.reading() as read:
            self._queries[read.session.connection().engine] = query

    def query_for(self, session: Session) -> PersonQuery | None:
        """Return the query for the session's database, or None if the host has registered none."""
        return self._queries.get(session.connection().engine)

    def filter_people(self, session: Session, people: Collection[str], *, otherwise: Collection[str] = ()) -> set[str]:
        """Return the given people that the query finds, or `otherwise` if the host has registered no query."""
        query = self.query_for(session)
        if query is None:
            return set(otherwise)
        return set(session.scalars(query.where(query.selected_columns[0].in_(people)))) if people else set()


ACCOUNT_ACCESS_GRANTS: Final = HostQuery()
"""Finds actions that gave somebody access to another person's account.

The columns are the account's owner, the kind of action, the requester, the approver and the time.
"""
RECENT_ACCESS_PERIOD: Final = dt.timedelta(days=30)
"""How long a new appointment or new access to an account counts as recent."""
ADMISSIONS: Final = HostQuery()
"""Finds who has invited somebody, or let them into their account in another way.

The columns are the account's owner, who did it, and whether it was an invitation that no administrator requested or
approved. The host registers this query only if units manage their own staff.
"""


def units_manage_staff(session: Session) -> bool:
    """Return whether the operator lets provinces and clusters look after their own staff."""
    return ADMISSIONS.query_for(session) is not None

"""Finds the process instances through which an instance was called."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Final, NamedTuple

from sqlalchemy import Executable, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables
from saanphaen.workflows.core.database.registers import Register

_BATCH: Final = 64  # For a much longer list of IDs, PostgreSQL may scan the whole table.


class CallLink(NamedTuple):
    """An instance, and the place from which it was called."""

    id: int
    definition_id: int
    business_key: str | None
    parent_id: int | None
    parent_element_id: str | None
    newest_definition_id: int  # of the whole installation; it changes with every deployment


def with_callers(session: Session, instance_ids: Collection[int]) -> dict[int, CallLink]:
    """Return some instances and all instances above them, by ID."""
    return {link.id: link for chain in _CHAINS.of_each(session, instance_ids).values() for link in chain}


def _select_chains() -> Executable:
    instance = EngineTables.instances.c
    definition = EngineTables.definitions.c
    columns = instance["id", "definition_id", "business_key", "parent_id", "parent_element_id"]
    starts = select(instance.id.label("start"), *columns).where(instance.id.in_(bindparam("ids", expanding=True)))
    chain = starts.cte("chain", recursive=True)
    # Subqueries always use the primary key. For a join, PostgreSQL may scan the whole table.
    parent = (select(column).where(instance.id == chain.c.parent_id).scalar_subquery() for column in columns)
    chain = chain.union_all(select(chain.c.start, *parent).where(chain.c.parent_id.is_not(None)))
    return select(chain, select(func.max(definition.id)).scalar_subquery())


def _read_chains(session: Session, instance_ids: Collection[int]) -> Iterator[tuple[int, CallLink]]:
    ids = sorted(instance_ids)
    for first in range(0, len(ids), _BATCH):
        for start, *link in session.connection().execute(_SELECT_CHAINS, {"ids": ids[first : first + _BATCH]}):
            yield start, CallLink._make(link)


_SELECT_CHAINS: Final = _select_chains()
_CHAINS: Final = Register(_read_chains)

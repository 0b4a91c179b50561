"""Searches the audit entries of all instances, newest first.

An operation is the set of entries that one actor wrote to one instance at the same time. A repair is an administrator's
manual change to a running instance. The condition `BY_PEOPLE` excludes the engine's own entries, and `NO_ROUTINE`
excludes the very frequent kinds.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Final

from sqlalchemy import ColumnElement, Select, and_, or_, select, tuple_, union_all

from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.ports import SYSTEM
from saanphaen.engine.store import HistoryRow, InstanceRow
from saanphaen.engine.store.history import BY_PEOPLE, NO_ROUTINE, ROUTINE

_HISTORY: Final = HistoryRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c


@dataclass(frozen=True, slots=True, kw_only=True)
class HistoryFilter:
    """The criteria for `uow.history.search`. `since` is inclusive and `until` is exclusive."""

    ROUTINE: ClassVar[tuple[str, ...]] = ROUTINE
    """Very frequent kinds of entry. To search for them, also give `business_keys`."""

    kinds: Collection[str]
    actor: str | None = None
    with_asked: bool = False
    """Whether to include repairs that `actor` requested. Their entries are recorded under the approver's name."""
    since: dt.datetime | None = None
    until: dt.datetime | None = None
    business_keys: Mapping[str, str] | None = None
    """The business keys to search. A key's value, unless empty, must occur in an entry of the same operation."""
    before: tuple[dt.datetime, int, int] | None = None
    """The time, instance ID and `seq` of the last entry of the previous page."""


def select_entries(criteria: HistoryFilter, limit: int) -> Select[Any]:
    """Build the query for one page of audit entries, each with the preceding hash as `previous`.

    Raises:
        InvalidArgument: The filter asks for routine entries without limiting the instances.
    """
    if criteria.with_asked and criteria.actor is not None and criteria.actor != SYSTEM.id:
        of_kind = _HISTORY.kind.in_(criteria.kinds)
        requested_repairs = _select_page(
            replace(criteria, actor=None), and_(of_kind, BY_PEOPLE, _requested_by(criteria.actor)), limit
        )
        entries = union_all(
            *(select(page.subquery()) for page in (_select_page(criteria, of_kind, limit), requested_repairs))
        ).subquery()
    elif criteria.business_keys is not None or criteria.actor not in {None, SYSTEM.id} or not criteria.kinds:
        entries = _select_page(criteria, _HISTORY.kind.in_(criteria.kinds), limit).subquery()
    else:  # the index finds the latest entries of only one kind quickly, so each kind gets a query
        if routine := sorted(set(criteria.kinds).intersection(ROUTINE)):
            raise InvalidArgument(f"Expected business keys to look for {', '.join(routine)} in, but got none.")
        kind_conditions = (and_(_HISTORY.kind == kind, NO_ROUTINE) for kind in sorted(set(criteria.kinds)))
        entries = union_all(
            *(select(_select_page(criteria, of_kind, limit).subquery()) for of_kind in kind_conditions)
        ).subquery()
    before = HistoryRow.__table__.alias("before")
    previous = select(before.c.hash).where(
        before.c.instance_id == entries.c.instance_id, before.c.seq == entries.c.seq - 1
    )
    latest = (
        select(entries).order_by(entries.c.at.desc(), entries.c.instance_id.desc(), entries.c.seq.desc()).limit(limit)
    )
    return latest.add_columns(previous.scalar_subquery().label("previous"))


def _select_page(criteria: HistoryFilter, of_kind: ColumnElement[bool], limit: int) -> Select[Any]:
    statement = select(HistoryRow.__table__).where(of_kind)
    if criteria.actor is not None:
        statement = statement.where(_HISTORY.actor == criteria.actor)
    if criteria.actor not in {None, SYSTEM.id}:
        statement = statement.where(BY_PEOPLE)
    if criteria.since is not None:
        statement = statement.where(_HISTORY.at >= criteria.since)
    if criteria.until is not None:
        statement = statement.where(_HISTORY.at < criteria.until)
    if criteria.business_keys is not None:
        statement = statement.where(*_business_key_conditions(criteria.business_keys))
    if criteria.before is not None:
        at, instance, seq = criteria.before
        statement = statement.where(
            _HISTORY.at <= at, or_(_HISTORY.at < at, tuple_(_HISTORY.instance_id, _HISTORY.seq) < (instance, seq))
        )
    return statement.order_by(_HISTORY.at.desc(), _HISTORY.instance_id.desc(), _HISTORY.seq.desc()).limit(limit)


def _requested_by(person: str) -> ColumnElement[bool]:
    """Match the entries that someone else wrote when approving a repair that this person requested."""
    names_requester = _HISTORY.details.contains(f'"asked_by":{json.dumps(person, ensure_ascii=False)}', autoescape=True)
    repairs = select(_HISTORY.actor, _HISTORY.at).where(
        _HISTORY.kind == "instance_repaired", NO_ROUTINE, _HISTORY.actor != person, names_requester
    )
    return tuple_(_HISTORY.actor, _HISTORY.at).in_(repairs.correlate(None))


def _business_key_conditions(keys: Mapping[str, str]) -> tuple[ColumnElement[bool], ...]:
    """Match the entries of these business keys. A key's text limits them to operations that mention it."""

    def select_instances(business_keys: Collection[str]) -> Select[Any]:
        return select(_INSTANCE.id).where(_INSTANCE.business_key.in_(business_keys))

    def operation_mentions(key: str, text: str) -> ColumnElement[bool]:
        entry = HistoryRow.__table__.alias().c
        conditions = (entry.instance_id.in_(select_instances([key])), entry.details.contains(text, autoescape=True))
        operations = select(entry.instance_id, entry.at, entry.actor).where(*conditions)
        return tuple_(_HISTORY.instance_id, _HISTORY.at, _HISTORY.actor).in_(operations)

    has_unrestricted_key = _HISTORY.instance_id.in_(select_instances([key for key, text in keys.items() if not text]))
    return _HISTORY.instance_id.in_(select_instances(list(keys))), or_(
        has_unrestricted_key, *(operation_mentions(key, text) for key, text in keys.items() if text)
    )

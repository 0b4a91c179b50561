"""Finds lines in the histories of all instances, the latest first."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Final

from sqlalchemy import ColumnElement, Select, and_, or_, select, tuple_, union_all

from engine.errors import InvalidArgument
from engine.ports import SYSTEM
from engine.store import HistoryRow, InstanceRow
from engine.store.history import BY_PEOPLE, NO_ROUTINE, ROUTINE

_H: Final = HistoryRow.__table__.c
_I: Final = InstanceRow.__table__.c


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


def lines_wanted(wanted: HistoryFilter, limit: int) -> Select[Any]:
    """Return the question for a page of lines, each with the hash before it as `previous`.

    Raises:
        InvalidArgument: Lines of routine are wanted of all runs.
    """
    if wanted.with_asked and wanted.actor is not None and wanted.actor != SYSTEM.id:
        of_kind = _H.kind.in_(wanted.kinds)
        asked = _page(replace(wanted, actor=None), and_(of_kind, BY_PEOPLE, _asked_for_by(wanted.actor)), limit)
        found = union_all(*(select(one.subquery()) for one in (_page(wanted, of_kind, limit), asked))).subquery()
    elif wanted.business_keys is not None or wanted.actor not in {None, SYSTEM.id} or not wanted.kinds:
        found = _page(wanted, _H.kind.in_(wanted.kinds), limit).subquery()
    else:  # the index gives the latest of one kind at once, but not those of several
        if routine := sorted(set(wanted.kinds).intersection(ROUTINE)):
            raise InvalidArgument(f"Expected business keys to look for {', '.join(routine)} in, but got none.")
        each = (and_(_H.kind == kind, NO_ROUTINE) for kind in sorted(set(wanted.kinds)))
        found = union_all(*(select(_page(wanted, of_kind, limit).subquery()) for of_kind in each)).subquery()
    before = HistoryRow.__table__.alias("before")
    previous = select(before.c.hash).where(before.c.instance_id == found.c.instance_id, before.c.seq == found.c.seq - 1)
    latest = select(found).order_by(found.c.at.desc(), found.c.instance_id.desc(), found.c.seq.desc()).limit(limit)
    return latest.add_columns(previous.scalar_subquery().label("previous"))


def _page(wanted: HistoryFilter, of_kind: ColumnElement[bool], limit: int) -> Select[Any]:
    lines = select(HistoryRow.__table__).where(of_kind)
    if wanted.actor is not None:
        lines = lines.where(_H.actor == wanted.actor)
    if wanted.actor not in {None, SYSTEM.id}:
        lines = lines.where(BY_PEOPLE)
    if wanted.since is not None:
        lines = lines.where(_H.at >= wanted.since)
    if wanted.until is not None:
        lines = lines.where(_H.at < wanted.until)
    if wanted.business_keys is not None:
        lines = lines.where(*_of_keys(wanted.business_keys))
    if wanted.before is not None:
        at, instance, seq = wanted.before
        lines = lines.where(_H.at <= at, or_(_H.at < at, tuple_(_H.instance_id, _H.seq) < (instance, seq)))
    return lines.order_by(_H.at.desc(), _H.instance_id.desc(), _H.seq.desc()).limit(limit)


def _asked_for_by(person: str) -> ColumnElement[bool]:
    """Whether another has written a line in approving a repair of this person."""
    names_them = _H.details.contains(f'"asked_by":{json.dumps(person, ensure_ascii=False)}', autoescape=True)
    repairs = select(_H.actor, _H.at).where(_H.kind == "instance_repaired", NO_ROUTINE, _H.actor != person, names_them)
    return tuple_(_H.actor, _H.at).in_(repairs.correlate(None))


def _of_keys(keys: Mapping[str, str]) -> tuple[ColumnElement[bool], ...]:
    def runs(named: Collection[str]) -> Select[Any]:
        return select(_I.id).where(_I.business_key.in_(named))

    def acts(key: str, text: str) -> ColumnElement[bool]:
        naming = HistoryRow.__table__.alias().c
        holds = (naming.instance_id.in_(runs([key])), naming.details.contains(text, autoescape=True))
        found = select(naming.instance_id, naming.at, naming.actor).where(*holds)
        return tuple_(_H.instance_id, _H.at, _H.actor).in_(found)

    whole = _H.instance_id.in_(runs([key for key, text in keys.items() if not text]))
    return _H.instance_id.in_(runs(list(keys))), or_(whole, *(acts(key, text) for key, text in keys.items() if text))

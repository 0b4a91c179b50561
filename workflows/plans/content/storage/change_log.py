"""The log of a working copy as it is read: its lines as values, without the names that were anonymised since."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from functools import cached_property
from typing import Any, Final, NamedTuple

import orjson
from sqlalchemy import ColumnElement, exists, false, func, insert, or_, select
from sqlalchemy.orm import Session, aliased

from engine import SYSTEM
from workflows.core.personal_data.masking import NO_NAME
from workflows.organization.models import Person
from workflows.plans.content.models import ContentChange, ContentObject
from workflows.plans.content.objects.codec import dumps
from workflows.plans.content.storage.chapter_log import is_shortened, text_changes
from workflows.plans.content.storage.working_copy import BY_LIST, Act

_ERASED: Final = "erased"
"""The act of a line about no object: in the lines before it, its `old` is read as its `new`."""
_LABEL: Final = "label"
"""The act of a line about no object: its `new` describes the bulk change that it ends."""
_C: Final = ContentChange


class Entry(NamedTuple):
    """A line of the log."""

    id: int
    uid: str
    act: Act
    by_list: bool
    field: str  # empty: the whole object
    old: Any
    new: Any
    at: dt.datetime
    by: str  # a name; empty for the system

    @property
    def said(self) -> tuple[Mapping[str, Any], Mapping[str, Any]]:
        """Its field, or all fields of an object that came or went, before and after."""
        old, new = ({self.field: one} if self.field else (one or {}).get("body", {}) for one in (self.old, self.new))
        return old, new


def does(act: Act) -> ColumnElement[bool]:
    """Return the condition on lines that they tell of an act, by hand or by a list."""
    return _C.act.in_((str(act), f"{act}{BY_LIST}"))


def act_of(logged: str) -> Act:
    """Return what the column `act` tells of."""
    return Act(logged.removesuffix(BY_LIST))


class Log:
    """That of one plan."""

    def __init__(self, session: Session, document_id: int) -> None:
        self._session, self._own = session, _C.document_id == document_id
        self._document_id = document_id

    def latest(self, *only: ColumnElement[bool], most: int | None = None) -> list[Entry]:
        """Return some of its lines, the latest first."""
        wanted = select(_C.id, _C.uid, _C.act, _C.field, _C.old, _C.new, _C.at, Person.name)
        wanted = wanted.outerjoin(Person, Person.id == _C.actor).where(self._own, _C.uid != "", *only)
        rows = self._session.execute(wanted.order_by(_C.id.desc()).limit(most)).all()
        entries = [
            Entry(
                line, uid, act_of(act), act.endswith(BY_LIST), field, self._read(line, old), self._read(line, new), at,
                by or "",
            )
            for line, uid, act, field, old, new, at, by in rows
        ]  # fmt: skip
        return self._restored(entries)

    def label(self, line: int, label: Mapping[str, object]) -> None:
        """Describe the step that has just ended with a line."""
        last = self._session.get_one(_C, line)
        same = {name: getattr(last, name) for name in ("document_id", "edition", "actor", "capacity", "at")}
        self._session.execute(insert(_C).values(**same, uid="", revision=0, act=_LABEL, field="", new=dumps(label)))

    def labels(self, lines: Collection[int]) -> dict[int, Any]:
        """Return the descriptions that are among some lines."""
        wanted = select(_C.id, _C.new).where(self._own, _C.id.in_(lines), _C.act == _LABEL)
        return {line: self._read(line, label) for line, label in self._session.execute(wanted)}

    def _restored(self, entries: list[Entry]) -> list[Entry]:
        """Fill in the unchanged blocks and rows that the log leaves out."""
        found = {one.id: one for one in entries}
        earliest = {one.uid: one.id for one in entries if one.field == "blocks" and is_shortened(one.old)}
        for uid, first in earliest.items():
            for line, old, new in text_changes(self._session, self._document_id, uid, self._read):
                if line in found:
                    found[line] = found[line]._replace(old=old, new=new)
                if line == first:
                    break
        return list(found.values())

    def _read(self, line: int, logged: str | None) -> Any:
        if logged is None:
            return None
        for since, name, instead in self._erased:
            logged = logged.replace(name, instead) if line < since else logged
        return orjson.loads(logged)

    @cached_property
    def _erased(self) -> list[tuple[int, str, str]]:
        wanted = select(_C.id, _C.old, _C.new).where(self._own, _C.uid == "", _C.act == _ERASED)
        return sorted((line, str(old)[1:-1], str(new)[1:-1]) for line, old, new in self._session.execute(wanted))


def erased_names(session: Session, document_id: int) -> list[str]:
    """Return the names that were anonymised in a plan's content."""
    erased = select(_C.old).where(_C.document_id == document_id, _C.uid == "", _C.act == _ERASED)
    return [orjson.loads(name) for name in session.scalars(erased) if name]


def note_erasure(session: Session, name: str, reference: str, *, now: dt.datetime) -> None:
    """Let the logs that hold a name, which stay as they are, be read without it; working copies have lost it already.

    A log is told the reference only where its working copy has that in the name's place, and so tells it anyway.
    """
    wanted = select(_C.document_id, func.max(_C.edition)).where(_read_with(name))
    logs = session.execute(wanted.group_by(_C.document_id)).all()
    replaced = _saying(session, reference, [plan for plan, _edition in logs])
    for plan, edition in logs:
        line = {"document_id": plan, "edition": edition, "uid": "", "revision": 0, "act": _ERASED, "field": ""}
        said = {"old": dumps(name), "new": dumps(reference if plan in replaced else NO_NAME)}
        session.execute(insert(_C).values(**line, **said, actor=SYSTEM.id, capacity=SYSTEM.capacity, at=now))


def lines_read_with(session: Session, names: Collection[str]) -> int:
    """Count the lines of all logs in which one of some names is still read."""
    return session.scalar(select(func.count(_C.id)).where(or_(false(), *map(_read_with, names)))) or 0


def _read_with(name: str) -> ColumnElement[bool]:
    written, later = dumps(name)[1:-1], aliased(_C)
    erased = (later.document_id == _C.document_id, later.uid == "", later.id > _C.id, later.old == dumps(name))
    holds = _C.old.contains(written, autoescape=True) | _C.new.contains(written, autoescape=True)
    return holds & (_C.act != _ERASED) & ~exists().where(*erased)


def _saying(session: Session, text: str, plans: Collection[int]) -> set[int]:
    says = ContentObject.document_id.in_(plans) & ContentObject.body.contains(text, autoescape=True)
    return set(session.scalars(select(ContentObject.document_id).where(says).distinct()))

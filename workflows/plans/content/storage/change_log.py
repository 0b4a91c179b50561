"""Reads the change log of a working copy, and masks the names that have since been anonymised."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from functools import cached_property
from itertools import islice
from typing import Any, Final, NamedTuple

import orjson
from sqlalchemy import ColumnElement, exists, false, func, insert, or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.storage.chapter_log import is_shortened, restore_blocks, text_changes
from saanphaen.workflows.plans.content.storage.working_copy import IMPORT_SUFFIX, ChangeAction

_ERASED: Final = "erased"
"""The action of an entry without an object. In earlier entries, readers replace its `old` with its `new`."""
_LABEL: Final = "label"
"""The action of an entry without an object. Its `new` describes the bulk change or undo that precedes it."""
_Change: Final = ContentChange


class Author(NamedTuple):
    """A person, and the position in which they wrote."""

    person: str
    position: str

    @classmethod
    def of(cls, person: str, capacity: str) -> Author:
        """Return the author who acted in a capacity, which is a position with an optional "#" suffix."""
        return cls(person, capacity.partition("#")[0])


class Entry(NamedTuple):
    """One entry of the change log."""

    id: int
    uid: str
    act: ChangeAction
    # True if a spreadsheet import, rather than a manual edit, made the change.
    by_list: bool
    field: str  # Empty if the entry concerns the whole object.
    old: Any
    new: Any
    at: dt.datetime
    by: str  # The author's name, or empty for the system.

    @property
    def said(self) -> tuple[Mapping[str, Any], Mapping[str, Any]]:
        """The old and new values by field. An added or removed object contributes all its fields."""
        if self.field:
            return {self.field: self.old}, {self.field: self.new}
        return (self.old or {}).get("body", {}), (self.new or {}).get("body", {})


def has_action(action: ChangeAction) -> ColumnElement[bool]:
    """Return an SQL condition for the entries of an action, whether manual or from a list import."""
    return _Change.act.in_((str(action), f"{action}{IMPORT_SUFFIX}"))


def written_by(author: Author) -> ColumnElement[bool]:
    """Return an SQL condition for an author's entries."""
    under_order = _Change.capacity.startswith(f"{author.position}#", autoescape=True)
    return (_Change.actor == author.person) & ((_Change.capacity == author.position) | under_order)


def last_entry_id(session: Session, document_id: int) -> int:
    """Return the ID of a plan's latest entry, or 0 if its log is empty."""
    return session.scalar(select(func.max(_Change.id)).where(_Change.document_id == document_id)) or 0


def parse_action(logged: str) -> ChangeAction:
    """Return the action that a value of the `act` column records."""
    return ChangeAction(logged.removesuffix(IMPORT_SUFFIX))


class Log:
    """The change log of one plan."""

    def __init__(self, session: Session, document_id: int, *, replay_limit: int | None = None) -> None:
        """Open a log. A reader that only shows differences can set `replay_limit`.

        Only that many changes of a chapter are then replayed. Older entries keep their exact difference, but take the
        blocks and rows that they left unchanged from a later version.
        """
        self._replay_limit = replay_limit
        self._session = session
        self._in_plan = _Change.document_id == document_id
        self._document_id = document_id

    def latest(self, *only: ColumnElement[bool], most: int | None = None) -> list[Entry]:
        """Return up to `most` entries that match the conditions, the latest first."""
        query = select(
            _Change.id, _Change.uid, _Change.act, _Change.field, _Change.old, _Change.new, _Change.at, Person.name
        )
        query = query.outerjoin(Person, Person.id == _Change.actor).where(self._in_plan, _Change.uid != "", *only)
        rows = self._session.execute(query.order_by(_Change.id.desc()).limit(most)).all()
        entries = [
            Entry(
                id=entry_id,
                uid=uid,
                act=parse_action(action),
                by_list=action.endswith(IMPORT_SUFFIX),
                field=field,
                old=self._parse_value(entry_id, old),
                new=self._parse_value(entry_id, new),
                at=changed_at,
                by=author or "",
            )
            for entry_id, uid, action, field, old, new, changed_at, author in rows
        ]
        return self._restore_blocks(entries)

    def label(self, line: int, label: Mapping[str, object]) -> None:
        """Append a description of the bulk change or undo that has just ended. `line` is the id of its last entry."""
        last_entry = self._session.get_one(_Change, line)
        shared_columns = {
            name: getattr(last_entry, name) for name in ("document_id", "edition", "actor", "capacity", "at")
        }
        self._session.execute(
            insert(_Change).values(**shared_columns, uid="", revision=0, act=_LABEL, field="", new=dumps(label))
        )

    def labels(self, lines: Collection[int]) -> dict[int, Any]:
        """Return the descriptions of bulk changes among the entries whose ids are in `lines`, by entry id."""
        query = select(_Change.id, _Change.new).where(self._in_plan, _Change.id.in_(lines), _Change.act == _LABEL)
        return {entry_id: self._parse_value(entry_id, label) for entry_id, label in self._session.execute(query)}

    def _restore_blocks(self, entries: list[Entry]) -> list[Entry]:
        """Fill in the unchanged blocks and rows that the log leaves out."""
        entries_by_id = {entry.id: entry for entry in entries}
        earliest = {entry.uid: entry.id for entry in entries if entry.field == "blocks" and is_shortened(entry.old)}
        for uid, earliest_id in earliest.items():
            changes = text_changes(self._session, self._document_id, uid, self._parse_value)
            entry_id = 0
            old = None
            for entry_id, old, new in islice(changes, self._replay_limit):
                if entry_id in entries_by_id:
                    entries_by_id[entry_id] = entries_by_id[entry_id]._replace(old=old, new=new)
                if entry_id == earliest_id:
                    break
            for entry in entries:
                if (entry.uid, entry.field) == (uid, "blocks") and entry.id < entry_id:
                    entries_by_id[entry.id] = entry._replace(
                        old=restore_blocks(entry.old, old), new=restore_blocks(entry.new, old)
                    )
        return list(entries_by_id.values())

    def _parse_value(self, entry_id: int, logged: str | None) -> Any:
        """Parse a logged JSON value, replacing the names that were erased after the entry was written."""
        if logged is None:
            return None
        for erasure_id, name, replacement in self._erasures:
            logged = logged.replace(name, replacement) if entry_id < erasure_id else logged
        return orjson.loads(logged)

    @cached_property
    def _erasures(self) -> list[tuple[int, str, str]]:
        """The entry id, name and replacement of each erasure. The texts are JSON-escaped, without quotes."""
        query = select(_Change.id, _Change.old, _Change.new).where(
            self._in_plan, _Change.uid == "", _Change.act == _ERASED
        )
        return sorted((entry_id, str(old)[1:-1], str(new)[1:-1]) for entry_id, old, new in self._session.execute(query))


def erased_names(session: Session, document_id: int) -> list[str]:
    """Return the names that were anonymised in a plan's content."""
    erased = select(_Change.old).where(_Change.document_id == document_id, _Change.uid == "", _Change.act == _ERASED)
    return [orjson.loads(name) for name in session.scalars(erased) if name]


def note_erasure(session: Session, name: str, reference: str, *, now: dt.datetime) -> None:
    """Append an erasure entry to each log that contains a name, so that readers no longer see the name.

    Existing entries are not modified, and the name has already been removed from the working copies. `reference` is the
    pseudonym that replaces the name. A log gets it only if its working copy contains it and so reveals it anyway.
    """
    query = select(_Change.document_id, func.max(_Change.edition)).where(_shows_name(name))
    logs = session.execute(query.group_by(_Change.document_id)).all()
    replaced = _plans_containing(session, reference, [document_id for document_id, _edition in logs])
    for document_id, edition in logs:
        entry = {"document_id": document_id, "edition": edition, "uid": "", "revision": 0, "act": _ERASED, "field": ""}
        replacement = {"old": dumps(name), "new": dumps(reference if document_id in replaced else NAME_PLACEHOLDER)}
        session.execute(
            insert(_Change).values(**entry, **replacement, actor=SYSTEM.id, capacity=SYSTEM.capacity, at=now)
        )


def count_entries_showing(session: Session, names: Collection[str]) -> int:
    """Count the entries of all change logs that still show one of the names."""
    return session.scalar(select(func.count(_Change.id)).where(or_(false(), *map(_shows_name, names)))) or 0


def _shows_name(name: str) -> ColumnElement[bool]:
    """Return an SQL condition for the entries that contain a name which no later entry erases."""
    escaped_name = dumps(name)[1:-1]
    later = aliased(_Change)
    erased = (
        later.document_id == _Change.document_id,
        later.uid == "",
        later.id > _Change.id,
        later.old == dumps(name),
    )
    contains_name = _Change.old.contains(escaped_name, autoescape=True) | _Change.new.contains(
        escaped_name, autoescape=True
    )
    return contains_name & (_Change.act != _ERASED) & ~exists().where(*erased)


def _plans_containing(session: Session, text: str, document_ids: Collection[int]) -> set[int]:
    contains_text = ContentObject.document_id.in_(document_ids) & ContentObject.body.contains(text, autoescape=True)
    return set(session.scalars(select(ContentObject.document_id).where(contains_text).distinct()))

"""Reads the change log of a working copy, and masks the names that have since been anonymised."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from operator import attrgetter
from typing import Any, Final, NamedTuple

import orjson
from sqlalchemy import ColumnElement, func, insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.storage.chapter_log import is_shortened, restore_blocks, text_changes
from saanphaen.workflows.plans.content.storage.working_copy import IMPORT_SUFFIX, ChangeAction

_ERASED: Final = "erased"
"""The action of an entry without an object. In earlier entries, readers replace its `old` with its `new`.

Its `field` lists the `Spared` passages. The entries for the spellings of one person have the same `revision`.
"""
_LABEL: Final = "label"
"""The action of an entry without an object. Its `new` describes the bulk change or undo that precedes it."""
_MAX_UIDS_IN_QUERY: Final = 10_000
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


class Spared(NamedTuple):
    """A name that an erasure leaves because it is somebody else's, with the JSON text that stands around it."""

    before: str
    name: str
    after: str


@dataclass(frozen=True, slots=True)
class _Erasure:
    """The spellings of one person, JSON-escaped and without quotes, that the entries before `entry_id` hide."""

    entry_id: int
    names: set[str]
    replacement: str
    spared: set[Spared]

    def apply(self, logged: str) -> str:
        if not any(name in logged for name in self.names):
            return logged

        def masked(match: re.Match[str]) -> str:
            is_spared = any(
                name == match[0] and logged.endswith(before, 0, match.start()) and logged.startswith(after, match.end())
                for before, name, after in self.spared
            )
            return match[0] if is_spared or match[0] not in self.names else self.replacement

        longest_first = sorted({*self.names, *(passage.name for passage in self.spared)}, key=len, reverse=True)
        return re.sub("|".join(map(re.escape, longest_first)), masked, logged)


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

    def of_objects(self, uids: Sequence[str]) -> list[Entry]:
        """Return all entries of some objects, the latest first."""
        chunks = (uids[start : start + _MAX_UIDS_IN_QUERY] for start in range(0, len(uids), _MAX_UIDS_IN_QUERY))
        entries = (entry for chunk in chunks for entry in self.latest(_Change.uid.in_(chunk)))
        return sorted(entries, key=attrgetter("id"), reverse=True)

    def manually_changed_uids(self) -> Sequence[str]:
        """Return the objects with an entry that no list import wrote."""
        is_manual = _Change.act.in_(list(map(str, ChangeAction)))
        return self._session.scalars(select(_Change.uid).where(self._in_plan, is_manual).distinct()).all()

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

    def masked(self, entry_id: int, logged: str) -> str:
        """Return a logged JSON value without the names that were erased after the entry was written."""
        for erasure in self._erasures:
            logged = erasure.apply(logged) if entry_id < erasure.entry_id else logged
        return logged

    def without_erased_names(self, text: str) -> str:
        """Return a text of a sealed edition for the search. The edition keeps a name, but no search may find it."""
        for erasure in self._erasures:
            text = orjson.loads(replace(erasure, replacement="…").apply(dumps(text)))
        return text

    def _parse_value(self, entry_id: int, logged: str | None) -> Any:
        return None if logged is None else orjson.loads(self.masked(entry_id, logged))

    @cached_property
    def _erasures(self) -> list[_Erasure]:
        query = select(_Change.id, _Change.revision, _Change.old, _Change.new, _Change.field)
        query = query.where(self._in_plan, _Change.uid == "", _Change.act == _ERASED).order_by(_Change.id)
        erasures: dict[tuple[int, int], _Erasure] = {}
        for entry_id, number, old, new, spared in self._session.execute(query):
            key = (number, 0 if number else entry_id)  # Without a number, each entry is an erasure of its own.
            erasure = erasures.setdefault(key, _Erasure(entry_id, set(), str(new)[1:-1], set()))
            erasure.names.add(str(old)[1:-1])
            erasure.spared.update(Spared(*passage) for passage in orjson.loads(spared or "[]"))
        return list(erasures.values())


def note_erasure(
    session: Session,
    document_id: int,
    names: Iterable[str],
    reference: str,
    *,
    spared: Iterable[Spared],
    now: dt.datetime,
) -> None:
    """Append an erasure entry for each spelling of a name to a plan's log, so that readers no longer see the name.

    Existing entries are not modified, and the name has already been removed from the working copy. `reference` is the
    pseudonym that replaces the name. A log gets it only if its working copy contains it and so reveals it anyway.
    """
    in_plan = _Change.document_id == document_id
    edition = session.scalar(select(func.max(_Change.edition)).where(in_plan))
    number = session.scalar(select(func.count()).where(in_plan, _Change.uid == "", _Change.act == _ERASED)) or 0
    has_reference = ContentObject.body.contains(reference, autoescape=True)
    is_revealed = session.scalar(select(ContentObject.uid).filter_by(document_id=document_id).where(has_reference))
    entry = {
        "document_id": document_id,
        "edition": edition,
        "uid": "",
        "revision": number + 1,
        "act": _ERASED,
        "field": dumps([list(passage) for passage in sorted(spared)]),
        "new": dumps(reference if is_revealed else NAME_PLACEHOLDER),
    }
    for name in sorted(names):
        session.execute(
            insert(_Change).values(**entry, old=dumps(name), actor=SYSTEM.id, capacity=SYSTEM.capacity, at=now)
        )

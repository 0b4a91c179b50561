"""Reads the rows of a working copy in order, and converts between rows, objects and the canonical file.

The working copy is a plan's editable content, with one database row per object. A submitted edition is stored as a
read-only (sealed) JSON file, which is canonical: equal content gives equal bytes.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping
from dataclasses import fields
from functools import lru_cache
from typing import Any, Final, NamedTuple, Protocol, TypeVar, cast

import orjson
from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache, Prepared
from saanphaen.workflows.core.database.read_cache import is_reading, once_per_reading
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.codec import dump_bytes, dumps, from_plain, to_plain
from saanphaen.workflows.plans.content.objects.kept_results import once_per_file
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body
from saanphaen.workflows.plans.content.objects.tree import (
    Content,
    ContentNode,
    Item,
    ObjectOrigin,
    PlanFrame,
    by_parent,
    walk,
)
from saanphaen.workflows.plans.content.objects.values import Block, Kind, Run
from saanphaen.workflows.plans.models import Cycle, Document

SCHEMA: Final = 3
"""The schema version of the canonical file.

Sealed files are never migrated. A field may be added, but any other change needs a new version.
"""
_SCHEMA_2_FIELDS: Final = {field.name for field in (*fields(Block), *fields(Run))} - {
    "id",
    "kind",
    "runs",
    "text",
    "bold",
    "italic",
}
_NEEDS_SCHEMA_2: Final = re.compile(f'"(?:(?:{"|".join(sorted(_SCHEMA_2_FIELDS))})":|kind":"section_break")')
_STORED_FUNDER: Final = '"funder":"'  # needs schema 3
FUNDED_KINDS: Final = frozenset({Kind.PROJECT, Kind.ACTIVITY})
MAX_OBJECTS: Final = 20_000
_MAX_CACHED_BYTES: Final = 3_000_000
_ENTRY_START: Final = b'{"body":'
"""The bytes that begin each object in a file.

They occur nowhere else, because keys are sorted, no value has a `body` field, and quotes in texts are escaped.
"""
_KIND_ORDER: Final = {str(kind): index for index, kind in enumerate(Kind)}
_CYCLE_YEARS_QUERY: Final = Prepared(
    select(Cycle.plan_from, Cycle.plan_to, Cycle.fiscal_year).where(Cycle.id == bindparam("cycle"))
)
_last_file_by_plan: Final = Cache[PlanFrame, tuple[Content, dict[bytes, Item[Body]]]](2)
"""The file that was read last for a plan, and its objects by the hash of their JSON."""


class StoredRow(NamedTuple):
    """A read-only row with the attributes of a `ContentObject`, which is much cheaper to load."""

    uid: str
    kind: str
    parent: str | None
    position: int
    body: str
    derived_from: str | None
    revision: int
    # carried over and not yet reviewed
    unseen: bool


STORED_ROWS_QUERY: Final = select(*(ContentObject.__table__.c[name] for name in StoredRow._fields)).where(
    ContentObject.document_id == bindparam("plan")
)


class PositionedRow(ContentNode, Protocol):
    """The attributes of a row that determine its object's position in the plan."""

    @property
    def kind(self) -> str:
        """The kind of the object."""
        ...

    @property
    def position(self) -> int:
        """The object's position among siblings of the same kind."""
        ...


P = TypeVar("P", bound=PositionedRow)


@once_per_reading
def load_plan_frame(session: Session, document: Document) -> PlanFrame:
    """Return a plan's key, unit, level and years."""
    first, last, fiscal = map(to_common_year, _cycle_years(session, document.cycle_id))
    return PlanFrame(
        plan=document.plan_key,
        unit=document.unit,
        level=document.level,
        first_year=first,
        last_year=last,
        fiscal_year=fiscal,
    )


def _cycle_years(session: Session, cycle_id: int) -> list[int]:
    if is_reading(session):  # A page has usually loaded the cycle with its plan, so this needs no statement.
        cycle = session.get_one(Cycle, cycle_id)
        return [cycle.plan_from, cycle.plan_to, cycle.fiscal_year]
    session.flush()
    (years,) = _CYCLE_YEARS_QUERY.rows(session.connection(), {"cycle": cycle_id})
    return list(years.values())


def load_content_rows(session: Session, document: Document, *conditions: ColumnElement[bool]) -> list[ContentObject]:
    """Return the matching rows of a working copy, parents first. A plan has at most `MAX_OBJECTS` rows."""
    query = select(ContentObject).where(ContentObject.document_id == document.id, *conditions)
    return in_plan_order(session.scalars(query.execution_options(populate_existing=True)))


def stored_rows(session: Session, document: Document) -> list[ContentObject]:
    """Return the whole working copy like `load_content_rows`, but faster, as plain rows that cannot be changed."""
    session.flush()
    rows = session.connection().execute(STORED_ROWS_QUERY, {"plan": document.id}).all()
    return cast("list[ContentObject]", in_plan_order(map(StoredRow._make, rows)))


def in_plan_order(rows: Iterable[P]) -> list[P]:
    """Return rows in plan order, in which each is followed by its children, sorted by kind and position."""
    return list(walk(by_parent(sorted(rows, key=lambda row: (_KIND_ORDER[row.kind], row.position))), None))


def item_from_row(row: ContentObject | StoredRow) -> Item[Body]:
    """Return the object of a row."""
    return Item(
        uid=row.uid,
        parent=row.parent,
        body=from_plain(BODIES[Kind(row.kind)], orjson.loads(row.body)),
        derived_from=from_plain(ObjectOrigin, orjson.loads(row.derived_from)) if row.derived_from else None,
        revision=row.revision,
        unseen=row.unseen,
    )


def entry_from_row(row: ContentObject) -> dict[str, object]:
    """Return a row's entry for the canonical file. The body is already canonical JSON and is not parsed."""
    return {
        "uid": row.uid,
        "kind": row.kind,
        "parent": row.parent,
        "derived_from": orjson.Fragment(row.derived_from) if row.derived_from else None,
        "body": orjson.Fragment(row.body),
    }


def schema_of(chapters: Iterable[str], funded: Iterable[str] = ()) -> int:
    """Return the lowest schema that holds some JSON, so that unchanged content keeps its hash.

    `funded` is the JSON of the projects and activities.
    """
    if any(_STORED_FUNDER in body for body in funded):
        return SCHEMA
    return 2 if any(map(_NEEDS_SCHEMA_2.search, chapters)) else 1


def file_from_rows(frame: PlanFrame, rows: Iterable[ContentObject], checks: object = None) -> bytes:
    """Return ordered rows as the canonical file. The same content gives the same bytes in every edition."""
    rows = list(rows)
    schema = schema_of(
        (row.body for row in rows if row.kind == Kind.SECTION), (row.body for row in rows if row.kind in FUNDED_KINDS)
    )
    file = {"schema": schema, "frame": to_plain(frame), "objects": [entry_from_row(row) for row in rows]}
    return dump_bytes({**file, "checks": checks} if checks else file)


def file_of_items(frame: PlanFrame, items: Iterable[Item[Body]]) -> bytes:
    """Return the canonical file for objects that are not database rows."""
    entries = [
        {"uid": item.uid, "kind": item.body.kind, "parent": item.parent}
        | {"derived_from": to_plain(item.derived_from), "body": to_plain(item.body)}
        for item in items
    ]
    schema = schema_of(
        (dumps(entry["body"]) for entry in entries if entry["kind"] == Kind.SECTION),
        (dumps(entry["body"]) for entry in entries if entry["kind"] in FUNDED_KINDS),
    )
    return dump_bytes({"schema": schema, "frame": to_plain(frame), "objects": entries})


class RawEntry(NamedTuple):
    """An object in a canonical file whose body has not been parsed."""

    uid: str
    kind: str
    parent: str | None
    raw_json: bytes  # the bytes after `_ENTRY_START`, with a trailing comma

    def entry(self) -> Mapping[str, Any]:
        """Parse the whole entry."""
        return cast("Mapping[str, Any]", orjson.loads(_ENTRY_START + self.raw_json[:-1]))


def split_entries(file: bytes) -> tuple[PlanFrame, dict[str, RawEntry]]:
    """Return a canonical file's frame and its entries by uid, parsing only their uid, kind and parent."""
    head, *chunks = file.split(_ENTRY_START)
    if chunks:
        chunks[-1] = chunks[-1].rpartition(b"]")[0] + b","
    # Keys are sorted, so each chunk ends with the kind, parent and uid.
    tails = (chunk[chunk.rindex(b'"kind":') : -1] for chunk in chunks)
    nodes = orjson.loads(b"[{%b]" % b",{".join(tails)) if chunks else ()
    entries = {
        node["uid"]: RawEntry(node["uid"], node["kind"], node["parent"], chunk)
        for node, chunk in zip(nodes, chunks, strict=True)
    }
    return from_plain(PlanFrame, orjson.loads(head.rpartition(b',"objects":')[0] + b"}")["frame"]), entries


@once_per_file
def content_from_file(file: bytes) -> Content:
    """Return the content of a canonical file. The last few files of ordinary size are cached."""
    return _read_file_cached(file) if len(file) <= _MAX_CACHED_BYTES else read_file(file)


def read_file(file: bytes) -> Content:
    """Return the content of a canonical file without caching it, so that no edition is evicted."""
    data = orjson.loads(file)
    return Content(from_plain(PlanFrame, data["frame"]), map(item_from_entry, data["objects"]))


def item_from_entry(entry: Mapping[str, Any]) -> Item[Body]:
    """Return the object for an entry of a canonical file."""
    return Item(
        uid=entry["uid"],
        parent=entry["parent"],
        body=from_plain(BODIES[Kind(entry["kind"])], entry["body"]),
        derived_from=from_plain(ObjectOrigin, entry["derived_from"]) if entry["derived_from"] else None,
    )


@lru_cache(maxsize=4)
def _read_file_cached(file: bytes) -> Content:
    """Read a file, and reuse the objects and project checks that it shares with the plan's previously read file."""
    data = orjson.loads(file)
    frame = from_plain(PlanFrame, data["frame"])
    entries = data["objects"]
    previous, previous_items = _last_file_by_plan.get(frame) or (None, {})
    items = {}
    for entry in entries:
        digest = hashlib.sha256(orjson.dumps(entry)).digest()
        items[digest] = previous_items.get(digest) or item_from_entry(entry)
    same_order = previous is not None and list(previous.items) == [entry["uid"] for entry in entries]
    content = Content(frame, items.values(), previous=previous if same_order else None)
    _last_file_by_plan.put(frame, (content, items))
    return content

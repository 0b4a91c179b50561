"""Loads in one query who is editing a working copy and which comments are open, as every editor page needs both."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Executable, Text, bindparam, func, literal_column, select, union_all, update
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.plans.content.editing.comments import IS_OPEN
from saanphaen.workflows.plans.content.models import ContentChange, ContentComment, ContentPresence
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

PRESENCE_TIMEOUT: Final = dt.timedelta(seconds=60)
"""How long a user counts as present after their page's last heartbeat, which it sends every 20 seconds."""
RECENT_SAVE_WINDOW: Final = dt.timedelta(minutes=5)
"""How long a user counts as present after a save, if their page has no script to send heartbeats."""
_RECENT_CHANGES = 30
_COMMENT_PREVIEW_LENGTH = 160
_MAX_SPOT_LENGTH = 120


@dataclass(frozen=True, slots=True)
class Writer:
    """A user who is editing an object."""

    name: str
    uid: str
    spot: str  # a form field, or `blocks:ID` for a paragraph; empty if unknown


@dataclass(frozen=True, slots=True)
class CommentPreview:
    """An open comment with its text truncated."""

    id: int
    uid: str
    text: str
    quote: str
    author_name: str  # the author's name
    # the name of the person who is asked to resolve it
    owner: str
    is_yours: bool
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class Collaboration:
    """The other users who are editing a working copy, and its open comments."""

    writers: Sequence[Writer]
    comments: Sequence[CommentPreview]

    @property
    def stamp(self) -> str:
        """A digest by which a page detects that it is outdated. Moving to another field does not change it."""
        writers = sorted((writer.name, writer.uid) for writer in self.writers)
        comment_ids = [comment.id for comment in self.comments]
        return hashlib.sha256(ascii((writers, comment_ids)).encode()).hexdigest()[:16]


def _build_query() -> Executable:
    """Build the union of open comments, heartbeats and recent saves. The column `sort` gives a row's type."""
    plan = bindparam("plan", type_=ContentChange.document_id.type)
    since = bindparam("since", type_=ContentChange.at.type)
    empty_text = literal_column("''", Text())
    comment = ContentComment
    presence = ContentPresence
    owner = aliased(Person)
    comments = (
        select(
            literal_column("'comment'", Text()).label("sort"),
            comment.id,
            comment.uid,
            comment.owner.label("person"),
            Person.name,
            comment.asked_at.label("at"),
            comment.quote.label("spot"),
            func.substr(comment.text, 1, _COMMENT_PREVIEW_LENGTH).label("text"),
            owner.name.label("owner"),
            comment.owner_position,
            comment.asked_as,
        )
        .join_from(comment, Person, Person.id == comment.asked_by)
        .join(owner, owner.id == comment.owner)
    )
    present = select(
        literal_column("'present'", Text()),
        presence.id,
        presence.uid,
        presence.person_id,
        Person.name,
        presence.seen_at,
        presence.spot,
        *(empty_text.label(f"none{index}") for index in range(4)),
    ).join_from(presence, Person, Person.id == presence.person_id)
    log = select(ContentChange.id, ContentChange.uid, ContentChange.actor, ContentChange.at, ContentChange.act)
    recent_changes = (
        log.where(ContentChange.document_id == plan).order_by(ContentChange.id.desc()).limit(_RECENT_CHANGES).subquery()
    )
    saved = select(
        literal_column("'saved'", Text()),
        recent_changes.c.id,
        recent_changes.c.uid,
        recent_changes.c.actor,
        Person.name,
        recent_changes.c.at,
        *(empty_text.label(f"none{index}") for index in range(5)),
    ).join_from(recent_changes, Person, Person.id == recent_changes.c.actor)
    return union_all(
        comments.where(comment.document_id == plan, IS_OPEN),
        present.where(presence.document_id == plan, presence.seen_at >= since),
        saved.where(recent_changes.c.at >= since, recent_changes.c.act == str(ChangeAction.CHANGED)),
    )


_COLLABORATION_QUERY: Final = _build_query()


def load_collaboration(
    session: Session, document_id: int, person: str, now: dt.datetime, *, office_positions: Collection[str] | None
) -> Collaboration:
    """Return the other current writers and the open comments.

    If `office_positions` is given, only the comments that those positions wrote or own are returned.
    """
    parameters = {"plan": document_id, "since": now - RECENT_SAVE_WINDOW}
    rows = [dict(row) for row in session.connection().execute(_COLLABORATION_QUERY, parameters).mappings()]
    rows_by_type: dict[str, list[dict[str, Any]]] = {"comment": [], "present": [], "saved": []}
    for row in sorted(rows, key=lambda row: row["id"]):
        rows_by_type[row["sort"]].append(row)
    with_heartbeat = {row["person"] for row in rows_by_type["present"]}
    present = {
        (row["person"], row["uid"]): row for row in rows_by_type["present"] if row["at"] > now - PRESENCE_TIMEOUT
    }
    saved = {row["person"]: row for row in rows_by_type["saved"] if row["person"] not in with_heartbeat}
    writers = [
        Writer(row["name"], row["uid"], row["spot"])
        for row in (*present.values(), *saved.values())
        if row["person"] != person
    ]
    comments = [
        CommentPreview(
            id=row["id"],
            uid=row["uid"],
            text=row["text"],
            quote=row["spot"],
            author_name=row["name"],
            owner=row["owner"],
            is_yours=row["person"] == person,
            at=row["at"],
        )
        for row in rows_by_type["comment"]
        if office_positions is None or row["owner_position"] in office_positions or row["asked_as"] in office_positions
    ]
    return Collaboration(writers, comments)


def note_presence(uow: UnitOfWork, document_id: int, uid: str, spot: str | None) -> None:
    """Record where in an object the actor is editing, or that they have left it if `spot` is None.

    The caller checks the permission.
    """
    key = {"document_id": document_id, "person_id": uow.actor.id, "uid": uid}
    columns = {
        "spot": (spot or "")[:_MAX_SPOT_LENGTH],
        "seen_at": uow.now - PRESENCE_TIMEOUT if spot is None else uow.now,
    }
    if (
        uow.session.scalar(update(ContentPresence).filter_by(**key).values(columns).returning(ContentPresence.id))
        is None
    ):
        uow.session.add(ContentPresence(**key, **columns))

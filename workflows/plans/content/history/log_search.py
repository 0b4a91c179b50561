"""Finds the commands in a plan's change log, without reading more of the log than a page shows.

A command is a run of consecutive entries with the same author and time. Every query here starts at an index.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any, Final

from sqlalchemy import ColumnElement, Row, func, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Actor
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.change_log import Author, written_by

_BATCH_SIZE: Final = 60
_MAX_ENTRIES_PER_COMMAND: Final = 20


@dataclass(frozen=True, slots=True)
class ChangeFilter:
    """The entries to list. Each attribute that is set narrows the list."""

    object_uids: Collection[str] | None = None
    person: str = ""
    own_of: Actor | None = None  # only what this actor wrote in their current position


@dataclass(frozen=True, slots=True)
class LoggedCommand:
    """The entries with IDs from `first` to `last`."""

    first: int
    last: int
    author: Author
    at: dt.datetime
    object_count: int
    previous_by_author: int | None  # the ID of the same person's latest entry before `first`
    shown_ids: Sequence[int]  # a few of its entries that match the filter


def command_batches(
    session: Session, document_id: int, only: ChangeFilter, before: int | None
) -> Iterator[list[LoggedCommand]]:
    """Yield the commands that have a matching entry below the ID `before`, in batches, the latest first."""
    while matches := latest_matches(session, document_id, only, before):
        starts = [next(run).id for _key, run in groupby(matches, lambda row: (row.actor, row.capacity, row.at))]
        bounds = {row.id: row for row in session.execute(_bounds_query(document_id, starts))}
        batch = []
        for match in matches:
            if before is not None and match.id >= before:
                continue
            if match.id not in bounds:  # another author's command with the same time came between two matches
                break
            _id, first, last, object_count, previous = bounds[match.id]
            matching = [row.id for row in reversed(matches) if first <= row.id <= last]
            shown = (range(first, last + 1) if only.object_uids is None else matching)[:_MAX_ENTRIES_PER_COMMAND]
            author = Author.of(match.actor, match.capacity)
            batch.append(LoggedCommand(first, last, author, match.at, object_count, previous, shown))
            before = first
        yield batch


def latest_matches(
    session: Session, document_id: int, only: ChangeFilter, before: int | None
) -> list[Row[int, str, str, dt.datetime]]:
    """Return the ID, author and time of the latest matching entries below the ID `before`."""
    log = ContentChange
    query = select(log.id, log.actor, log.capacity, log.at).where(log.document_id == document_id)
    if only.person:
        query = query.where(log.actor == only.person)
    if only.own_of is not None:
        query = query.where(written_by(Author.of(only.own_of.id, only.own_of.capacity)))
    if before is not None:
        query = query.where(log.id < before)
    query = query.order_by(log.id.desc()).limit(_BATCH_SIZE)
    # One query for all objects would sort their whole history.
    objects = [log.uid != ""] if only.object_uids is None else [log.uid == uid for uid in only.object_uids]
    rows = [row for is_object in objects for row in session.execute(query.where(is_object))]
    return sorted(rows, key=lambda row: -row.id)[:_BATCH_SIZE]


def authors_of(session: Session, document_id: int) -> list[str]:
    """Return the IDs of everybody who has written in a plan. The query jumps from each author to the next."""
    next_author = select(func.min(ContentChange.actor)).where(ContentChange.document_id == document_id)
    authors = select(next_author.scalar_subquery().label("person")).cte("authors", recursive=True)
    following = next_author.where(ContentChange.actor > authors.c.person).scalar_subquery()
    authors = authors.union_all(select(following).where(authors.c.person.is_not(None)))
    return [person for person in session.scalars(select(authors.c.person)) if person]


def with_present_and_removed_parts(session: Session, document_id: int, content: Content, uid: str) -> set[str]:
    """Return an object, its descendants, and the objects that were removed from any of them."""
    uids = {part.uid for part in content.subtree(uid)} if uid in content.items else {uid}
    removed = select(ContentChange.uid).where(ContentChange.document_id == document_id).distinct()
    parents = set(uids)
    while parents:
        removed_uids = set(session.scalars(removed.where(ContentChange.removed_from.in_(parents))))
        parents = removed_uids - uids
        uids |= parents
    return uids


def _bounds_query(document_id: int, entry_ids: Collection[int]) -> Any:
    """Select for each entry its command's first and last ID, number of objects, and the author's previous entry."""
    log = ContentChange
    other = aliased(log)
    in_plan = select(other.id).where(other.document_id == document_id).limit(1)
    in_other_command = in_plan.where(
        (other.at != log.at) | (other.actor != log.actor) | (other.capacity != log.capacity)
    )
    earlier = in_other_command.where(other.id < log.id).order_by(other.id.desc()).scalar_subquery()
    later = in_other_command.where(other.id > log.id).order_by(other.id).scalar_subquery()
    end_of_log: ColumnElement[int] = select(func.max(other.id) + 1).scalar_subquery()
    limits = (
        select(
            log.id, log.actor, func.coalesce(earlier, 0).label("low"), func.coalesce(later, end_of_log).label("high")
        )
        .where(log.id.in_(entry_ids))
        .limit(_BATCH_SIZE)  # A limit keeps the database from merging this query into the next and repeating it.
        .subquery()
    )
    inside = in_plan.where(other.id > limits.c.low, other.id < limits.c.high)
    previous = in_plan.where(other.actor == limits.c.actor, other.id <= limits.c.low).order_by(other.id.desc())
    return select(
        limits.c.id,
        inside.order_by(other.id).scalar_subquery(),
        inside.order_by(other.id.desc()).scalar_subquery(),
        inside.with_only_columns(func.count(func.nullif(other.uid, "").distinct())).scalar_subquery(),
        previous.scalar_subquery(),
    )

"""Builds a meeting's agenda and queues its pack, which is one PDF of the meeting's documents.

A pending item is anything that awaits the committee's decision. An agenda item stores that item's key as `source`, and
the version of the documents that the committee is given as `shown`.
"""

from __future__ import annotations

import datetime as dt
from abc import ABC
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.jobs.queue import QueueRunner
from saanphaen.workflows.participation.committees.attendance import mark_departures
from saanphaen.workflows.participation.committees.errors import InvalidEntry, NotWaiting, PageOutdated
from saanphaen.workflows.participation.committees.models import (
    OPEN_STAGES,
    AgendaItem,
    AgendaSection,
    Meeting,
    MeetingStage,
    digest,
)
from saanphaen.workflows.participation.committees.pending_items import (
    FREE_ITEM_PREFIX,
    PendingItem,
    list_pending_items,
    pending_item_version,
    pending_items_of,
)
from saanphaen.workflows.participation.committees.permissions import (
    get_agenda_item,
    lock_meeting,
    readable_item,
    writable_meeting,
)
from saanphaen.workflows.participation.committees.possible_actions import (
    why_not_add_item,
    why_not_rearrange,
    why_not_remove_item,
)
from saanphaen.workflows.participation.committees.seats import MAX_LINE_LENGTH
from saanphaen.workflows.participation.stakeholders.permissions import access_of

MAX_TEXT: Final = 20_000
ITEM_ENTRY: Final = "agenda_item"
PACK_RETENTION: Final = dt.timedelta(days=365)


@dataclass(frozen=True, slots=True)
class PackOrder:
    """The payload of the job that builds a meeting's pack."""

    meeting_id: int


class PackJob(QueueRunner[PackOrder], ABC):
    """The job that builds a pack. The web application implements it, because it supplies the text of some documents."""

    kind = "meeting_pack"
    payload_type = PackOrder
    retry_on = (OSError,)


def validate_text(text: str, field: str, max_length: int = MAX_TEXT, *, required: bool = False) -> str:
    """Return a trimmed text, or raise `InvalidEntry`."""
    text = "\n".join(text.replace("\0", "").splitlines()).strip()
    if len(text) > max_length or (required and not text):
        raise InvalidEntry(field=field)
    return text


def add_pending_items(uow: UnitOfWork, meeting_id: int, keys: Collection[str]) -> int:
    """Put pending items on the agenda in their current versions. Return how many were not on it yet."""
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    pending_items = {pending_item.key: pending_item for pending_item in list_pending_items(uow, meeting.unit)}
    on_agenda = {item.source for item in meeting.items}
    new_keys = [key for key in dict.fromkeys(keys) if key not in on_agenda]
    for key in new_keys:
        if key not in pending_items:
            raise NotWaiting
        _append_item(uow, meeting, pending_items[key])
    return len(new_keys)


def add_free_item(
    uow: UnitOfWork, meeting_id: int, title: str, summary: str = "", section: int = AgendaSection.DECISION
) -> bool:
    """Add an item that has no task. Return false if the agenda has the same item under the same heading."""
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    texts = validate_text(title, "title", MAX_LINE_LENGTH, required=True), validate_text(summary, "summary")
    if section not in tuple(AgendaSection):
        raise InvalidEntry(field="section")
    if texts in {(item.title, item.summary) for item in meeting.items_in(section)}:
        return False
    key = FREE_ITEM_PREFIX + digest(meeting.id, texts, int(section))
    _append_item(uow, meeting, PendingItem(key, *texts, section=int(section)))
    return True


def remove_item(uow: UnitOfWork, meeting_id: int, item_id: int, *, seen: str | None = None) -> None:
    """Remove an item from the agenda, or raise what `why_not_remove_item` returns.

    `seen` is the hash of the item's notes when the user loaded the page. The removal is refused if the hash has changed
    since.
    """
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    item = get_agenda_item(meeting, item_id)
    ensure_possible(why_not_remove_item(meeting, item))
    if seen not in {None, item.notes_hash}:
        raise PageOutdated
    meeting.items.remove(item)
    if item.outcome:
        mark_departures(meeting)


def withdraw_item(uow: UnitOfWork, item_id: int, reason: str) -> None:
    """Withdraw a free item that waits for the committee. The meetings that had it on their agendas keep it."""
    access = access_of(uow)
    meeting, item = readable_item(uow.session, item_id, access)
    access.require_write(meeting.unit)
    lock_meeting(uow.session, meeting)
    reason = validate_text(reason, "reason", MAX_REASON_LENGTH, required=True)
    waiting_keys = {pending_item.key for pending_item in list_pending_items(uow, meeting.unit) if pending_item.item_id}
    if item.source not in waiting_keys:
        raise NotWaiting
    for same_item in uow.session.scalars(select(AgendaItem).filter_by(source=item.source)).all():
        same_item.is_withdrawn = True
        note_withdrawal(uow, ITEM_ENTRY, same_item.id, reason)


def move_up(uow: UnitOfWork, meeting_id: int, item_id: int) -> bool:
    """Swap an item with the one before it under the same heading. Return false if it is the first."""
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    item = get_agenda_item(meeting, item_id)
    items = meeting.items_in(item.section)
    previous_item = items[max(items.index(item) - 1, 0)]
    item.position, previous_item.position = previous_item.position, item.position
    return previous_item is not item


def refresh_item_versions(uow: UnitOfWork, meeting_id: int, item_id: int | None = None) -> None:
    """Update one undecided agenda item, or all of them, to the current version of its documents."""
    meeting = writable_meeting(uow, meeting_id, *OPEN_STAGES)
    for agenda_item_id, pending_item in pending_items_of(uow, meeting).items():
        item = get_agenda_item(meeting, agenda_item_id)
        if item_id in {None, agenda_item_id} and item.shown != (version := pending_item_version(uow, pending_item)):
            item.shown = version
            item.summary = pending_item.summary
            item.revised = meeting.stage == MeetingStage.CALLED


def order_pack(uow: UnitOfWork, meeting_id: int) -> None:
    """Queue a pack with the current version of every item. After the first resolution, the pack stays as it is."""
    ensure_possible(why_not_rearrange(writable_meeting(uow, meeting_id, *OPEN_STAGES)))
    refresh_item_versions(uow, meeting_id)
    PackJob.enqueue(uow, PackOrder(meeting_id), key=str(meeting_id))


def _append_item(uow: UnitOfWork, meeting: Meeting, pending_item: PendingItem) -> None:
    ensure_possible(why_not_add_item(meeting))
    if pending_item.task:  # The lock keeps the step before it from being taken back at the same moment.
        uow.tasks.hold(pending_item.task.id)
    item = AgendaItem(
        source=pending_item.key,
        title=pending_item.title,
        summary=pending_item.summary,
        shown=pending_item_version(uow, pending_item),
    )
    item.section = pending_item.section
    item.position = max((other_item.position for other_item in meeting.items), default=0) + 1
    meeting.items.append(item)
    uow.session.flush()

"""Notifies people of a note. A notification never holds the note's text, because it can leave by any channel."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.engine import Task
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.deadlines.conversation.permissions import IS_COMPLETED, TASKS, participant_in
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import HAS_REACHED_RECIPIENT, Outdated, dismiss_notifications
from saanphaen.workflows.organization.positions.capacities import Holder, capacities_of_any, holders_of_any
from saanphaen.workflows.organization.requests.readers import as_told_to

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def notify_of_note(uow: UnitOfWork, task: Task, note: CaseNote) -> None:
    """Notify the people whom a note concerns, if they may read it."""
    facts: dict[str, object] = {"note_id": note.id, "how": note.kind, "by": note.author, "as": "reader"}
    if note.until:
        facts["day"] = note.until.isoformat()

    def about_task(person: str) -> dict[str, object]:
        if note.kind == NoteKind.QUESTION:  # A colleague who is asked learns nothing about the case.
            return {}
        told = as_told_to(uow.session, task, person, uow.now)
        return {"name": told.name, "business_key": told.business_key}

    positions = {
        holder.person: holder.position
        for holder in reversed(_concerned_people(uow, task, note))
        if holder.person != note.author and participant_in(uow, task, holder.person, [holder.position]).may_read(note)
    }
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.TASK_NOTE,
            key=_notification_key(note),
            facts=facts | about_task(person) | {"group": position},
            urgent=True,
        )
        for person, position in positions.items()
    ]
    notify(uow.session, notices, now=uow.now)


def notify_of_withdrawal(uow: UnitOfWork, task: Task, note: CaseNote) -> None:
    """Tell the people who have read or been sent a note's notification that its author has withdrawn it."""
    people = {holder.person for holder in _concerned_people(uow, task, note)}
    key = _notification_key(note)
    told = select(Notification).where(
        Notification.person_id.in_(people), Notification.key == key, HAS_REACHED_RECIPIENT
    )
    facts = {"note_id": note.id, "how": "withdrawn", "by": note.author, "as": "reader"}
    notices = [
        Notice(
            person_id=notification.person_id,
            kind=MessageKind.TASK_NOTE,
            key=f"{key}:withdrawn",
            facts=facts | {"group": json.loads(notification.facts)["group"]},
            urgent=True,
        )
        for notification in uow.session.scalars(told)
    ]
    notify(uow.session, notices, now=uow.now)


def dismiss_note_notifications(uow: UnitOfWork, task: Task, note: CaseNote) -> None:
    """Mark the notifications of a note as read, and cancel those that have not been sent."""
    people = {holder.person for holder in _concerned_people(uow, task, note)}
    ids = select(Notification.id).where(Notification.person_id.in_(people), Notification.key == _notification_key(note))
    dismiss_notifications(uow.session, ids, reason=Outdated.NOTE_SETTLED, now=uow.now)


def _notification_key(note: CaseNote) -> str:
    return f"note:{note.id}"


def _concerned_people(uow: UnitOfWork, task: Task, note: CaseNote) -> list[Holder]:
    """Return those who are asked, or else the holders, the earlier writers and whoever did the previous task."""
    session = uow.session
    if note.addressee:
        return capacities_of_any(session, [note.addressee], uow.now)
    if note.kind == NoteKind.REQUEST and note.deciders:
        return holders_of_any(session, note.deciders.split(","), uow.now)
    writers = select(CaseNote.author).where(CaseNote.task_id == note.task_id, CaseNote.side != "")
    sender = (
        select(TASKS.c.completed_by)
        .where(TASKS.c.instance_id == note.instance_id, IS_COMPLETED, TASKS.c.ended_at <= task.created_at)
        .order_by(TASKS.c.ended_at.desc(), TASKS.c.id.desc())
        .limit(1)
    )
    named = [task.assignee] if task.assignee else task.candidate_users
    # A request to have work back asks nothing of the person who did the previous task.
    senders = () if note.kind == NoteKind.RETURN_REQUEST else session.scalars(sender)
    people = {*named, *session.scalars(writers), *senders}
    candidates = [] if task.assignee else holders_of_any(session, task.candidate_groups, uow.now)
    return [*candidates, *capacities_of_any(session, people, uow.now)]

"""Runs a diagram's notify step."""

from __future__ import annotations

from uuid import uuid4

from engine import HandlerContext
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.positions.capacities import holders_of_any


def recipient_positions(context: HandlerContext) -> set[str]:
    """Return the positions that a notify step addresses."""
    recipients = context.variables.get("recipients")
    listed = recipients if isinstance(recipients, list | tuple) else [recipients]
    return {part.strip() for entry in listed if isinstance(entry, str) for part in entry.split(",")}


def send_notice(context: HandlerContext) -> None:
    """Notify each holder and substitute of the step's positions once. A vacant position does not stop the case.

    The handler has no inverse, so the task before it cannot be reopened.
    """
    if not (text := context.headers.get("text")):  # A computed job type must not turn another step into a notice.
        raise ValueError("Expected the text of a notice, but the step has none.")
    positions = recipient_positions(context)
    people = {holder.person: holder.position for holder in holders_of_any(context.session, positions, context.now)}
    facts = {
        "business_key": context.business_key,
        "as": "concerned",
        "name": context.element_name or "",
        "text": text,
    }
    key = f"notice:{context.instance_id}:{uuid4().hex}"  # Every pass through the step sends its own notice.
    notices = [
        Notice(person_id=person, kind=MessageKind.PROCESS_NOTICE, key=key, facts={**facts, "group": group}, urgent=True)
        for person, group in sorted(people.items())
    ]
    notify(context.session, notices, now=context.now)

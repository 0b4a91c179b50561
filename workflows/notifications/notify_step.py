"""Runs a diagram's notify step, and withdraws its notice if the task before it is reopened."""

from __future__ import annotations

from uuid import uuid4

from sqlalchemy import select

from saanphaen.engine import HandlerContext, UnitOfWork, before_commit
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import WITHDRAWN, withdraw
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.requests.readers import is_case_hidden_from


def recipient_positions(context: HandlerContext) -> set[str]:
    """Return the positions that a notify step addresses."""
    recipients = context.variables.get("recipients")
    listed = recipients if isinstance(recipients, list | tuple) else [recipients]
    return {part.strip() for entry in listed if isinstance(entry, str) for part in entry.split(",")}


def send_notice(context: HandlerContext) -> None:
    """Notify each holder and substitute of the step's positions once. A vacant position does not stop the case."""
    if not context.headers.get("text"):  # A computed job type must not turn another step into a notice.
        raise ValueError("Expected the text of a notice, but the step has none.")
    # Every pass through the step sends its own notice.
    _send(context, _recipients(context), f"{_key_prefix(context)}{uuid4().hex}")


def withdraw_notice(context: HandlerContext) -> None:
    """Withdraw the step's latest notice, and tell those of its recipients who still hold the positions."""
    people = _recipients(context)
    sent = context.session.execute(
        select(Notification.person_id, Notification.key)
        .where(
            Notification.person_id.in_(list(people)),
            Notification.key.startswith(_key_prefix(context), autoescape=True),
            ~Notification.key.contains(f":{WITHDRAWN}:"),
        )
        .order_by(Notification.id.desc())
    ).all()
    if not sent:
        return
    latest_key = sent[0].key
    notified = {person: people[person] for person, key in sent if key == latest_key}
    withdraw(context.session, list(notified), latest_key, now=context.now)
    _send(context, notified, f"notice:{context.instance_id}:{uuid4().hex}", how="reopened")


def _key_prefix(context: HandlerContext) -> str:
    return f"notice:{context.instance_id}:step-{context.element_id}:"


def _recipients(context: HandlerContext) -> dict[str, str]:
    """Return the position of each person whom the step addresses."""
    holders = holders_of_any(context.session, recipient_positions(context), context.now)
    return {holder.person: holder.position for holder in holders}


def _send(context: HandlerContext, people: dict[str, str], key: str, **more_facts: str) -> None:
    """Send the notices. Of a request, only its readers are told the subject."""
    facts = {"as": "concerned", "name": context.element_name or "", "text": context.headers["text"], **more_facts}

    def send(uow: UnitOfWork) -> None:
        def subject_for(person: str) -> str | None:
            is_hidden = is_case_hidden_from(uow.session, context.instance_id, person, uow.now)
            return None if is_hidden else context.business_key

        notices = [
            Notice(
                person_id=person,
                kind=MessageKind.PROCESS_NOTICE,
                key=key,
                facts={**facts, "business_key": subject_for(person), "group": group},
                urgent=True,
            )
            for person, group in sorted(people.items())
        ]
        notify(uow.session, notices, now=uow.now)

    # The readers are known only once the engine has reported this transaction's start and tasks.
    before_commit(context.session, (__name__, key), send)

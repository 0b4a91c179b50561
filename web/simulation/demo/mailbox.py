"""Reads the emails that the demo has stored, and finds out whom each is for."""

from __future__ import annotations

import datetime as dt
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass
from email import message_from_bytes, policy
from email.message import EmailMessage
from pathlib import Path
from typing import Final

from markupsafe import Markup
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.simulation.demo.email_bodies import EmailLinks, render_body
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of

_NOTIFICATION: Final = re.compile(r"/notifications/(\d{1,15})\b")


@dataclass(frozen=True, slots=True, kw_only=True)
class Email:
    """An email with its recipient. `person` and `position` are empty if the recipient is not a staff member."""

    id: str
    message: EmailMessage
    subject: str
    sent_at: dt.datetime
    address: str
    person: str
    position: Capacity | None
    is_escalation: bool

    @property
    def recipient(self) -> str:
        """The recipient's position, or else their address."""
        return self.position.title if self.position else self.address

    def body(self) -> Markup:
        """Return the body as its recipient sees it."""
        return render_body(self.message, EmailLinks(composition().settings.site_url, has_account=bool(self.person)))


def read_emails(read: Reading, files: Iterable[Path]) -> list[Email]:
    """Return stored emails with the latest day first, and each day's escalations first."""
    emails = (read_email(read, file) for file in files)
    return sorted(emails, key=lambda email: (bangkok_date(email.sent_at), email.is_escalation), reverse=True)


def read_email(read: Reading, file: Path) -> Email:
    """Parse a stored email and look up its recipient."""
    message = message_from_bytes(file.read_bytes(), policy=policy.default)
    plain = message.get_body(("plain",))
    address = str(message["To"])
    notification_ids = list(map(int, _NOTIFICATION.findall(plain.get_content() if plain is not None else "")))
    notifications = read.session.scalars(select(Notification).where(Notification.id.in_(notification_ids))).all()
    groups = {json.loads(notification.facts).get("group") for notification in notifications}
    person = read.session.scalar(select(Person.id).where(Person.email == address).limit(1)) or ""
    positions = directory().capacities_of(read.session, person, read.now)
    return Email(
        id=file.stem,
        message=message,
        subject=str(message["Subject"]),
        sent_at=message["Date"].datetime,
        address=address,
        person=person,
        # Of several positions, prefer the one to which the notification was addressed.
        position=max(positions, key=lambda capacity: not groups.isdisjoint(capacity.groups), default=None),
        is_escalation=any(map(_is_escalation, notifications)),
    )


def _is_escalation(notification: Notification) -> bool:
    """Return whether a superior is told of late work. The planner who waits for that work only gets a copy."""
    group = json.loads(notification.facts).get("group")
    is_for_planner = bool(group) and group == planner_of(split_group(group)[1])
    return notification.kind == MessageKind.OVERDUE_BELOW and not is_for_planner

"""Reads stored emails for the demo's mailbox page."""

from __future__ import annotations

import datetime as dt
import json
import re
from dataclasses import dataclass
from email import message_from_bytes, policy
from pathlib import Path
from typing import Final

from sqlalchemy import select

from web.core.composition import Reading, composition, directory
from web.core.preferences import own_page
from web.core.users.identity import Capacity
from workflows.notifications.kinds import MessageKind
from workflows.notifications.models import Notification
from workflows.organization.models import Person

_ANY_LOCAL_PORT: Final = r"http://(?:127\.0\.0\.1|localhost|\[::1\]):\d+"  # the port may differ after a restart
_NOTIFICATION: Final = re.compile(r"/notifications/(\d{1,15})\b")


@dataclass(frozen=True, slots=True)
class Span:
    """A piece of an email's text. If it is a link into the demo, `path` is its target."""

    text: str
    path: str = ""

    @property
    def needs_sign_in(self) -> bool:
        """Whether the link only works for the signed-in recipient, unlike password links and the public site."""
        return not self.path.startswith(("/begin", "/p/"))


@dataclass(frozen=True, slots=True, kw_only=True)
class Email:
    """An email with its recipient. `person` and `position` are empty if the recipient is not a staff member."""

    subject: str
    sent_at: dt.datetime
    address: str
    person: str
    position: Capacity | None
    body: list[Span]
    is_escalation: bool


def read_email(read: Reading, file: Path) -> Email:
    """Parse a stored email and look up its recipient."""
    message = message_from_bytes(file.read_bytes(), policy=policy.default)
    plain, address = message.get_body(("plain",)), str(message["To"])
    body = _split_links(plain.get_content().strip() if plain is not None else "")
    ids = [int(found[1]) for span in body if (found := _NOTIFICATION.match(span.path))]
    notifications = read.session.scalars(select(Notification).where(Notification.id.in_(ids))).all()
    groups = {json.loads(each.facts).get("group") for each in notifications}
    person = read.session.scalar(select(Person.id).where(Person.email == address).limit(1)) or ""
    positions = directory().capacities_of(read.session, person, read.now)
    return Email(
        subject=str(message["Subject"]),
        sent_at=message["Date"].datetime,
        address=address,
        person=person,
        position=max(positions, key=lambda held: not groups.isdisjoint(held.groups), default=None),
        body=body,
        is_escalation=any(each.kind == MessageKind.OVERDUE_BELOW for each in notifications),
    )


def _split_links(text: str) -> list[Span]:
    site = composition().settings.site_url
    pieces = re.split(rf"(?:{re.escape(site)}|{_ANY_LOCAL_PORT})(/\S*)", text)
    return [Span(site + piece, own_page(piece, "")) if index % 2 else Span(piece) for index, piece in enumerate(pieces)]

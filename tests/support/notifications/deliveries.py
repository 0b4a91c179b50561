"""Creates notifications and follows their delivery through a channel."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from sqlalchemy import Engine
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, open_database
from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.workflows.core.calendar import BANGKOK, seed_holidays
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel, lease_due_parcels
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, list_notifications, notify
from saanphaen.workflows.notifications.preference_commands import add_address
from saanphaen.workflows.organization.models import Person
from tests.support.notifications.sending import NotificationOffice
from tests.support.web import PLANNERS, Office

EMAIL = Channel.EMAIL
LOOPBACK = frozenset({"127.0.0.1"})
DUE = "2026-11-26T16:59:59+00:00"  # Thursday
OVER = "2026-11-23T16:59:59+00:00"


def january_at(time: str, day: int = 7) -> dt.datetime:
    """A moment in January 2027 in Thailand; the 7th is a Thursday, the 8th a working day, the 11th the next Monday."""
    return dt.datetime.combine(dt.date(2027, 1, day), dt.time.fromisoformat(time), BANGKOK)


@contextmanager
def open_office_database(url: str) -> Iterator[Engine]:
    opened = open_database(url)
    with Session(opened) as session:
        seed_holidays(session, january_at("00:00", 1))
        for person in ("ann", "bob"):
            session.add(Person(id=person, name=person, email=f"{person}@example.go.th"))
        session.commit()
    yield opened
    opened.dispose()


def lease_parcels(session: Session, now: dt.datetime, limit: int = 20) -> list[Parcel]:
    found = lease_due_parcels(session, EMAIL, now=now, limit=limit)
    session.commit()
    return found


def parcel_contents(parcels: list[Parcel]) -> list[tuple[str, list[str]]]:
    return [(parcel.person, [str(message.facts["name"]) for message in parcel.messages]) for parcel in parcels]


class Reaching(NotificationOffice):
    """An office of which one person is told by one channel."""

    def __init__(self, url: str, channel: Channel, **settings: Any) -> None:
        super().__init__(url, **settings)
        self.channel = channel
        self.employ("somchai", choices={"*": (channel,)})

    def connect(self, address: str, secret: str = "") -> None:
        sealed = cipher_for_settings(self.settings).seal(secret, purpose=str(self.channel))
        with self.office.engine.unit_of_work(SYSTEM) as uow:
            add_address(
                uow.session, "somchai", self.channel, lookup=address, address=address, secret=sealed, now=uow.now
            )

    def deliver(self, *names: str) -> int:
        self.tell("somchai", *names)
        return self.courier.deliver(self.channel)


def tell(
    office: Office, person: str = "somchai", kind: MessageKind = MessageKind.DUE_SOON, *, key: str = "", **facts: object
) -> int:
    """Tell a person something; returns the message's id."""
    known = {"task_id": "1", "name": "ยกร่างแผน", "business_key": "plan:TH-52", "unit": "TH-52", "due": DUE, "rung": -3}
    told = known | {"working_days_late": 0, "as": "owner", "group": PLANNERS, "assignee": None} | facts
    with office.engine.unit_of_work(SYSTEM) as uow:
        key = key or f"{kind}:{uow.now.isoformat()}:{sorted(facts.items())}"
        notify(uow.session, [Notice(person_id=person, kind=kind, key=key, facts=told)], now=uow.now)
        return list_notifications(uow.session, person, limit=1)[0].id

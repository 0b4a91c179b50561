"""A test office that sends notifications and exposes their delivery log."""

from __future__ import annotations

from typing import Any
from zlib import crc32

from saanphaen.engine import SYSTEM
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.delivery.log import LogFilter, find_deliveries
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.preference_commands import save_preferences
from saanphaen.workflows.notifications.preferences import NotificationPreferences
from saanphaen.workflows.organization.models import Person
from tests.support.web import PLANNERS, Office

SITE = "https://plans.example.go.th"
DUE = "2026-11-26T16:59:59+00:00"


class NotificationOffice:
    """An office with a delivery worker and a manual clock."""

    def __init__(self, url: str, **settings: Any) -> None:
        self.office = Office(url, mail_from="plans@lampang.go.th", site_url=SITE, **settings)
        self.clock = self.office.clock
        self.clock.set("2026-11-24T09:00:00+07:00")  # Tuesday
        self.courier = self.new_courier()

    @property
    def settings(self) -> Settings:
        """The settings of the installation."""
        settings: Settings = self.office.app.extensions["saanphaen"].settings
        return settings

    def new_courier(self) -> Courier:
        """Return a new delivery worker."""
        return Courier(self.office.engine, transports_of(self.settings), lambda: self.office.app, site=SITE)

    def employ(self, person: str, address: str | None = None, **wishes: Any) -> None:
        """Register a person with their notification preferences."""
        with self.office.engine.unit_of_work(SYSTEM) as uow:
            uow.session.add(Person(id=person, name="สมชาย", email=address or f"{person}@example.go.th"))
            if wishes:
                save_preferences(uow.session, person, NotificationPreferences(**wishes), now=uow.now)

    def tell(self, person: str, *names: str, urgent: bool = True, key: str = "") -> None:
        """Notify a person of tasks with these names. Use another `key` to notify them again."""
        kind = MessageKind.OVERDUE if urgent else MessageKind.DUE_SOON
        facts = {"due": DUE, "rung": -2, "working_days_late": 1, "group": PLANNERS, "business_key": "x"}
        with self.office.engine.unit_of_work(SYSTEM) as uow:
            notify(
                uow.session,
                [
                    Notice(
                        person_id=person,
                        kind=kind,
                        key=key + name,
                        urgent=urgent,
                        facts={**facts, "task_id": str(crc32(name.encode())), "name": name},
                    )
                    for name in names
                ],
                now=uow.now,
            )

    def log(self) -> list[tuple[str, str, int]]:
        """Return state, trouble and attempts of all deliveries, the oldest first."""
        with self.office.engine.reading() as read:
            rows = find_deliveries(read.session, LogFilter())
            return [(row.state, row.trouble, row.attempts) for row in reversed(rows)]

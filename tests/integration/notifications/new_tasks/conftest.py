"""Fixtures for an office whose planners and governor are notified of new tasks."""

from __future__ import annotations

from typing import Any

import pytest
from sqlalchemy import text

from saanphaen.engine import Instance
from saanphaen.workflows.core.calendar import DueDates
from saanphaen.workflows.deadlines.due_dates import DeadlineListener, EscalationJob
from saanphaen.workflows.notifications.messages import NotificationMessage, list_notifications, unread_count
from saanphaen.workflows.notifications.new_tasks import NewTaskNotifier, TaskEventRecorder
from tests.integration.deadlines.due_dates.conftest import GOVERNOR, MONDAY, PLANNER, Office, areas_of
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.engine.members import Members


class Desk:
    """Starts runs whose draft is the planners' and whose signature is the governor's, and asks what people heard."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.office = Office()
        driver.clock.set(MONDAY)
        driver.plug(
            identity=Members(["ann", "governor"], [PLANNER, GOVERNOR]),
            calendar=DueDates(areas_of),
            listeners=(
                DeadlineListener(areas_of=areas_of, basis_of=lambda _process, element: element),
                TaskEventRecorder(),
            ),
            duties=(
                NewTaskNotifier(positions=self.office),
                EscalationJob(areas_of=areas_of, positions=self.office, announces_new_tasks=True),
            ),
        )

    def deploy(self, due: str | None = "working-days:10", **draft: Any) -> None:
        flow = process("p").start().user_task("draft", name="ยกร่างแผน", due=due, **({"groups": PLANNER} | draft))
        self.driver.deploy(flow.user_task("sign", name="ลงนาม", groups=GOVERNOR, due=due).end())

    def start(self, actor: str = "starter", plan: str = "FY2570-REV/TH-52") -> Instance:
        return self.driver.start("p", {"unit": "TH-52"}, plan, actor=actor)

    def begin(self, **draft: Any) -> Instance:
        """Start a run, and tell of its task."""
        self.deploy(**draft)
        begun = self.start()
        self.driver.engine.run_due()
        return begun

    def heard(self, person: str) -> list[tuple[str, str]]:
        """Return what a person was told and has not read, the oldest first: kind, and how the task has come."""
        return [(str(one.kind), str(one.facts.get("how", ""))) for one in self.messages(person) if one.read_at is None]

    def messages(self, person: str) -> list[NotificationMessage]:
        with self.driver.engine.reading() as read:
            return list_notifications(read.session, person, limit=200)[::-1]

    def bell(self, person: str) -> int:
        with self.driver.engine.reading() as read:
            return unread_count(read.session, person)

    def left_to_tell(self) -> int:
        with self.driver.engine.reading() as read:
            return int(read.session.execute(text("SELECT count(*) FROM arrival_event")).scalar_one())


@pytest.fixture
def desk(driver: Driver) -> Desk:
    return Desk(driver)

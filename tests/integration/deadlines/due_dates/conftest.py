"""Fixtures for an engine with deadlines and escalation, and an office with a planner, a head and a governor."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from saanphaen.engine import Instance
from saanphaen.workflows.core.calendar import DueDates, moment_of
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.due_dates import (
    DeadlineListener,
    DeadlineView,
    EscalationActionJob,
    EscalationJob,
    find_deadline,
)
from saanphaen.workflows.deadlines.due_dates.revisions import due_date_revisions
from saanphaen.workflows.notifications.messages import NotificationMessage, list_notifications
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.engine.members import Members

PLANNER = "planner@TH-52"
HEAD = "head@TH-52"
GOVERNOR = "governor@TH-52"
DESK = "nesdc@TH"
MONDAY = "2026-01-05T09:00:00+07:00"
DUE = dt.date(2026, 1, 19)  # ten working days after MONDAY, itself a Monday


@dataclass(frozen=True)
class Somebody:
    """A holder of a position."""

    person: str


@dataclass
class Office:
    """Who holds what; changed by a test as it likes."""

    holders: dict[str, list[str]] = field(
        default_factory=lambda: {PLANNER: ["ann", "bob"], HEAD: ["head"], GOVERNOR: ["governor"], DESK: ["desk"]}
    )
    above: dict[str, str] = field(default_factory=lambda: {PLANNER: HEAD, HEAD: GOVERNOR})
    broken: bool = False

    def holders_of(
        self, _session: Session, groups: Collection[str], _at: dt.datetime
    ) -> Mapping[str, Sequence[Somebody]]:
        if self.broken:
            raise RuntimeError("the register does not answer")
        return {group: [Somebody(person) for person in self.holders.get(group, [])] for group in groups}

    def superior_of(self, group: str) -> str | None:
        return self.above.get(group)

    def position_for_unit(self, role: str, unit: str) -> str | None:
        return {"governor": f"governor@{unit}", "nesdc": DESK}.get(role)


def areas_of(_session: Session, unit: str) -> tuple[str, ...]:
    return areas_or_nation(unit)


class Clockwork:
    """Drives an engine whose tasks have clocks."""

    def __init__(self, driver: Driver) -> None:
        self.office = Office()
        self.driver = driver
        driver.clock.set(MONDAY)
        driver.plug(
            identity=Members(["ann", "bob", "boss"], [PLANNER]),
            calendar=DueDates(areas_of),
            listeners=(DeadlineListener(areas_of=areas_of, basis_of=lambda _process, element: f"basis of {element}"),),
            duties=(
                EscalationJob(areas_of=areas_of, positions=self.office),
                EscalationActionJob(positions=self.office),
            ),
        )

    def begin(self, due: str | None = "working-days:10", **variables: object) -> Instance:
        self.deploy(due)
        return self.driver.start("p", {"unit": "TH-52", **variables}, "FY2570-REV/TH-52", actor="starter")

    def deploy(self, due: str | None = "working-days:10") -> None:
        self.driver.deploy(
            process("p").start().user_task("draft", name="ยกร่างแผน", groups=PLANNER, due=due).user_task("next").end()
        )

    def deploy_with_timer(self, name: str | None = None, *, then: str = "") -> None:
        """Deploy the same task with a timer at its edge that stands for its due date, perhaps with another step after it."""
        flow = process("p", name).start().user_task("draft", groups=PLANNER, due="working-days:10")
        flow = (flow.user_task(then) if then else flow).end()
        flow.boundary("draft", "too_late", interrupting=False, date="2026-01-06T00:00:00Z").user_task("help")
        stands = b' xmlns:saanphaen="https://saanphaen.org/schema/1.0" saanphaen:at="due"'
        edge = b'<bpmn:boundaryEvent id="too_late"'
        self.driver.engine.deploy({"p.bpmn": flow.xml().replace(edge, edge + stands)})

    def clock(self, element: str = "draft") -> DeadlineView:
        found = self.find_clock(self.driver.task(element).id)
        assert found is not None
        return found

    def clock_of_any(self) -> DeadlineView:
        found = self.find_clock(self.driver.engine.tasks(limit=1)[0].id)
        assert found is not None
        return found

    def find_clock(self, task_id: str) -> DeadlineView | None:
        with self.driver.engine.reading() as read:
            return find_deadline(read.session, task_id)

    def name_in_calendars(self, task_id: str) -> str:
        """Return by what a person's own calendar knows the due date of a task."""
        with self.driver.engine.reading() as read:
            return due_date_revisions(read.session, [task_id])[task_id].deadline_key

    def set_due(self, due: dt.datetime | None, *, reason: str = "", order_ref: str = "") -> None:
        task = self.driver.task("draft")
        with self.driver.engine.unit_of_work("boss") as uow:
            uow.tasks.set_due(task.id, due, reason=reason, order_ref=order_ref)

    def told(self, person: str) -> list[tuple[str, int]]:
        """Return what a person was told, the oldest first: kind and rung."""
        return [(str(message.kind), int(str(message.facts["rung"]))) for message in self.messages(person)]

    def messages(self, person: str) -> list[NotificationMessage]:
        with self.driver.engine.reading() as read:
            return list_notifications(read.session, person, limit=200)[::-1]

    def all_messages(self, person: str) -> Iterator[NotificationMessage]:
        last = None
        with self.driver.engine.reading() as read:
            while found := list_notifications(read.session, person, limit=200, before=last):
                yield from found
                last = found[-1].id

    def escalation_levels(self) -> list[dict[str, Any]]:
        """Return all rungs that were climbed, in order."""
        with self.driver.engine.reading() as read:
            rows = read.session.execute(
                text("SELECT clock_id, rung, told FROM clock_event WHERE kind = 'rung' ORDER BY id")
            )
            return [{"clock": row.clock_id, "rung": row.rung, "told": json.loads(row.told)} for row in rows]

    def at(self, day: dt.date, time: str = "08:30") -> int:
        """Go to a time in Thailand and run what is due."""
        return self.driver.run_due_at(moment_of(day, dt.time.fromisoformat(time)))


@pytest.fixture
def clockwork(driver: Driver) -> Clockwork:
    return Clockwork(driver)

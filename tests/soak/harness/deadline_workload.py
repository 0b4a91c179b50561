"""Simulates years of tasks, holiday changes, deadline extensions and acting orders."""

from __future__ import annotations

import datetime as dt
from random import Random
from typing import Final

from sqlalchemy import func, insert, select

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import areas_of_code, clusters, provinces
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from tests.soak.harness.diagrams import plain
from tests.soak.harness.expected_reminders import ModelDeadline, Office, ReminderModel
from tests.soak.harness.staff import GOVERNOR, GOVERNORS, PLANNER, PLANNERS
from tests.support.clock import ManualClock
from tests.support.core.reference_calendar import DAY, SATURDAY
from tests.support.engine.bpmn import process

_LONG_AGO: Final = dt.datetime(2020, 1, 1, tzinfo=dt.UTC)
_SUBSTITUTES: Final = tuple(f"substitute{number}" for number in range(20))


class DeadlineWorkload:
    """Applies the same random events to the engine and to the reference model, `paper`."""

    def __init__(self, engine: ProcessEngine, clock: ManualClock, random: Random, units: int) -> None:
        self.engine = engine
        self.clock = clock
        self.begun = self.announced = self.extended = self.acting = 0
        self.random = random
        self._offices = random.sample(_offices(), units)
        holders = {PLANNER: list(PLANNERS), GOVERNOR: list(GOVERNORS)}
        positions = {
            position for office in self._offices for recipients in office.tells.values() for position in recipients
        }
        holders |= {position: [position] for position in positions - holders.keys()}
        self.paper = ReminderModel(holders)
        self._heads = sorted(position for position in positions if position.startswith(("governor", "province_office")))
        self._ends: dict[dt.date, list[str]] = {}
        self._special: list[tuple[int, dt.date, str]] = []
        self._last = 0
        self._appoint(sorted(positions - {PLANNER, GOVERNOR}))
        step = process("soak_step", "ขั้นตอน").start()
        engine.deploy(plain(step.user_task("step", groups="=whose", due="=due", form="note").end()))

    def work(self, now: dt.datetime, steps: int) -> None:
        """Do what people do on a day: end steps, announce days off, make orders, begin new steps."""
        self.clock.set(now)
        now = self.clock.now()
        self._end(now)
        if now.weekday() >= SATURDAY:
            return
        if self.random.random() < 0.1:
            self._announce(now)
            # A holiday moves only the dates that were set before it, so the following orders need a later time.
            self.clock.advance(seconds=1)
            now = self.clock.now()
        if self.random.random() < 0.25:
            self._let_act(now)
        if self.random.random() < 0.2 and self.paper.clocks:
            self._extend(now)
        self._begin(now, self.random.randint(steps // 2, steps + steps // 2))

    def _appoint(self, positions: list[str]) -> None:
        names = [*positions, *_SUBSTITUTES]
        term = {"valid_from": _LONG_AGO, "recorded_at": _LONG_AGO, "recorded_by": SYSTEM.id, "end_reason": ""}
        with self.engine.unit_of_work() as uow:
            uow.session.execute(insert(Person), [{"id": name, "name": f"{name} (สมมติ)"} for name in names])
            appointments = [{"person_id": position, "position": position, **term} for position in positions]
            uow.session.execute(insert(PositionAppointment), appointments)

    def _begin(self, now: dt.datetime, count: int) -> None:
        begun: dict[int, tuple[Office, int]] = {}
        with self.engine.unit_of_work() as uow:
            for _ in range(count):
                office = self.random.choice(self._offices)
                days = self.random.randint(6, 30)
                variables = {"whose": office.tells[0][0], "unit": office.unit, "due": f"working-days:{days}"}
                plan_key = f"FY2571-NEW/{office.unit}"  # Only a plan escalates to NESDC.
                begun[int(uow.instances.start("soak_step", variables, plan_key).id)] = office, days
            clocks = TaskDeadline.__table__.c
            new = select(clocks.id, clocks.task_id, clocks.instance_id).where(clocks.id > self._last)
            rows = uow.session.execute(new.order_by(clocks.id)).all()
        for row in rows:
            office, days = begun[row.instance_id]
            clock = ModelDeadline(str(row.task_id), now, now, number=row.id, office=office, counted=(now.date(), days))
            self.paper.begin(clock)
            # Most are so late that everybody hears of it, some are early.
            after = self.random.randint(9, 14) if self.random.random() < 0.85 else self.random.randint(-6, 8)
            self._ends.setdefault(max(clock.due.date() + after * DAY, now.date() + DAY), []).append(clock.task)
            self._last = row.id
        self.begun += len(rows)

    def _end(self, now: dt.datetime) -> None:
        ending = self._ends.pop(now.date(), [])
        if ending:
            with self.engine.unit_of_work() as uow:
                for task in ending:
                    uow.tasks.complete(task)
                    del self.paper.clocks[task]

    def _announce(self, now: dt.datetime) -> None:
        coming = [special for special in self._special if special[1] > now.date()]
        if coming and self.random.random() < 0.3:
            number, day, area = self.random.choice(coming)
            self._special.remove((number, day, area))
            change = CalendarChange(withdraw=[number])
            withdraw = True
        else:
            day = now.date() + self.random.randint(1, 40) * DAY
            withdraw = False
            area = self.random.choice(self.random.choice(self._offices).areas)
            if day.weekday() >= SATURDAY or self.paper.is_closed(day, area):
                return
            change = CalendarChange(
                add=[SeedHoliday(day, f"วันหยุดพิเศษ {self.announced}", HolidayKind.SPECIAL, area=area)]
            )
        with self.engine.unit_of_work() as uow:  # as the operator, who needs no second person
            announce(uow, change, note="ประกาศวันหยุดพิเศษ")
            if not withdraw:
                newest = uow.session.scalar(select(func.max(Holiday.id)))
                assert newest is not None
                self._special.append((newest, day, area))
        self.paper.announce(day, area, now, withdraw=withdraw)
        self.announced += 1

    def _extend(self, now: dt.datetime) -> None:
        clock = self.paper.clocks[self.random.choice(list(self.paper.clocks))]
        day = clock.due.date() + self.random.randint(3, 20) * DAY
        order = Order(number="1", dated=now.date(), authority="ก.น.บ.", reason="อุทกภัย")
        with self.engine.unit_of_work() as uow:
            Orders(areas_of).extend(uow, clock.task, order, day)
        self.paper.extend(clock.task, day, now)
        self.extended += 1

    def _let_act(self, now: dt.datetime) -> None:
        position = self.random.choice(self._heads)
        person = self.random.choice(_SUBSTITUTES)
        if any(order[0] == position and order[3] > now for order in self.paper.acting):
            return
        end = now + self.random.randint(5, 40) * DAY
        with self.engine.unit_of_work() as uow:
            issue_acting_order(
                uow.session,
                person,
                position,
                kind=ActingKind.ON_BEHALF,
                number="1",
                dated=now.date(),
                start=now,
                end=end,
                actor=SYSTEM,
                now=now,
            )
        self.paper.acting = [order for order in self.paper.acting if order[3] > now - 7 * DAY]
        self.paper.acting.append((position, person, now, end))
        self.acting += 1


def _offices() -> list[Office]:
    """Return the 94 units with the positions that each escalation level notifies."""
    desk = "nesdc@TH"
    offices = []
    for code, province in provinces().items():
        planner = f"province_strategy@{code}"
        governor = f"governor@{code}"
        reminded = dict.fromkeys((-5, -1, 0), (planner,))
        late = {
            1: (planner, f"province_office_head@{code}"),
            3: (governor,),
            5: (f"cluster_head@{province.cluster}", desk),
        }
        offices.append(Office(code, areas_of_code(code), reminded | late))
    for code in clusters():
        office = f"cluster_office@{code}"
        head = f"cluster_head@{code}"
        late = {1: (office, head), 5: (head, desk)}  # a cluster lies in no province and has no governor
        offices.append(Office(code, areas_of_code(code), dict.fromkeys((-5, -1, 0), (office,)) | late))
    return offices

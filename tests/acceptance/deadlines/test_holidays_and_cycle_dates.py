"""Announcing or withdrawing a holiday moves the due dates that depend on a cycle's calendar."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import (
    CalendarChange,
    DueDates,
    HolidayKind,
    SeedHoliday,
    WorkingDaysBetween,
    day_of,
    read_calendar,
)
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates import DeadlineListener, DeadlineView, find_deadline
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.install import prepare, recalculation_job
from saanphaen.workflows.plans.commands import reschedule_due_date
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due, get_cycle
from tests.acceptance.conftest import begun_story
from tests.acceptance.story import NESDC, Story
from tests.support.engine.bpmn import process


class Office:
    """A planner of Lampang with two tasks: one due with the draft, one five working days before it."""

    def __init__(self, story: Story) -> None:
        self.story = story
        story.open_cycle("TH-52")
        flow = process("p").start()
        for element, due in {"on_the_day": "cycle:draft", "ahead": "cycle:draft:working-days:-5"}.items():
            flow = flow.user_task(element, groups="province_strategy@TH-52", due=due, form="f")
        form = json.dumps({"type": "default", "id": "f", "components": []})
        story.engine.deploy({"p.bpmn": flow.end().xml(), "f.form": form.encode()})

    def open(self, element: str) -> str:
        """Start a run and return its task of this element."""
        known, key = {"cycle": self.story.cycle, "unit": "TH-52"}, self.story.key("TH-52")
        run = self.story.engine.start("p", known, business_key=key, actor=Actor("somebody"))
        (task,) = self.story.engine.tasks(instance_id=run.id, limit=2)
        if element != task.element_id:
            self.story.engine.complete(task.id, {}, Actor("somebody", "province_strategy@TH-52"))
            (task,) = self.story.engine.tasks(instance_id=run.id, limit=2)
        assert task.element_id == element
        return task.id

    def clock(self, task_id: str) -> DeadlineView:
        with self.story.engine.reading() as read:
            found = find_deadline(read.session, task_id)
        assert found is not None
        return found

    def due(self, task_id: str) -> dt.date:
        return day_of(self.clock(task_id).due)

    def day(self) -> dt.date:
        """Return the day of the draft in the calendar of the cycle."""
        with self.story.engine.reading() as read:
            found = find_cycle_due(read.session, get_cycle(read.session, self.story.cycle), "draft", "TH-52")
            assert found is not None
            return day_of(found.due)

    def shift(self, day: dt.date, days: int) -> dt.date:
        with self.story.engine.reading() as read:
            return read_calendar(read.session, areas_of(read.session, "TH-52")).non_working_days.shift(day, days)

    def close(self, day: dt.date) -> int:
        """Announce a day off and return its number."""
        self._change(CalendarChange(add=[SeedHoliday(day, "วันหยุดพิเศษ", HolidayKind.SPECIAL)]))
        with self.story.engine.reading() as read:
            return read.session.connection().exec_driver_sql("SELECT max(id) FROM cal_holiday").scalar_one()

    def open_again(self, number: int) -> None:
        self._change(CalendarChange(withdraw=[number]))

    def _change(self, change: CalendarChange) -> None:
        with self.story.engine.unit_of_work(NESDC) as uow:
            announce(uow, change, note="มติคณะรัฐมนตรี")
        self.story.engine.run_due()


@pytest.fixture
def office(database_url: str, tmp_path: Path) -> Iterator[Office]:
    parts = {
        "calendar": DueDates(areas_of),
        "working_days": WorkingDaysBetween(areas_of),
        "listeners": (DeadlineListener(areas_of=areas_of, basis_of=lambda _process, element: element),),
        "duties": (recalculation_job(),),
    }
    with begun_story(database_url, tmp_path, **parts) as story:
        prepare(story.engine)
        yield Office(story)


@pytest.mark.both_databases
def test_a_task_that_opens_while_offices_are_to_be_closed_on_its_date_comes_back_when_they_are_not(
    office: Office,
) -> None:
    day = office.day()
    number = office.close(day)
    task = office.open("on_the_day")
    closed = office.due(task)

    office.open_again(number)

    assert (closed, office.due(task)) == (office.shift(day, 1), day)


def test_what_is_due_some_days_before_a_date_moves_when_a_day_between_becomes_a_day_off(office: Office) -> None:
    day, task = office.day(), office.open("ahead")
    before = office.due(task)

    number = office.close(office.shift(day, -2))
    earlier = office.due(task)
    office.open_again(number)

    assert (before, earlier) == (office.shift(day, -5), office.shift(day, -6))
    assert office.due(task) == before


def test_a_date_that_was_issued_anew_is_what_counts_from_then_on(office: Office) -> None:
    day = office.day()
    number = office.close(day)
    there, ahead = office.open("on_the_day"), office.open("ahead")
    later = office.shift(day, 1)
    with office.story.engine.unit_of_work(NESDC) as uow:
        reschedule_due_date(uow, office.story.cycle, step="draft", due=later, reason="น้ำท่วม", order_ref="ว 9")

    office.open_again(number)

    assert office.due(there) == later, "the order says this day, though it is the one to which the task had run anyway"
    assert office.due(ahead) == office.shift(later, -5)

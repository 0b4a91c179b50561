"""Undoing an import of holidays restores the calendar and the due dates, unless people have relied on them."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday, day_of, withdraw_holiday
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar, newest_revision
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.imports.undo import ImportInUse
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from tests.support.engine.bpmn import process
from tests.support.imports.undo import FIRST, approve, dependencies, undo
from tests.support.product import Product
from tests.support.security.permissions import A_FORM

HOLIDAY = SeedHoliday(dt.date(2026, 3, 4), "วันหยุดพิเศษ", HolidayKind.SPECIAL)


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as opened:
        diagram = (
            process("one").start().user_task("a", groups="governor@TH-52", form="note", due="working-days:10").end()
        )
        opened.engine.deploy({"one.bpmn": diagram.xml(), "note.form": A_FORM})
        opened.engine.start("one")
        opened.for_two()
        yield opened


def import_holidays(product, *days):
    with product.engine.unit_of_work() as uow:
        number = add_import(uow, ImportKind.HOLIDAYS, "", "a.csv", ParsedFile('{"lines":[],"findings":[]}')).id
        changes.submit(uow, ChangeCalendar(CalendarChange(add=days), "x", import_id=number))
    product.engine.run_due()
    return number


def state(product):
    product.engine.run_due()
    with product.engine.reading() as read:
        days = select(Holiday.date, Holiday.name, Holiday.kind, Holiday.until).filter_by(withdrawn_in=None)
        return set(read.session.execute(days)), read.session.scalars(select(TaskDeadline.due)).one()


def test_due_dates_and_awaited_holidays_return_after_approval(product):
    before = state(product)
    awaited = next(holiday for holiday in before[0] if holiday.until and holiday.name == "วันพืชมงคล")
    days = HOLIDAY, replace(HOLIDAY, date=awaited.until, name=awaited.name)
    number, after = import_holidays(product, *days), state(product)
    assert (awaited in after[0], after[1] > before[1]) == (False, True)
    with pytest.raises(NotAuthorized):
        undo(product.engine, number, Actor("demo-th52-head"))
    request = undo(product.engine, number, FIRST)
    assert state(product) == after

    approve(product.engine, request)
    assert state(product) == before
    import_holidays(product, *days)
    assert state(product) == after


def test_only_deadlines_that_the_holidays_moved_prevent_the_undo(product):
    due = state(product)[1]
    elsewhere = import_holidays(product, replace(HOLIDAY, date=dt.date(2026, 3, 5), area="TH-90"))
    number = import_holidays(product, HOLIDAY)
    request = undo(product.engine, number, FIRST)

    product.clock.advance(days=(day_of(due) - product.day()).days)
    product.engine.run_due()
    assert [one.use for one in dependencies(product.engine, number)] == ["escalated"]
    product.clock.advance(days=1)
    with pytest.raises(ImportInUse, match="deadline_passed"):
        approve(product.engine, request)
    assert undo(product.engine, elsewhere, FIRST) is None


def test_a_corrected_holiday_is_named(product):
    number = import_holidays(product, HOLIDAY)
    with product.engine.unit_of_work() as uow:
        old = uow.session.scalars(select(Holiday.id).filter_by(date=HOLIDAY.date)).all()
        changes.submit(uow, ChangeCalendar(CalendarChange(add=[replace(HOLIDAY, name="อื่น")], withdraw=old), "x"))

    assert dependencies(product.engine, number) == [("edited", HOLIDAY.name)]


def test_a_waiting_change_outlives_other_changes_but_not_a_conflicting_one(product):
    def request(change, reason):
        with product.engine.unit_of_work(FIRST) as uow:
            return changes.submit(uow, ChangeCalendar(change, reason, newest_revision(uow.session))).request

    later = replace(HOLIDAY, date=dt.date(2026, 3, 5))
    first, second, repeated = (
        request(CalendarChange(add=[day]), reason) for day, reason in ((HOLIDAY, "ก"), (later, "ข"), (later, "ค"))
    )
    approve(product.engine, first)
    approve(product.engine, second)

    assert {HOLIDAY.date, later.date} <= {holiday.date for holiday in state(product)[0]}
    with pytest.raises(RequestOutdated):
        approve(product.engine, repeated)


def test_withdrawing_the_date_of_an_awaited_holiday_awaits_it_again(product):
    before = state(product)
    awaited = next(holiday for holiday in before[0] if holiday.until and holiday.name == "วันพืชมงคล")
    import_holidays(product, replace(HOLIDAY, date=awaited.until, name=awaited.name))
    with product.engine.unit_of_work() as uow:
        dated = uow.session.scalar(select(Holiday.id).filter_by(date=awaited.until, name=awaited.name, until=None))
        withdraw_holiday(uow.session, dated, actor="system", note="ยังไม่ประกาศ", now=uow.now)

    assert state(product) == before

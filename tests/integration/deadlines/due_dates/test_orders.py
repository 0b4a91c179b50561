"""Orders extend, pause and resume deadlines, and the diagram's due date timers follow them."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.core.calendar.recorded_dates import DateInFuture
from saanphaen.workflows.deadlines.due_dates import DeadlineEventKind, DeadlineState
from saanphaen.workflows.deadlines.due_dates.errors import OrderRefused
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from tests.integration.deadlines.due_dates.conftest import DUE, Clockwork, areas_of

FLOOD = Order(number="ที่ นร 1100/ว 9", dated=dt.date(2026, 1, 5), authority="ก.น.บ.", reason="อุทกภัย")
ORDERS = Orders(areas_of)


def order(clockwork: Clockwork, act: str, *arguments: object, task: str | None = None, what: Order = FLOOD) -> None:
    found = task or clockwork.driver.task("draft").id
    with clockwork.driver.engine.unit_of_work() as uow:
        getattr(ORDERS, act)(uow, found, what, *arguments)


def test_an_extension_may_come_after_the_due_date_and_is_kept_with_its_order(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.at(dt.date(2026, 1, 21))

    order(clockwork, "extend", dt.date(2026, 2, 27))

    clock = clockwork.clock()
    assert (clock.original_due, clock.due, clock.state) == (
        end_of(DUE),
        end_of(dt.date(2026, 2, 27)),
        DeadlineState.RUNNING,
    )
    (kept,) = clock.orders
    assert (kept.kind, kept.number, kept.authority, kept.reason) == ("extend", FLOOD.number, "ก.น.บ.", "อุทกภัย")
    assert clock.history[-1].order_ref == FLOOD.ref
    assert clockwork.driver.task("draft").due_at == clock.due


def test_who_was_late_is_on_time_when_an_order_extends_the_date_afterwards(clockwork: Clockwork) -> None:
    clockwork.begin()
    task = clockwork.driver.task("draft").id
    clockwork.driver.clock.set("2026-01-22T10:00:00+07:00")
    clockwork.driver.complete("draft")
    late = clockwork.find_clock(task)

    order(clockwork, "extend", dt.date(2026, 1, 30), task=task)

    clock = clockwork.find_clock(task)
    assert late is not None
    assert clock is not None
    assert (late.state, late.working_days_late) == (DeadlineState.MISSED, 3)
    assert (clock.state, clock.working_days_late, clock.due) == (DeadlineState.MET, 0, end_of(dt.date(2026, 1, 30)))
    clockwork.at(dt.date(2026, 2, 10))
    assert clockwork.told("desk") == []


def test_a_paused_clock_is_silent_and_goes_on_with_the_working_days_that_were_left(clockwork: Clockwork) -> None:
    clockwork.begin()
    clockwork.driver.clock.set("2026-01-12T10:00:00+07:00")  # five working days are left
    order(clockwork, "pause")
    clockwork.at(dt.date(2026, 2, 2))
    still = (clockwork.clock().state, clockwork.driver.task("draft").due_at, clockwork.told("ann"))
    clockwork.driver.engine.claim(clockwork.driver.task("draft").id, "bob")

    order(clockwork, "resume")

    clock = clockwork.clock()
    assert still == (DeadlineState.PAUSED, None, [])
    assert (clock.state, day_of(clock.due)) == (DeadlineState.RUNNING, dt.date(2026, 2, 9))
    assert (clock.period, clock.period_from) == ("working-days:5", dt.date(2026, 2, 2))
    clockwork.at(dt.date(2026, 2, 9))
    assert clockwork.told("bob")[-1] == ("due_today", 0)
    assert [line.kind for line in clock.history] == [
        DeadlineEventKind.OPENED,
        DeadlineEventKind.PAUSED,
        DeadlineEventKind.RESUMED,
    ]


def test_what_is_done_while_its_clock_stands_still_is_on_time(clockwork: Clockwork) -> None:
    clockwork.begin()
    task = clockwork.driver.task("draft").id
    order(clockwork, "pause")
    clockwork.driver.clock.set("2026-05-01T10:00:00+07:00")

    clockwork.driver.complete("draft")

    clock = clockwork.find_clock(task)
    assert clock is not None
    assert (clock.state, clock.working_days_late) == (DeadlineState.MET, 0)


def test_the_clock_of_a_suspended_run_can_be_extended(clockwork: Clockwork) -> None:
    run = clockwork.begin()
    clockwork.driver.engine.suspend(run.id)

    order(clockwork, "extend", dt.date(2026, 2, 27))

    assert day_of(clockwork.clock().due) == dt.date(2026, 2, 27)


def test_a_timer_that_stands_for_the_due_date_follows_the_clock(clockwork: Clockwork) -> None:
    clockwork.deploy_with_timer()
    clockwork.driver.start("p", {"unit": "TH-52"})
    order(clockwork, "extend", dt.date(2026, 1, 30))
    clockwork.at(dt.date(2026, 1, 30), "23:59:58")
    before = clockwork.driver.open()

    clockwork.at(dt.date(2026, 1, 30), "23:59:59")

    assert before == ["draft"]
    assert clockwork.driver.open() == ["draft", "help"]


@pytest.mark.parametrize(
    ("why", "act", "arguments", "what"),
    [
        ("number", "pause", (), {"number": " "}),
        ("authority", "pause", (), {"authority": ""}),
        ("reason", "pause", (), {"reason": ""}),
        ("due", "extend", (dt.date(2026, 1, 19),), {}),
        ("far", "extend", (dt.date(2569, 1, 30),), {}),
        ("running", "resume", (), {}),
    ],
)
def test_an_order_that_lacks_something_changes_nothing(
    clockwork: Clockwork, why: str, act: str, arguments: tuple[object, ...], what: dict[str, object]
) -> None:
    clockwork.begin()
    words = {"number": "1", "dated": dt.date(2026, 1, 5), "authority": "ก.น.บ.", "reason": "x"} | what

    with pytest.raises(OrderRefused) as refused:
        order(clockwork, act, *arguments, what=Order(**words))  # type: ignore[arg-type]

    assert refused.value.facts["why"] == why
    assert len(clockwork.clock().history) == 1


def test_an_order_of_tomorrow_changes_nothing(clockwork: Clockwork) -> None:
    clockwork.begin()

    with pytest.raises(DateInFuture):
        order(clockwork, "pause", what=Order(number="1", dated=dt.date(2026, 1, 6), authority="ก.น.บ.", reason="x"))

    assert len(clockwork.clock().history) == 1

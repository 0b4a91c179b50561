"""Notifications are scheduled by urgency, quiet hours and the recipient's channel preferences."""

from __future__ import annotations

import datetime as dt

import pytest
from hypothesis import given
from hypothesis import strategies as st

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.preferences import (
    IN_APP_ONLY,
    NewTaskTiming,
    NotificationPreferences,
    QuietHours,
    RecipientSettings,
)
from saanphaen.workflows.notifications.scheduling import after_quiet_hours, next_morning, schedule_deliveries

NIGHT = QuietHours(dt.time(20, 0), dt.time(7, 0))
NOON_BREAK = QuietHours(dt.time(12, 0), dt.time(13, 0))
EMAIL, LINE, PUSH = Channel.EMAIL, Channel.LINE, Channel.PUSH


def at(time: str, day: int = 14) -> dt.datetime:
    """A moment in January 2027, as a clock on a wall in Thailand shows it."""
    return dt.datetime.combine(dt.date(2027, 1, day), dt.time.fromisoformat(time), BANGKOK)


def reach(*channels: Channel, **wishes: object) -> RecipientSettings:
    return RecipientSettings(open=frozenset(channels), preferences=NotificationPreferences(**wishes), muted=frozenset())  # type: ignore[arg-type]


def test_a_reminder_on_the_due_day_joins_the_summary_except_for_a_webhook() -> None:
    recipient = reach(EMAIL, Channel.WEBHOOK, choices={"*": (EMAIL, Channel.WEBHOOK)})

    deliveries = schedule_deliveries(MessageKind.DUE_TODAY, recipient, at("08:30"))

    assert [(delivery.channel, delivery.digest) for delivery in deliveries] == [(EMAIL, True), (Channel.WEBHOOK, False)]


def test_what_is_urgent_leaves_at_once_and_alone() -> None:
    (leaving,) = schedule_deliveries(MessageKind.OVERDUE, reach(EMAIL), at("08:30"), urgent=True)

    assert (leaving.channel, leaving.at, leaving.digest) == (EMAIL, at("08:30"), False)


@pytest.mark.parametrize(
    ("told", "leaves"),
    [
        (at("00:10"), at("08:32")),
        (at("08:30"), at("08:32")),  # with all that the ladders say when the offices open
        (at("09:15"), at("09:17")),  # a worker that began late
        (at("13:00"), at("08:32", 15)),
    ],
)
def test_the_rest_waits_for_the_morning(told: dt.datetime, leaves: dt.datetime) -> None:
    (leaving,) = schedule_deliveries(MessageKind.DUE_SOON, reach(EMAIL), told)

    assert (leaving.at, leaving.digest) == (leaves, True)


@pytest.mark.parametrize(
    ("wanted", "urgent", "leaves", "digest"),
    [
        (NewTaskTiming.AT_ONCE, False, at("13:05"), False),  # with those that come meanwhile
        (NewTaskTiming.MORNING, False, at("08:32", 15), True),
        (NewTaskTiming.MORNING, True, at("13:05"), False),  # it is due today
    ],
)
def test_a_new_task_comes_when_its_person_wants_it(
    wanted: NewTaskTiming, urgent: bool, leaves: dt.datetime, digest: bool
) -> None:
    (leaving,) = schedule_deliveries(MessageKind.NEW_TASK, reach(EMAIL, new_tasks=wanted), at("13:00"), urgent=urgent)

    assert (leaving.at, leaving.digest) == (leaves, digest)


def test_who_looks_into_the_list_is_sent_no_new_task() -> None:
    assert (
        schedule_deliveries(MessageKind.NEW_TASK, reach(EMAIL, new_tasks=NewTaskTiming.LIST), at("13:00"), urgent=True)
        == []
    )


def test_who_wants_no_digest_is_told_at_once() -> None:
    (leaving,) = schedule_deliveries(MessageKind.DUE_SOON, reach(EMAIL, digest=False), at("13:00"))

    assert (leaving.at, leaving.digest) == (at("13:00"), False)


def test_a_choice_for_a_kind_counts_before_the_one_for_all() -> None:
    chosen = reach(EMAIL, LINE, PUSH, choices={"*": (EMAIL,), "overdue": (LINE, PUSH), "due_soon": ()})

    assert [leaving.channel for leaving in schedule_deliveries(MessageKind.OVERDUE, chosen, at("09:00"))] == [
        LINE,
        PUSH,
    ]
    assert [leaving.channel for leaving in schedule_deliveries(MessageKind.DUE_TODAY, chosen, at("09:00"))] == [EMAIL]
    assert schedule_deliveries(MessageKind.DUE_SOON, chosen, at("09:00")) == []


@pytest.mark.parametrize(
    ("named", "channels"),
    [
        (("line",), [LINE]),
        (("email", "line", "in_app"), [EMAIL, LINE]),
        (("in_app",), []),  # a rule that wants it told in the application only
        (("webhook",), [EMAIL]),  # cannot be reached so: told as they chose
    ],
)
def test_a_rule_may_name_channels(named: tuple[str, ...], channels: list[Channel]) -> None:
    found = schedule_deliveries(MessageKind.OVERDUE, reach(EMAIL, LINE), at("09:00"), rule_channels=named)

    assert [leaving.channel for leaving in found] == channels


def test_who_cannot_be_reached_is_told_in_the_application_only() -> None:
    assert (
        schedule_deliveries(MessageKind.OVERDUE, IN_APP_ONLY, at("09:00"), urgent=True, rule_channels=("email",)) == []
    )


@pytest.mark.parametrize(
    ("quiet", "told", "leaves"),
    [
        (NIGHT, at("19:59"), at("19:59")),
        (NIGHT, at("20:00"), at("07:00", 15)),
        (NIGHT, at("23:59"), at("07:00", 15)),
        (NIGHT, at("06:59"), at("07:00")),
        (NIGHT, at("07:00"), at("07:00")),
        (NOON_BREAK, at("12:30"), at("13:00")),
        (NOON_BREAK, at("13:00"), at("13:00")),
        (None, at("03:00"), at("03:00")),
    ],
)
def test_nothing_leaves_in_quiet_hours(quiet: QuietHours | None, told: dt.datetime, leaves: dt.datetime) -> None:
    assert after_quiet_hours(told, quiet) == leaves


@given(
    minutes=st.integers(0, 3 * 24 * 60),
    start=st.times(),
    end=st.times(),
)
def test_silence_ends_within_a_day_and_is_never_broken(minutes: int, start: dt.time, end: dt.time) -> None:
    now, quiet = at("00:00") + dt.timedelta(minutes=minutes), QuietHours(start, end)

    leaves = after_quiet_hours(now, quiet)

    assert now <= leaves < now + dt.timedelta(days=1)
    assert not quiet.covers(leaves.astimezone(BANGKOK).time())
    assert now < next_morning(now) < now + dt.timedelta(days=1)

"""New-task emails are batched, wait during nights and days off, and omit tasks that were already seen."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.delivery.dispatch import mark_sent
from saanphaen.workflows.notifications.delivery.log import LogFilter, find_deliveries
from saanphaen.workflows.notifications.kinds import MessageKind, NewTaskCause
from saanphaen.workflows.notifications.messages import (
    Notice,
    list_notifications,
    mark_all_read,
    mark_read,
    notify,
    unread_count,
)
from saanphaen.workflows.notifications.preference_commands import get_preferences, mute
from saanphaen.workflows.notifications.preferences import NewTaskTiming
from tests.support.notifications.deliveries import january_at, lease_parcels, open_office_database, parcel_contents


@pytest.fixture
def session(database_url: str) -> Iterator[Session]:
    with open_office_database(database_url) as database, Session(database) as opened:
        yield opened


def come(session: Session, *tasks: int, now: dt.datetime, person: str = "ann", urgent: bool = False) -> None:
    """Let tasks come to a person."""
    notices = [
        Notice(
            person_id=person,
            kind=MessageKind.NEW_TASK,
            key=f"task:{task}",
            urgent=urgent,
            facts={
                "task_id": str(task),
                "name": str(task),
                "how": str(NewTaskCause.OPENED),
                "business_key": f"plan:{task}",
            },
        )
        for task in tasks
    ]
    notify(session, notices, now=now)
    session.commit()


def remind(session: Session, now: dt.datetime) -> None:
    notify(session, [Notice(person_id="ann", kind=MessageKind.DUE_SOON, key="a", facts={"name": "a"})], now=now)
    session.commit()


def test_a_cycle_that_opens_is_one_letter(session: Session) -> None:
    come(session, *range(90), now=january_at("10:00"))
    come(session, *range(90, 94), now=january_at("10:04"))

    early, letters = lease_parcels(session, january_at("10:04")), lease_parcels(session, january_at("10:05"))

    assert early == []
    assert [(person, len(names)) for person, names in parcel_contents(letters)] == [("ann", 94)]
    assert unread_count(session, "ann") == 0


def test_no_more_than_two_letters_of_new_tasks_leave_in_an_hour(session: Session) -> None:
    left = []
    for minute in range(0, 120, 2):
        moment = january_at("10:00") + dt.timedelta(minutes=minute)
        come(session, minute, now=moment)
        for parcel in lease_parcels(session, moment):
            mark_sent(session, parcel, now=moment)
            left.append(f"{moment:%H:%M}")

    assert left == ["10:06", "10:36", "11:06", "11:36"]


@pytest.mark.parametrize(
    "told",
    [
        january_at("21:00"),  # Thursday, in quiet hours
        january_at("07:30", 8),  # Friday, before the offices open
    ],
)
def test_what_comes_at_night_is_in_the_summary_of_the_next_morning(session: Session, told: dt.datetime) -> None:
    come(session, 1, now=told)
    remind(session, told)
    night = [lease_parcels(session, january_at(time, 8)) for time in ("07:35", "08:31")]

    letters = lease_parcels(session, january_at("08:32", 8))

    assert night == [[], []]
    assert parcel_contents(letters) == [("ann", ["1", "a"])]


def test_what_comes_on_a_saturday_waits_for_monday(session: Session) -> None:
    come(session, 1, now=january_at("10:00", 9), urgent=True)

    weekend = [lease_parcels(session, january_at("10:05", day)) for day in (9, 10)]

    assert weekend == [[], []]
    assert parcel_contents(lease_parcels(session, january_at("08:32", 11))) == [("ann", ["1"])]


def test_what_the_person_has_seen_needs_no_letter(session: Session) -> None:
    come(session, 1, now=january_at("10:00"))
    mark_read(session, "ann", list_notifications(session, "ann")[0].id, now=january_at("10:02"))
    come(session, 2, now=january_at("10:03"))
    mark_all_read(session, "ann", now=january_at("10:04"))  # The bell does not show the second task.

    assert parcel_contents(lease_parcels(session, january_at("10:05"))) == [("ann", ["2"])]
    assert [(row.state, row.trouble) for row in find_deliveries(session, LogFilter())][-1] == ("dropped", "read")


@pytest.mark.both_databases
def test_a_muted_plan_stays_quiet(session: Session) -> None:
    mute(session, "ann", "plan:1", reason="รอมติ", until=dt.date(2027, 1, 20), now=january_at("09:00"))

    come(session, 1, 2, now=january_at("10:00"))

    assert parcel_contents(lease_parcels(session, january_at("10:05"))) == [("ann", ["2"])]


def test_without_a_choice_new_tasks_are_sent_at_once(session: Session) -> None:
    assert get_preferences(session, "nobody").new_tasks is NewTaskTiming.AT_ONCE

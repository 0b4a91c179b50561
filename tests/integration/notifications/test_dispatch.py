"""Each delivery is leased to one sender and sent once, and the digest is sent once each morning."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy import text
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import CalendarChange, Hours, change_calendar
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import (
    LEASE,
    MAX_RETRY_PERIOD,
    drop_parcel,
    lease_due_parcels,
    mark_sent,
    next_delivery_time,
    record_delivery_failure,
    release_parcels,
)
from saanphaen.workflows.notifications.delivery.log import (
    DeliveryNotFound,
    DeliveryStillQueued,
    LogFilter,
    count_abandoned_deliveries,
    find_deliveries,
    oldest_overdue_due_at,
    resend_delivery,
)
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.preference_commands import save_preferences
from saanphaen.workflows.notifications.preferences import NotificationPreferences, QuietHours
from saanphaen.workflows.notifications.states import DeliveryState
from tests.support.notifications.deliveries import (
    EMAIL,
    january_at,
    lease_parcels,
    open_office_database,
    parcel_contents,
)

ADMIN = Actor("admin", "system_admin@TH")


@pytest.fixture
def session(database_url: str) -> Iterator[Session]:
    with open_office_database(database_url) as database, Session(database) as opened:
        yield opened


def tell(session: Session, person: str, *keys: str, now: dt.datetime, urgent: bool = True) -> None:
    kind = MessageKind.OVERDUE if urgent else MessageKind.DUE_SOON
    notify(
        session,
        [Notice(person_id=person, kind=kind, key=key, facts={"name": key}, urgent=urgent) for key in keys],
        now=now,
    )
    session.commit()


def states(session: Session) -> list[str]:
    return [row.state for row in reversed(find_deliveries(session, LogFilter()))]


def test_what_is_urgent_leaves_alone_and_is_lent_to_one(session: Session) -> None:
    tell(session, "ann", "a", "b", now=january_at("10:00"))

    first = lease_parcels(session, january_at("10:00"))
    second = lease_parcels(session, january_at("10:05"))

    assert parcel_contents(first) == [("ann", ["a"]), ("ann", ["b"])]
    assert second == []


def test_what_a_dead_sender_had_goes_to_the_next_under_the_same_key(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (lost,) = lease_parcels(session, january_at("10:00"))

    (found,) = lease_parcels(session, january_at("10:00") + LEASE)

    assert (found.key, found.attempts, lost.attempts) == (lost.key, 2, 1)


def test_what_has_left_is_never_lent_again(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (parcel,) = lease_parcels(session, january_at("10:00"))

    mark_sent(session, parcel, now=january_at("10:01"), texts="shipped")
    session.commit()

    assert lease_parcels(session, january_at("10:00", 20)) == []
    (row,) = find_deliveries(session, LogFilter())
    assert (row.state, row.sent_at, row.texts, row.due_at) == (DeliveryState.SENT, january_at("10:01"), "shipped", None)


def test_a_slow_sender_that_got_through_is_believed_after_its_time_is_over(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (slow,) = lease_parcels(session, january_at("10:00"))
    (fast,) = lease_parcels(session, january_at("10:00") + LEASE)

    mark_sent(session, slow, now=january_at("10:11"))
    record_delivery_failure(session, fast, "refused", now=january_at("10:12"))
    session.commit()

    assert states(session) == ["sent"]


@pytest.mark.both_databases
def test_a_late_failure_does_not_disturb_who_has_the_parcel_now(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (slow,) = lease_parcels(session, january_at("10:00"))
    (fast,) = lease_parcels(session, january_at("10:00") + LEASE)

    record_delivery_failure(session, slow, "timeout", now=january_at("10:11"))
    session.commit()

    assert next_delivery_time(session, EMAIL) == fast.until


@pytest.mark.parametrize(
    "told", [january_at("21:00", 8), january_at("00:05", 9), january_at("11:00", 10), january_at("07:30", 11)]
)
def test_reminders_of_a_night_or_a_day_off_wait_for_the_next_working_morning(
    session: Session, told: dt.datetime
) -> None:
    save_preferences(session, "bob", NotificationPreferences(digest=False, quiet=None), now=january_at("09:00"))
    tell(session, "ann", "a", "b", now=told)
    tell(session, "bob", "a", "b", now=told)

    assert lease_parcels(session, told) == lease_parcels(session, january_at("08:00", 11)) == []
    assert sorted(parcel_contents(lease_parcels(session, january_at("08:32", 11)))) == [
        ("ann", ["a", "b"]),
        ("bob", ["a"]),
        ("bob", ["b"]),
    ]


def test_the_digest_of_a_morning_is_one_parcel_for_each_person(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("15:00", 6), urgent=False)
    tell(session, "ann", "b", "c", now=january_at("08:30"), urgent=False)
    tell(session, "bob", "a", now=january_at("08:30"), urgent=False)

    early = lease_parcels(session, january_at("08:31"))
    parcels = lease_parcels(session, january_at("08:32"), limit=1) + lease_parcels(session, january_at("08:32"))

    assert early == []
    assert parcel_contents(parcels) == [("ann", ["a", "b", "c"]), ("bob", ["a"])]
    assert parcels[0].digest


def test_there_is_one_digest_a_day_and_what_comes_later_waits_for_the_next(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("08:30"), urgent=False)
    mark_sent(session, lease_parcels(session, january_at("08:32"))[0], now=january_at("08:32"))
    tell(session, "ann", "b", now=january_at("09:00"), urgent=False)

    same_day = lease_parcels(session, january_at("09:02"))
    next_day = lease_parcels(session, january_at("08:32", 8))

    assert same_day == []
    assert parcel_contents(next_day) == [("ann", ["b"])]


def test_no_digest_leaves_on_a_day_off(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("15:00", 8), urgent=False)  # Friday

    saturday = lease_parcels(session, january_at("08:32", 9))
    monday = lease_parcels(session, january_at("08:32", 11))

    assert saturday == []
    assert parcel_contents(monday) == [("ann", ["a"])]


def test_what_an_outage_left_behind_does_not_leave_at_night(session: Session) -> None:
    tell(session, "ann", "late", now=january_at("18:00", 6))
    tell(session, "bob", "soon", now=january_at("08:30", 6), urgent=False)

    night = (
        lease_parcels(session, january_at("23:00", 6))
        + lease_parcels(session, january_at("02:00"))
        + lease_parcels(session, january_at("06:59"))
    )
    morning = lease_parcels(session, january_at("07:00")) + lease_parcels(session, january_at("08:32"))

    assert night == []
    assert sorted(parcel_contents(morning)) == [("ann", ["late"]), ("bob", ["soon"])]
    assert all(parcel.digest for parcel in morning)


def test_a_digest_waits_for_the_end_of_quiet_hours_that_reach_into_the_morning(session: Session) -> None:
    save_preferences(
        session,
        "ann",
        NotificationPreferences(quiet=QuietHours(dt.time(18, 0), dt.time(9, 30))),
        now=january_at("08:00"),
    )
    tell(session, "ann", "a", now=january_at("08:30"), urgent=False)

    assert lease_parcels(session, january_at("08:32")) == []
    assert parcel_contents(lease_parcels(session, january_at("09:30"))) == [("ann", ["a"])]


def test_the_digest_waits_for_offices_that_open_later(session: Session) -> None:
    late = Hours(
        area="TH", valid_from=dt.date(2027, 1, 1), opens=dt.time(9, 30), closes=dt.time(16, 30), due_at=dt.time(16, 30)
    )
    change_calendar(
        session, CalendarChange(hours=[late]), actor=ADMIN.id, note="เวลาราชการช่วงพิเศษ", now=january_at("12:00", 5)
    )
    tell(session, "ann", "a", now=january_at("08:00"), urgent=False)
    tell(session, "ann", "b", now=january_at("09:30"), urgent=False)

    assert lease_parcels(session, january_at("08:32")) == []
    assert parcel_contents(lease_parcels(session, january_at("09:32"))) == [("ann", ["a", "b"])]


def test_a_digest_that_failed_is_tried_again_as_it_was(session: Session) -> None:
    tell(session, "ann", "a", "b", now=january_at("08:30"), urgent=False)
    (parcel,) = lease_parcels(session, january_at("08:32"))
    record_delivery_failure(session, parcel, "mailbox_full", now=january_at("08:33"))
    session.commit()
    tell(session, "ann", "c", now=january_at("08:33"), urgent=False)

    (again,) = lease_parcels(session, january_at("08:34"))

    assert parcel_contents([again]) == [("ann", ["a", "b"])]
    assert again.key == parcel.key


def test_what_did_not_arrive_for_five_days_is_a_dead_letter(session: Session) -> None:
    save_preferences(session, "ann", NotificationPreferences(quiet=None), now=january_at("09:00"))
    tell(session, "ann", "a", now=january_at("10:00"))
    now = january_at("10:00")
    ends = []

    while not any(ends):
        (parcel,) = lease_parcels(session, now)
        ends.append(record_delivery_failure(session, parcel, "timeout", now=now))
        session.commit()
        now += DEFAULT_BACKOFF.after(parcel.attempts)

    assert MAX_RETRY_PERIOD < now - january_at("10:00") < MAX_RETRY_PERIOD + dt.timedelta(hours=8)
    assert lease_parcels(session, now + dt.timedelta(days=30)) == []
    assert count_abandoned_deliveries(session) == 1


def test_what_nobody_could_take_counts_as_no_attempt(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))

    release_parcels(session, lease_parcels(session, january_at("10:00")), at=january_at("10:05"))
    session.commit()

    assert lease_parcels(session, january_at("10:04")) == []
    assert [parcel.attempts for parcel in lease_parcels(session, january_at("10:05"))] == [1]


def test_what_nobody_wants_any_more_is_dropped(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (parcel,) = lease_parcels(session, january_at("10:00"))

    drop_parcel(session, parcel, "no_address")
    session.commit()

    assert states(session) == ["dropped"]
    assert count_abandoned_deliveries(session) == 0


def test_a_dead_letter_is_sent_once_more_under_another_key(session: Session) -> None:
    tell(session, "ann", "a", "b", now=january_at("08:30"), urgent=False)
    (parcel,) = lease_parcels(session, january_at("08:32"))
    record_delivery_failure(session, parcel, "refused", now=january_at("08:32"), final=True)
    session.commit()

    resend_delivery(session, parcel.id, actor=ADMIN, now=january_at("14:00"))
    session.commit()
    (again,) = lease_parcels(session, january_at("14:00"))

    assert parcel_contents([again]) == [("ann", ["a", "b"])]
    assert again.key != parcel.key
    assert states(session) == ["repeated", "repeated", "waiting", "waiting"]
    assert count_abandoned_deliveries(session) == 0


def test_what_is_on_its_way_or_unknown_is_not_sent_once_more(session: Session) -> None:
    tell(session, "ann", "a", now=january_at("10:00"))
    (row,) = find_deliveries(session, LogFilter())

    with pytest.raises(DeliveryStillQueued):
        resend_delivery(session, row.id, actor=ADMIN, now=january_at("10:00"))
    with pytest.raises(DeliveryNotFound):
        resend_delivery(session, row.id + 1, actor=ADMIN, now=january_at("10:00"))


def test_the_log_is_searched_page_by_page(session: Session) -> None:
    tell(session, "ann", "a", "b", now=january_at("10:00"))
    tell(session, "bob", "c", now=january_at("10:00"))
    mark_sent(session, lease_parcels(session, january_at("10:00"))[0], now=january_at("10:00"))
    session.commit()

    newest = find_deliveries(session, LogFilter(), limit=2)
    rest = find_deliveries(session, LogFilter(), before=newest[-1].id)

    assert [row.person_id for row in (*newest, *rest)] == ["bob", "ann", "ann"]
    assert len(find_deliveries(session, LogFilter(state=DeliveryState.SENT, channel=EMAIL, persons=["ann"]))) == 1
    assert find_deliveries(session, LogFilter(channel=Channel.LINE)) == []
    assert oldest_overdue_due_at(session, january_at("10:30")) == january_at("10:00")
    assert oldest_overdue_due_at(session, january_at("09:00")) is None


@pytest.mark.both_databases
def test_what_leaves_next_is_found_without_reading_what_has_left(session: Session) -> None:
    tell(session, "ann", *(str(number) for number in range(50)), now=january_at("10:00"))
    if session.connection().dialect.name == "postgresql":
        session.execute(text("SET LOCAL enable_seqscan = off"))
    explain = "EXPLAIN " if session.connection().dialect.name == "postgresql" else "EXPLAIN QUERY PLAN "

    def plan_of(condition: str) -> str:
        return str(session.execute(text(f"{explain}SELECT id FROM note_delivery WHERE {condition}")).all())

    assert "ix_note_delivery_due" in plan_of(
        "due_at IS NOT NULL AND state = 'waiting' AND channel = 'email' AND due_at <= '2027-01-01' ORDER BY due_at, id"
    )
    assert "ix_note_delivery_parcel" in plan_of("parcel = 1 AND due_at IS NOT NULL")
    assert "ix_note_delivery_person" in plan_of("person_id = 'ann' AND channel = 'email' AND digest")
    assert "ix_note_delivery_state" in plan_of("state = 'dead' ORDER BY id DESC")


def test_two_senders_at_once_wait_for_each_other_and_share(postgres_url: str) -> None:
    with open_office_database(postgres_url) as database, Session(database) as one, Session(database) as other:
        tell(one, "ann", "a", now=january_at("08:30"), urgent=False)
        tell(one, "bob", "a", "b", now=january_at("08:30"), urgent=False)

        first = lease_due_parcels(one, EMAIL, now=january_at("08:32"), limit=1)
        other.execute(text("SET LOCAL lock_timeout = '200ms'"))
        with pytest.raises(OperationalError, match="lock timeout"):
            lease_due_parcels(other, EMAIL, now=january_at("08:32"))
        one.commit()
        other.rollback()
        second = lease_parcels(other, january_at("08:32"))

    assert parcel_contents(first) == [("ann", ["a"])]
    assert parcel_contents(second) == [("bob", ["a", "b"])]

"""Notifications are deduplicated, counted while unread, listed newest first and marked only by their owner."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from saanphaen.engine import open_database
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import (
    Notice,
    list_notifications,
    mark_all_read,
    mark_read,
    notify,
    unread_count,
)
from saanphaen.workflows.notifications.models import Delivery, Mute
from saanphaen.workflows.organization.models import Person

NOW = dt.datetime(2026, 11, 25, 3, 0, tzinfo=dt.UTC)


@pytest.fixture
def session(database_url: str) -> Iterator[Session]:
    database = open_database(database_url)
    with Session(database) as opened:
        yield opened
        opened.rollback()
    database.dispose()


def tell(session: Session, person: str, *keys: str) -> list[str]:
    notices = [
        Notice(person_id=person, kind=MessageKind.DUE_SOON, key=key, facts={"name": f"ขั้นตอน {key}", "rung": -3})
        for key in keys
    ]
    return notify(session, notices, now=NOW)


def test_nobody_is_told_the_same_thing_twice(session: Session) -> None:
    first = tell(session, "ann", "a")
    again = tell(session, "ann", "a", "b")
    other = tell(session, "bob", "a")

    assert (first, again, other) == (["ann"], ["ann"], ["bob"])
    assert (unread_count(session, "ann"), unread_count(session, "bob")) == (2, 1)


def test_telling_nobody_anything_is_nothing(session: Session) -> None:
    assert notify(session, [], now=NOW) == []


@pytest.mark.both_databases
def test_a_whole_country_is_told_at_once(session: Session) -> None:
    people = [f"p{number}" for number in range(6_000)]
    notices = [Notice(person_id=person, kind=MessageKind.DUE_SOON, key="a", facts={}) for person in people]

    assert notify(session, notices, now=NOW) == people


def test_a_message_keeps_its_facts(session: Session) -> None:
    tell(session, "ann", "a")

    (message,) = list_notifications(session, "ann")

    assert (message.kind, message.created_at, message.read_at) == (MessageKind.DUE_SOON, NOW, None)
    assert message.facts == {"name": "ขั้นตอน a", "rung": -3}


def test_pages_go_from_the_newest_to_the_oldest(session: Session) -> None:
    tell(session, "bob", "0")
    for number in range(5):
        tell(session, "ann", str(number))

    first = list_notifications(session, "ann", limit=2)
    second = list_notifications(session, "ann", limit=2, before=first[-1].id)
    last = list_notifications(session, "ann", limit=2, before=second[-1].id)

    names = [str(message.facts["name"])[-1] for message in first + second + last]
    assert names == ["4", "3", "2", "1", "0"]
    assert list_notifications(session, "ann", limit=0) == first[:1]


def test_a_message_is_read_by_its_owner_once(session: Session) -> None:
    tell(session, "ann", "a", "b")
    newest, oldest = list_notifications(session, "ann")

    foreign = mark_read(session, "bob", oldest.id, now=NOW)
    first = mark_read(session, "ann", oldest.id, now=NOW)
    again = mark_read(session, "ann", oldest.id, now=NOW + dt.timedelta(days=1))

    assert (foreign, first, again) == (False, True, False)
    assert unread_count(session, "ann") == 1
    assert [message.id for message in list_notifications(session, "ann", unread=True)] == [newest.id]
    assert list_notifications(session, "ann")[-1].read_at == NOW


@pytest.mark.both_databases
def test_all_that_was_seen_is_marked_and_what_came_since_is_not(session: Session) -> None:
    tell(session, "ann", "a", "b")
    tell(session, "bob", "a")
    seen = list_notifications(session, "ann")[0].id
    tell(session, "ann", "c")

    marked = mark_all_read(session, "ann", now=NOW, upto=seen)

    assert marked == 2
    assert (unread_count(session, "ann"), unread_count(session, "bob")) == (1, 1)
    assert mark_all_read(session, "ann", now=NOW) == 1


@pytest.mark.both_databases
def test_counting_the_unread_does_not_read_the_read(session: Session) -> None:
    tell(session, "ann", *(str(number) for number in range(50)))
    plan = "EXPLAIN QUERY PLAN " if session.connection().dialect.name == "sqlite" else "EXPLAIN "
    if plan == "EXPLAIN ":
        session.execute(text("SET LOCAL enable_seqscan = off"))

    rows = session.execute(
        text(f"{plan}SELECT count(*) FROM note_notification WHERE person_id = 'ann' AND read_at IS NULL")
    )

    assert "ix_note_notification_unread" in " ".join(str(row) for row in rows)


def employ(session: Session, person: str, email: str | None = "ann@example.go.th", **left: object) -> None:
    session.add(Person(id=person, name="แอน", email=email, left_at=left.get("left_at")))
    session.flush()


def deliveries(session: Session) -> list[tuple[str, str, bool]]:
    session.flush()
    rows = session.execute(select(Delivery.person_id, Delivery.channel, Delivery.digest).order_by(Delivery.id))
    return [(row.person_id, row.channel, row.digest) for row in rows]


def test_a_delivery_is_written_with_its_message_and_once(session: Session) -> None:
    employ(session, "ann")
    employ(session, "bob", None)
    urgent = Notice(person_id="ann", kind=MessageKind.OVERDUE, key="late", facts={}, urgent=True)

    tell(session, "ann", "a")
    tell(session, "ann", "a")
    tell(session, "bob", "a")
    tell(session, "nobody", "a")
    notify(session, [urgent], now=NOW)

    assert deliveries(session) == [("ann", "email", True), ("ann", "email", False)]


def test_who_has_left_is_sent_nothing(session: Session) -> None:
    employ(session, "ann", left_at=NOW)

    tell(session, "ann", "a")

    assert deliveries(session) == []


def test_what_is_muted_stands_in_the_list_as_read_and_does_not_leave(session: Session) -> None:
    employ(session, "ann")
    for key, until in (("plan:1", dt.date(2026, 11, 25)), ("plan:2", dt.date(2026, 11, 24))):
        session.add(Mute(person_id="ann", business_key=key, reason="รอมติ", until=until, created_at=NOW))
    session.flush()
    notices = [
        Notice(person_id="ann", kind=MessageKind.OVERDUE, key=key, facts={"business_key": key}, urgent=True)
        for key in ("plan:1", "plan:2", "plan:3")
    ]

    notify(session, notices, now=NOW)

    assert len(deliveries(session)) == 2
    assert [message.facts["business_key"] for message in list_notifications(session, "ann") if message.read_at] == [
        "plan:1"
    ]

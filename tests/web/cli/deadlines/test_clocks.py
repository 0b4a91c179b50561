"""`saanphaen clocks explain`: a due date day by day."""

from __future__ import annotations

import datetime as dt
import json

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar import withdraw_holiday
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.install import open_engine
from tests.support.command import Command

SONGKRAN = ("clocks", "explain", "--start", "2026-04-08", "--unit", "working", "--area", "TH-52")


def test_a_due_date_is_explained_day_by_day(command: Command) -> None:
    answer = command(*SONGKRAN, "--days", "3")

    assert answer.exit_code == 0
    assert answer.stdout.startswith("2026-04-16 is day 3 ")
    assert "2026-04-13 วันสงกรานต์" in answer.stdout
    assert command(*SONGKRAN, "--days", "3", "--area", "th-52").stdout == answer.stdout


def test_days_may_be_counted_back(command: Command) -> None:
    told = json.loads(command(*SONGKRAN, "--days", "-5", "--json").stdout)

    assert dt.date.fromisoformat(told["due"]) < dt.date(2026, 4, 8)
    assert told["counted"] == 5


@pytest.mark.parametrize(
    ("options", "words"),
    [
        (("--days", "3", "--area", "XX-99"), "XX-99"),
        (("--days", "99999999"), "a hundred years"),
        (("--days", "many"), "many"),
        (("--days", "3", "--unit", "weeks"), "weeks"),
        (("--days", "3", "--start", "2027-02-30"), "2027-02-30"),
        (("--days", "3", "--start", "2569-04-08"), "write 2026-04-08"),
        (("--days", "3", "--start", "2568-02-29"), "Buddhist era"),
    ],
)
def test_what_cannot_be_counted_is_refused_in_a_sentence(
    command: Command, options: tuple[str, ...], words: str
) -> None:
    answer = command(*SONGKRAN, *options)

    assert (answer.exit_code, answer.stdout) == (2, "")
    assert words in answer.stderr
    assert "Traceback" not in answer.stderr


def test_months_end_before_the_corresponding_day(command: Command) -> None:
    told = json.loads(command(*SONGKRAN, "--start", "2023-01-30", "--days", "1", "--unit", "months", "--json").stdout)

    assert told == {"due": "2023-02-28", "counted": 29, "skipped": []}


def test_a_count_before_the_calendar_begins_says_so(command: Command) -> None:
    assert "Not certain" in command(*SONGKRAN, "--start", "2016-04-11", "--days", "3").stdout
    assert "Not certain" not in command(*SONGKRAN, "--days", "3").stdout


def test_the_calendar_of_the_installation_counts_where_there_is_one(prepared: Command) -> None:
    engine = open_engine(prepared.url)
    with engine.unit_of_work() as uow:
        day = uow.session.scalars(select(Holiday).where(Holiday.date == dt.date(2026, 4, 14))).first()
        assert day is not None
        withdraw_holiday(uow.session, day.id, actor="admin", note="ทดลอง", now=uow.now)
    engine.close()

    assert prepared(*SONGKRAN, "--days", "3").stdout.startswith("2026-04-14 is day 3 ")

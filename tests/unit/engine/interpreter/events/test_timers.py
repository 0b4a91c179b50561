"""Repeating intervals of ISO 8601: by a duration, with a start, with an end, or between two moments."""

from __future__ import annotations

import datetime as dt
import json
import re
from zoneinfo import ZoneInfo

import pytest

from saanphaen.engine.bpmn.model import Expression, Timer, TimerKind
from saanphaen.engine.interpreter.timers import Cycle, UnreadableTimer, resolve_timer
from saanphaen.engine.validation.timers import is_span
from tests.support.engine.bpmn import process
from tests.unit.engine.interpreter.driver import NOW, Driver

BANGKOK = ZoneInfo("Asia/Bangkok")
TIMER = Timer(TimerKind.CYCLE, Expression("", is_feel=False))
SPAN = Timer(TimerKind.DURATION, Expression("", is_feel=False))


def firings(text: str, *, until: object = None, most: int = 5, late: dt.timedelta = dt.timedelta()) -> list[str]:
    """Return when a repetition fires, each time that much late; at most so many."""
    cycle = resolve_timer(TIMER, text, NOW, BANGKOK, until)
    found = []
    while isinstance(cycle, Cycle) and len(found) < most:
        found.append(cycle.due(BANGKOK).strftime("%m-%d %H:%M"))
        cycle = cycle.following(cycle.due(BANGKOK) + late, BANGKOK)
    return found


@pytest.mark.parametrize(
    ("text", "due"),
    [
        ("R3/PT1H", ["01-31 10:00", "01-31 11:00", "01-31 12:00"]),
        ("R2/2026-02-01T00:00Z/P1D", ["02-01 00:00", "02-02 00:00"]),
        ("R3/2026-02-01T00:00Z/2026-02-01T06:00Z", ["02-01 00:00", "02-01 06:00", "02-01 12:00"]),
        ("R/2026-02-01T07:00:00.5+07:00/2026-02-03T07:00+07:00", ["02-01 00:00", "02-03 00:00", "02-04 23:59"]),
        ("R3/2026-02-01T07:00:00+07:00[Asia/Bangkok]/P1D", ["02-01 00:00", "02-02 00:00", "02-03 00:00"]),
        ("R3/P1D/2026-02-10T00:00Z", ["02-08 00:00", "02-09 00:00", "02-10 00:00"]),
        ("R9/P1D/2026-02-02T12:00Z", ["01-31 12:00", "02-01 12:00", "02-02 12:00"]),
        ("R/P1D/2026-02-02T09:00Z", ["02-01 09:00", "02-02 09:00"]),
        ("R/P1M/2026-05-31T00:00+07:00", ["02-27 17:00", "03-30 17:00", "04-29 17:00", "05-30 17:00"]),
        ("R3/2026-02-01T07:00+07:00/10:30", ["02-01 00:00", "02-01 03:30", "02-01 07:00"]),
        ("R2/2026-02-01/03", ["01-31 17:00", "02-02 17:00"]),
        ("R2/2026-02-01T00:00Z/2026-02-01T06:00", ["02-01 00:00", "02-01 06:00"]),
        ("R2/2026-02-01/P1D", ["01-31 17:00", "02-01 17:00"]),
        ("R/PT1H/2026-01-30T00:00Z", ["01-30 00:00"]),
        ("R2/PT1H/2026-01-30T00:00Z", ["01-30 00:00"]),
    ],
)
def test_when_a_repetition_fires(text: str, due: list[str]) -> None:
    assert firings(text)[: len(due)] == due
    assert len(firings(text)) == len(due) or text.startswith("R/2026")


@pytest.mark.parametrize(
    ("text", "end"),
    [
        ("2027-03-01T13:30/15:30", "2027-03-01T15:30"),
        ("2027-03-01T13:30/T15:30", "2027-03-01T15:30"),
        ("2027-03-01T13:30/45", "2027-03-01T13:45"),
        ("2027-03-01T13/15", "2027-03-01T15:00"),
        ("2027-03-01T13:30/24:00", "2027-03-02T00:00"),
        ("2027-03-01T13:30/04T09:00", "2027-03-04T09:00"),
        ("2027-03-01T13:30/04-02T09:00", "2027-04-02T09:00"),
        ("2027-03-01T13:30:00/15:30", "2027-03-01T15:30"),
        ("2027-03-01T13:30:15.5/45.5", "2027-03-01T13:30:45.500"),
        ("2027-03-01T13:30Z/15:30", "2027-03-01T15:30Z"),
        ("2027-03-01T13:30+09:00[Asia/Tokyo]/02T15:30", "2027-03-02T15:30+09:00"),
        ("2027-03-01T13:30Z/15:30+01:00", "2027-03-01T14:30Z"),
        ("2027-03-01T13:30Z/2027-03-02", "2027-03-02T00:00Z"),
        ("20270301T1330Z/1530", "2027-03-01T15:30Z"),
        ("20270301/0402", "2027-04-02"),
        ("2027-03-01/05", "2027-03-05"),
        ("2027-W09-1/W10-2", "2027-03-09"),
        ("2027-W09-1/5", "2027-03-05"),
        ("2027-03-01T13:30/PT2H", "2027-03-01T15:30"),
        ("PT2H/2027-03-01T13:30", "2027-03-01T13:30"),
    ],
)
def test_an_interval_is_over_at_its_end_which_leaves_out_what_its_start_says(text: str, end: str) -> None:
    expected = dt.datetime.fromisoformat(end)
    assert resolve_timer(SPAN, text, NOW, BANGKOK) == expected.replace(tzinfo=expected.tzinfo or BANGKOK)
    assert is_span(text)


@pytest.mark.parametrize(
    "text",
    [
        "2027-03-01T13:10:00/15:30",  # half past three, or 13:15:30
        "2027-03-01T13:30/5",
        "2027-03-01T01:00/04-05",
        "2027-03-01/2028",
        "2027-03-01/",
        "/2027-03-01",
        "2027-02-01/30",
        "2027-03-01T15:30/13:30",
        "2027-03-01/04/05",
        "PT1H/PT1H",
        "9999-12-31T12:00/24:00",
        "/",
    ],
)
def test_an_interval_whose_end_is_none_or_could_be_several(text: str) -> None:
    assert not is_span(text)
    with pytest.raises(UnreadableTimer):
        resolve_timer(SPAN, text, NOW, BANGKOK)


def test_an_end_that_is_said_beside_it_ends_any_repetition() -> None:
    assert firings("R/PT1H", until="2026-01-31T11:30:00Z") == ["01-31 10:00", "01-31 11:00"]
    assert firings("R5/PT1H", until=dt.datetime(2026, 1, 31, 18, tzinfo=BANGKOK)) == ["01-31 10:00", "01-31 11:00"]
    assert firings("0 0 9 * * *", until="2026-02-02T09:00:00+07:00") == ["02-01 02:00", "02-02 02:00"]
    assert len(firings("R/PT1H", until="")) == 5


def test_what_was_missed_before_an_end_comes_once_unless_it_is_counted() -> None:
    assert firings("R/PT1H/2026-01-31T15:00:00Z", late=dt.timedelta(hours=3)) == ["01-31 10:00", "01-31 14:00"]
    assert len(firings("R6/PT1H/2026-01-31T15:00:00Z", late=dt.timedelta(hours=3))) == 5


@pytest.mark.parametrize(
    "text",
    [
        "R/2026-02-01T00:00Z/2026-02-01T00:00Z",
        "R/2026-02-02T00:00Z/2026-02-01T00:00Z",
        "R/P1D/P1D",
        "R/PT0S/2026-02-01T00:00Z",
        "R/P1D/soon",
        "R",
        "R/",
        "R/P1D/2026-02-01T00:00Z/P1D",
        "R0/P1D/2026-02-01T00:00Z",
        "R/PT1H/10000-01-01T00:00Z",
    ],
)
def test_what_is_no_repetition(text: str) -> None:
    with pytest.raises(UnreadableTimer):
        resolve_timer(TIMER, text, NOW, BANGKOK)


@pytest.mark.parametrize(
    "text",
    [
        "R3/2027-03-27T09:00:00+01:00[Europe/Berlin]/P1D",
        "R3/2027-03-27T09:00:00[Europe/Berlin]/P1D",
        "R3/2027-03-27T09:00:00@Europe/Berlin/P1D",
        "R3/P1D/2027-03-29T09:00:00+02:00[Europe/Berlin]",
    ],
)
def test_days_are_those_of_the_zone_that_is_named_however_they_are_stored(text: str) -> None:
    builder = process("p").start().user_task("host").end().boundary("host", "b", interrupting=False, cycle="= often")
    run = Driver(builder.end("aside"), {"often": text})
    due = []
    for _ in range(3):
        due.append(run.wait("b").due_at)
        run.now = due[-1]
        run.fire("b")

    assert [at.astimezone(ZoneInfo("Europe/Berlin")).strftime("%d %H:%M") for at in due] == [
        "27 09:00",
        "28 09:00",
        "29 09:00",
    ]


def test_earlier_versions_read_a_timer_with_a_zone_as_one_without() -> None:
    builder = process("p").start().user_task("host").end().boundary("host", "b", interrupting=False, cycle="= often")
    run = Driver(builder.end("aside"), {"often": "R3/2027-03-27T09:00:00+01:00[Europe/Berlin]/P1D"})

    (cycle,) = re.findall(rb'"c":(\[.*?\])', run.ways[1].parts[""])
    assert json.loads(cycle) == ["2027-03-27T08:00:00+00:00", "P1D", 0, 2, 0]


def test_a_zone_that_there_is_not_is_told() -> None:
    with pytest.raises(UnreadableTimer, match="Nowhere"):
        resolve_timer(TIMER, "R3/2027-03-27T09:00:00+01:00[Nowhere]/P1D", NOW, BANGKOK)


def test_a_reminder_goes_on_until_its_end_however_it_is_stored() -> None:
    builder = process("p").start().user_task("host").end().boundary("host", "b", interrupting=False, cycle="= often")
    run = Driver(builder.end("aside"), {"often": "R/PT1H/2026-01-31T11:00:00Z"})
    for hour in (10, 11):
        assert run.wait("b").due_at == NOW.replace(hour=hour)
        run.now = NOW.replace(hour=hour)
        run.fire("b")

    assert run.waits == ["host"]
    assert run.visited.count("aside") == 2

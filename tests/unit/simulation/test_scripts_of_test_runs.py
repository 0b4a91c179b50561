"""A test run's script is stored without loss, and is truncated when the user steps back."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

from saanphaen.workflows.simulation.test_runs.script import (
    AdvanceClock,
    AdvanceToLastDay,
    MessageMove,
    Script,
    TaskAnswer,
    read_script,
    serialize_script,
)

BEGINS = dt.datetime(2026, 4, 10, 1, 30, tzinfo=dt.UTC)
SCRIPT = Script(
    begins=BEGINS,
    variables={"unit": "TH-52", "$odd": 1, "meeting": dt.date(2026, 5, 1)},
    moves=(
        TaskAnswer(element_id="draft", values={"budget": Decimal("1.50"), "rows": [{"name": "ก"}]}, outcome="approve"),
        MessageMove(name="answered", key="TH-52", values={"review": {"final": True}}),
        AdvanceClock(until=BEGINS + dt.timedelta(days=3)),
        AdvanceToLastDay(element_id="draft", place=1),
        TaskAnswer(element_id="draft", place=2),
    ),
)


def test_a_stored_script_is_the_same_script() -> None:
    found = read_script(serialize_script(SCRIPT))

    assert found == SCRIPT
    assert repr(found) == repr(SCRIPT), "1.50 is not 1.5, and a date is no text"
    assert serialize_script(found) == serialize_script(SCRIPT)


def test_whoever_goes_back_keeps_the_moves_before() -> None:
    assert SCRIPT.truncated(2).moves == SCRIPT.moves[:2]
    assert SCRIPT.truncated(-1).moves == ()
    assert SCRIPT.truncated(2).with_moves(*SCRIPT.moves[2:]) == SCRIPT

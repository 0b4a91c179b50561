"""The outcomes of two test runs are compared by path, due dates and end state."""

from __future__ import annotations

import dataclasses
import datetime as dt

import pytest

from saanphaen.workflows.simulation.test_runs.outcomes import (
    DifferenceKind,
    DraftTestOutcome,
    OutcomeDifference,
    TaskDueDate,
    differences,
    read_outcome,
    serialize_outcome,
)


def april(day: int) -> dt.date:
    return dt.date(2026, 4, day)


WAY = (("start", ""), ("draft", "ยกร่าง"), ("which", ""), ("sign", "ลงนาม"), ("end", ""))
BEFORE = DraftTestOutcome(
    path=WAY, dues=(TaskDueDate("draft", "ยกร่าง", april(22)), TaskDueDate("sign", "ลงนาม", None)), ended=april(23)
)


def changed(**values: object) -> list[OutcomeDifference]:
    return differences(BEFORE, dataclasses.replace(BEFORE, **values))


def test_the_same_outcome_differs_in_nothing_also_after_it_was_stored() -> None:
    assert differences(BEFORE, read_outcome(serialize_outcome(BEFORE))) == []


@pytest.mark.parametrize(
    ("values", "found"),
    [
        ({"path": (*WAY[:3], ("end", ""))}, OutcomeDifference(DifferenceKind.LEFT_OUT, "ลงนาม")),
        ({"path": (*WAY[:4], ("publish", "เผยแพร่"), WAY[4])}, OutcomeDifference(DifferenceKind.REACHED, "เผยแพร่")),
        ({"path": (*WAY[:2], ("other", ""), *WAY[3:])}, OutcomeDifference(DifferenceKind.OTHER_WAY)),
        ({"path": (WAY[0], WAY[3], WAY[2], WAY[1], WAY[4])}, OutcomeDifference(DifferenceKind.OTHER_WAY)),
        (
            {"dues": (TaskDueDate("draft", "ยกร่างแผน", april(24)), BEFORE.dues[1])},
            OutcomeDifference(DifferenceKind.DUE, "ยกร่างแผน", april(22), april(24)),
        ),
        ({"ended": april(30)}, OutcomeDifference(DifferenceKind.END_MOVED, before=april(23), after=april(30))),
        ({"ended": None}, OutcomeDifference(DifferenceKind.ENDS_NOT, before=april(23))),
        ({"undone": 2}, OutcomeDifference(DifferenceKind.UNDONE, count=2)),
    ],
)
def test_each_difference_is_told_once(values: dict[str, object], found: OutcomeDifference) -> None:
    assert changed(**values) == [found]


def test_a_name_alone_is_no_other_outcome() -> None:
    renamed = tuple((element, f"{name} ใหม่" if name else "") for element, name in WAY)

    assert changed(path=renamed) == []


def test_a_step_that_comes_twice_is_compared_time_by_time() -> None:
    twice = dataclasses.replace(
        BEFORE, dues=(TaskDueDate("draft", "ยกร่าง", april(1)), TaskDueDate("draft", "ยกร่าง", april(8)))
    )
    later = dataclasses.replace(twice, dues=(twice.dues[0], TaskDueDate("draft", "ยกร่าง", april(9))))

    assert differences(twice, later) == [OutcomeDifference(DifferenceKind.DUE, "ยกร่าง", april(8), april(9))]

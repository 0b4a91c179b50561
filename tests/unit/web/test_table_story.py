"""Tables tell what their rules do not show, and numbers are read as people type them."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

import pytest
from flask import Flask
from flask_babel import Babel

from engine import Grid, GridColumn, GridRule
from web.processes.cells import NUMBER, written_cell
from web.processes.known_values import KnownValue
from web.processes.table_story import otherwise_of, remarks_on

KNOWN = {
    "days": KnownValue("days", "Days", "number", limits=(Decimal(0), Decimal(90))),
    "result": KnownValue("result", "Result", "choice", (("yes", "Yes"), ("no", "No"))),
}
COLUMNS = (GridColumn("d", text="days", type="number"), GridColumn("r", text="result", type="string"))


@pytest.fixture(autouse=True)
def _in_english() -> Iterator[None]:
    app = Flask(__name__)
    Babel(app)
    with app.test_request_context():
        yield


def table(*rows: tuple[str, str], policy: str = "FIRST", otherwise: str = "") -> Grid:
    rules = tuple(GridRule(str(number), row, ("1",)) for number, row in enumerate(rows, start=1))
    return Grid("t", "t", policy, "", COLUMNS, (GridColumn("o", "Term", type="number", otherwise=otherwise),), rules)


@pytest.mark.parametrize(
    ("grid", "expected"),
    [
        (table(("> 30", "-"), ("> 10", "-"), ("<= 10", '"no"'), ("-", "-")), []),
        (table(("> 10", "-"), ("> 30", '"no"')), [("2", "")]),
        (table(("< 5", "-"), ("[5..20]", '"yes"'), ("[5..20]", '"no"'), ("[1..9]", '"yes", "no"')), [("4", "")]),
        (table(("< 5", "-"), ("> 5", "-"), ("[1..9]", "-")), []),
        (table(("> limit", "-"), ("> 30", "-")), []),
        (table(("-", "-"), ("> limit", "-")), [("2", "")]),
        (table(("> 10", "-"), ("> 30", "-"), policy="COLLECT"), []),
        (table(("> 30", "-"), ("> 10", "-"), policy="UNIQUE"), [("1", "")]),
        (table(("-", '"yes", "maybe"')), [("1", "r")]),
        (table(("> 90", "-"), ("-", '"maybe"')), [("1", "d"), ("1", ""), ("2", "r"), ("2", "")]),
        (table(*((str(number), "-") for number in range(600))), [("", "")]),
    ],
)
def test_values_that_never_come_and_rules_that_are_never_reached(grid: Grid, expected: list[tuple[str, str]]) -> None:
    assert [(one.rule, one.column) for one in remarks_on(grid, KNOWN)] == expected


def test_the_result_when_no_rule_fits() -> None:
    said = [otherwise_of(grid) for grid in (table(otherwise="15"), table(), table(policy="COLLECT"))]

    assert said == ["15", "no result: the value stays empty", "an empty list"]


@pytest.mark.parametrize(
    ("typed", "written"),
    [("> ๓๐ วัน", "> 30"), ("๕วัน – 1๐ วัน", "[5..10]"), ("1 250", "1250"), ("2 เดือน", '"2 เดือน"'), ("7 5", '"7 5"')],
)
def test_a_number_in_a_cell_is_read_or_kept_for_the_check(typed: str, written: str) -> None:
    assert written_cell(typed, NUMBER, is_test=True, unit="วัน") == written

"""Decision table descriptions report unreachable rules and default results, and typed numbers are parsed."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.engine import Grid, GridColumn, GridRule
from saanphaen.web.processes.text.expressions.known_values import KnownValue
from saanphaen.web.processes.text.tables.analysis import analyse_table, describe_default_result
from saanphaen.web.processes.text.tables.cells import NUMBER, cell_to_feel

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
        (table(("> 30", "-"), ("> 10", "-"), policy="UNIQUE"), []),
        (table(("-", '"yes", "maybe"')), [("1", "r")]),
        (table(("> 90", "-"), ("-", '"maybe"')), [("1", "d"), ("1", ""), ("2", "r"), ("2", "")]),
        (table(*((str(number), "-") for number in range(600))), [("", "")]),
    ],
)
def test_values_that_never_come_and_rules_that_are_never_reached(grid: Grid, expected: list[tuple[str, str]]) -> None:
    assert [
        (one.rule, one.column) for one in analyse_table(grid, KNOWN) if "rule matches" not in one.message
    ] == expected


def amounts(*cells: str, label: str = "วงเงิน", kind: str = "number", otherwise: str = "") -> Grid:
    rules = tuple(GridRule(str(number), (cell,), ("1",)) for number, cell in enumerate(cells))
    looked_at, result = GridColumn("a", label, "amount", kind), GridColumn("o", otherwise=otherwise)
    return Grid("t", "t", "FIRST", "", (looked_at,), (result,), rules)


@pytest.mark.parametrize(
    ("grid", "gaps"),
    [
        (amounts("<= 500000", "> 500000"), []),
        (amounts("[0..500000]", "> 500000"), []),
        (amounts("< 500000", "> 500000"), ["“วงเงิน” 500,000"]),
        (amounts("<= 500000", ">= 500001"), ["“วงเงิน” is more than 500,000 and is less than 500,001"]),
        (amounts("<= 30", ">= 31", label="จำนวนวัน"), []),
        (amounts("<= 30", ">= 32", label="จำนวนวัน"), ["“จำนวนวัน” is more than 30 and is less than 32"]),
        (amounts("[1..5]", "(7..9]"), ["“วงเงิน” is less than 1 or is more than 5 and is at most 7 or is more than 9"]),
        (amounts("[1..5]", "(7..9]", otherwise="0"), ["“วงเงิน” is more than 5 and is at most 7"]),
        (amounts("> 5", otherwise="0"), []),
        (amounts("> 5", "< limit"), []),
        (amounts('< date("2027-10-01")', '>= date("2027-10-01")', kind="date"), []),
        (amounts("true", kind="boolean"), ["“วงเงิน” no"]),
        (table(("<= 10", "-"), ("> 10", '"yes"')), ["“Days” is more than 10 · “Result” No"]),
        (table(("<= 10", "-"), policy="COLLECT"), []),
    ],
)
def test_what_no_rule_fits_is_told(grid: Grid, gaps: list[str]) -> None:
    assert [one.message.removeprefix("No rule matches this case: ") for one in analyse_table(grid, KNOWN)] == gaps


def test_the_result_when_no_rule_fits() -> None:
    said = [describe_default_result(grid) for grid in (table(otherwise="15"), table(), table(policy="COLLECT"))]

    assert said == ["15", "no result: the value stays empty", "an empty list"]


@pytest.mark.parametrize(
    ("typed", "written"),
    [("> ๓๐ วัน", "> 30"), ("๕วัน – 1๐ วัน", "[5..10]"), ("1 250", "1250"), ("2 เดือน", '"2 เดือน"'), ("7 5", '"7 5"')],
)
def test_a_number_in_a_cell_is_read_or_kept_for_the_check(typed: str, written: str) -> None:
    assert cell_to_feel(typed, NUMBER, is_test=True, unit="วัน") == written

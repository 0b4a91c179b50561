"""A DMN expression's value is converted to its declared type, or becomes null with a warning."""

from __future__ import annotations

import datetime as dt

import pytest

from tests.unit.engine.decisions.models import ask, decision, escape, literal, read, table

NUMBERS = "list&lt;number>"


def typed(text: str, kind: str) -> str:
    return f'<literalExpression typeRef="{kind}"><text>{escape(text)}</text></literalExpression>'


def collecting(kind: str, more: str = "") -> str:
    return table(["1"], ["out"], [["-", "7"]], policy="COLLECT", attributes=f'typeRef="{kind}" {more}')


@pytest.mark.parametrize(
    ("logic", "value"),
    [
        (typed("[1]", "number"), 1),
        (typed("1", NUMBERS), [1]),
        (typed('@"2026-01-05"', "date and time"), dt.datetime(2026, 1, 5, tzinfo=dt.UTC)),
        (typed("null", "number"), None),
        (typed("1", "a type that nobody knows"), 1),
        (f'<list typeRef="number">{literal("1")}</list>', 1),
        (f"<list>{typed('[1]', 'number')}</list>", [1]),
        (
            f'<for iteratorVariable="n"><in typeRef="{NUMBERS}">{literal("2")}</in><return>{literal("n")}</return></for>',
            [2],
        ),
        (collecting(NUMBERS), [7]),
        (collecting("number"), [7]),
        (collecting("number", 'aggregation="SUM"'), 7),
    ],
)
def test_a_value_is_converted_to_the_declared_type(logic: str, value: object) -> None:
    outcome = ask(read(decision("d", logic)), "d")

    assert (outcome.value, list(outcome.failures)) == (value, [])


@pytest.mark.parametrize(
    ("logic", "value"),
    [
        (typed('"1"', "number"), None),
        (typed("[1, 2]", "number"), None),
        (f'<list typeRef="{NUMBERS}">{literal("true")}</list>', None),
        (f'<context><contextEntry><variable name="a"/>{typed("1", "string")}</contextEntry></context>', {"a": None}),
        (
            f'<context><contextEntry><variable name="a" typeRef="date"/>{literal("1")}</contextEntry></context>',
            {"a": None},
        ),
        (collecting("string"), None),
    ],
)
def test_a_value_of_another_type_is_null_and_told(logic: str, value: object) -> None:
    outcome = ask(read(decision("d", logic)), "d")

    assert (outcome.value, [failure.code for failure in outcome.failures]) == (value, ["result_type"])

"""Validation reports a case that a gateway's conditions do not cover, without false positives."""

from __future__ import annotations

import datetime as dt
import json
from html import escape
from itertools import product
from random import Random

import pytest
from hypothesis import given, note, settings
from hypothesis import strategies as st

from saanphaen.engine.feel import compile_expression
from saanphaen.engine.validation import validate
from saanphaen.engine.validation.condition_cases import find_missed_case
from saanphaen.engine.validation.validator import GateResult
from tests.support.engine.bpmn import process
from tests.support.engine.bpmn_xml import bpmn_file, flow, line

NOW = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
TASKS = '<bpmn:startEvent id="s"/><bpmn:exclusiveGateway id="x"/><bpmn:task id="a"/><bpmn:task id="b"/><bpmn:endEvent id="e"/>'


def told(*conditions: str) -> list[tuple[str, str]]:
    first, second = (escape(each) for each in conditions)
    split = flow("x", "a", first) + flow("x", "b", second) + line("s", "x") + line("a", "e") + line("b", "e")
    problems = validate({"a.bpmn": bpmn_file(TASKS + split)}).problems
    return [(one.rule, one.facts.get("case", "")) for one in problems if one.rule.endswith("_missing")]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("=ok", "=not(ok)"),
        ("=not(a > 1)", "=a > 1"),
        ("=x > 5", "=x <= 5"),
        ('=kind = "a"', '=kind != "a"'),
        ("=done = true", "=done = false"),
        ("${ok}", "${!ok}"),
        ("=a > 1 and b", "=a <= 1 or not(b)"),
        ("=x in [1..5]", "=x < 1 or x > 5"),
        ("=x in (< 3, 3, > 7)", "=x between 4 and 7"),
        ("=a < b", "=a >= b"),
        ("=a < b or b < c", "=a >= b and b >= c"),
        ("=plan.sum > 0.5", "=plan.sum <= 0.5"),
        ('=due < date("2027-01-01")', '=due >= @"2027-01-01"'),
        ("=count(x) > 5", "=count(x) <= 5"),
        ("=a + b > 5", "=not(a + b > 5)"),
        ("=days <= 5", "=days >= 6"),
        ("=x = null", "=x != null"),
        ("=if a then b else c", "=if a then not(b) else not(c)"),
    ],
)
def test_conditions_that_cover_all_are_no_concern(first: str, second: str):
    assert told(first, second) == []


@pytest.mark.parametrize(
    ("first", "second", "case"),
    [
        ("=x > 5", "=x < 5", "x = 5"),
        ("=a", "=b", "a = false, b = false"),
        ("=a > 1 and b", "=a <= 1 and b", "b = false"),
        ("=plan.sum > 0.5", "=plan.sum < 0.5", "plan.sum = 0.5"),
        ("=a > b", "=b > a", "a = 0, b = 0"),
        ("=x in [1..5]", "=x > 6", "x = 6"),
        ('=due < @"2027-01-01"', '=due > @"2027-01-01"', 'due = @"2027-01-01"'),
        ("=x = null", "=x > 0", "x = 0"),
        ("=x > 1 and x < 1", "=x > 2 and x < 2", "x = 1"),
        ('=kind = "a"', '=kind = "b"', 'kind = "something else"'),
    ],
)
def test_a_case_that_is_missed_is_told(first: str, second: str, case: str):
    assert told(first, second) == [("case_missing", case)]


@pytest.mark.parametrize(
    ("first", "second"),
    [("=count(x) > 5", "=count(x) < 5"), ("=odd(x)", "=even(x)"), ('=kind < "m"', '=kind > "m"'), ("=x > 5", "=x")],
)
def test_what_cannot_be_told_is_said_to_be_possible(first: str, second: str):
    assert told(first, second) == [("default_missing", "")]


def asked(field: dict[str, object], *, outputs: dict[str, str] | None = None, reads: str = "kind") -> GateResult:
    builder = process("p").start().user_task("ask", form="f", outputs=outputs).exclusive("x")
    builder.flow_if(f'= {reads} = "a"').end("e1").at("x").flow_if(f'= {reads} = "b"').end("e2")
    return validate({**builder.file(), "f.form": json.dumps({"id": "f", "components": [field]}).encode()})


CHOICE = {"type": "radio", "key": "kind", "values": [{"label": "A", "value": "a"}, {"label": "B", "value": "b"}]}
THIRD = {**CHOICE, "values": [*CHOICE["values"], {"label": "C", "value": "c"}]}


def test_what_people_can_choose_are_all_cases():
    assert not asked(CHOICE).problems
    assert not asked({"type": "group", "components": [CHOICE]}).problems
    assert not asked(CHOICE, outputs={"plan": "= {kind: kind}"}, reads="plan.kind").problems
    assert [one.facts["case"] for one in asked(THIRD).problems] == ['kind = "c"']
    assert [one.rule for one in asked({"type": "textfield", "key": "kind"}).problems] == ["case_missing"]


def test_what_is_also_made_otherwise_may_be_anything():
    builder = process("p").start().user_task("ask", form="f").script("make", "= word", "kind").exclusive("x")
    builder.flow_if('= kind = "a"').end("e1").at("x").flow_if('= kind = "b"').end("e2")
    files = {**builder.file(), "f.form": json.dumps({"id": "f", "components": [CHOICE]}).encode()}

    assert [one.rule for one in validate(files).problems] == ["case_missing"]


NUMBERS = ("x", "y")
GRID = {"x": range(-2, 6), "y": range(-2, 6), "kind": ("a", "b", "c"), "ok": (True, False)}


def _condition(random: Random, deep: int = 0) -> str:
    name, number, sign = random.choice(NUMBERS), random.randint(0, 3), random.choice(["<", "<=", ">", ">=", "=", "!="])
    plain = [
        f"{name} {sign} {number}",
        f"({name} between {max(0, number - 1)} and {min(3, number + 1)})",
        f"{name} in ({random.choice(['< 1', '[0..2)', '(1..3]'])}, {number})",
        f"x {sign} y",
        f'kind {random.choice(["=", "!="])} "{random.choice("ab")}"',
        "ok",
    ]
    if deep > 1 or random.random() < 0.4:
        return random.choice(plain)
    first, second = (_condition(random, deep + 1) for _ in range(2))
    return random.choice([f"({first} and {second})", f"({first} or {second})", f"not({first})"])


@settings(max_examples=300, deadline=None)
@given(st.randoms(use_true_random=True), st.integers(1, 4))
def test_the_verdict_is_that_of_trying_every_value(random: Random, count: int):
    conditions = [_condition(random) for _ in range(count)]
    note(f"{conditions}")
    compiled = [compile_expression(text) for text in conditions]

    def holds(case: dict[str, object]) -> bool:
        return any(each.evaluate(case, now=NOW, zone=dt.UTC) is True for each in compiled)

    verdict = find_missed_case(conditions, {})
    cases = [dict(zip(GRID, values, strict=True)) for values in product(*GRID.values())]
    assert verdict.covered == all(map(holds, cases))
    assert bool(verdict.missed) != verdict.covered
    if verdict.missed:
        told_case = compile_expression(verdict.missed.replace(", ", " and ").replace("something else", "c"))
        meant = [case for case in cases if told_case.evaluate(case, now=NOW, zone=dt.UTC)]
        assert not any(map(holds, meant))

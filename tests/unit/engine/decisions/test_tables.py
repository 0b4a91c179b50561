"""Decision tables: every hit policy, with one and several outputs, with and without a rule that matches."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal
from typing import Any

import pytest

from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.decisions import read_decisions
from tests.unit.engine.decisions.models import answer, ask, decision, dmn, read, rules_of, table

RULES = [["< 10", '"low"'], ["[5..20]", '"middle"'], ["> 15", '"high"'], ["> 100", '"high"']]
VALUES = 'band|"high","middle","low"'


@pytest.mark.parametrize(
    ("policy", "attributes", "x", "expected"),
    [
        ("UNIQUE", "", 3, "low"),
        ("UNIQUE", "", 7, None),  # two match
        ("UNIQUE", "", None, None),
        ("FIRST", "", 7, "low"),
        ("FIRST", "", None, None),
        ("ANY", "", 200, "high"),
        ("ANY", "", 7, None),  # they disagree
        ("PRIORITY", "", 7, "middle"),
        ("PRIORITY", "", 17, "high"),
        ("COLLECT", "", 7, ["low", "middle"]),
        ("COLLECT", "", None, []),
        ("RULE ORDER", "", 17, ["middle", "high"]),
        ("OUTPUT ORDER", "", 7, ["middle", "low"]),
        ("OUTPUT ORDER", "", None, []),
        ("COLLECT", 'aggregation="COUNT"', 7, 2),
        ("COLLECT", 'aggregation="COUNT"', None, 0),
        ("COLLECT", 'aggregation="MIN"', 7, "low"),
        ("COLLECT", 'aggregation="MAX"', 7, "middle"),
        ("COLLECT", 'aggregation="MAX"', None, None),
    ],
)
def test_a_hit_policy_says_what_comes_of_the_rules_that_match(
    policy: str, attributes: str, x: Any, expected: Any
) -> None:
    body = decision("d", table(["x"], [VALUES], RULES, policy=policy, attributes=attributes))

    assert answer(body, "d", {"x": x}) == expected


def test_a_sum_is_of_the_outputs_of_all_rules_that_match() -> None:
    rules = [["> 1", "1.5"], ["> 2", "2"], ["> 100", "1000"]]

    body = decision("d", table(["x"], ["points"], rules, policy="COLLECT", attributes='aggregation="SUM"'))

    assert answer(body, "d", {"x": 5}) == Decimal("3.5")


def test_several_outputs_are_a_context_and_the_first_output_decides_the_order() -> None:
    outputs = ['grade|"A","B"', "points|3,2,1"]
    rules = [["-", '"B"', "3"], ["-", '"A"', "1"], ["> 5", '"A"', "2"]]

    def ordered(policy: str) -> Any:
        return answer(decision("d", table(["x"], outputs, rules, policy=policy)), "d", {"x": 7})

    assert ordered("PRIORITY") == {"grade": "A", "points": 2}
    assert ordered("OUTPUT ORDER") == [
        {"grade": "A", "points": 2},
        {"grade": "A", "points": 1},
        {"grade": "B", "points": 3},
    ]


@pytest.mark.parametrize("policy", ["UNIQUE", "COLLECT", "RULE ORDER"])
def test_the_default_output_counts_where_no_rule_matches(policy: str) -> None:
    one = decision("d", table(["x"], ['band||"none"'], RULES, policy=policy))
    two = decision("d", table(["x"], ['band||"none"', "rest"], [["> 5", '"a"', "1"]], policy=policy))

    assert answer(one, "d", {"x": None}) == "none"
    assert answer(two, "d", {"x": 1}) == {"band": "none", "rest": None}


def test_an_empty_cell_matches_anything_and_a_cell_may_speak_of_other_names() -> None:
    body = decision("d", table(["x", "y"], ["r"], [["", "> x", '"more"'], ["-", "? <= x", '"not more"']]))

    assert answer(body, "d", {"x": 1, "y": 2}) == "more"
    assert answer(body, "d", {"x": 2, "y": 2}) == "not more"


def test_what_the_table_did_is_told_rule_by_rule() -> None:
    rule = (
        '<rule id="r2"><inputEntry><text>> 1</text></inputEntry><outputEntry><text>"b"</text></outputEntry>'
        "<annotationEntry><text>because</text></annotationEntry></rule>"
    )
    body = table(["x + 1"], ["r"], [["&lt; 0", '"a"']]).replace("</decisionTable>", f"{rule}</decisionTable>")

    outcome = ask(read(decision("d", body.replace("&amp;lt;", "&lt;"))), "d", {"x": 4})

    (told,) = outcome.tables
    assert (told.element_id, told.name, told.hit_policy) == ("table", "d", "UNIQUE")
    assert told.inputs == (("x + 1", 5),)
    assert [(rule.rule, rule.id, dict(rule.outputs), rule.annotations) for rule in told.matched] == [
        (2, "r2", {"r": "b"}, ("because",))
    ]
    assert told.result == outcome.value == "b"
    assert outcome.failures == ()


@pytest.mark.parametrize(
    ("body", "x", "code"),
    [
        (table(["x"], ["r"], RULES), 7, "hit_policy"),
        (table(["x"], ["r"], RULES, policy="ANY"), 7, "hit_policy"),
        (table(["x"], ['r|"a","b"'], [["-", '"c"']]), 7, "table_output"),
        (
            table(["x"], ["r"], RULES).replace("<inputExpression>", '<inputExpression typeRef="number">'),
            "a",
            "table_input",
        ),
        (
            table(["x"], ["r"], RULES).replace("</input>", "<inputValues><text>[0..5]</text></inputValues></input>"),
            7,
            "table_input",
        ),
    ],
)
def test_a_null_that_should_be_none_is_told_besides(body: str, x: Any, code: str) -> None:
    outcome = ask(read(decision("d", body)), "d", {"x": x})

    assert outcome.value is None
    assert [failure.code for failure in outcome.failures] == [code]


MIXED = [["-", "1"], ["-", ""], ["-", '"a"'], ["-", "2.5"]]  # a number, nothing, a text, a number


@pytest.mark.parametrize(
    ("rules", "aggregation", "expected"),
    [
        (MIXED, "COUNT", 4),
        (MIXED, "SUM", None),
        (MIXED[:2], "MIN", None),
        ([MIXED[0], MIXED[3]], "SUM", Decimal("3.5")),
        ([["-", 'duration("P1D")'], ["-", 'duration("PT12H")']], "SUM", dt.timedelta(hours=36)),
        ([["-", "[1]"], ["-", "2"]], "MAX", None),
    ],
)
def test_outputs_that_have_no_sum_or_extreme_are_told(rules: list[list[str]], aggregation: str, expected: Any) -> None:
    body = decision("d", table(["x"], ["r"], rules, policy="COLLECT", attributes=f'aggregation="{aggregation}"'))
    outcome = ask(read(body), "d", {"x": 1})

    assert outcome.value == expected
    assert [failure.code for failure in outcome.failures] == ([] if expected is not None else ["hit_policy"])


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        ("UNIQUE", None),
        ("ANY", None),
        ("FIRST", {"a": 1, "b": None}),
        ("PRIORITY", {"a": 2, "b": "x"}),
        ("COLLECT", [{"a": 1, "b": None}, {"a": None, "b": "x"}, {"a": 2, "b": "x"}]),
        ("RULE ORDER", [{"a": 1, "b": None}, {"a": None, "b": "x"}, {"a": 2, "b": "x"}]),
        ("OUTPUT ORDER", [{"a": 2, "b": "x"}, {"a": 1, "b": None}, {"a": None, "b": "x"}]),
    ],
)
def test_outputs_that_are_empty_are_null_and_come_last(policy: str, expected: Any) -> None:
    rules = [["-", "1", ""], ["-", "-", '"x"'], ["-", "2", '"x"']]
    body = decision("d", table(["x"], ["a|2,1,null", "b"], rules, policy=policy))

    assert answer(body, "d", {"x": 1}) == expected


def test_priorities_are_those_of_the_type_that_the_output_the_table_or_the_decision_has() -> None:
    grades = '<itemDefinition name="grade"><typeRef>string</typeRef><allowedValues><text>"A","B"</text></allowedValues></itemDefinition>'
    logic = table(["x"], ["r"], [["-", '"B"'], ["-", '"A"']], policy="PRIORITY")

    for typed in (logic.replace('name="r"', 'name="r" typeRef="grade"'), logic):
        assert answer(grades + decision("d", typed, type_="grade"), "d", {"x": 1}) == "A"


def test_a_table_without_rules_is_one_in_which_none_matches() -> None:
    assert answer(decision("d", table(["x"], ["r"], [])), "d", {"x": 1}) is None
    assert answer(decision("d", table(["x"], ["r"], [], policy="COLLECT")), "d", {"x": 1}) == []
    assert answer(decision("d", table([], ["r"], [["1"]])), "d") == 1


@pytest.mark.parametrize(
    ("body", "rule"),
    [
        (table(["x"], ["r"], RULES, policy="SOME"), "decision_hit_policy"),
        (
            table(["x"], ["a", "b"], [["-", "1", "2"]], policy="COLLECT", attributes='aggregation="SUM"'),
            "decision_hit_policy",
        ),
        (table(["x"], ["r"], RULES, policy="PRIORITY"), "decision_output_values"),
        (table(["x"], ["a", ""], [["-", "1", "2"]]), "decision_output_name"),
        (table(["x"], ["a"], [["-"]]), "decision_entries"),
        (table(["x"], ["a"], [["5 +", "1"]]), "decision_syntax"),
        (table([""], ["a"], [["-", "1"]]), "decision_expression"),
        (table(["x"], [], []), "decision_expression"),
    ],
)
def test_a_table_that_means_nothing_is_refused(body: str, rule: str) -> None:
    assert rules_of(decision("d", body)) == [rule]


def test_a_text_in_a_column_of_numbers_is_told_and_says_where() -> None:
    body = decision("d", table(["x"], ["r"], [['"many", 5', "1"], ["> 5", "2"]]))
    typed = body.replace("<inputExpression", '<inputExpression typeRef="number"')

    assert rules_of(body) == []
    assert rules_of(typed) == ["decision_cell"]


@pytest.mark.parametrize(
    ("kind", "cell", "found"),
    [
        ("number", '> "5"', ["decision_cell"]),
        ("number", "more than 1 million", ["decision_cell"]),
        ("number", "> limit", []),
        ("number", "true", ["decision_cell"]),
        ("number", "[10..5]", ["decision_cell"]),
        ("date", "< 2570", ["decision_cell"]),
        ("string", "> 5", ["decision_cell"]),
        ("number", "500,000", ["decision_cell_misread"]),
        ("number", "<= 1,500", ["decision_cell_misread"]),
        ("number", "5-10", ["decision_cell_misread"]),
        ("number", "100,200, [-5..-1], null", []),
        ("string", '"500,000"', []),
        ("date", '[date("2027-01-01")..date(now())]', []),
        ("date", '[date("2027-01-01")..date("2027-02-01")]', []),
    ],
)
def test_a_cell_must_suit_its_column(kind: str, cell: str, found: list[str]) -> None:
    body = decision("d", table(["x"], ["r"], [[cell, "1"]]))

    assert rules_of(body.replace("<inputExpression", f'<inputExpression typeRef="{kind}"')) == found


@pytest.mark.parametrize(
    ("inputs", "first", "second", "example"),
    [
        (["x"], ["[0..500000]"], ["[500000..5000000]"], "`x` = 500,000"),
        (["x"], ["[0..500000)"], ["[500000..5000000]"], None),
        (["x"], ["> 30"], ["< 31"], "`x` = 30.5"),
        (["x"], ["? > 5 and ? < 9"], ["not(6)"], "`x` = 5.5"),
        (["x"], ['<= date("2027-10-01")'], ['> date("2027-09-30")'], "`x` = 2027-10-01"),
        (["x"], ['< date("99999-12-31")'], ['> date("2027-09-30")'], "`x` = 2027-10-01"),
        (["x"], ['> @"99999-12-31"'], ['< date("2027-09-30")'], None),
        (["x"], ['"a", "b"'], ['not("a")'], '`x` = "b"'),
        (["x"], ["-"], ["null"], "`x` = null"),
        (["x"], ["-"], ["-"], "any values"),
        (["x"], ["> limit"], ["> 5"], None),
        (["x", "y"], ["> 5", "true"], ["> 7", "-"], "`x` = 8, `y` = true"),
        (["x", "y"], ["> 5", "true"], ["> 7", "false"], None),
        (["x", "x"], [">= 5", "-"], ["-", "< 5"], None),
        (["x > 5", "x <= 5"], ["true", "-"], ["-", "true"], None),
    ],
)
def test_overlapping_rules_are_reported_with_an_example(inputs, first, second, example) -> None:
    def examples(policy: str, second_result: str) -> list[str]:
        logic = table(inputs, ["r"], [[*first, "1"], [*second, second_result]], policy=policy)
        problems = read_decisions({"a.dmn": dmn(decision("d", logic))}, Limits()).problems
        return [problem.facts["example"] for problem in problems if problem.rule == "decision_overlap"]

    assert examples("UNIQUE", "1") == examples("ANY", "2") == ([example] if example else [])
    assert examples("ANY", "1") == examples("FIRST", "2") == []


@pytest.mark.parametrize(("second", "found"), [("< 31", []), ("< 32", ["decision_overlap"])])
def test_whole_numbers_do_not_overlap_in_a_fraction(second: str, found: list[str]) -> None:
    body = decision("d", table(["x"], ["r"], [["> 30", "1"], [second, "2"]]))

    assert rules_of(body.replace("<inputExpression", '<inputExpression typeRef="integer"')) == found


def test_a_name_with_a_space_that_a_column_reads_is_no_phrase() -> None:
    body = decision("d", table(["loan amount", "credit limit"], ["r"], [["< credit limit", "-", "1"]]))

    assert rules_of(body.replace("<inputExpression", '<inputExpression typeRef="number"')) == []


def test_an_input_that_nobody_gives_is_null_though_a_function_is_called_so() -> None:
    body = decision("d", table(["count", "date"], ["r"], [["null", "null", '"nothing"'], ["> 1", "-", '"many"']]))

    assert answer(body, "d") == "nothing"
    assert answer(body, "d", {"count": 2}) == "many"


@pytest.mark.parametrize(("attribute", "name"), [('c:inputVariable="x"', "x"), ("", "cellInput")])
def test_a_cell_calls_its_input_as_camunda_does(attribute: str, name: str) -> None:
    rules = [[f'{name} > 10 and string({name}) != "{name}"', '"high"'], [f"{name} <= 10", '"low"']]
    logic = table(["amount"], ["band"], rules).replace(
        "<input>", f'<input xmlns:c="http://camunda.org/schema/1.0/dmn" {attribute}>'
    )

    assert [answer(decision("d", logic), "d", {"amount": amount}) for amount in (20, 5)] == ["high", "low"]

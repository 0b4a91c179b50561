"""Validation names a wrong argument, name or output, and says what is allowed."""

from __future__ import annotations

import pytest

from tests.unit.engine.decisions.models import ask, decision, dmn, input_data, literal, needs, read, table

EXCEEDS = (
    '<businessKnowledgeModel id="_exceeds" name="exceeds"><variable name="exceeds"/><encapsulatedLogic>'
    f'<formalParameter name="amount"/><formalParameter name="ceiling"/>{literal("amount > ceiling")}'
    "</encapsulatedLogic></businessKnowledgeModel>"
)
CALL = "exceeds(amount, ceiling)"
LEVELS = '"committee", "regional"'


def model(logic):
    route = decision("route", logic, needs=needs("input:asked", "knowledge:exceeds"))
    return EXCEEDS + input_data("asked") + input_data("other") + route


def findings(*bodies):
    problems = read(*bodies).problems
    assert all(problem.severity == "warning" for problem in problems), problems
    return [
        (problem.rule.removeprefix("decision_"), problem.facts.get("text"), problem.facts["allowed"])
        for problem in problems
    ]


def invocation(*parameters):
    bindings = "".join(f'<binding><parameter name="{name}"/>{literal("1")}</binding>' for name in parameters)
    return f"<invocation>{literal('exceeds')}{bindings}</invocation>"


def context(**entries):
    parts = (f'<contextEntry><variable name="{name}"/>{logic}</contextEntry>' for name, logic in entries.items())
    return f"<context>{''.join(parts)}</context>"


@pytest.mark.parametrize(
    ("text", "finding"),
    [
        ("exceeds(amuont: asked, ceiling: 1)", ("unknown_argument", "amuont", CALL)),
        ("exceeds(amount: asked, ceiling: 1, floor: 0)", ("unknown_argument", "floor", CALL)),
        ("exceeds(amount: asked)", ("missing_argument", "ceiling", CALL)),
        ("exceeds(asked)", ("missing_argument", "ceiling", CALL)),
        ("exceeds(asked, 1, 2)", ("surplus_argument", "3", CALL)),
        ("exceeds(amount: 1, ceiling: 1, amount: 2)", ("surplus_argument", "3", CALL)),
        ("floor(m: asked)", ("unknown_argument", "m", "floor(n, [scale])")),
        ("abs()", ("missing_argument", "n", "abs(n)")),
        ("union(list: [1])", ("unknown_argument", "list", "union(…)")),
        ("{f: function(a) a, r: f(b: 1)}", ("unknown_argument", "b", "f(a)")),
        ("{tools: {f: function(a) a}, r: tools.f()}", ("missing_argument", "a", "f(a)")),
        ("[1][exceeds(item)]", ("missing_argument", "ceiling", CALL)),
        ("exceedz(asked, 1)", ("unknown_function", None, "exceeds")),
        ("askde > 1", ("undeclared_name", "askde", "asked, exceeds")),
        ("other > 1", ("unknown_name", "other", "asked, exceeds")),
        ("{total: 1}.totla", ("unknown_name", "totla", "total")),
    ],
)
def test_a_mistake_is_named_once_with_what_is_allowed(text, finding):
    assert findings(model(literal(text))) == [finding]


@pytest.mark.parametrize(
    "text",
    [
        "exceeds(ceiling: 1, amount: asked) and exceeds(asked, 1)",
        'substring("abc", 1) + substring(string: "abc", start position: 1, length: 1)',
        "max(1, 2, 3) + max(list: [1]) + date(2026, 1, 1).year",
        "{abs: function(a, b) a, r: abs(1, 2)}",
        "{r: abs(1), abs: function(a, b) a}",
        "{is_even: function(n) n = 0 or is_odd(n - 1), is_odd: function(n) n > 0 and is_even(n - 1)}",
        "(function(exceeds) exceeds(1))(abs)",
        "for x in [1], y in [x] return count(partial) + y",
        "some x in [1] satisfies x in (? > 0)",
        "asked[price > 1 and item.size > 1]",
        "is defined(anything)",
    ],
)
def test_a_correct_expression_has_no_finding(text):
    assert findings(model(literal(text))) == []


@pytest.mark.parametrize(
    ("logic", "place"),
    [
        (invocation("amuont", "ceiling"), "an invocation"),
        (context(first=invocation("amuont", "ceiling")), "an invocation"),
        (context(first=literal("exceeds(amuont: 1, ceiling: 1)")), "a literal expression"),
        (table(["exceeds(amuont: 1, ceiling: 1)"], ["who"], [["-", "1"]]), "an input of the table"),
        (table(["asked"], ["who"], [["-", "1"], ["exceeds(amuont: ?, ceiling: 1)", "1"]]), "rule 2"),
        (table(["asked"], ["who"], [["-", "exceeds(amuont: 1, ceiling: 1)"]]), "rule 1"),
    ],
)
def test_a_call_is_checked_wherever_it_stands(logic, place):
    (problem,) = read(model(logic)).problems

    assert (problem.facts["text"], problem.facts["place"], problem.facts["allowed"]) == ("amuont", place, CALL)


def test_a_file_with_a_wrong_call_is_evaluated_as_the_standard_says():
    files = read(model(literal('if exceeds(amuont: asked, ceiling: 1) then "committee" else "planner"')))

    assert ask(files, "route", {"asked": 9}).value == "planner"


def test_a_knowledge_model_sees_only_its_parameters():
    assert findings(EXCEEDS.replace("amount > ", "amuont > ").replace("amount &gt; ", "amuont &gt; ")) == [
        ("unknown_name", "amuont", "exceeds, amount, ceiling")
    ]


def test_a_model_without_input_data_may_read_any_variable():
    assert findings(decision("route", table(["budget"], ["who"], [["> limit", "1"]]))) == []


def test_an_imported_function_is_checked():
    imported = dmn(EXCEEDS, namespace="urn:tools")
    head = '<import name="tools" namespace="urn:tools" importType="https://www.omg.org/spec/DMN/20230324/MODEL/"/>'
    caller = decision("route", literal("tools.exceeds(1)"), needs=needs("knowledge:urn:tools#_exceeds"))

    assert findings(head + caller, imported) == [("missing_argument", "ceiling", CALL)]


@pytest.mark.parametrize(
    ("output", "cell", "place"),
    [
        (f"who|{LEVELS}", '"regoinal"', "rule 1"),
        (f"who|{LEVELS}", 'if x then "committee" else "regoinal"', "rule 1"),
        (f'who|{LEVELS}|"regoinal"', '"regional"', "a default output"),
    ],
)
def test_a_result_outside_the_allowed_values_is_named_with_its_rule(output, cell, place):
    (problem,) = read(decision("route", table(["x"], [output], [["-", cell]]))).problems

    assert problem.message == f"In {place}, the result `regoinal` is not an allowed value."
    assert problem.remedy == f"Use one of: {LEVELS}."


def test_allowed_values_may_be_a_range_or_come_from_a_type():
    ranged = table(["x"], ["score|[0..5]"], [["1", "5"], ["2", "-1"], ["3", "x"], ["4", "null"]])
    level = f"<typeRef>string</typeRef><allowedValues><text>{LEVELS}</text></allowedValues>"
    typed = decision("route", table(["x"], ["who"], [["-", '"regoinal"']]), type_="level")

    assert findings(decision("route", ranged)) == [("output_value", "-1", "[0..5]")]
    assert findings(f'<itemDefinition name="level">{level}</itemDefinition>{typed}') == [
        ("output_value", "regoinal", LEVELS)
    ]


def test_a_misspelt_output_column_is_named_by_its_type_and_by_its_reader():
    members = "".join(
        f'<itemComponent name="{name}"><typeRef>number</typeRef></itemComponent>' for name in ("low", "high")
    )
    limits = table(["x"], ["low", "hihg"], [["-", "1", "2"]])
    reader = decision("route", literal("limits.high"), needs=needs("decision:limits"))

    assert findings(
        f'<itemDefinition name="span">{members}</itemDefinition>' + decision("limits", limits, type_="span")
    ) == [("output_column", "hihg", "low, high")]
    assert findings(decision("limits", limits) + reader) == [("unknown_name", "high", "low, hihg")]

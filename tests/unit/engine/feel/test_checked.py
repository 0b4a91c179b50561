"""A checked evaluation gives FEEL's value, or a fault where an error affects that value."""

import datetime as dt

import pytest

from saanphaen.engine.bpmn.juel import to_feel
from saanphaen.engine.feel import compile_expression, compile_unary_tests
from saanphaen.engine.feel.checked.faults import faults_in
from saanphaen.engine.feel.environment import Evaluation

NOW = dt.datetime(2026, 1, 5, tzinfo=dt.UTC)
VARIABLES = {
    "amount": 900,
    "text": "900",
    "zero": 0,
    "blank": None,
    "yes": True,
    "order": {"amount": 5, "note": None},
    "items": [{"price": 7}, {"price": "9"}],
    "a-b": 3,
}


def checked(text, optional=()):
    evaluation = Evaluation(VARIABLES, NOW, dt.UTC, None)
    evaluation.optional = frozenset(optional)
    return compile_expression(text).evaluate_checked(evaluation)


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("amuont = 5", "the variable `amuont` does not exist"),
        ('amuont != "low"', "`amuont`"),
        ("count = 5", "the variable `count`"),
        ("order.amuont = 5", "the member `amuont` of `order.amuont`"),
        ('get value(order, "amuont") = 5', "`amuont`"),
        ("text.amount = 5", "`text` (string)"),
        ("if text > 5 then true else false", "`>` has no result for `text` (string)"),
        ("if blank then 1 else 2", "`blank` is null"),
        ("count(items[price > 8]) > 0", "`price` (string)"),
        ("count(items[prize = 8]) > 0", "`prize`"),
        ("count(blank[price > 8]) > 0", "`blank` is null"),
        ("count(text) > 3", "`text` (string)"),
        ("items[3].price = 1", "no item"),
        ("(some line in items satisfies line.price > 8) = true", "`line.price` (string)"),
        ("(every line in blank satisfies line > 8) = true", "`blank`"),
        ("(for line in items return line.price * 2) = [14]", "`*`"),
        ("not(amuont = 5)", "`amuont`"),
        ("(text = 900) = true", "`=` has no result for `text` (string)"),
        ("(yes and text > 5) != true", "`text`"),
        ("text in [900, 901]", "`text` (string)"),
        ('amuont in ("a", "b")', "`amuont`"),
        ("blank in [> 5]", "`blank` is null"),
        ("(blank between 1 and 5) = true", "`blank` is null"),
        ("amount in [1..limit]", "`limit`"),
        ('list contains(["900"], amount)', "`amount` (number)"),
        ("amount / zero = 5", "divides by `zero`"),
        ("blank + 1 = 5", "`blank` is null"),
        ("[text] != [900]", "`text`"),
        ("{amount: text} = {amount: 900}", "`text`"),
        ("9 in items.price", "`items.price`"),
        ("list contains(items.price, 9)", "`items.price`"),
        ("count(flatten(items.parts)) > 2", "`parts`"),
        ("from json(string(yes) + text).large = true", "`from json`"),
        ("amount in [1..blank]", "`blank` is null"),
        ("count(for n in 1..blank return n) > 1", "`blank`"),
        ("order.amount.total = 5", "`order.amount` (number)"),
        ("any([false, text > 5])", "`text`"),
        ("-text = 5", "`text`"),
        ('upper case(amount) = "A"', "`upper case` has no result for `amount` (number)"),
        ("sum(items.price) = 16", "`sum`"),
        ("sort(items, function(a, b) a.price < b.price) = items", "`<`"),
        ("{half: function(n: number) n / 2, result: half(text) = 1}.result", "`n` (string)"),
        ("{ratio: amount / zero}.ratio = 1", "`zero`"),
        ("get or else(if text > 5 then 1 else 0, 0)", "`text`"),
        ("(amuont = 5) = null", "`amuont`"),
        ("blank = null and amuont = 5", "`amuont`"),
        (to_feel("${text > 5 ? 'manager' : 'clerk'}"), "`text`"),
        (to_feel("${!amuont.equals('low')}"), "`amuont`"),
    ],
)
def test_an_error_that_affects_the_value_is_named(text, named):
    (_, fault), *_ = faults_in(checked(text))

    assert named in fault.reason


@pytest.mark.parametrize(
    "text",
    [
        "amuont = null",
        "null != order.amuont",
        "amuont != null and amuont > 5",
        "amuont > 5 or amuont = null",
        "is defined(amuont) and amuont > 5",
        "is defined(amuont.total)",
        "amuont instance of number",
        "amuont in (null, 5)",
        "get or else(amount / zero, 1)",
        "get or else(default: 1, value: amuont)",
        "get or else(amount, amuont)",
        "get or else(amuont between 1 and 5, false)",
        "get or else(upper case(amuont), 1)",
        "get or else(items[3].price, 1)",
        "{safe: function(n: number) if n = null then 0 else n, result: safe(amuont)}.result",
        to_feel("${empty amuont}"),
        to_feel("${not empty amount}"),
        'blank = "a"',
        "blank != true",
        'blank.outcome = "a"',
        'not(blank in ["a", "b"])',
        'list contains(["a"], blank)',
        'get value(order, "note")',
        "yes or amuont",
        "any([amuont = null, amuont > 5])",
        "all(amuont != null, amuont > 5)",
        "7 in items.price",
        'amount in ["none", 0]',
        "[amount, blank] = [1, 2]",
        'from json("null")',
        "text > 5 and zero = 1",
        "if yes then 1 else amuont / zero",
        "some line in items satisfies line.price > 5",
        "{ratio: amount / zero, other: 1}.other",
        "count([{note: amuont}])",
        "items[-1].price",
        "items[zero + 1].price",
        "a-b + amount",
        'date("2026-01-05").year',
        "for n in 1..3 return n + count(partial)",
    ],
)
def test_the_value_is_that_of_feel_where_no_error_affects_it(text):
    assert checked(text) == compile_expression(text).evaluate(VARIABLES, now=NOW, zone=dt.UTC)


def test_an_optional_name_is_empty_while_it_is_missing():
    assert checked('remark = "a" or order.remark = "a"', optional={"remark"}) is False
    assert "`remark` is null" in checked("remark > 5", optional={"remark"}).reason


def test_the_values_that_must_not_be_null_are_known_without_evaluating():
    expression = compile_expression('a = null or a > 1 or b.c + 1 = 2 or d = "x" or (if e then f else g) = 1')

    assert expression.needing_value == {"b.c", "e"}
    assert compile_unary_tests("> 5").needing_value == {"?"}
    assert compile_unary_tests("> 5, null").needing_value == compile_unary_tests('"a"').needing_value == set()

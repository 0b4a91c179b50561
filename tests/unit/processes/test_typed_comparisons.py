"""However a comparison is typed, the stored rule matches exactly the values that the page says it does."""

import datetime as dt
import operator
import re
from decimal import Decimal

from flask import Flask
from flask_babel import Babel
from hypothesis import given, settings
from hypothesis import strategies as st

from saanphaen.engine import GridColumn, compile_unary_tests
from saanphaen.web.processes.text.tables.cells import explain_cell, read_cell, show_cell

APP = Flask(__name__)
Babel(APP)
COLUMN = GridColumn("cost", "วงเงิน (บาท)", "amount", "number")
NOW = dt.datetime(2027, 1, 1, tzinfo=dt.UTC)
THAI_DIGITS = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")
SPELLINGS = {
    operator.eq: ["{}", "= {}", "={}", "== {}", "exactly {}", "is {}", "เท่ากับ {}"],
    operator.lt: ["< {}", "<{}", "less than {}", "Under {}", "below {}", "ต่ำกว่า{}", "น้อยกว่า {}", "ไม่ถึง {}"],
    operator.gt: ["> {}", "x > {}", "more than {}", "OVER {}", "is greater than {}", "เกิน {}", "มากกว่า{}"],
    operator.le: [
        *("<= {}", "=< {}", "≤{}", "at most {}", "up to {}", "no more than {}", "{} or less", "{} and under"),
        *("less than or equal to {}", "ไม่เกิน {}", "น้อยกว่าหรือเท่ากับ {}", "{} ลงมา"),
    ],
    operator.ge: [
        *(">= {}", "> = {}", "=> {}", "≥ {}", "at least {}", "not less than {}", "{} or more", "{}+", "from {}"),
        *("ไม่น้อยกว่า {}", "ตั้งแต่ {} ขึ้นไป", "{}ขึ้นไป", "มากกว่าหรือเท่ากับ {}"),
    ],
}
RANGES = ["{}–{}", "{} - {}", "{} to {}", "between {} and {}", "[{}..{}]", "ตั้งแต่ {} ถึง {}", "ระหว่าง {} และ {}"]
NEGATIONS = ["≠ {}", "!= {}", "<> {}", "not {}", "not equal to {}", "ไม่เท่ากับ {}", "ยกเว้น {}"]
WORDS = {"less than": operator.lt, "at most": operator.le, "more than": operator.gt, "at least": operator.ge}
AMOUNTS = st.integers(1, 4_000).map(lambda count: Decimal(count * 25_000))


def spelled(draw, amount):
    millions = f"{amount / 1_000_000:f}"
    forms = [f"{amount}", f"{amount:,}", f"{amount:,}.00", f"{amount:,} บาท", f"฿{amount:,}", f"{amount:,} baht"]
    text = draw(st.sampled_from([*forms, f"{millions} million", f"{millions} ล้าน", f"{millions}ล้านบาท"]))
    return text.translate(THAI_DIGITS) if draw(st.booleans()) else text


@st.composite
def alternatives(draw):
    """Draw a typed comparison with the bounds that its author means."""

    def typed(compare, amount):
        return draw(st.sampled_from(SPELLINGS[compare])).format(spelled(draw, amount))

    low, high = sorted(draw(st.sets(AMOUNTS, min_size=2, max_size=2)))
    shape = draw(st.sampled_from(["single", "range", "two bounds"]))
    if shape == "single":
        compare = draw(st.sampled_from(list(SPELLINGS)))
        return typed(compare, low), [(compare, low)]
    if shape == "range":
        text = draw(st.sampled_from(RANGES)).format(spelled(draw, low), spelled(draw, high))
        return text, [(operator.ge, low), (operator.le, high)]
    above, below = draw(st.sampled_from([operator.gt, operator.ge])), draw(st.sampled_from([operator.lt, operator.le]))
    joint = draw(st.sampled_from([" and ", " but ", " แต่", " และ "]))
    return typed(above, low) + joint + typed(below, high), [(above, low), (below, high)]


@st.composite
def cells(draw):
    """Draw a typed cell with its alternatives, and whether it excludes them."""
    if draw(st.integers(0, 9)) == 0:
        amount = draw(AMOUNTS)
        return draw(st.sampled_from(NEGATIONS)).format(spelled(draw, amount)), [[(operator.eq, amount)]], True
    drawn = draw(st.lists(alternatives(), min_size=1, max_size=2))
    joint = draw(st.sampled_from([", ", " or ", " หรือ ", "; "]))
    return joint.join(text for text, _bounds in drawn), [bounds for _text, bounds in drawn], False


def said_by(explanation):
    """Read the page's sentence as a person would."""
    pattern = rf"is (?:({'|'.join(WORDS)}) )?([\d,.]+)"
    return [
        [
            (WORDS.get(words, operator.eq), Decimal(number.replace(",", "")))
            for words, number in re.findall(pattern, part)
        ]
        for part in explanation.split(" or ")
    ], explanation.startswith("anything, unless")


@settings(derandomize=True, deadline=None, max_examples=max(400, settings.default.max_examples))
@given(cells())
def test_the_stored_rule_matches_what_was_meant_and_what_the_page_says(cell):
    typed, meant, is_negated = cell
    with APP.test_request_context():
        stored = read_cell(typed, COLUMN, {})
        assert said_by(explain_cell(stored, COLUMN, {})) == (meant, is_negated)
        assert read_cell(show_cell(stored, COLUMN, {}), COLUMN, {}) == stored

    rule = compile_unary_tests(stored)
    limits = [limit for bounds in meant for _compare, limit in bounds]
    cent = Decimal("0.01")
    for value in (
        Decimal(0),
        *(near for limit in limits for near in (limit - cent, limit, limit + cent, limit / 1000)),
    ):
        is_met = any(all(compare(value, limit) for compare, limit in bounds) for bounds in meant)
        assert rule.evaluate({"?": value}, now=NOW, zone=dt.UTC) is (is_met != is_negated), value

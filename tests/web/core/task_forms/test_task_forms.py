"""Task forms: schema parsing, rendering, validation and the types of submitted values."""

from __future__ import annotations

import datetime as dt
import json
from decimal import Decimal
from urllib.parse import quote

import pytest

from saanphaen.engine.feel import compile_expression
from saanphaen.web.core.task_forms import FormSchemaError, parse_form
from tests.support.core.task_forms import BUDGET, DATE, NOON, OUTCOME, TEXT, TODAY, form, typed

pytestmark = pytest.mark.usefixtures("english")


@pytest.mark.parametrize("key", ["len", "typename", "ลำดับ", "a b", "a:day", "class", "v:x", "__class__"])
def test_any_key_is_allowed_and_comes_back_as_it_is(key: str) -> None:
    bound = form({**TEXT, "key": key}).submit({}, {f"v:{quote(key, safe='')}": ["ค่า"]})

    assert bound.values == {key: "ค่า"}


def test_only_declared_fields_are_handed_over() -> None:
    bound = form(TEXT).submit({}, {**typed(title="a", approved="true"), "actor": ["x"]})

    assert bound.values == {"title": "a"}


@pytest.mark.parametrize(
    ("text", "number"),
    [("0", "0"), ("1,250.50", "1250.50"), ("๑,๒๕๐.5", "1250.5"), (" 2 000 ", "2000"), ("4.90", "4.90")],
)
def test_numbers_are_exact_decimals_in_either_digits(text: str, number: str) -> None:
    bound = form(BUDGET).submit({}, typed(budget=text))

    assert bound.values["budget"] == Decimal(number)
    assert isinstance(bound.values["budget"], Decimal)


@pytest.mark.parametrize("text", ["abc", "1.2.3", "1e5", "--1", "1" * 40, "1.234", "-1", "NaN", "Infinity"])
def test_what_is_not_such_a_number_is_refused_and_shown_again_as_typed(text: str) -> None:
    bound = form(BUDGET).submit({}, typed(budget=text))

    assert [error.html_id for error in bound.errors] == ["field-1"]
    assert bound.controls[0].value() == text
    assert bound.values == {}


@pytest.mark.parametrize("year", ["2569", "69", "๖๙", "2026", "26", "๒๐๒๖"])
def test_a_date_is_day_month_and_a_year_of_either_era(year: str) -> None:
    bound = form(DATE).submit({}, typed(**{"meeting:day": "๒๒", "meeting:month": "11", "meeting:year": year}))

    assert bound.values == {"meeting": dt.date(2026, 11, 22)}


@pytest.mark.parametrize(
    ("day", "month", "year", "says"),
    [
        ("29", "2", "2027", "does not exist"),
        ("31", "2", "2569", "does not exist"),
        ("22", "", "2569", "still needs: month"),
        ("22", "11", "569", "Enter a year"),
        ("x", "11", "2569", "must be a date"),
        ("1", "9" * 30, "2569", "must be a date"),
        ("1", "11", "9" * 5000, "must be a date"),
    ],
)
def test_a_wrong_date_is_explained(day: str, month: str, year: str, says: str) -> None:
    bound = form(DATE).submit({}, typed(**{"meeting:day": day, "meeting:month": month, "meeting:year": year}))

    assert says in bound.errors[0].message
    assert bound.errors[0].html_id == "field-1-day"
    assert bound.controls[0].value("day") == day


@pytest.mark.parametrize(("text", "year"), [("2570", 2570), ("70", 2570), ("๗๐", 2570)])
def test_a_year_may_have_two_digits(text: str, year: int) -> None:
    asked = {"type": "number", "key": "year", "label": "Year", "validate": {"min": 2500, "max": 2699}}

    assert form(asked).submit({}, typed(year=text)).values == {"year": year}
    assert form(BUDGET).submit({}, typed(budget="70")).values == {"budget": 70}


def test_a_leap_day_follows_the_gregorian_year() -> None:
    bound = form(DATE).submit({}, typed(**{"meeting:day": "29", "meeting:month": "2", "meeting:year": "2571"}))

    assert bound.values == {"meeting": dt.date(2028, 2, 29)}


def test_a_moment_is_in_bangkoks_time() -> None:
    moment = form({**DATE, "subtype": "datetime"})
    parts = {"meeting:day": "1", "meeting:month": "12", "meeting:year": "2569", "meeting:time": "9.30"}

    bound = moment.submit({}, typed(**parts))

    assert bound.values["meeting"] == dt.datetime(2026, 12, 1, 2, 30, tzinfo=dt.UTC)


def test_a_time_is_kept_as_expressions_read_it_and_shown_as_it_was_typed() -> None:
    begins = form({"type": "datetime", "subtype": "time", "key": "begins", "timeLabel": "Begins"})

    values = begins.submit({}, typed(**{"begins:time": "๙.๓๐ น."})).values

    assert values == {"begins": "09:30:00"}
    assert compile_expression('time(begins) < time("12:00:00")').evaluate(values, now=NOON, zone=dt.UTC) is True
    assert begins.open(values).controls[0].shown == {"v:begins:time": ["09:30"]}
    assert begins.open({"begins": "09:30"}).controls[0].shown == {"v:begins:time": ["09:30"]}, "as it was kept earlier"


def test_a_past_day_is_refused_where_the_form_says_so() -> None:
    strict = form({**DATE, "disallowPassedDates": True})

    bound = strict.submit({}, typed(**{"meeting:day": "23", "meeting:month": "11", "meeting:year": "2569"}))

    assert "must not be before today. The first possible day is" in bound.errors[0].message


def test_a_stored_value_is_shown_and_survives_a_submission_unchanged() -> None:
    whole = form(TEXT, BUDGET, DATE, {"type": "checkbox", "key": "done", "label": "Done"})
    known = {"title": "แผน", "budget": Decimal("4.90"), "meeting": dt.date(2026, 11, 22), "done": True}
    opened = whole.open(known)

    again = whole.submit(known, {name: list(v) for control in opened.walk() for name, v in control.shown.items()})

    assert again.values == known


def test_required_says_what_is_missing_in_the_order_of_the_page() -> None:
    need = {"required": True}
    bound = form({**TEXT, "validate": need}, {**BUDGET, "validate": need}, {**DATE, "validate": need}).submit({}, {})

    assert [error.message for error in bound.errors] == ["Enter Title.", "Enter Budget.", "Enter Meeting."]


def test_zero_is_a_value_and_not_missing() -> None:
    bound = form({**BUDGET, "validate": {"required": True}}).submit({}, typed(budget="0"))

    assert bound.values == {"budget": Decimal(0)}


def test_an_emptied_field_hands_over_none() -> None:
    bound = form(TEXT).submit({"title": "old"}, typed(title="  "))

    assert bound.values == {"title": None}


SECTORS = [{"label": "รัฐ", "value": "gov"}, {"label": "เอกชน", "value": "private"}]


def test_a_choice_outside_the_list_is_refused() -> None:
    bound = form({"type": "select", "key": "sector", "label": "Sector", "values": SECTORS}).submit(
        {}, typed(sector="x")
    )

    assert bound.errors


def test_a_checklist_keeps_the_order_of_the_list() -> None:
    bound = form({"type": "checklist", "key": "s", "label": "S", "values": SECTORS}).submit(
        {}, typed(s=["private", "gov"])
    )

    assert bound.values == {"s": ["gov", "private"]}


def test_options_come_from_a_variable_and_keep_their_type() -> None:
    choice = form({"type": "radio", "key": "n", "label": "N", "valuesKey": "items"})

    bound = choice.submit({"items": [{"label": "one", "value": 1}, {"label": "zero", "value": 0}]}, typed(n="0"))

    assert bound.values == {"n": 0}


@pytest.mark.parametrize("options", [["yes", "no"], [{"value": "yes"}, {"value": "no"}]])
@pytest.mark.parametrize("source", [{"valuesKey": "options"}, {"valuesExpression": "=options"}])
def test_an_option_from_a_variable_can_require_a_reason(source, options):
    extensions = {"reason": "why", "reasonRequiredFor": ["no"]}
    choice = {"type": "radio", "key": "answer", "label": "Answer", "saanphaen": extensions, **source}
    reason = {**TEXT, "key": "why", "validate": {}}
    decision = form({**choice, "saanphaen": {**extensions, "role": "outcome"}}, reason)
    table = form({"type": "dynamiclist", "path": "rows", "label": "Rows", "components": [choice, reason]})

    for answer, missing_reasons in (("yes", 0), ("no", 1)):
        assert len(decision.submit({"options": options}, typed(answer=answer)).errors) == missing_reasons
        row = typed(**{"rows:row": ["n0"], "rows:n0:answer": answer})
        assert len(table.submit({"options": options}, row).errors) == missing_reasons


def test_references_come_from_the_room_that_knows_them() -> None:
    bound = form({**TEXT, "key": "edition", "saanphaen": {"reference": "edition"}}).submit({}, typed(edition="r1"))

    assert bound.values == {"edition": "r1"}


HIDDEN = {
    **TEXT,
    "key": "why",
    "label": "Why",
    "conditional": {"hide": '= title = "a"'},
    "validate": {"required": True},
}


def test_a_hidden_field_is_neither_asked_for_nor_handed_over() -> None:
    hides = form(TEXT, HIDDEN)

    assert hides.submit({}, typed(title="a", why="x")).values == {"title": "a"}
    assert hides.submit({}, typed(title="b")).errors
    assert hides.open({"title": "a"}).hidden_boxes == ["box-2"]


def test_a_hidden_group_hides_what_is_in_it() -> None:
    group = {
        "type": "group",
        "label": "G",
        "components": [HIDDEN | {"conditional": {}}],
        "conditional": {"hide": '=title="a"'},
    }

    bound = form(TEXT, group).submit({}, typed(title="a"))

    assert bound.values == {"title": "a"}
    assert bound.hidden_boxes == ["box-2", "box-3"]


COMMENT = {"type": "textarea", "key": "comment", "label": "Reason"}


def test_an_outcome_is_needed_and_its_reason_where_the_form_says() -> None:
    decide = form(COMMENT, OUTCOME)

    assert [error.message for error in decide.submit({}, {}).errors] == ["Choose a decision."]
    assert [error.message for error in decide.submit({}, typed(outcome="return")).errors] == ["Enter Reason."]
    approved = decide.submit({}, typed(outcome="approve"))
    assert approved.values == {"comment": None, "outcome": "approve"}
    assert approved.outcome is not None
    assert approved.outcome.value == "approve"


def test_a_fold_opens_where_something_stands_or_is_wrong_in_it() -> None:
    rare = form({**BUDGET, "saanphaen": {"folded": True}}, {**DATE, "saanphaen": {"folded": True}})
    usual = form({**BUDGET, "saanphaen": {"folded": "always"}})

    assert [control.unfolds for control in rare.open({}).controls] == [False, False]
    assert [control.unfolds for control in rare.open({"budget": 0, "meeting": TODAY}).controls] == [True, True]
    assert not usual.open({"budget": 3}).controls[0].unfolds
    assert usual.submit({}, typed(budget="x")).controls[0].unfolds


def test_text_is_stored_clean_but_otherwise_as_typed() -> None:
    bound = form({**TEXT, "type": "textarea"}).submit({}, typed(title="  ส\u0e4d\u0e32นักงาน\r\nบรรทัดสอง\x00 "))

    assert bound.values == {"title": "สำนักงาน\nบรรทัดสอง"}


def test_a_date_in_a_text_is_read_in_the_buddhist_era() -> None:
    bound = form({"type": "text", "text": "Meeting on {{meeting}}"}).open({"meeting": dt.date(2026, 12, 4)})

    assert bound.controls[0].text == "Meeting on 4 December 2026"


def test_a_record_made_beside_the_form_is_chosen_over_what_was_typed_and_nothing_else_changes() -> None:
    edition = {**TEXT, "key": "edition", "saanphaen": {"reference": "edition"}}

    bound = form(edition, TEXT).open({}, typed(edition="r0", title="a"), chosen={"edition": "r1"})

    assert [control.value() for control in bound.controls] == ["r1", "a"]


def test_lengths_and_patterns_are_checked() -> None:
    rules = {"minLength": 3, "maxLength": 5, "pattern": "[A-Z]+"}
    coded = form({**TEXT, "validate": rules})

    assert coded.submit({}, typed(title="AB")).errors
    assert coded.submit({}, typed(title="ABCDEF")).errors
    assert coded.submit({}, typed(title="abcd")).errors
    assert coded.submit({}, typed(title="ABCD")).values == {"title": "ABCD"}


@pytest.mark.parametrize("pattern", ["(a+)+", "(a|a)*b", r"(a)\1", "(?=a)a", "a*b*c*d*", "x" * 300, "["])
def test_a_pattern_that_could_run_away_is_refused_with_the_form(pattern: str) -> None:
    with pytest.raises(FormSchemaError):
        form({**TEXT, "validate": {"pattern": pattern}})


@pytest.mark.parametrize(
    "content",
    [
        b"{",
        b"[]",
        b'{"components": 3}',
        json.dumps({"components": [{"type": "iframe", "key": "x"}]}),
        json.dumps({"components": [{"type": "textfield"}]}),
        json.dumps({"components": [TEXT, TEXT]}),
        json.dumps({"components": [OUTCOME, {**OUTCOME, "key": "second"}]}),
        json.dumps({"components": [TEXT] * 500}),
    ],
)
def test_what_the_subset_does_not_have_is_refused_by_name(content: bytes | str) -> None:
    with pytest.raises(FormSchemaError, match="Expected"):
        parse_form(content)


def test_a_draft_keeps_only_what_belongs_to_the_form_exactly_as_typed() -> None:
    kept = form(TEXT, BUDGET).keep_declared({**typed(title=" a ", budget="12,", other="x"), "csrf_token": ["t"]})

    assert kept == {"v:title": [" a "], "v:budget": ["12,"]}

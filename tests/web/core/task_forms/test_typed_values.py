"""Task forms, record forms, the project form and the grids read the same texts as the same values."""

import datetime as dt
from decimal import Decimal
from itertools import count
from random import Random

import pytest

from saanphaen.web.budget.monitoring.spending.forms import Percent
from saanphaen.web.core.record_forms.days import TypedDay
from saanphaen.web.core.record_forms.fields import Money, Number, WholeNumber
from saanphaen.web.core.task_forms import process_variables
from saanphaen.web.core.task_forms.values import Wrong, read_value
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT, INVALID_YEAR
from saanphaen.web.plans.projects.fields import normalise_field_text
from saanphaen.web.processes.text.tables.cells import cell_to_feel
from saanphaen.workflows.budget.action_plans.ranking.commands import RankingAmountInvalid
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.thai import SHORT_MONTHS, comparison_key
from saanphaen.workflows.core.typed_values.numbers import parse_figure
from saanphaen.workflows.imports.readers.values.amounts import read_money
from saanphaen.workflows.plans.content.editing.form_fields import normalize_input, without_unit
from saanphaen.workflows.plans.content.projects.cell_edits import _parse_cell
from saanphaen.workflows.plans.data_requests.answers import read_answer
from tests.support.core.task_forms import form, typed

pytestmark = pytest.mark.usefixtures("english")

THAI_DIGITS = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")


def in_task_form(label, text):
    bound = form({"type": "number", "key": "value", "label": label}).submit({}, typed(value=text))
    return next(iter(bound.walk())).error or bound.values["value"]


def in_record_form(field, text):
    field.name = "value"
    schema = field.schema_field(count(), "")
    try:
        return read_value(schema, {schema.name: [text]}, ())
    except Wrong as error:
        return str(error)


def in_both_digits(*texts):
    return [*texts, *(text.translate(THAI_DIGITS) for text in texts)]


def amounts():
    random = Random(1)
    yield from [("ห้าพันบาทถ้วน", 5000), ("5,000 บาท (ห้าพันบาทถ้วน)", 5000), ("1 ล้านล้าน", 10**12), ("0", 0)]
    for _ in range(20):
        baht = random.randrange(10 ** random.randint(1, 12))
        for spelling in ("{}", "฿{:,}", "{:,}.-", "{:,}.- บาท", "{:,} บาทถ้วน", " {:,} THB"):
            yield spelling.format(baht), baht
        exact = baht + Decimal(random.randrange(100)) / 100
        yield f"{exact:,}", exact
        millions = random.randint(1, 999)
        tenths = random.randint(1, 9)
        for spelling in ("{} ล้าน {} แสน", "{}.{} ลบ.", "{}.{}ล้านบาท", "{}.{} million baht"):
            yield spelling.format(millions, tenths), millions * 1_000_000 + tenths * 100_000


def test_every_form_reads_the_same_amount():
    for spelling, baht in amounts():
        satang = int(baht * 100)
        for text in in_both_digits(spelling):
            assert in_task_form("วงเงิน", text) == baht, text
            assert in_task_form("Amount (baht)", text) == baht, text
            assert in_record_form(Money("Amount"), text) == satang, text
            assert normalise_field_text("a:money.2028", [text]) == format_baht(satang), text
            assert _parse_cell("2028", text) == satang, text


@pytest.mark.parametrize(
    "text",
    ["50%", "5000.555", "5000.555 บาท", "1,000,000,000,000.01", "5 ล้านล้าน", "5 แสน 2 ล้าน", "1,25", "5 คน", "6 (ห้าบาท)"],
)
def test_every_form_refuses_the_same_amount(text):
    assert in_task_form("วงเงิน", text) == str(INVALID_AMOUNT)
    assert in_record_form(Money("Amount"), text) == str(INVALID_AMOUNT)
    assert normalise_field_text("a:money.2028", [text]) == text
    assert _parse_cell("2028", text) == text


@pytest.mark.parametrize("text", ["2.5", "2.5 ลบ.", "2 ล้าน 5 แสน", "฿2,500,000"])
def test_an_amount_is_converted_to_the_unit_of_its_field(text):
    assert in_task_form("วงเงิน (ล้านบาท)", text) == Decimal("2.5")


@pytest.mark.parametrize(
    ("unit", "spelling", "factor"),
    [("คน", "{:,}", 1), ("คน", "{} คน", 1), ("คน", "{} แสนคน", 100_000), ("ร้อยละ", "{}%", 1), ("%", "ร้อยละ {}", 1)],
)
def test_every_form_reads_the_same_quantity_or_percentage(unit, spelling, factor):
    for tenths in Random(2).sample(range(100_000), 20):
        figure = Decimal(tenths) / 10
        for text in in_both_digits(spelling.format(figure)):
            numbers = {
                in_task_form(f"เป้าหมาย ({unit})", text),
                in_record_form(Number("เป้าหมาย (คน)") if unit == "คน" else Percent("Target"), text),
                read_answer(text, last=None, today=dt.date(2027, 1, 1), unit=unit).number,
                Decimal(without_unit("baseline", text, unit).replace(",", "")),
            }
            assert numbers == {figure * factor}, text


def test_every_form_reads_the_same_year():
    for year in range(2000, 2040):
        buddhist = year + 543
        for text in in_both_digits(f"{year}", f"FY{year}", f"{year % 100:02}", f"พ.ศ. {buddhist}", f"{buddhist % 100}"):
            assert in_task_form("ปี พ.ศ.", text) == buddhist, text
            assert in_record_form(WholeNumber("Year", within=range(2500, 2600)), text) == buddhist, text
            assert normalise_field_text("first_year", [text]) == str(buddhist), text
            assert normalize_input("baseline_year", text) == str(buddhist), text
    assert in_task_form("ปี พ.ศ.", "570") == str(INVALID_YEAR)


def test_every_form_reads_the_same_date():
    for offset in Random(3).sample(range(1500), 20):
        day = dt.date(2027, 1, 1) + dt.timedelta(days=offset)
        thai = f"{day.day}/{day.month}/{day.year + 543}"
        named = f"{day.day} {SHORT_MONTHS[day.month - 1]} {day.year + 543}"
        for text in in_both_digits(thai, named, day.isoformat(), f"{day:%d/%m/%y}"):
            assert in_record_form(TypedDay("Date"), text) == day, text
            assert read_answer(text, last=None, today=dt.date(2027, 1, 1)).expected_on == day, text


def test_names_are_compared_without_spaces_case_or_the_kind_of_digits():
    assert comparison_key(" OTOP  หมู่ ๕") == comparison_key("otopหมู่5") != comparison_key("otopหมู่6")


def test_an_indicator_accepts_a_percentage_only_if_its_unit_can_mean_one():
    for unit in ("", "-", "%", "ร้อยละ", "อัตรา", "สัดส่วน", "Growth rate"):
        assert normalize_input("baseline", without_unit("baseline", "12.5%", unit)) == "12.5", unit
    for unit in ("คน", "ล้านบาท", "อัตราต่อแสนคน"):
        assert normalize_input("baseline", without_unit("baseline", "12.5%", unit)) == "12.5%", unit


def test_a_statistic_accepts_a_percentage_only_if_its_unit_can_mean_one():
    for unit in ("", "%", "ร้อยละของครัวเรือน", "อัตรา"):
        assert parse_figure("12.5%", unit) == 12.5, unit
    for unit in ("ตัน", "tonnes", "ล้านบาท"):
        assert parse_figure("12.5%", unit) is None, unit


def test_a_unit_never_removes_a_sign_or_a_digit():
    assert parse_figure("-5", "-") == -5
    assert parse_figure("121", "1") == 121


def test_an_import_adds_up_the_terms_of_an_amount_on_one_line():
    assert read_money("2 ล้าน 5 แสน") == read_money("๒ ล้าน ๕ แสนบาท", scale=1000) == 250_000_000
    assert read_money("2 ล้าน\n5 แสน") is None
    assert read_money("5 แสน 2 ล้าน") is None


def test_the_ranking_refuses_an_amount_with_the_shared_message():
    assert RankingAmountInvalid.user_message == str(INVALID_AMOUNT)


def test_the_limits_of_a_year_are_shown_in_the_readers_era():
    field = WholeNumber("Year", within=range(2560, 2581))
    assert in_record_form(field, "2010") == "Year must be 2017 or more."
    assert in_record_form(field, "2040") == "Year must be 2037 or less."


def test_a_declared_maximum_replaces_the_limit_of_one_trillion_baht():
    product = form({"type": "number", "key": "value", "label": "GPP (baht)", "validate": {"max": 10**13}})

    assert product.submit({}, typed(value="5,700,000,000,000")).values["value"] == 57 * 10**11
    assert product.submit({}, typed(value="10,000,000,000,001")).errors
    assert product.submit({}, typed(value="5,700,000,000,000.555")).errors


@pytest.mark.parametrize("text", ["250000", "๒๕๐,๐๐๐", "2 แสน 5 หมื่น", "2.5e5"])
def test_a_repaired_variable_accepts_typed_numbers_and_literals(text):
    assert process_variables.read_value("number", text, str) == 250_000


@pytest.mark.parametrize("text", ["1/10/2570", "๑ ต.ค. ๗๐", "1 October 2027", "2027-10-01", 'date("2027-10-01")'])
def test_a_decision_table_accepts_typed_dates_and_literals(text):
    assert cell_to_feel(f"≥ {text}", "date", is_test=True) == '>= date("2027-10-01")'


def test_a_label_that_starts_with_a_question_word_is_quoted_in_the_request_to_fill_it_in():
    field = {"type": "textfield", "key": "value", "label": "Which person", "validate": {"required": True}}

    (bound,) = form(field).submit({}, typed(value="")).walk()

    assert bound.error == "Fill in “Which person”."

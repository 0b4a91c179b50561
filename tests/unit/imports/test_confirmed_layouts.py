"""An office confirms a layout once, and is asked again only when a file departs from it."""

import datetime as dt

import pytest
from sqlalchemy import create_engine
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.monitoring.progress_sheet.imports import ProgressSheetReader
from saanphaen.workflows.imports.confirmed_layouts import confirm_layout, layout_standing
from saanphaen.workflows.imports.models import RememberedChoice
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.remembered_choices import remember_choices

NOW = dt.datetime(2027, 1, 5, tzinfo=dt.UTC)
HEADINGS = "โครงการ,งบประมาณ,ก้อนที่สอง ณ 30 พ.ย. 69,เบิกจ่าย,ช่องสำรอง"
BAHT = ("ฝาย,900000,610000,120000,", "ถนน,750000,330000,80000,")
MILLIONS = ("ฝาย,2.5,1.3,0.4,", "ถนน,4,3.1,1.2,")


@pytest.fixture
def session():
    engine = create_engine("sqlite://")
    RememberedChoice.__table__.create(engine)
    with Session(engine) as opened:
        yield opened
    engine.dispose()


def read(session, *lines, choices=None, office="TH-52"):
    opened = open_file("\n".join(lines).encode())
    parsed = read_table(session, ProgressSheetReader("TH-52", 2570, "progress"), opened, choices or {}, office=office)
    return opened, parsed.interpretation


def confirm(session, *lines, **choices):
    file = read(session, *lines, choices={"column:C": "committed", **choices})
    remember_choices(session, "TH-52", "progress", *file, now=NOW, import_id=1)
    confirm_layout(session, "TH-52", "progress", *file, now=NOW, import_id=1)


def standing(session, *lines, office="TH-52", **options):
    return layout_standing(session, office, "progress", *read(session, *lines, office=office, **options))


def test_next_months_file_is_known_only_to_the_office_that_confirmed(session):
    confirm(session, HEADINGS, *BAHT)
    later = HEADINGS.replace("30 พ.ย. 69", "31 มกราคม 2570"), "ฝาย,900000,700000,350000,", BAHT[1]

    assert (standing(session, *later).is_known, standing(session, *later).confirmed_at) == (True, NOW)
    assert [column.choice.value for column in read(session, *later)[1].account] == ["allotted", "committed", "paid"]
    assert not standing(session, *later, office="TH-51").is_known


def test_remembered_corrections_alone_confirm_nothing(session):
    file = read(session, HEADINGS, *BAHT, choices={"column:C": "committed"})
    remember_choices(session, "TH-52", "progress", *file, now=NOW)

    assert not read(session, HEADINGS, *BAHT)[1].questions
    assert not standing(session, HEADINGS, *BAHT).is_known


def test_a_column_that_is_new_or_first_holds_numbers_is_shown_again(session):
    confirm(session, HEADINGS, *BAHT, **{"column:E": "ignore"})

    filled = standing(session, HEADINGS, f"{BAHT[0]}45000", f"{BAHT[1]}12000")
    assert (filled.is_known, filled.new_columns) == (False, {"column:E"})
    assert not standing(session, f"{HEADINGS},หมายเหตุ", *BAHT).is_known


def test_a_new_column_is_the_only_question_and_the_account_is_shown(session):
    confirm(session, HEADINGS, *MILLIONS, money_unit="million")
    wider = f"ก้อนใหม่,{HEADINGS}", f"0.7,{MILLIONS[0]}", f"0.25,{MILLIONS[1]}"

    interpretation = read(session, *wider)[1]

    assert [question.choice.key for question in interpretation.questions] == ["column:A"]
    assert [column.choice.value for column in interpretation.account[1:]] == ["allotted", "committed", "paid"]
    assert interpretation.outcome.baht == 6_500_000
    assert (standing(session, *wider).is_known, standing(session, *wider).new_columns) == (False, {"column:A"})


def test_an_earlier_answer_does_not_displace_a_new_column_with_a_known_heading(session):
    confirm(session, HEADINGS, *BAHT, **{"column:C": "on_behalf"})

    wider = read(session, f"{HEADINGS},เบิกแทน", f"{BAHT[0]},45000", f"{BAHT[1]},12000")[1]

    assert [question.choice.key for question in wider.questions] == ["column:C"]


def test_another_form_inherits_no_answer(session):
    confirm(session, HEADINGS, *BAHT)

    other = read(session, "โครงการ,วงเงิน,ก้อนที่สอง,เบิกจ่ายแล้ว,", *BAHT)[1]

    assert [question.choice.key for question in other.questions] == ["column:C"]


def test_another_meaning_is_unknown_until_it_replaces_the_confirmed_one(session):
    confirm(session, HEADINGS, *BAHT)
    assert not standing(session, HEADINGS, *BAHT, choices={"column:C": "ignore"}).is_known

    confirm(session, HEADINGS, *BAHT, **{"column:C": "ignore"})

    assert standing(session, HEADINGS, *BAHT).is_known
    assert not standing(session, HEADINGS, *BAHT, choices={"column:C": "committed"}).is_known


def test_a_confirmed_unit_applies_unless_the_file_states_its_own(session):
    confirm(session, HEADINGS, *MILLIONS, money_unit="million")
    stated = "หน่วย : บาท", HEADINGS, *BAHT

    assert read(session, HEADINGS, *MILLIONS)[1].outcome.baht == 6_500_000
    assert read(session, *stated)[1].outcome.baht == 1_650_000
    assert standing(session, HEADINGS, *MILLIONS).is_known
    assert standing(session, *stated).is_known


@pytest.mark.parametrize(
    ("first", "choices", "second"),
    [(MILLIONS, {"money_unit": "million"}, BAHT), (BAHT, {}, ("ฝาย,9000,6100,1200,", "ถนน,7500,3300,800,"))],
)
def test_amounts_of_another_magnitude_ask_for_the_unit(session, first, choices, second):
    confirm(session, HEADINGS, *first, **choices)

    assert [question.choice.aspect for question in read(session, HEADINGS, *second)[1].questions] == ["money_unit"]
    assert not standing(session, HEADINGS, *second).is_known

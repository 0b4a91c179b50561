"""An office's choices help with its next file, and never make that file silently wrong."""

import datetime as dt
from functools import partial
from importlib import import_module

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import create_engine, select, text
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.models import RememberedChoice
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.remembered_choices import (
    RecalledChoices,
    forget_choices,
    recall_choices,
    remember_choices,
)
from tests.support.imports.list_files import workbook

NOW = dt.datetime(2026, 12, 1, tzinfo=dt.UTC)
HEADS = ("โครงการ", "เจ้าเรื่อง", "ปี 2571")
SMALL = (HEADS, ("สร้างฝาย", "ชลประทาน", 2.5), ("ขุดสระ", "เกษตร", 4))
LARGE = (HEADS, ("สร้างฝาย", "ชลประทาน", 30_000), ("ขุดสระ", "เกษตร", 45_000))


@pytest.fixture
def session():
    engine = create_engine("sqlite://")
    RememberedChoice.__table__.create(engine)
    with Session(engine) as session:
        yield session
    engine.dispose()


def interpret(opened, choices):
    try:
        return read_projects(opened, province="TH-52", choices=choices).interpretation
    except FileUnreadable as error:
        return error.interpretation


def imported(session, rows, choices):
    opened = open_file(workbook(*rows, sheet="old"))
    remember_choices(session, "TH-52", "projects", opened, interpret(opened, choices), now=NOW)


def recalled(session, rows, office="TH-52", kind="projects"):
    opened = open_file(workbook(*rows, sheet="new"))
    return recall_choices(session, office, kind, opened, lambda choices: interpret(opened, choices))


def test_a_column_is_recognised_in_another_position_and_year_for_the_same_office_and_kind(session):
    imported(session, LARGE, {"column:B": "unit"})
    moved = [("บัญชีใหม่",), ("โครงการ", "ปี 2572", "เจ้า เรื่อง"), ("สร้างถนน", 900_000, "แขวง")]

    assert recalled(session, moved) == RecalledChoices({"column:C@new": "unit"})
    assert recalled(session, moved, office="TH-51") == recalled(session, moved, kind="staff") == RecalledChoices()
    assert recalled(session, [(*HEADS, "พื้นที่"), *LARGE[1:]]) == RecalledChoices()


def test_a_unit_is_only_offered_for_similar_amounts(session):
    imported(session, SMALL, {"money_unit": "million"})

    assert recalled(session, [HEADS, ("สร้างถนน", "แขวง", 12)]) == RecalledChoices(offered={"money_unit@new": "million"})


def test_a_unit_that_the_file_confirms_needs_no_answer(session):
    imported(session, SMALL, {"money_unit": "million"})
    rows = [*SMALL, ("รวมเป็นเงิน 6,500,000 บาท",)]

    read = interpret(open_file(workbook(*rows)), {})
    assert (recalled(session, rows), read.questions, read.outcome.baht) == (RecalledChoices(), [], 6_500_000)


@pytest.mark.parametrize(
    "rows",
    [LARGE, [("หน่วย : พันบาท",), *SMALL], [HEADS, ("สร้างถนน", "แขวง", 2_500)]],
    ids=["baht", "stated", "thousands"],
)
def test_a_unit_is_not_applied_against_the_file(session, rows):
    imported(session, SMALL, {"money_unit": "million"})

    assert recalled(session, rows) == RecalledChoices()


def test_the_year_of_a_column_is_not_applied_to_a_sheet_that_states_no_year(session):
    rows = [("งานที่จะทำ", "ก้อนแรก"), ("สร้างฝาย", 500_000)]
    imported(session, rows, {"column:A": "name", "column:B": "year:2028"})

    assert recalled(session, rows) == RecalledChoices({"column:A@new": "name"}, {"column:B@new": "year:2028"})


def test_choices_about_one_file_are_not_stored(session):
    choices = {"row:3": "note", "range": "A1:C3", "period": "2028", "mismatch": "accept"}
    imported(session, [*LARGE, ("รวม", None, 99_000)], choices)

    assert session.scalars(select(RememberedChoice)).all() == []


def test_choices_can_be_replaced_and_forgotten(session):
    imported(session, LARGE, {"column:B": "unit"})
    imported(session, LARGE, {"column:B": "place"})
    assert recalled(session, LARGE).applied == {"column:B@new": "place"}

    opened = open_file(workbook(*LARGE))
    forget_choices(session, "TH-52", "projects", opened, interpret(opened, {}))
    assert recalled(session, LARGE) == RecalledChoices()


def test_a_column_that_breaks_a_matching_total_is_only_offered(session):
    rows = [("โครงการ", "ยอดเดิม", "งบประมาณ (บาท)"), ("สร้างฝาย", 100_000, 300_000), ("ขุดสระ", 200_000, 400_000)]
    imported(session, rows, {"column:B": "total"})

    assert recalled(session, rows).applied == {"column:B@new": "total"}
    assert recalled(session, [*rows, ("รวม", None, 700_000)]) == RecalledChoices(offered={"column:B@new": "total"})


@pytest.mark.parametrize("field", ["unit", "year:2029"])
def test_columns_from_before_the_upgrade_apply_to_any_layout(session, field):
    migration = import_module("saanphaen.migrations.versions.20261231_0951_remembered_choices")
    with Operations.context(MigrationContext.configure(session.connection())):
        import_module("saanphaen.migrations.versions.20270105_0990_former_column_mappings").downgrade()
        migration.downgrade()
        values = f"'TH-52', 'projects', 'เจ้าเรื่อง', '{field}', '2026-12-01 00:00:00'"
        session.execute(text(f"INSERT INTO web_list_column VALUES ({values})"))
        migration.upgrade()
        session.execute(text("ALTER TABLE import_remembered_choice ADD import_id INTEGER"))

    choices = {"column:B@new": field}
    assert recalled(session, LARGE) == (RecalledChoices(choices) if field == "unit" else RecalledChoices({}, choices))


def test_the_year_of_a_column_is_applied_until_the_stated_years_move(session):
    rows = [("โครงการ", "ปี 2571", "ก้อนถัดไป"), ("สร้างฝาย", 500_000, 600_000)]
    imported(session, rows, {"column:C": "year:2029"})
    later = [("โครงการ", "ปี 2572", "ก้อนถัดไป"), rows[1]]

    assert recalled(session, rows) == RecalledChoices({"column:C@new": "year:2029"})
    assert recalled(session, [("แผนปี 2572",), *rows]) == RecalledChoices(offered={"column:C@new": "year:2029"})
    assert recalled(session, later) == RecalledChoices(offered={"column:C@new": "year:2029"})


def test_header_rows_are_found_by_their_text_and_can_be_forgotten(session):
    rows = [("แบบ", "กอง"), ("งานที่จะทำ", "ก้อนแรก"), ("ย่อ", "เต็ม"), ("สร้างฝาย", 500_000)]
    imported(session, rows, {"header_rows": "2-3", "column:A": "name", "column:B": "total"})

    expected = {"header_rows@new": "3-4", "column:A@new": "name", "column:B@new": "total"}
    assert recalled(session, [("บัญชีใหม่",), *rows]) == RecalledChoices(expected)
    assert recalled(session, LARGE) == RecalledChoices()
    assert recalled(session, [*LARGE, *rows]).applied == {}, "it would drop the table above"

    opened = open_file(workbook(*rows))
    forget_choices(session, "TH-52", "projects", opened, interpret(opened, {}))
    assert recalled(session, rows) == RecalledChoices()


def test_a_flat_reading_is_applied_and_never_adds_a_total(session):
    rows = [*LARGE[:2], ("บ้านแม่ทะ",), LARGE[2]]
    imported(session, rows, {"layout": "flat", "column:B": "unit"})

    assert recalled(session, rows) == RecalledChoices({"layout@new": "flat", "column:B@new": "unit"})
    rows.append(("รวม", None, 75_000))
    assert interpret(open_file(workbook(*rows, sheet="new")), recalled(session, rows).applied).outcome.baht == 75_000


def recalled_with(session, read, choices, first, second=None):
    old, new = (open_file(workbook(*rows, sheet="S")) for rows in (first, second or first))
    remember_choices(session, "TH-52", "list", old, read(old, choices=choices).interpretation, now=NOW)
    return recall_choices(session, "TH-52", "list", new, lambda given: read(new, choices=given).interpretation)


def test_a_date_order_is_applied_unless_the_file_shows_another(session):
    rows, choices = [("วันที่", "ความคิดเห็น"), ("3/4/2026", "ขอฝาย")], {"date_order:A@S": "mdy"}

    assert recalled_with(session, read_opinions, choices, rows) == RecalledChoices(choices)
    assert recalled_with(session, read_opinions, choices, rows, [*rows, ("25/4/2026", "ขอถนน")]) == RecalledChoices()


def test_a_record_start_is_applied_unless_it_breaks_a_count(session):
    rows = [("ที่", *HEADS), (1, *LARGE[1]), (None, "ปลูกป่า"), (2, *LARGE[2])]
    unnumbered = [row[1:] for row in rows]
    imported(session, unnumbered, {"record_start": "amount"})
    imported(session, rows, {"record_start": "row"})

    assert recalled(session, unnumbered) == RecalledChoices({"record_start@new": "amount"})
    assert recalled(session, [*rows, (None, "รวม 2 โครงการ")]) == RecalledChoices()


def test_an_area_and_a_decimal_mark_are_only_offered(session):
    rows = [("ตัวชี้วัด", "หน่วยนับ", "ปี 2566"), ("รายได้", "บาท", "4,25"), ("หนี้", "บาท", "2,525")]
    read = partial(read_indicators, province="TH-52")

    found = recalled_with(session, read, {"area": "TH", "decimal_mark": "comma"}, rows)
    assert (found.applied, set(found.offered.values())) == ({}, {"TH", "comma"})

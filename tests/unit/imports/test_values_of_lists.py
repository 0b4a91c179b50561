"""Numbers, money, years and texts of lists, as people write them."""

from __future__ import annotations

from decimal import Decimal

import pytest

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.sheets import Value
from saanphaen.workflows.imports.readers.values.amounts import read_money, read_number
from saanphaen.workflows.imports.readers.values.years import read_year


@pytest.mark.parametrize(
    ("typed", "number"),
    [
        (12.5, "12.5"),
        ("1,250,000.50", "1250000.50"),
        ("๑,๒๕๐", "1250"),
        ("1 250", "1250"),
        ("3.561.000", "3561000"),
        ("(500)", "-500"),
        ("-3", "-3"),
        ("12.5 %", "12.5"),
        ("1,250.-", "1250"),
        ("0", "0"),
        ("-", None),
        ("", None),
        (None, None),
        ("1,25", None),
        ("ไม่มีข้อมูล", None),
        (float("nan"), None),
    ],
)
def test_numbers_are_read_as_they_are_written(typed: Value, number: str | None) -> None:
    assert read_number(typed) == (Decimal(number) if number else None)


@pytest.mark.parametrize(
    ("typed", "heading", "satang"),
    [
        (1250000, "งบประมาณ (บาท)", 125_000_000),
        ("1,250,000.25", "", 125_000_025),
        (2.5, "งบประมาณ (ล้านบาท)", 250_000_000),
        ("2.5 ล้านบาท", "งบประมาณ (บาท)", 250_000_000),
        ("๓ แสนบาท", "", 30_000_000),
        ("1.2 พันล้านบาท", "", 120_000_000_000),
        ("500 บาท", "งบประมาณ (ล้านบาท)", 50_000),
        (0, "", 0),
        ("-", "", None),
        ("ประมาณ 5 ล้าน", "", None),
        ("5 คน", "", None),
    ],
)
def test_money_is_in_satang_whatever_it_is_written_in(typed: Value, heading: str, satang: int | None) -> None:
    assert read_money(typed, heading=heading) == satang


@pytest.mark.parametrize(
    ("typed", "year"),
    [
        (2571, 2028),
        ("ปี 2571", 2028),
        ("พ.ศ. ๒๕๗๑", 2028),
        ("ปีงบประมาณ พ.ศ. 2571", 2028),
        ("งบประมาณปี 2571 (บาท)", 2028),
        ("ปี 65", 2022),
        ("2569*", 2026),
        ("ค.ศ. 2027", 2027),
        ("65", None),
        ("รวม", None),
        (12345, None),
    ],
)
def test_years_are_of_the_common_era(typed: Value, year: int | None) -> None:
    assert read_year(typed) == year


def test_texts_are_compared_in_one_form() -> None:
    assert canonical(" เเผน\u00a0ที\uf70a ๑\n น\u0e4d\u0e49\u0e32\u200b ") == "แผน ที่ 1 น้ำ"


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("โทร. ๐๘๐-๐๐๐-๐๕๐๕", "080-000-0505"),
        ("1-9999-00050-01-1", "1-9999-00050-01-1"),
        ("เลขที่ นน 0017.2/1234 ลงวันที่ 01-10-2566", None),
        ("1999900050012", None),  # its check digit is wrong
    ],
)
def test_numbers_of_persons_are_found_in_texts(text: str, number: str | None) -> None:
    found = find_personal_number(text)

    assert (found[1] if found else None) == number

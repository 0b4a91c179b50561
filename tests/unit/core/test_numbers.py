"""No number is written with an exponent."""

from decimal import Decimal

import pytest

from saanphaen.workflows.core.charts.numbers import label_text, tick_texts
from saanphaen.workflows.core.charts.texts import THAI
from saanphaen.workflows.core.numbers import format_number, format_plain, format_trimmed
from saanphaen.workflows.core.spreadsheets import csv_lines


@pytest.mark.parametrize(
    ("value", "number", "trimmed", "plain"),
    [
        (Decimal("1.15E+3"), "1,150", "1,150", "1150"),
        (Decimal("1250.50"), "1,250.50", "1,250.5", "1250.50"),
        (Decimal("-1.2E-7"), "-0.00000012", "-0.00000012", "-0.00000012"),
        (Decimal("0E-8"), "0.00000000", "0", "0.00000000"),
        (0.00001, "0.00001", "0.00001", "0.00001"),
        (0.1, "0.1", "0.1", "0.1"),
        (1e16, "10,000,000,000,000,000", "10,000,000,000,000,000", "10000000000000000"),
        (1200, "1,200", "1,200", "1200"),
    ],
)
def test_numbers_are_written_in_full(value, number, trimmed, plain):
    assert (format_number(value), format_trimmed(value), format_plain(value)) == (number, trimmed, plain)


def test_a_csv_file_writes_numbers_in_full_and_does_not_quote_a_minus_sign():
    assert list(csv_lines([[Decimal("1.7E+2"), Decimal("-1E-7"), 5]])) == ["170,-0.0000001,5\r\n"]


def test_a_chart_writes_tiny_and_huge_numbers_in_full():
    assert label_text(Decimal("4E-15"), THAI) == "0.000000000000004"
    assert label_text(Decimal("3E+24"), THAI) == "3,000,000,000,000 ล้านล้าน"
    assert tick_texts([Decimal(0), Decimal("2E-9")], THAI) == ["0", "0.000000002"]

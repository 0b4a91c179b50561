"""Satang are converted to baht and formatted exactly."""

from decimal import Decimal

import pytest

from saanphaen.workflows.core import money


@pytest.mark.parametrize(
    ("satang", "usual", "fixed"),
    [
        (0, "0", "0.00"),
        (1250, "12.50", "12.50"),
        (-5, "-0.05", "-0.05"),
        (2_500_000_00, "2,500,000", "2,500,000.00"),
        (money.MAX_SATANG - 1, "999,999,999,999.99", "999,999,999,999.99"),
    ],
)
def test_an_amount_is_formatted_with_both_digits_of_its_satang(satang, usual, fixed):
    assert (money.format_baht(satang), money.format_fixed_baht(satang)) == (usual, fixed)


def test_other_formats():
    assert money.format_baht(None) == ""
    assert money.format_fixed_baht(1_234_50, grouped=False) == "1234.50"
    assert money.format_whole_baht(1_234_99) == "1,234"
    assert money.format_thai_baht(1_234_00) == "1,234 บาท"


def test_conversions_are_exact():
    assert [str(money.to_baht(satang)) for satang in (1_500_00, 12_50)] == ["1500", "12.5"]
    assert str(money.to_fixed_baht(1_500_00)) == "1500.00"
    assert money.to_million_baht(1_250_000_00) == Decimal("1.25")
    assert money.to_satang(Decimal("1000.29")) == 1000_29
    assert money.to_baht(None) is None

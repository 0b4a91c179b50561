"""Phone and ID numbers in a chapter are findings that name the place and not the number."""

from pathlib import Path

import pytest

from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.simulation.demo import plan_book
from tests.support.plans.printing import findings, table
from tests.support.plans.rich_chapter import paragraph


def test_a_table_is_reported_by_column():
    rows = [["ชื่อ", "บัตร", "ติดต่อ", "บาท"], *[["ก", "1-2345-67890-12-1", "๐๘๑-๒๓๔-๕๖๗๘", "812,345,678"]] * 2]

    assert findings(table(rows, caption="รายชื่อ")) == [
        ("personal_data", "รายชื่อ, บัตร (คอลัมน์ที่ 2)"),
        ("personal_data", "รายชื่อ, ติดต่อ (คอลัมน์ที่ 3)"),
    ]


@pytest.mark.parametrize("text", ["ติดต่อ 0812345678 หรือ 0892345678", "๐๘๑๒๓๔๕๖๗๘", "1234567890123 และ 0812345678"])
def test_no_finding_quotes_a_number(text):
    wrong_total = table([[text, "บาท"], ["ก", "1"], ["ข", "1"], ["รวม", "9"]])
    footnote = Block(id="f", runs=(Run(footnote=text),))

    for block in (paragraph(text, "p"), footnote, table([["ก"]], caption=text), wrong_total):
        found = findings(block)
        assert found[0][0] == "personal_data"
        assert "345" not in str(found)
        assert "๓๔๕" not in str(found)


def test_budgets_and_the_demo_are_not_reported():
    amounts = ["1,250,000,000", "812345678", "6,681,234,567.50", "2571 2572 2573", "0.25 0.30 0.35", "0\n25000000"]
    demo = Path(plan_book.__file__).with_suffix(".toml").read_text("utf-8")

    assert findings(table([amounts] * 2), paragraph(demo, "p")) == []

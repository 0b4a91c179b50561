"""Every reader understands amounts alike, and reports a number that is written unlike its column."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports import codec
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from saanphaen.workflows.imports.readers.masking import mask_cells
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.readers.values.amounts import read_amount
from tests.support.imports.list_files import csv_text, workbook

NAMES = ("ซ่อมฝายห้วยใส", "ขุดลอกสระ", "ปรับปรุงลานตากข้าว", "ติดตั้งไฟทาง")
HEADINGS = {
    read_projects: ("ชื่อโครงการ", "งบประมาณ 2571 ({})"),
    read_budget: ("รายการ", "งบประมาณ ({})"),
    read_progress: ("ชื่อโครงการ", "เบิกจ่าย ({})"),
    read_indicators: ("ตัวชี้วัด", "ปี 2568 ({})"),
}


def reported(read, unit, cells, **options):
    name, figure = HEADINGS[read]
    content = csv_text((name, figure.format(unit)), *zip(NAMES, cells, strict=True)).encode()
    findings = read(content, province="TH-52", **options).findings
    return [(found.at.row, found.text) for found in findings if found.code in ("unreadable", "odd_number")]


@pytest.mark.parametrize("read", HEADINGS)
@pytest.mark.parametrize(
    ("unit", "cells"),
    [
        ("บาท", ("48,500", "1,250,000", "236.000", "92,300")),
        ("พันบาท", ("4,850", "12,500", "23.600", "9,230")),
        ("ล้านบาท", ("2.75", "0.80", "1,250", "4.10")),
    ],
)
def test_a_number_with_the_other_mark_is_reported_once(read, unit, cells) -> None:
    assert reported(read, unit, cells) == [(4, cells[2])]


@pytest.mark.parametrize("read", HEADINGS)
@pytest.mark.parametrize(
    "cells", [("2.75", "0.8", "1.250", "4"), ("2", "8", "1.250", "4"), ("850", "92.5", "1,250", "410")]
)
def test_numbers_that_fit_their_column_are_not_reported(read, cells) -> None:
    assert reported(read, "ล้านบาท", cells) == []


@pytest.mark.parametrize("read", HEADINGS)
def test_a_corrected_number_is_no_longer_reported(read):
    assert reported(read, "บาท", ("48,500", "1,250,000", "236.000", "92,300"), choices={"cell:B4": "236,000"}) == []
    assert reported(read, "บาท", ("48,500", "1,250,000", "236.000", "92,300"), choices={"cell:B4": "keep"})


def test_a_row_of_rates_among_counts_is_not_reported() -> None:
    rows = [("ตัวชี้วัด", 2567, 2568), *((name, "48,500", "49,100") for name in NAMES), ("อัตราส่วน", "1.25", "1.234")]

    assert "odd_number" not in [
        found.code for found in read_indicators(csv_text(*rows).encode(), province="TH-52").findings
    ]


@pytest.mark.parametrize(
    ("cell", "satang"),
    [
        ("236.000.-", None),
        ("236.000 บาท", None),
        ("12%", None),
        ("1.250 ล้านบาท", 125_000_000),
        ("5,000 (12.5%)", 500_000),
        ("5,000 (งบ อบจ.)", 500_000),
        ("1,500.00-", -150_000),
    ],
)
def test_amounts_in_baht(cell, satang) -> None:
    assert read_amount(cell, 1) == satang


def read_baht(read, figure):
    rows = zip(NAMES, ("48,500", "1,250,000", "236.000", "92,300"), strict=True)
    return read(csv_text((HEADINGS[read][0], figure), *rows).encode(), province="TH-52")


def test_a_statistic_in_baht_keeps_three_decimals_with_a_warning() -> None:
    found = read_baht(read_indicators, "ปี 2568 (บาท)")

    assert found.lines[2].values == {2025: 236}
    assert "odd_number" in [finding.code for finding in found.findings]


@pytest.mark.parametrize("read", [read_projects, read_budget])
def test_a_total_counts_the_amounts_that_it_omits(read) -> None:
    outcome = read_baht(read, HEADINGS[read][1].format("บาท")).interpretation.outcome

    assert (outcome.baht, outcome.unreadable_amounts) == (1_390_800, 1)


def test_an_earlier_month_does_not_replace_an_unreadable_payment() -> None:
    heads = ("ชื่อโครงการ", "งบประมาณ (บาท)", "เบิกจ่าย ต.ค. 2570", "เบิกจ่าย พ.ย. 2570")
    rows = [(NAMES[0], "500,000", "10,000", "236.000"), (NAMES[1], "150.000", "20,000", "48,500")]

    found = read_progress(csv_text(heads, *rows).encode(), province="TH-52")

    assert (found.lines[0].paid, found.interpretation.outcome.unreadable_amounts) == (None, 1)


@pytest.mark.parametrize("read", HEADINGS)
@pytest.mark.parametrize(("formatted", "expected"), [([4], ["236.000"]), ([2, 3, 4, 5], []), ([2], [])])
def test_a_small_number_is_reported_if_only_its_cell_shows_three_decimals(read, formatted, expected) -> None:
    name, figure = HEADINGS[read]
    rows = [(name, figure.format("บาท")), *zip(NAMES, (48_500, 1_250_000, 236, 92_300), strict=True)]
    opened = open_file(workbook(*rows, three_decimals=[f"B{row}" for row in formatted]))
    stored = codec.build(codec.parse(codec.dump(mask_cells(opened))), OpenedFile)  # An answer reads these cells again.

    for cells in (opened, stored):
        findings = read(cells, province="TH-52").findings
        assert [found.text for found in findings if found.code == "odd_number"] == expected


@pytest.mark.parametrize("read", [read_budget, read_progress])
@pytest.mark.parametrize(
    ("text", "readings"), [("236.000", ["236,000", "236"]), ("12.500", ["12,500", "12.5"]), ("1.234", ["1,234"])]
)
def test_the_question_about_an_unclear_point_offers_its_readings(read, text, readings) -> None:
    name, figure = HEADINGS[read]
    rows = [(name, figure.format("บาท")), *zip(NAMES, ("48,500", "1,250,000", text, "92,300"), strict=True)]

    (question,) = read(workbook(*rows), province="TH-52").interpretation.questions

    assert list(question.choice.options) == [*readings, "keep"]

"""A refusal says which table was found and what it lacks, and offers a choice that makes it readable."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.imports.list_files import delimited_text


def refusal(read, content):
    with pytest.raises(FileUnreadable) as raised:
        read(content, province="TH-52")
    return raised.value


@pytest.mark.parametrize("heading", ["หน่วยงาน", "หมวด", "ผู้รับผิดชอบ"])
def test_a_column_that_is_normally_left_out_is_offered_as_the_labels(heading) -> None:
    rows = [("ผลการตรวจตลาด ปี 2568",), (heading, "ตรวจแล้ว (แห่ง)"), ("สายตรวจเหนือ", 42), ("สายตรวจใต้", 38)]
    content = delimited_text(*rows).encode()

    error = refusal(read_indicators, content)

    table = error.found_table
    assert (table.at.row, table.headings, table.gap) == (2, f"“{heading}”, “ตรวจแล้ว (แห่ง)”", "required_column")
    (question,) = error.interpretation.questions
    answered = read_indicators(content, province="TH-52", choices={question.choice.key: question.choice.value})
    assert [(line.values, line.unit) for line in answered.lines] == [({2025: 42}, "แห่ง"), ({2025: 38}, "แห่ง")]


def test_known_headings_without_rows_are_not_blamed() -> None:
    assert refusal(read_projects, delimited_text(("ชื่อโครงการ", "งบประมาณ 2571")).encode()).found_table.gap == "rows"


def test_a_record_with_a_phone_number_is_not_quoted_as_a_header() -> None:
    content = delimited_text(("สมชาย ใจดี", "081-234-5678"), ("สมศรี มีสุข", "089-876-5432")).encode()

    assert refusal(read_projects, content).found_table.headings == ""

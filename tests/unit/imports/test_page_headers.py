"""A page header keeps the meanings of the columns, even if the typist left some headings out."""

from __future__ import annotations

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from tests.support.imports.list_files import workbook


def test_the_last_line_of_a_page_does_not_join_an_incomplete_header() -> None:
    header = [
        ("ที่", "โครงการ", "วัตถุประสงค์", "เป้าหมาย", "งบประมาณ", None, "หน่วยงาน"),
        (None, None, None, "(ผลผลิตของ", 2571, 2572, "ที่รับผิดชอบ"),
        (None, None, None, "โครงการ)", "(บาท)", "(บาท)", None),
    ]
    content = workbook(
        *header,
        (1, "โครงการซ่อมถนน", "เพื่อให้สัญจร", "ยาว 200 ม.", 300_000, "-", "กองช่าง"),
        (None, "หมู่ที่ 2", "ได้สะดวก", "ตามแบบ"),
        (),
        (None, None, *header[0][2:]),
        *header[1:],
        (2, "โครงการขุดสระ", "เพื่อเก็บน้ำ", "จำนวน 1 แห่ง", "-", 200_000, "กองช่าง"),
    )

    lines = read_projects(content, province="TH-52").lines

    assert [(line.name, line.satang) for line in lines] == [
        ("โครงการซ่อมถนน หมู่ที่ 2", 30_000_000),
        ("โครงการขุดสระ", 20_000_000),
    ]

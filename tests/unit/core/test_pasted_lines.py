"""Pasted lines are matched to a form's rows by name or by order."""

from __future__ import annotations

import pytest

from saanphaen.workflows.imports.readers.pasted.rows import match_lines_to_rows, read_lines, without_name
from saanphaen.workflows.processes.calendar_steps import CALENDAR

NAMES = ["รวบรวมข้อมูล", "ยกร่างแผนจังหวัด", "ยกร่างแผนกลุ่มจังหวัด", "มติ ก.บ.จ. / ก.บ.ก."]


def placed(text: str) -> tuple[dict[int, list[str]], list[str]]:
    found = match_lines_to_rows(read_lines(text), NAMES)
    return {row: without_name(line, NAMES[row]) for row, line in found.rows.items()}, [
        line.text for line in found.unmatched
    ]


@pytest.mark.parametrize(
    ("text", "rows", "left"),
    [
        pytest.param(
            "1/1/69\n2/1/69\n3/1/69\n4/1/69", {0: "1/1/69", 1: "2/1/69", 2: "3/1/69", 3: "4/1/69"}, [], id="a column"
        ),
        pytest.param("\r\n1/1/69\r\n\r\n3/1/69\r\n", {0: "1/1/69", 1: "3/1/69"}, [], id="fewer lines"),
        pytest.param("1/1/69\n\n3/1/69\n4/1/69", {0: "1/1/69", 2: "3/1/69", 3: "4/1/69"}, [], id="an empty cell"),
        pytest.param("กำหนด\n1/1/69\n2/1/69", {0: "1/1/69", 1: "2/1/69"}, [], id="a heading"),
        pytest.param(
            "ขั้นตอน\tวันที่\nมติ กบจ.\t4/1/69\n1. รวบรวมข้อมูล\t1/1/69", {3: "4/1/69", 0: "1/1/69"}, [], id="by name"
        ),
        pytest.param(
            "ยกร่างแผนกลุ่มจังหวัด\t3/1/69\nยกร่างแผนจังหวัด\t2/1/69", {2: "3/1/69", 1: "2/1/69"}, [], id="one name in another"
        ),
        pytest.param("๒) ยกร่างแผนจังหวัด ภายในวันที่ ๒ ม.ค. ๖๙", {1: "2 ม.ค. 69"}, [], id="name and date in one cell"),
        pytest.param(
            "ก่อน\t1/1/69\nแล้ว\t2/1/69\nต่อไป\t3/1/69\nสุดท้าย\t4/1/69",
            {0: "ก่อน|1/1/69", 1: "แล้ว|2/1/69", 2: "ต่อไป|3/1/69", 3: "สุดท้าย|4/1/69"},
            [],
            id="names of their own",
        ),
        pytest.param("รวบรวมข้อมูล\t1/1/69\nพิธีเปิด\t9/1/69", {0: "1/1/69"}, ["พิธีเปิด 9/1/69"], id="a line of no row"),
        pytest.param(
            "1/1/69\n2/1/69\n3/1/69\n4/1/69\n5/1/69",
            {0: "1/1/69", 1: "2/1/69", 2: "3/1/69", 3: "4/1/69"},
            ["5/1/69"],
            id="too many",
        ),
        pytest.param('"รวบรวม\nข้อมูล"\t1/1/69', {0: "1/1/69"}, [], id="a cell of two lines"),
        pytest.param('รวบรวมข้อมูล "รอบแรก\t1/1/69', {0: "1/1/69"}, [], id="a lonely quotation mark"),
        pytest.param(" \n\t\n", {}, [], id="nothing"),
    ],
)
def test_lines_find_their_rows(text: str, rows: dict[int, str], left: list[str]) -> None:
    found, others = placed(text)

    assert {row: "|".join(cells) for row, cells in found.items()} == rows
    assert others == left


def test_the_steps_of_a_cycle_are_found_by_their_names_in_any_order() -> None:
    names = [step.name for step in CALENDAR]
    text = "\n".join(f"{name}\t{number}/1/2569" for number, name in reversed(list(enumerate(names, 1))))

    found = match_lines_to_rows(read_lines(text), names)

    assert {row: without_name(line, names[row]) for row, line in found.rows.items()} == {
        row: [f"{row + 1}/1/2569"] for row in range(len(names))
    }


@pytest.mark.parametrize(
    ("text", "last"),
    [
        ('a\tb\tc\n"\t"\tx', ["a", "b", "x"]),
        ('a\tb\nx\t"\ny\t"', ["y", "b"]),
        ('a\tb\nx\t"\r\n"\ty', ["x", "y"]),
        ('a\n"\n"\n', ["a"]),
        ('a\tb\n"\t"one\n""two"""', ["a", 'one\n"two"']),
        ('a\tb\nx\t"\ny\t"one\ntwo"', ["y", "one\ntwo"]),
        ('"\t"so" he said\t', ['"', '"so" he said', ""]),
    ],
)
def test_a_ditto_mark_is_the_cell_above_and_quotes_nothing(text: str, last: list[str]) -> None:
    assert read_lines(text)[-1].original_cells == last

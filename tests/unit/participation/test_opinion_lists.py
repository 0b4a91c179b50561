"""Lists of opinions as offices and online forms save them."""

import datetime as dt

import pytest

from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.participation.opinions.sender_names import (
    SenderNames,
    contains_full_name,
)
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import CHANNEL_VOCABULARY, SECTORS
from tests.support.imports import list_files
from tests.support.imports.list_files import csv_text, open_document, web_page, workbook

HEADS = ("ลำดับ", "วันที่", "ภาคส่วน", "เรื่อง", "ความคิดเห็น", "ช่องทาง")
WATER, WEIR, JOIN = "ประเด็นที่ 1 น้ำ", "ข้อเสนอของหมู่ ๖ คือขอให้ซ่อมฝาย", "รวมกลุ่มกันขายลำไยจะได้ราคาดีกว่า"
ROWS = [(1, "13/10/2569", "ประชาชน", WATER, WEIR, "ไลน์"), (2, "๒ พ.ย. ๖๙", "อปท.", WATER, JOIN, "เวทีประชุม")]
READ = [("2026-10-13", "citizen", WATER, WEIR, "line"), ("2026-11-02", "local", WATER, JOIN, "meeting")]
ASKED = ("ที่", "ประทับเวลา", "1. ท่านอยู่ในภาคส่วนใด", "2. ท่านต้องการแสดงความคิดเห็นในประเด็นใด", "3. โปรดระบุข้อเสนอแนะ", "รับทาง")
TICKS = [
    ("วันที่", "ภาคส่วน", None, "เรื่อง", "ความเห็น", "ช่องทาง"),
    (None, "อปท.", "ประชาชน", None, None, "ไลน์", "เวที"),
    (ROWS[0][1], None, "✓", WATER, WEIR, 1, "-"),
    (ROWS[1][1], "/", None, WATER, JOIN, None, "x"),
]
SAME = {
    "windows": lambda: csv_text(HEADS, *ROWS, by=";").encode("cp874"),
    "libre": lambda: open_document(HEADS, *ROWS),
    "page": lambda: web_page(HEADS, *ROWS),
    "reversed": lambda: workbook(*(row[::-1] for row in (HEADS, *ROWS))),
    "no headings": lambda: workbook(*ROWS),
    "unknown headings": lambda: workbook(tuple("กขคงจฉ"), *ROWS),
    "form": lambda: workbook(ASKED, (1, "10/13/2026 9:05:33", *ROWS[0][2:]), (2, "11/2/2026 14:00:01", *ROWS[1][2:])),
    "date cells": lambda: workbook(
        HEADS, (1, dt.date(2569, 10, 13), *ROWS[0][2:]), (2, dt.date(1969, 11, 2), *ROWS[1][2:])
    ),
    "printed": lambda: workbook(
        ("สรุปความคิดเห็นของประชาชน",),
        HEADS,
        ROWS[0],
        HEADS,
        ROWS[1],
        (3,),
        (None, None, None, "รวม", 2),
        ("หมายเหตุ ยังไม่ครบ",),
        (*[None] * 4, "ลงชื่อ ........"),
        (*[None] * 4, "(นายมานะ ใจดี)"),
    ),
    "two rows of headings": lambda: workbook(
        ("ที่", "การรับ", None, "ความคิดเห็น", None, "ช่องทาง"),
        (None, "วันที่", "ภาคส่วน", "เรื่อง", "รายละเอียด"),
        *ROWS,
        merged=["A1:A2", "B1:C1", "D1:E1", "F1:F2"],
    ),
    "ticks": lambda: workbook(*TICKS, merged=["A1:A2", "B1:C1", "D1:D2", "E1:E2", "F1:G1"]),
    "ticks as text": lambda: csv_text(*TICKS).encode(),
    "merged": lambda: workbook(HEADS, ROWS[0], (*ROWS[1][:3], None, *ROWS[1][4:]), merged=["D2:D3"]),
    "ditto": lambda: workbook(HEADS, ROWS[0], (*ROWS[1][:3], '"', *ROWS[1][4:])),
    "groups": lambda: workbook(
        ("ข้อเสนอแนะ", "วันที่", "ช่องทาง"),
        (f"{WATER} (2 ข้อ)",),
        ("1. ภาคประชาชน",),
        (WEIR, ROWS[0][1], "LINE OA"),
        ("รวม 1 ข้อ",),
        ("2. ท้องถิ่น",),
        (JOIN, ROWS[1][1], "ที่ประชุมอำเภอ"),
    ),
    "sheets and titles": lambda: workbook(
        HEADS[:5],
        ROWS[0][:5],
        sheet="ไลน์",
        more={"อปท.": [("เวทีรับฟัง วันที่ 2 พฤศจิกายน 2569",), HEADS[3:5], ROWS[1][3:5]]},
    ),
}


def said(read):
    return [(str(one.received or ""), one.sector, one.about, one.text, one.way) for one in read.lines]


def found(read):
    return [
        (one.code, one.at.row if one.at else one.column or one.sheet, one.kind or one.field) for one in read.findings
    ]


@pytest.mark.parametrize("shape", SAME)
def test_the_same_opinions_are_read_from_every_shape(shape):
    read = read_opinions(SAME[shape]())
    assert (said(read), found(read)) == (READ, [])


def test_what_lacks_or_cannot_be_understood_is_told_at_its_row():
    rows = [
        (1, "เมื่อวาน", "อื่น ๆ", None, "ขอนํ้า\nเเละไฟ", "นกพิราบ"),
        (*[None] * 4, "ด้วยครับ"),
        (2, "พ.ย. 69", "-", None, "-"),
    ]
    read = read_opinions(workbook(HEADS, *rows, more={"สรุป": [("ภาคส่วน", "ความคิดเห็น"), ("ประชาชน", 2)]}))
    assert said(read) == [("", None, "", "ขอนํ้า\nเเละไฟ\nด้วยครับ", None), ("2026-11", None, "", "", None)]
    assert found(read) == [
        *(("unreadable", 2, field) for field in ("received", "sector", "way")),
        *(("joined", 3, "text"), ("missing", 4, "text"), ("missing", 4, "sector"), ("sheet_unused", "สรุป", None)),
    ]


def test_columns_of_persons_are_left_out_and_their_names_found_in_any_text():
    heads = ("ชื่อ", "นามสกุล", "เบอร์โทร", "ที่อยู่อีเมล", "ข้อเสนอแนะ")
    rows = [("มานะ", "ใจดี", "0800000001", "a@b.example", "โทร ๐๘๐-๐๐๐-๐๐๐๑"), (*[None] * 4, "ถามมานะ ใจดีได้")]
    read = read_opinions(workbook(heads, *rows, hidden="B"))
    told = (("A", "name"), ("B", "name"), ("C", "phone"), ("D", "contact"), (2, "phone"), (3, "name"))
    assert set(found(read)) == {("hidden", "B", None), *(("personal_data", *one) for one in told)}
    assert [one.nameless for one in read.lines] == ["โทร ๐๘๐-๐๐๐-๐๐๐๑", f"ถาม{NAME_PLACEHOLDER}ได้"]


def test_names_are_struck_and_the_words_that_sound_like_them_stay():
    names = SenderNames(["นายสมบูรณ์ แก้วคำ", "น้ำ", "กลุ่มผู้ใช้น้ำ แม่วัง", "Ann Lee"])
    assert (
        names.mask_names("ลุงสมบูรณ์ กับสมบูรณ์เเก้วคํา ANN LEE")
        == f"ลุง{NAME_PLACEHOLDER} กับ{NAME_PLACEHOLDER} {NAME_PLACEHOLDER}"
    )
    assert names.mask_names("ผมสมบูรณ์ครับ", "นายสมบูรณ์ แก้วคำ") == f"ผม{NAME_PLACEHOLDER}ครับ"
    plain = "น้ำในแม่น้ำเคยอุดมสมบูรณ์ กลุ่มผู้ใช้น้ำ แม่วัง"
    assert names.mask_names(plain, "น้ำ") == names.mask_names(plain, "สมบูรณ์") == plain
    assert [*map(contains_full_name, ("ติดต่อนางมาลี มีสุข", "นายอำเภอ มาดูแล้ว", "ตำบลนางแล ขาดน้ำ"))] == [True, False, False]


def test_columns_of_text_are_one_opinion_unless_each_names_an_issue():
    def texts(*rows):
        return [(one.about, one.text) for one in read_opinions(csv_text(*rows).encode()).lines]

    assert texts(("ที่", "ปัญหา", "ข้อเสนอแนะ"), (1, "แล้ง", "ขอฝาย")) == [("", "แล้ง\nขอฝาย")]
    heads = ("ที่", f"ข้อเสนอแนะต่อ{WATER}", "ข้อเสนอแนะต่อประเด็นที่ 2")
    assert texts(heads, (1, "ก", "ข")) == [(WATER, "ก"), ("ประเด็นที่ 2", "ข")]
    assert texts(("ความคิดเห็น",), (WEIR,), (JOIN,), (JOIN,)) == [("", WEIR), ("", JOIN), ("", JOIN)]


def test_a_sheet_of_all_counts_once_and_two_villages_twice():
    rows = [HEADS, *((*ROWS[0][:4], text) for text in "กขค")]
    assert [len(read_opinions(workbook(*rows, more={name: rows})).lines) for name in ("รวม", "หมู่ 2")] == [3, 6]


def test_words_inside_other_words_do_not_mislead():
    sectors = ("องค์กรพัฒนาเอกชน", "ราชการส่วนท้องถิ่น", "สำนักงานท้องถิ่นจังหวัด", "ประชาชน (ข้าราชการบำนาญ)")
    assert [*map(SECTORS.best_match, sectors)] == ["civil", "local", "regional", "citizen"]
    assert [*map(CHANNEL_VOCABULARY.best_match, ("แบบฟอร์มออนไลน์", "กลุ่มไลน์", "ประชุมออนไลน์"))] == [
        "public",
        "line",
        "meeting",
    ]


def test_other_lists_are_refused():
    for rows in ((list_files.HEADS, *list_files.PEOPLE), (list_files.PROJECT_HEADS, *list_files.PROJECTS), (HEADS,)):
        with pytest.raises(FileUnreadable) as refused:
            read_opinions(workbook(*rows))
        assert refused.value.reason is UnreadableReason.NO_TABLE

"""A book has one kind of digits, the links to national plans, and its own font."""

from __future__ import annotations

import io
import re
from dataclasses import replace
from zipfile import ZipFile

import pytest
from PIL import ImageFont

from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.objects.values import Alignment
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.filled_forms import Table
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, shipped_layout
from tests.support.plans.printing import SEALED, as_file, blocks
from tests.support.plans.word_import import BOOK, back, chapter, texts
from tests.unit.plans.content.plans import FRAME, plan

MIXED = [chapter("data", None, "แผน 5 ปี ระยะ ๒", *blocks("ฝน 1,200 มม.", "+ปี ๒๕๗๑", "ปี | ๒", "1 | 2"))]


@pytest.mark.parametrize(
    "code",
    [
        "https://example.org/แผน2571/๑",
        "example.go.th/ปี2571",
        "55@example.org",
        "5314bece01",
        "531412340123",
        "PM2.5",
        "(PM 2.5)",
    ],
)
def test_addresses_hashes_and_codes_keep_their_digits(code: str) -> None:
    assert DocumentStyle().text(f"ปี 2571 {code} GPP 35,000") == f"ปี ๒๕๗๑ {code} GPP ๓๕,๐๐๐"
    assert DocumentStyle(digits=Digits.ARABIC).text(f"๑ {code} ๒") == f"1 {code} 2"


@pytest.mark.parametrize(("digits", "others"), [(Digits.THAI, "[0-9]"), (Digits.ARABIC, "[๐-๙]")])
def test_a_book_has_one_kind_of_digits_and_returns_with_the_typed_ones(digits: Digits, others: str) -> None:
    style = DocumentStyle(digits=digits)
    book = lay_out_book(as_file(plan(*MIXED, without="chapter", project={"name": "ถนนสาย 3 หมู่ ๔"})), SEALED, style)
    word = as_word_book(book, style, [1] * len(book.entries))

    printed = " ".join(text for _place, text in book.texts())
    assert SEALED.code in printed
    assert re.findall(others, re.sub(f"{SEALED.code}|N1|A1", "", printed)) == []
    assert back(book=word, into=MIXED, source=MIXED).changes == []
    (edited,) = texts(back(("ฝน", "น้ำฝน"), book=word, into=MIXED, source=MIXED)).values()
    assert edited[:2] == ["น้ำฝน 1,200 มม.", "ปี ๒๕๗๑"]


@pytest.mark.parametrize("removed", ["^$", "ส่วน = ความเชื่อมโยงในเล่ม.*"])
def test_the_links_fill_their_chapter_even_in_an_older_layout(removed: str) -> None:
    link = Alignment(tree="strategy", node="ด้านที่ 1", reason="ชายแดน")
    content = plan(chapter("links", None, "ความเชื่อมโยงกับแผนระดับชาติ"), issue={"alignments": (link,)})

    book = lay_out_book(as_file(content), SEALED, DocumentStyle(layout=re.sub(removed, "", shipped_layout())))

    table = next(passage for passage in book.passages if isinstance(passage, Table))
    assert [[cell.text for cell in row] for row in table.rows] == [
        ["๑. ยกระดับเกษตรปลอดภัย"],
        ["ยุทธศาสตร์ชาติ (พ.ศ. ๒๕๖๑–๒๕๘๐)", "ด้านที่ ๑ ความมั่นคง", "ชายแดน"],
    ]
    assert all("ยังไม่มีเนื้อหา" not in text for _place, text in book.texts())
    assert Gap.EMPTY_CHAPTER not in {finding.code for finding in list_open_findings(content)}


def test_an_indicators_name_gets_two_fifths_of_its_table() -> None:
    frame = replace(FRAME, last_year=FRAME.first_year + 4)
    passages = lay_out_book(as_file(plan(frame=frame)), SEALED, DocumentStyle()).passages

    table = next(table for table in passages if isinstance(table, Table) and table.head[0][0].text == "ตัวชี้วัด")
    assert table.widths[0] >= 0.4 * sum(table.widths)


def test_the_word_file_embeds_the_font_that_it_uses() -> None:
    with ZipFile(io.BytesIO(BOOK)) as archive:
        assert b'w:cs="Sarabun"' in archive.read("word/styles.xml")
        fonts = re.findall(r'embed(\w+) r:id="(\w+)" w:fontKey="{(.*?)}"', archive.read("word/fontTable.xml").decode())
        assert len(fonts) == 2
        for weight, name, key in fonts:
            font = bytearray(archive.read(f"word/fonts/{name}.odttf"))
            for index, mask in enumerate(bytes.fromhex(key.replace("-", ""))[::-1] * 2):
                font[index] ^= mask
            assert ImageFont.truetype(io.BytesIO(font)).getname() == ("Sarabun", weight)

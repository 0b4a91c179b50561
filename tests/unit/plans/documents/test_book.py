"""The plan book has the expected content, which is the same in PDF and Word."""

from __future__ import annotations

import io
import re
import zipfile
from decimal import Decimal

import pytest
from lxml import etree

from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Place, YearValue
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.forms import BookFormat, lay_out_book, render_book
from saanphaen.workflows.plans.documents.plan_book.blocks import chapter_passages
from saanphaen.workflows.plans.documents.rendering.filled_forms import Table
from saanphaen.workflows.plans.documents.rendering.layout import fields_by_section, parse_layout
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph
from saanphaen.workflows.plans.documents.rendering.style import (
    Digits,
    DocumentStyle,
    MoneyUnit,
    shipped_layout,
    shipped_source,
)
from tests.support.plans.printing import DRAFT, NEXT_YEAR, ODD, SEALED, as_file, blocks, texts
from tests.unit.plans.content.plans import plan


def said(passages) -> list:
    return [
        texts([*one.head, *one.rows]) if isinstance(one, Table) else one.marker + "".join(run.text for run in one.runs)
        for one in passages
    ]


ACTUALS = tuple(YearValue(year=year, actual=Decimal(1_271_234_567)) for year in range(2022, 2027))
FILE = as_file(
    plan(
        Item(uid="empty", parent="chapter", body=kinds.Section(name=ODD)),
        Item(
            uid="issues",
            body=kinds.Section(name="ประเด็นการพัฒนา", blocks=blocks(*["ยาว"] * 40, ODD, "ก | ข", f"{ODD} | 2")),
        ),
        Item(uid="data", body=kinds.Indicator(name="รายได้", unit="บาท", values=ACTUALS)),
        Item(uid="later", body=kinds.ProjectSet(name="ชุดใหม่")),
        chapter={"name": "ข้อมูล"},
    )
)
CONTENTS = [
    "บทที่ ๑ ข้อมูล",
    f"๑.๑ {DocumentStyle().number(ODD)}",
    "บทที่ ๒ ประเด็นการพัฒนา",
    "๒.๑ เป้าหมายการพัฒนาจังหวัด",
    "เป้าหมายการพัฒนาจังหวัด ๒๐ ปี",
    "๒.๒ ประเด็นและแนวทางการพัฒนา",
    "ประเด็นการพัฒนาที่ ๑ ยกระดับเกษตรปลอดภัย",
    "บทที่ ๓ ตัวชี้วัดข้อมูลเพื่อการพัฒนา",
    "บทที่ ๔ สรุปปัญหาและความต้องการ",
    "บทที่ ๕ ชุดโครงการสำคัญ",
    "บทที่ ๖ ความสอดคล้องกับแผนระดับชาติและระดับภาค",
    "ภาคผนวก ก แบบ จ.๑ สรุปแผนงานและโครงการสำคัญ",
    "ภาคผนวก ข แบบ จ.๑-๑ โครงการแบบย่อ",
]


def test_the_objects_of_a_plan_stand_in_the_chapters_that_are_named_for_them_or_in_their_own() -> None:
    book = lay_out_book(FILE, SEALED, DocumentStyle())

    text, figure = said(book.passages), "๑,๒๗๑,๒๓๔,๕๖๗"
    assert (said(book.headings), book.cover) == (CONTENTS, ["จังหวัดลำปาง", "ฉบับที่ ๒", "รหัสตรวจสอบ ab12"])
    assert text[2:4] == [f"๑.๑ {DocumentStyle().number(ODD)}", "(ยังไม่มีเนื้อหา)"]
    issue, data = text.index(CONTENTS[6]), text.index(CONTENTS[7])
    assert text[issue + 1 : issue + 4] == [
        "แนวทางการพัฒนา",
        "๑.ส่งเสริมการผลิตข้าวอินทรีย์ครบวงจร",
        f"ตารางสรุปที่ ๑ ตัวชี้วัดและค่าเป้าหมาย: {CONTENTS[6]}",
    ]
    assert text[issue + 4][1:] == [["๒๕๗๑", "๒๕๗๒"], ["ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ ๖", "ร้อยละ", "๐", "๒.๕", "๖"]]
    assert [one[1:] for one in (text[data + 2], text[data + 4])] == [
        [["๒๕๖๕", "๒๕๖๖", "๒๕๖๗"], ["รายได้", "บาท", *[figure] * 3]],
        [["๒๕๖๘", "๒๕๖๙"], ["รายได้", "บาท", figure, figure]],
    ], "long figures take fewer years at once"
    assert text[data + 7][1] == ["๑", "ราคาข้าวตกต่ำ", "-", "๑", "-"]
    assert (text[-5][1], text[-4]) == (["ชุดที่ ๑ ชุดโครงการข้าว", "๑,๐๐๐,๐๐๐.๕๐"], "ชุดใหม่ (ยังไม่มีเนื้อหา)")
    assert [[sheet.title for sheet in appendix.sheets] for appendix in book.appendices] == [
        [sheet.title for sheet in sheets] for sheets in (book.forms.summary, book.forms.briefs)
    ]


def test_namesakes_have_their_area_data_no_empty_targets_and_an_issue_its_projects() -> None:
    base, values = Baseline(value=Decimal(7), year=2026), (YearValue(year=2026, actual=Decimal(7)),)
    data = (
        Item(uid=str(at), body=kinds.Indicator(name="รายได้", place=place, baseline=base, values=values[:count]))
        for at, (place, count) in enumerate(((None, 1), (Place(area="5205"), 1), (Place(text="เถิน"), 0)))
    )

    text = said(lay_out_book(as_file(plan(*data)), SEALED, DocumentStyle()).passages)

    bare, title, measured = text[
        next(at for at, one in enumerate(text) if "ข้อมูลเพื่อการพัฒนา" in one and "ตัวชี้วัด" in one) + 2 :
    ][:3]
    assert (bare[1:], title.split()[2]) == ([["รายได้ (เถิน)", "-", "๗\n(ปี ๒๕๖๙)"]], "ค่าที่วัดได้:")
    assert [row[0] for row in measured[2:]] == ["รายได้", "รายได้ (อ.งาว)"]
    assert "ประเด็นการพัฒนานี้มีโครงการ ๑ โครงการ งบประมาณรวม ๑,๐๐๐,๐๐๐.๕๐ บาท" in text


def test_projects_without_an_issue_are_named_after_the_issues() -> None:
    text = said(
        lay_out_book(as_file(plan(Item(uid="b", body=kinds.Project(name="ขุดสระ")))), SEALED, DocumentStyle()).passages
    )

    total, name = text[text.index("โครงการที่ยังไม่อยู่ในประเด็นการพัฒนาข้างต้น") + 1 :][:2]
    assert (total, name) == ("มีโครงการ ๑ โครงการ", "๑.ขุดสระ")


def test_lists_count_and_pasted_lines_are_tables_that_fit_the_page() -> None:
    wide = [" | ".join([name, *[cell] * 12]) for name, cell in (("อำเภอ", "ปี"), ("เถิน", "1,234,567"))]

    made = chapter_passages(blocks("#หัว", "+ก", "+ข", "-ค", "+ง", "จ | ฉ", " ", "ตารางที่ 1", *wide), DocumentStyle())

    assert said(made[:7]) == ["หัว", "๑.ก", "๒.ข", "•ค", "๑.ง", "จ | ฉ", "ตารางที่ ๑"]
    assert [one.stays for one in made if isinstance(one, Paragraph)][-2:] == [False, True]
    assert [one[1] for one in said(made[7:])] == [["เถิน", *["๑,๒๓๔,๕๖๗"] * 12]]
    assert made[7].landscape == "automatic"


def test_both_files_have_the_same_contents_and_what_people_typed_stays_text() -> None:
    heard: list[int] = []
    first = "query(heading.where(outlined: true)).at(2).location()"
    asks = f"\n#context if query(heading).len() > 0 {{ assert.eq({first}.page(), 5) }}"

    files = render_book(FILE, SEALED, DocumentStyle(source=shipped_source() + asks), heard.append)

    with zipfile.ZipFile(io.BytesIO(files[BookFormat.DOCX])) as file:
        parts = {
            name: etree.fromstring(file.read(name)) for name in file.namelist() if not name.endswith(("png", "odttf"))
        }
    word = parts["word/document.xml"]
    listed = [[one.text for one in link.iter("{*}t")] for link in word.iter("{*}hyperlink")]
    assert listed[: len(CONTENTS)] == [
        [title, DocumentStyle().number(page)]
        for title, page in zip(CONTENTS, (4, 4, 5, 6, 6, 6, 6, 7, 8, 9, 10, 11, 14), strict=True)
    ]
    marks = {[*one.attrib.values()][1]: "".join(one.getparent().itertext()) for one in word.iter("{*}bookmarkStart")}
    field, *references = (one.text.split() for one in word.iter("{*}instrText"))
    assert (field[0], [marks[one[1]] for one in references[: len(CONTENTS)]]) == ("TOC", CONTENTS)
    styles = {[*one.attrib.values()][-1] for one in parts["word/styles.xml"].iter("{*}style")}
    assert {value for one in word.iter("{*}pStyle") for value in one.attrib.values()} <= styles
    assert ([*word.itertext()].count(DocumentStyle().number(ODD)), heard) == (2, [1, 2])
    assert len(re.findall(rb"/Type\s*/Page\b", files[BookFormat.PDF])) >= 13


def test_a_version_from_before_the_book_prints_it_in_its_own_forms_digits_and_money() -> None:
    old = DocumentStyle(layout=NEXT_YEAR, source="only forms", digits=Digits.ARABIC, money=MoneyUnit.MILLIONS)
    file = as_file(plan(without="chapter need target programme"))

    with zipfile.ZipFile(io.BytesIO(render_book(file, DRAFT, old)[BookFormat.DOCX])) as word:
        text, cover = [*etree.fromstring(word.read("word/document.xml")).itertext()], word.read("word/cover.xml")

    assert {"บทที่ 2 ชุดโครงการสำคัญ", "1.0000", "แบบ จ.2-1"} <= set(text)
    assert ("ร่าง".encode() in cover, b"PAGE" in cover) == (True, False)


def test_a_layout_says_what_the_book_holds_and_may_name_every_field_that_is_offered() -> None:
    known, layout = (
        fields_by_section(),
        NEXT_YEAR + "[เล่มแผน]\nสารบัญ = ในเล่ม\nบท = ส่วนที่ {ลำดับ}\nส่วน = ปัญหาในเล่ม | ก | ข้อมูล",
    )
    assert said(lay_out_book(FILE, DRAFT, DocumentStyle(layout=layout)).headings) == [
        "ส่วนที่ ๑",
        f"๑.๑ {DocumentStyle().number(ODD)}",
        "๑.๒ ก",
        "ส่วนที่ ๒",
    ]
    with pytest.raises(NotPrinted, match="line 20 of its layout"):
        parse_layout(f"{layout}\nภาคผนวก = รูปภาพ | ก")

    layout = shipped_layout()
    for part in (name for name in known if "ในเล่ม" in name):
        every = " ".join(f"{{{one}}}" for one in known[part] if one != "ปี")
        layout += f"{part}\n{'คอลัมน์ = {ปี} | 9' if 'ปี' in known[part] else 'บรรทัด = ก'} | {every}\n"
    assert "๑ ราคาข้าวตกต่ำ  ๑  ๑. ยกระดับเกษตรปลอดภัย" in str(
        said(lay_out_book(FILE, DRAFT, DocumentStyle(layout=layout)).passages)
    )

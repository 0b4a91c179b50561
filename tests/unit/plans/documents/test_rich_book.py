"""Tables, figures, lists and footnotes in the PDF and the Word file of the plan book."""

from __future__ import annotations

import io
import random
import re
import zipfile
from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import etree
from PIL import Image
from pypdf import PdfReader

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat
from saanphaen.workflows.core.richtext.grid import build_cell
from saanphaen.workflows.core.richtext.line_breaks import WORD_BOUNDARY, mark_word_boundaries
from saanphaen.workflows.core.richtext.numbering import format_number, list_labels
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.documents.errors import PrintProblem
from saanphaen.workflows.plans.documents.form_versions import sample_facts
from saanphaen.workflows.plans.documents.forms import (
    BookFormat,
    Format,
    lay_out_book,
    render_book,
    render_forms,
    render_letter,
)
from saanphaen.workflows.plans.documents.plan_book.blocks import chapter_passages, without_stranded_lines
from saanphaen.workflows.plans.documents.plan_book.checks import find_book_warnings
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.posters import Notice, NoticeKind, render_notice
from saanphaen.workflows.plans.documents.rendering.filled_forms import SMALL_TEXT_SCALE, Cell, Table
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle, shipped_source
from saanphaen.workflows.plans.documents.rendering.text_widths import INSETS, text_width
from tests.support.plans.printing import ODD, SEALED, file_with, table
from tests.support.plans.rich_chapter import MAP, frozen_blocks, numbered, paragraph, rich_blocks
from tests.support.plans.word_chapter import map_png

NAMESPACES = {"w": "http://schemas.openxmlformats.org/wordprocessingml/2006/main"}
ORDER = {  # from ECMA-376, reduced to the elements in use
    "pPr": "pStyle keepNext keepLines pageBreakBefore widowControl numPr pBdr tabs spacing ind jc outlineLvl rPr sectPr",
    "rPr": "rStyle rFonts b bCs i iCs color sz szCs u vertAlign cs lang",
    "tblPr": "tblW tblBorders tblLayout tblCellMar",
    "tcPr": "tcW gridSpan vMerge shd vAlign",
    "settings": "embedTrueTypeFonts footnotePr compat",
    "lvl": "start numFmt lvlText lvlJc pPr",
}


def parts_of(docx: bytes) -> dict:
    with zipfile.ZipFile(io.BytesIO(docx)) as file:
        return {
            name.removeprefix("word/"): file.read(name)
            if name.endswith(("png", "odttf"))
            else etree.fromstring(file.read(name))
            for name in file.namelist()
        }


def find(element, path: str):
    return element.xpath(path, namespaces=NAMESPACES)


@pytest.fixture(scope="module")
def files():
    file = file_with(*rich_blocks(replace(MAP, alt=ODD)), *frozen_blocks(), paragraph("→ ✓ ☑ ≥ √ α μ ➢", "signs"))
    checks = "\n#context if query(heading) != () { assert.eq(query(footnote).len(), 2) }"
    style = DocumentStyle(source=shipped_source() + checks)
    return render_book(file, SEALED, style, images={MAP.sha256: map_png()}, warn=lambda one: pytest.fail(one.message))


def test_the_pdf_is_archival_and_has_the_image_and_the_link(files) -> None:
    pdf = files[BookFormat.PDF]

    assert b"<pdfaid:part>2</pdfaid:part>" in pdf
    links = [link.get_object() for page in PdfReader(io.BytesIO(pdf)).pages for link in page.annotations or ()]
    assert "https://example.org/report" in [link["/A"].get("/URI") for link in links if "/A" in link]
    assert len(re.findall(rb"/Subtype\s*/Image", pdf)) == 2, "the map and the QR code"


def test_the_word_file_has_real_tables_footnotes_links_and_pictures(files) -> None:
    parts = parts_of(files[BookFormat.DOCX])
    body = parts["document.xml"]
    budget = find(body, "//w:tbl")[0]

    assert (len(find(budget, ".//w:gridCol")), len(find(budget, ".//w:tblHeader"))) == (9, 2)
    assert find(budget, ".//w:tc[.//w:t='๕,๐๐๐,๐๐๐']//w:gridSpan/@w:val") == ["2"]
    assert find(budget, "following::w:pgSz[1]/@w:orient") == ["landscape"]
    assert find(body, "//w:footnoteReference/@w:id") == ["1", "2"]
    assert [*parts["footnotes.xml"].itertext()] == [" ข้อมูล ณ สิ้นปีงบประมาณ", " ร่วมกับท้องถิ่น"]
    assert find(body, "//w:vertAlign/@w:val") == ["superscript", "subscript"]
    assert find(parts["_rels/document.xml.rels"], "*[@TargetMode='External']/@Target") == ["https://example.org/report"]
    assert find(body, "//@descr") == [ODD, "ประชากร"]
    assert (parts["media/image1.png"], parts["media/image2.png"][:4]) == (map_png(), b"\x89PNG")
    assert set(find(body, "//w:pStyle/@w:val | //w:rStyle/@w:val")) <= set(find(parts["styles.xml"], "//@w:styleId"))


def test_tables_and_figures_are_listed_with_their_pages(files) -> None:
    body = parts_of(files[BookFormat.DOCX])["document.xml"]

    listed = [find(one, ".//w:t/text()") for one in find(body, "//w:p[.//w:pStyle/@w:val='TableofFigures']")]

    assert listed.pop(3)[0].startswith("ตารางสรุปที่ ๒ ตัวชี้วัดและค่าเป้าหมาย: ประเด็นการพัฒนาที่ ๑")
    assert listed == [
        ["ตารางที่ ๑ งบประมาณรายปี", "๕"],
        ["ตารางที่ ๒ งบประมาณตามประเด็น", "๖"],
        ["ตารางสรุปที่ ๑ สรุปปัญหาและความต้องการ", "๗"],
        ["ตารางสรุปที่ ๓ ชุดโครงการสำคัญ", "๑๐"],
        ["ตารางสรุปที่ ๔ ความสอดคล้องกับแผนระดับชาติและระดับภาค", "๑๑"],
        ["ภาพที่ ๑ แผนที่จังหวัด", "๔"],
        ["ภาพที่ ๒ ประชากร", "๖"],
    ]


def test_all_word_files_have_current_settings_and_follow_the_schema_order(files) -> None:
    letters = (render_letter("docx", sample_facts(kind, SEALED.day), DocumentStyle()) for kind in LetterKind)
    for parts in map(
        parts_of, (files[BookFormat.DOCX], render_forms(Format.DOCX, file_with(), SEALED, DocumentStyle()), *letters)
    ):
        assert find(parts["settings.xml"], "//w:compatSetting/@w:val | //w:updateFields") == ["15"]
        for part in (part for name, part in parts.items() if name.endswith("xml")):
            for element in part.iter(*(f"{{*}}{tag}" for tag in ORDER)):
                names = [etree.QName(child).localname for child in element]
                assert names == [name for name in ORDER[etree.QName(element).localname].split() if name in names]


def test_word_counts_lists_to_the_labels_of_the_editor() -> None:
    chance, formats = (
        random.Random(1),
        {"thaiNumbers": NumberFormat.THAI_DIGITS, "thaiLetters": NumberFormat.THAI_LETTERS},
    )
    blocks = [
        numbered(
            "ข้อ",
            f"n{at}",
            level=chance.randrange(3),
            start=chance.choice([None] * 8 + [5]),
            pattern=chance.choice(["%1.%2"] * 5 + [""]),
            number_format=chance.choices([*formats.values()], [6, 1])[0],
        )
        if at % 9
        else paragraph("ข้อความ", f"p{at}")
        for at in range(150)
    ]
    book = lay_out_book(file_with(*blocks), SEALED, DocumentStyle())
    parts, counters, labels = parts_of(as_word_book(book, DocumentStyle(), [1] * len(book.entries))), {}, []

    for item in find(parts["document.xml"], "//w:p[.//w:t='ข้อ']//w:numPr"):
        depth, key = map(int, find(item, "*/@w:val"))
        defined = find(parts["numbering.xml"], f"*[@w:abstractNumId={key}]/w:lvl")
        levels, before = [find(one, "*/@w:val") for one in defined], counters.get(key, [])
        counters[key] = [
            before[at] + (at == depth) if at < len(before) else int(levels[at][0]) for at in range(depth + 1)
        ]
        label = levels[depth][2]
        for at, number in enumerate(counters[key]):
            label = label.replace(f"%{at + 1}", format_number(number, formats[levels[at][1]]))
        labels.append(label)

    assert labels == [*filter(None, list_labels(blocks))]


def test_a_wide_table_turns_to_landscape_with_its_heading_and_source() -> None:
    wide = table([["ปี"] * 10, ["12,345,678.50"] * 10], caption="รายได้", source="คลัง")
    blocks = [paragraph("ยาว" * 90), paragraph("หัวข้อ", kind=BlockKind.HEADING), wide, table([["ก"], ["1"]], "narrow")]

    made = without_stranded_lines(chapter_passages(blocks, DocumentStyle()))

    assert [one.landscape for one in made] == ["", *["automatic"] * 4, ""]
    assert min(made[3].widths) - INSETS >= text_width("12,345,678.50") * made[3].scale
    assert made[3].scale >= SMALL_TEXT_SCALE


def test_unusual_tables_print_and_a_tall_row_continues_on_the_next_pages() -> None:
    blocks = (
        table(
            [[build_cell("หัว", rowspan=2, colspan=2), "ก"], ["ข"], [build_cell("รวม", rowspan=2, colspan=3)], []],
            "merged",
        ),
        table([[""]], "empty"),
        table([["1,000"] * 63], "widest"),
        table([["หัว"], ["ก\n" * 120]], "tall", caption="ยาว"),
        table([["หัว"]], "after", caption="ถัดไป"),
    )

    pdf = render_book(file_with(*blocks), SEALED, DocumentStyle())[BookFormat.PDF]

    tall, after = map(
        int, re.findall(rb"contents[ \d]* (\d+) (\d+)(?: \d+){4}<", pdf)[-1]
    )  # before the generated tables
    assert after - tall >= 2


def test_large_totals_widen_their_columns_and_keep_their_size() -> None:
    total = Cell("๑๒,๓๔๕,๖๗๘,๙๐๐", Decimal(12_345_678_900), bold=True)

    fitted = Table([155, *[21] * 6], [], [[Cell("รวม"), *[total] * 6]]).fitted(wide=True)

    assert fitted.scale == SMALL_TEXT_SCALE
    assert min(fitted.widths) - INSETS == pytest.approx(text_width(total.text) * SMALL_TEXT_SCALE, abs=0.5)


@pytest.mark.parametrize(
    ("typed", "kept"),
    [
        ("ประเด็นการพัฒนาที่ 3 : เกษตร", "เกษตร"),
        ("ประเด็นที่ ๒ เกษตร", "เกษตร"),
        ("1. เกษตร", "เกษตร"),
        ("4.0 เกษตร", "๔.๐ เกษตร"),
        ("ยุทธศาสตร์ 20 ปี", "ยุทธศาสตร์ ๒๐ ปี"),
    ],
)
def test_typed_numbers_are_not_printed_beside_the_automatic_ones(typed: str, kept: str) -> None:
    entries = {one.text for one in lay_out_book(file_with(issue={"name": typed}), SEALED, DocumentStyle()).entries}

    assert {"บทที่ ๑ ข้อมูล", f"ประเด็นการพัฒนาที่ ๑ {kept}"} <= entries


def test_missing_characters_and_an_outdated_template_are_warnings() -> None:
    warnings, old = [], DocumentStyle(source="#panic() // forms.book")

    files = render_book(file_with(table([["中 \uf0fc →"]])), SEALED, old, warn=warnings.append)

    assert [one.trouble for one in warnings] == [PrintProblem.OLD_TEMPLATE, PrintProblem.CHARACTER]
    assert warnings[1].said == "中 [U+4E2D] บทที่ ๑ ข้อมูล; \uf0fc [U+F0FC] บทที่ ๑ ข้อมูล"
    assert b"pdfaid:part" in files[BookFormat.PDF]


def test_a_template_that_prevents_pdf_a_still_prints() -> None:
    warnings = []

    files = render_book(file_with(), SEALED, DocumentStyle(source=shipped_source() + "\n中"), warn=warnings.append)

    assert ([one.trouble for one in warnings], files[BookFormat.PDF][:4]) == ([PrintProblem.NOT_ARCHIVAL], b"%PDF")


def test_forms_letters_and_notices_are_archival_whatever_their_characters() -> None:
    files = (
        render_forms(Format.PDF, file_with(issue={"name": "中\t😀"}), SEALED, DocumentStyle()),
        render_letter("pdf", sample_facts(LetterKind.ANSWERS, SEALED.day), DocumentStyle()),
        render_notice(Notice(NoticeKind.POSTER, "中", "ข", "ค", "https://example.org"), SEALED.day),
    )

    assert [b"<pdfaid:part>2" in one for one in files] == [True] * 3
    assert f"<xmp:CreateDate>{SEALED.day}".encode() in files[-1]


@pytest.mark.parametrize(("kind", "mode"), [("jpeg", "RGB"), ("png", "P")])
def test_only_the_pdf_reduces_an_image_to_print_resolution(kind: str, mode: str) -> None:
    Image.new(mode, (800, 600)).save(image := io.BytesIO(), kind)
    file = file_with(Block(id="i", kind=BlockKind.IMAGE, image=replace(MAP, width=10)))

    files = render_book(file, SEALED, DocumentStyle(), images={MAP.sha256: image.getvalue()})

    assert re.search(rb"/Width 167\b", files[BookFormat.PDF])
    assert image.getvalue() in files[BookFormat.DOCX]


def test_tiny_tables_and_outdated_mentions_are_warnings() -> None:
    file = file_with(
        paragraph("ดังตารางที่ 1", "right"),
        table([["ก"]], "first", caption="แคบ"),
        paragraph("ดังตารางที่ ๑ และภาพที่ 4", "wrong"),
        table([["1,000,000"] * 25], caption="กว้าง"),
    )

    assert [(one.trouble, one.said) for one in find_book_warnings(lay_out_book(file, SEALED, DocumentStyle()))] == [
        (PrintProblem.SMALL_TABLE, "ตารางที่ ๒ กว้าง"),
        (PrintProblem.MENTION, "บทที่ ๑ ข้อมูล: ตารางที่ ๑; บทที่ ๑ ข้อมูล: ภาพที่ ๔"),
    ]


def test_other_numbered_names_lose_their_typed_numbers() -> None:
    names = ("แผนงานที่ 2 น้ำ", "แนวทางการพัฒนาที่ ๑.๒ น้ำ", "กิจกรรมหลักที่ 1: น้ำ", "ชุดที่ 3 น้ำ", "กิจกรรม 5 ส")

    assert [*map(without_number, names)] == [*["น้ำ"] * 4, "กิจกรรม 5 ส"]


def test_an_abbreviated_month_stays_on_one_line() -> None:
    assert mark_word_boundaries("เม.ย. – ส.ค.", places=True).split(WORD_BOUNDARY) == ["", "เม.ย.", " – ", "ส.ค.", ""]

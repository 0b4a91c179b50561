"""A Word document becomes blocks that show what Word showed, and whatever is lost is named."""

from __future__ import annotations

import io
from dataclasses import replace

import pytest
from PIL import Image

from saanphaen.web.cli.importing.read_documents import text_as_json
from saanphaen.web.cli.language import use_language
from saanphaen.workflows.core.files import reencoding
from saanphaen.workflows.core.richtext.grid import grid
from saanphaen.workflows.core.richtext.numbering import list_labels
from saanphaen.workflows.core.richtext.walk import cell_text
from saanphaen.workflows.imports.readers.formats.docx import body as word_body
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.imports.paragraphs import text_of
from tests.support.files.word_files import document, p, r, table
from tests.support.files.word_text import TEXT, begun, bold, field, headings, lines, notes
from tests.support.plans.word_chapter import (
    CENTRED,
    LINK,
    NUMBERING,
    RIGHT,
    WIDTHS,
    item,
    map_png,
    picture,
    section,
    thai_chapter,
)
from tests.support.plans.word_import import IMAGE, MAP, SMALL, TITLE, imported, proposed


def test_a_whole_chapter_loses_nothing_and_imports_only_once() -> None:
    proposal = proposed(thai_chapter())
    (chapter,) = proposal.chapters
    intro, figure, *_lists, wide, budget, upright, _lead, _fourth, _fifth = blocks = chapter.item.body.blocks

    assert (chapter.item.body.name, proposal.text.notes, proposal.is_whole) == ("การบริหารจัดการน้ำ", [], True)
    assert [(run.text, run.superscript) for run in intro.runs if run.superscript or run.subscript] == [
        ("2", True),
        ("2.5", False),
    ]
    assert [found for one in blocks for run in one.runs if (found := run.footnote or run.link)] == [
        "ข้อมูล ณ วันที่ 30 กันยายน 2569",
        LINK,
        "ประสบภัยแล้งสามปีติดต่อกัน",
    ]
    assert (figure.caption, figure.source, figure.image.width) == ("แผนที่ลุ่มน้ำของจังหวัด", "สำนักงานจังหวัด", 75)
    assert figure.image.alt == "แผนที่สามอำเภอและลำน้ำสายหลัก"
    assert list(filter(None, list_labels(blocks))) == ["๑.", "๑.๑", "(ก)", "(ข)", "๑.๒", "๒.", "4)", "5)"]
    assert [one.start for one in blocks if one.start] == [4], "all others count on when an item is inserted"
    assert (wide.landscape, upright.kind, upright.landscape) == (True, "section_break", False)
    assert (budget.caption, budget.table.header_rows) == ("โครงการและงบประมาณด้านน้ำ", 2)
    assert [one.width for one in budget.table.columns] == [width // 15 for width in WIDTHS]
    cells = [[one.cell for one in row] for row in grid(budget.table)]
    assert (text_of(budget).count("5,000,000"), cells[3][2].colspan, cells[3][8].rowspan) == (1, 2, 2)
    assert (list_labels(cells[2][1].blocks), cells[2][2].blocks[0].align) == (["", "•", "•"], "right")
    assert not proposed(thai_chapter(), replace(chapter.item, revision=1)).changes


@pytest.mark.parametrize(
    ("drawing", "size"),
    [
        (picture("map.png", placed="anchor", alt="C:\\Users\\a\\map.png"), (900, 600)),
        (picture("map.png", crop='l="50000" b="25000" r="-900"', turn='rot="5400000"'), (450, 450)),
        (picture("map.png", turn='rot="-5400000" flipH="1"'), (600, 900)),
        (picture("map.png", crop='l="100000" r="100000"'), (1, 600)),
        (
            '<w:r><w:pict><v:shape style="width:12cm"><v:imagedata r:id="map.png" croptop="32768f"/></v:shape></w:pict></w:r>',
            (900, 300),
        ),
    ],
    ids=["anchored", "cropped", "turned", "cropped away", "vml"],
)
def test_only_the_visible_part_of_an_image_is_stored(drawing: str, size: tuple[int, int]) -> None:
    text = read_text(document(p("บท", drawing, style=1), related=MAP))
    image = text.passages[0].attached[0].image

    assert (Image.open(io.BytesIO(text.images[image.sha256].data)).size, image.width, image.alt) == (size, 76, "")


def test_images_that_cannot_be_kept_are_named_and_keep_their_captions(monkeypatch: pytest.MonkeyPatch) -> None:
    related = MAP | {"emf": b"\x01\0\0\0 EMF", "cut": map_png()[:200], "linked": LINK}
    body = (p(picture("emf")), p("ภาพที่ 1 ผัง"), IMAGE, p("ภาพที่ 2 เขต"), p(picture("cut"), picture("linked")), TEXT)

    assert list(map(text_of, imported(*body, related=related)[:2])) == ["ภาพที่ 1 ผัง", "เขต"]
    monkeypatch.setattr(reencoding, "MAX_PIXELS", 1000)
    assert notes(*body[:4], related=related) == [("image_format", 1, ""), ("large_image", 2, "")]
    assert ("picture", 3, "") in notes(*body, related=related)


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ((p("ตารางที่ ๒-๑: ก"), SMALL, p("ตาราง 2.2 ข"), SMALL, p("ที่มา : กรม")), [("ก", ""), ("ข", "กรม")]),
        ((SMALL, p("ตารางที่ 1 ก"), p("หน่วย: บาท"), SMALL), [("", ""), ("", ""), ("ก", "")]),
        ((p("ตารางที่ 1"), p("ก"), SMALL), [("ก", "")]),
        ((p("แผนที่ 1 ก"), IMAGE, p("รูปที่ 2 ข"), IMAGE), [("ก", ""), ("ข", "")]),
        ((IMAGE, p("ที่มา: กรม"), p("ภาพที่ 1 ก"), IMAGE, p("ตารางที่ 1 ข"), SMALL), [("ก", "กรม"), ("", ""), ("ข", "")]),
        ((SMALL, p("ที่มาของปัญหา")), [("", ""), ("", "")]),
    ],
)
def test_captions_and_sources_join_their_tables_and_figures(body: tuple[str, ...], expected: list[object]) -> None:
    assert [(one.caption, one.source) for one in imported(*body)] == expected


def test_charts_diagrams_and_equations_keep_their_content() -> None:
    def points(*values: str) -> str:
        return "".join(f'<pt idx="{at}"><v>{value}</v></pt>' for at, value in enumerate(values))

    series = (
        f"<tx>{points('ข้าว')}</tx><cat>{points('2568', '2569')}</cat><val>{points('1200', '4.4000000000000004')}</val>"
    )
    related = {"c": f"<chart><ser>{series}</ser></chart>".encode(), "d": "<d><pt><p><t>ต้นน้ำ</t></p></pt></d>".encode()}
    chart, diagram = (
        p(f"<w:r><w:drawing><c:{one}/></w:drawing></w:r>") for one in ('chart r:id="c"', 'relIds r:dm="d"')
    )
    fraction = "<m:oMath><m:f><m:num><m:t>a+b</m:t></m:num><m:den><m:t>2</m:t></m:den></m:f></m:oMath>"
    body = (chart, p("แผนภูมิที่ 1 ผลผลิต"), diagram, p(fraction))

    assert list(map(text_of, imported(*body, related=related))) == [
        "ผลผลิต\n | ข้าว\n2568 | 1,200\n2569 | 4.4",
        "ต้นน้ำ",
        "(a+b)/2",
    ]
    assert [one[:2] for one in notes(*body, related=related)] == [("chart", 1), ("diagram", 2), ("formula", 2)]


def test_cells_keep_images_running_numbers_and_the_text_of_inner_tables(monkeypatch: pytest.MonkeyPatch) -> None:
    mixed, photos = imported(table((item("", 3), IMAGE), (item("", 3), SMALL)), table((IMAGE, IMAGE)))

    assert [cell_text(cell) for row in mixed.table.rows for cell in row.cells] == ["4)", "", "5)", "ก | ข\n1 | 2"]
    assert [one.table.rows[0].cells[1].blocks[0].image.pixel_width for one in (mixed, photos)] == [900, 900]
    monkeypatch.setattr(word_body, "MAX_ROWS", 1)
    assert (list(map(text_of, imported(SMALL))), notes(SMALL)) == (["ก | ข", "1 | 2"], [("table_as_text", 1, "")])


def test_lines_in_a_cell_are_separate_numbers_and_a_deleted_cell_is_empty() -> None:
    rows = table(("งาน", "แห่ง"), ("ก", p("12") + p("350")), ("ข", "8"), ("รวม", "370"))

    assert (lines(rows)[1], notes(rows)) == ("ก | 12; 350", [])
    assert lines(SMALL.replace("<w:tcPr>", "<w:tcPr><w:cellDel/>", 1))[0] == "- | ข"


def test_lists_and_landscape_pages_go_on_through_chapters() -> None:
    indented = item("ง", 3).replace("</w:pPr>", '<w:ind w:left="2000"/></w:pPr>')
    body = (TITLE, item("ก", 1), item("ข", 1), p("(๒) ต่อ", style=1), item("ค", 1, 1), indented, section(landscape=True))
    second = proposed(document(*body, numbering=NUMBERING)).chapters[1].item.body

    assert (second.name, second.blocks[0].landscape) == ("ต่อ", True)
    assert (list_labels(second.blocks), second.blocks[2].level) == (["", "๒.๑", "4)"], 2)


def test_a_style_inherits_its_list_and_headings_keep_their_levels() -> None:
    styles = "".join(
        f'<w:style w:styleId="{key}"><w:basedOn w:val="{base}"/><w:pPr><w:numPr><w:{own} w:val="1"/></w:numPr></w:pPr></w:style>'
        for key, base, own in (("a", "", "numId"), ("b", "a", "ilvl"))
    )
    deep = proposed(document(*(p("ก", style=level) for level in (1, 2, 3, 4)))).chapters[1]

    assert lines(p("ก", style="a"), p("ข", style="b"), styles=styles, numbering=NUMBERING) == ["๑. ก", "๑.๑ ข"]
    assert [(one.kind, one.level) for one in deep.text.blocks] == [("heading", 0), ("heading", 1)]


def test_form_fields_symbol_fonts_and_drop_caps_are_read_as_shown() -> None:
    def form(data: str) -> str:
        return f'<w:r><w:fldChar w:fldCharType="begin"><w:ffData>{data}</w:ffData></w:fldChar></w:r>{field("end")}'

    choice = '<w:ddList><w:result w:val="1"/><w:listEntry w:val="ต่ำ"/><w:listEntry w:val="สูง"/></w:ddList>'
    fields = p(*map(form, ("<w:checkBox/>", "<w:checkBox><w:checked/></w:checkBox>", choice)))
    symbols = p(r("\uf0b3 5 m", '<w:rFonts w:ascii="Symbol"/>'), "g ", r("üดี", '<w:rFonts w:ascii="Wingdings"/>'))

    assert lines(fields, symbols, p("ล", said='<w:framePr w:dropCap="drop"/>'), p("ม")) == ["☐☑สูง", "≥ 5 μg ✓ดี", "ลม"]


def test_only_web_and_email_links_stay_links() -> None:
    body = p(*(begun(f'HYPERLINK "{to}"') + r("ก") + field("end") + r("ข") for to in (LINK, "file:///a.xlsx")))

    assert [(run.text, run.link) for run in imported(body)[0].runs] == [("ก", LINK), ("ขกข", "")]
    assert notes(body) == [("link", 1, "file:///a.xlsx")]


def test_typed_page_marks_go_and_similar_text_stays() -> None:
    page = p("3", said=f"<w:pageBreakBefore/>{CENTRED}")
    marks = (p("/แหล่งน้ำ..."), p("- ๒ -"), p("แหล่งน้ำตื้น"), p("๒. ป่า…", said=RIGHT), page, p("๒. ป่าไม้"))
    similar = ("ลงชื่อ...", "/ไร่", "25")

    assert lines(*marks, *(p(one, said=RIGHT) for one in similar)) == ["แหล่งน้ำตื้น", "๒. ป่าไม้", *similar]
    assert notes(*marks) == [("page_mark", 1, "/แหล่งน้ำ...")]


def test_a_title_over_several_lines_is_one_heading() -> None:
    title = (bold(line, CENTRED) for line in ("ส่วนที่ ๑", "เป้าหมาย", "ของจังหวัด"))

    assert headings(*title, p(), bold("คำขวัญ", CENTRED), bold("๑) น้ำ"), TEXT, bold("(๑) ฝน"), bold("๒) ป่า")) == [
        "# ส่วนที่ ๑ เป้าหมาย ของจังหวัด",
        "## ๑) น้ำ",
        "### (๑) ฝน",
        "## ๒) ป่า",
    ]


def test_personal_data_is_reported_by_column() -> None:
    rows = table(("ชื่อ", "มือถือ", "ผู้แทน"), ("ก", "080-000-0001", ""), ("ข", "080-000-0002", "080-000-0003"))
    with use_language("en"):
        findings = text_as_json(read_text(document(rows)))["findings"]

    assert [(one["at"], one["column"], one["count"]) for one in findings] == [
        ({"block": 1}, 2, 2),
        ({"block": 1}, 3, 1),
    ]
    assert "“มือถือ”" in findings[0]["what"]

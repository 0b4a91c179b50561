"""The chapter editor: tables, lists, images, pasting and working with a colleague."""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from io import BytesIO
from pathlib import Path
from random import Random

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat, Run
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.core.richtext.numbering import list_labels
from saanphaen.workflows.core.richtext.walk import run_text
from saanphaen.workflows.plans.content.objects.kinds import Section
from tests.support.pages.browser import ConsoleErrors, assert_accessible, overflow, served
from tests.support.plans.chapter_editor import Editor, cell_texts, paste
from tests.support.plans.drafting import LAMPANG, open_drafting
from tests.support.plans.rich_chapter import budget_table, numbered, paragraph, rich_blocks
from tests.support.plans.word_chapter import map_png
from tests.support.plans.writing import add_content_object, save

pytestmark = pytest.mark.browser

WORD = Path(__file__).parents[3] / "fixtures/clipboard/word.html"
GRID = Block(id="grid", kind=BlockKind.TABLE, table=build_table([["a1", "b1"], ["a2", "b2"]]))


@pytest.fixture
def editor(prepared: Path, tmp_path: Path, desk: Page) -> Iterator[Editor]:
    complaints = ConsoleErrors(desk)
    with closing(open_drafting(prepared, tmp_path)) as product, served(product.app) as address:
        yield Editor(product, address, desk)
    assert complaints.serious() == []


def test_a_chapter_survives_loading_cutting_and_copying(editor: Editor) -> None:
    random, kinds = Random(1), [BlockKind.PARAGRAPH, BlockKind.BULLET, *[BlockKind.NUMBERED] * 4]
    items = [
        paragraph(
            "สอง  ช่อง\nบรรทัดใหม่",
            f"i{n}",
            kind=random.choice(kinds),
            level=random.randrange(3),
            number_format=random.choice(list(NumberFormat)),
            pattern=random.choice(["", "%1.%2", "(%3)"]),
            start=random.choice([None, None, 0, 49]),
            continues=random.random() < 0.5,
        )
        for n in range(40)
    ]
    blocks = (*rich_blocks(None), *items)
    editor.open(blocks)
    assert editor.labels() == list_labels(blocks)
    editor.press("x", "Backspace")
    editor.page.fill("#name", "ชื่อใหม่")
    assert editor.saved() == blocks

    editor.go_to("ทบทวน")
    editor.press("Control+a", "Control+x")
    assert editor.saved() == ()
    editor.press("Control+v")
    assert editor.saved() == blocks

    editor.press("Control+Home", "Enter", "ArrowUp", "Control+v")
    twice = editor.saved()
    assert twice[len(blocks) :] == blocks
    assert [replace(one, id="") for one in twice[: len(blocks)]] == [replace(one, id="") for one in blocks]


def test_a_table_is_built_and_keeps_its_ids(editor: Editor) -> None:
    editor.open()
    expect(editor.page.locator("[data-context=table]:visible")).to_have_count(0)
    editor.use("table", rows="1", columns="2", caption="งบประมาณ")
    editor.press("a", "Tab", "b", "Tab", "c", "Tab", "d")
    before = editor.saved()[0].table
    for tool in ("columnLeft", "rowAbove"):
        editor.use(tool)
    editor.go_to("a")
    for tool in ("header", "selectRight", "merge", "center"):
        editor.use(tool)
    editor.use("caption", source="คลังจังหวัด")
    box = editor.cell(2, 0).bounding_box()
    editor.page.mouse.move(box["x"] + box["width"] - 2, box["y"] + 9)
    editor.page.mouse.down()
    editor.page.mouse.move(box["x"] + box["width"] / 2, box["y"] + 9)
    editor.page.mouse.up()
    block = editor.saved()[0]
    assert cell_texts(block) == [["a", "b"], ["", "", ""], ["c", "", "d"]]
    assert (block.caption, block.source, block.table.header_rows) == ("งบประมาณ", "คลังจังหวัด", 1)
    assert block.table.rows[0].cells[0].blocks[0].align == "center"
    assert [one.width for one in block.table.columns] == pytest.approx([50, 150, 100], abs=3)
    assert [one.id for one in block.table.columns[::2] + block.table.rows[::2]] == [
        one.id for one in before.columns + before.rows
    ]

    editor.use("split")
    editor.go_to("c")
    for tool in ("deleteColumn", "deleteRow"):
        editor.use(tool)
    smaller = editor.saved()[0]
    assert (cell_texts(smaller), smaller.table.columns) == ([["", "b"], ["", ""]], block.table.columns[1:])
    editor.press(*["Control+z"] * 3)
    assert editor.saved()[0] == block


def test_lists_links_footnotes_and_swot(editor: Editor) -> None:
    editor.open()
    editor.page.select_option(".editor-formats select", "0")
    editor.type("บทนำ\n")
    editor.page.select_option(".editor-formats select", "1")
    editor.type("แนวทาง\nเศรษฐกิจ")
    editor.use("numbering", number_format="thai_digits", start="3")
    editor.press("Enter", "Tab", "a", "Enter", "Tab", "b")
    editor.use("numbering", number_format="thai_letters", shape="brackets")
    editor.type("\nc\n\n\nสังคม\n\nกม.")
    editor.use("superscript")
    editor.type("2")
    editor.use("footnote", note="โดยประมาณ")
    editor.use("link", address="javascript:void(0)")
    editor.page.fill("#editor-address", "example.org")
    editor.press("Enter", "Alt+F10", "ArrowDown", "ArrowDown", "Enter")
    editor.type("ทำเลดี")
    editor.use("landscape")
    blocks = editor.saved()[1:]
    assert list_labels(blocks)[:7] == ["", "๓.", "๓.๑", "(ก)", "(ข)", "๔.", ""]
    assert (blocks[0].kind, blocks[0].level, blocks[7].landscape, blocks[9].kind) == (
        "heading",
        1,
        True,
        "section_break",
    )
    link = Run(text="example.org", link="https://example.org")
    assert blocks[6].runs[1:] == (Run(text="2", superscript=True), Run(footnote="โดยประมาณ"), link)
    assert blocks[8].table.rows[0].cells[0].blocks[1] == numbered("ทำเลดี")
    editor.page.click(".editor-footnote")
    expect(editor.page.locator("#editor-note")).to_have_value("โดยประมาณ")
    assert_accessible(editor.page, "editor-dialog")
    editor.press("Escape")
    editor.go_to("ทำเลดี")
    editor.press("Escape", "Tab")
    expect(editor.page.locator("#blocks")).not_to_be_focused()


def test_images_are_chosen_dropped_pasted_or_refused(editor: Editor) -> None:
    editor.open([paragraph("ที่ตั้ง", "p"), GRID])
    editor.go_to("ที่ตั้ง")
    with editor.page.expect_file_chooser() as chooser:
        editor.use("image")
    files = {"broken.png": b"text", "map.png": map_png()}
    chooser.value.set_files([{"name": name, "mimeType": "image/png", "buffer": data} for name, data in files.items()])
    expect(editor.page.locator("[data-not-kept] li")).to_have_text(re.compile("ที่ตั้ง.*PNG.*broken"))
    editor.page.click(".editor-image")
    editor.use("edit", caption="แผนที่", alt="สามอำเภอ", width="20")
    editor.go_to("b2")
    paste(editor.page, file=map_png())
    editor.go_to("ที่ตั้ง")
    paste(editor.page, file=map_png(), drop=True)
    dropped, text, chosen, grid = editor.saved()
    assert (run_text(text), chosen.caption, chosen.image.alt, chosen.image.width) == ("ที่ตั้ง", "แผนที่", "สามอำเภอ", 20)
    assert dropped.image == grid.table.rows[1].cells[1].blocks[1].image == replace(chosen.image, alt="", width=100)
    editor.press("Control+z")
    assert editor.saved()[0] == text
    editor.press("Control+y")
    assert editor.saved()[0].image == dropped.image


def test_a_colleagues_changes_keep_the_cursor_and_undo(editor: Editor, phone: Page) -> None:
    editor.open([GRID])
    colleague = replace(editor, page=phone)
    colleague.open()
    colleague.go_to("a2")
    colleague.type("!")
    for tool in ("rowAbove", "columnLeft"):
        colleague.use(tool)
    colleague.saved()
    editor.go_to("b2")
    editor.press("ArrowLeft", "x")
    editor.saved()
    editor.type("y")
    assert cell_texts(editor.saved()[0]) == [["", "a1", "b1"], ["", "", ""], ["", "a2!", "bxy2"]]
    editor.press("Control+z", "Control+z")
    assert cell_texts(editor.saved()[0])[2] == ["", "a2!", "b2"]

    for one in (editor, colleague):
        one.go_to("a1")
        one.press("Backspace", "7" if one is editor else "8")
        save(one.page, "บันทึกแล้ว" if one is editor else "เลือก")
    phone.locator(".writing-clash > div", has_text="a7").locator("[name=choose]").click()
    expect(colleague.cell(0, 1)).to_have_text("a7")


def test_undo_never_shifts_a_colleagues_row(editor: Editor, other_desk: Page) -> None:
    editor.open([GRID])
    editor.go_to("a1")
    editor.use("columnLeft")
    editor.saved()
    colleague = replace(editor, page=other_desk)
    colleague.open()
    colleague.go_to("b2")
    colleague.press("Tab", "Tab", "a")
    colleague.saved()
    editor.type("x")
    editor.saved()
    editor.press("Control+z", "Control+z")
    assert cell_texts(editor.saved()[0]) == [["", "a1", "b1"], ["", "a2", "b2"], ["", "a", ""]]


def test_a_comment_leads_back_to_its_cell(editor: Editor, phone: Page) -> None:
    add_content_object(editor.product, Section(name="บทนำ", blocks=(budget_table(),)))
    editor.open(rich_blocks(None))
    expect(editor.page.locator("[data-editor-of]")).to_have_css("counter-reset", "table 1 figure 0 footnote 1")
    small = replace(editor, page=phone)
    small.open()
    for one in (small, editor):
        merged = one.cell(0, 1)
        merged.click(position={"x": 20, "y": merged.bounding_box()["height"] - 5})
        expect(one.page.locator("[data-tool=split]")).to_be_enabled()
        one.go_to("850,000")
    assert_accessible(phone, "editor-table")
    assert overflow(editor.page) <= 0
    editor.page.click("[data-to-comment]")
    editor.page.fill("#text", "ขอที่มา")
    editor.page.click("#new .btn-primary")
    editor.page.click("a[href*='#at-']")
    expect(editor.page.locator("#blocks")).to_be_focused()
    editor.type("~")
    expect(editor.cell(3, 4)).to_have_text("~850,000")
    editor.saved()


def test_paste_from_word(editor: Editor) -> None:
    editor.open()
    picture = r"{\*\shppict{\pict{\*\picprop{\sp{\sn a}}}\pngblip{\*\blipuid 0a}" + map_png().hex("\n", 64) + "}}"
    rtf = r"{\rtf1" + picture + r"{\nonshppict{\pict\wmetafile8 0100}}{\pict\emfblip 0100}}"
    paste(editor.page, WORD.read_text("utf-8"), rtf=rtf)
    _title, heading, text, *items, figure, wide, table, upright, _end = editor.saved()
    assert (heading.kind, heading.level, text.align, wide.landscape, upright.kind) == (
        "heading",
        1,
        "justify",
        True,
        "section_break",
    )
    assert text.runs == (
        Run(text="ฝุ่น PM"),
        Run(text="2.5", subscript=True),
        Run(text=" ≥ 37.5"),
        Run(footnote="ค่าเฉลี่ย 24 ชั่วโมง"),
        Run(text=" "),
        Run(text="รายงาน", link="https://example.org/pm"),
        Run(text="ฉบับเต็ม"),
    )
    assert (list_labels(items), items[1].pattern, items[4].continues) == (
        ["๓.", "๓.๑", "(ง)", "✓", "๔."],
        "%1.%2",
        True,
    )
    assert (figure.caption, figure.image.alt, figure.image.width) == ("แผนที่จังหวัด", "สามอำเภอ", 50)
    assert (table.caption, table.source, table.table.header_rows) == ("งบประมาณ", "สำนักงานจังหวัด", 2)
    assert [row[1:] for row in cell_texts(table)] == [["บาท"], ["2572"], ["5,000,000"], ["", ""]]
    assert list_labels(table.table.rows[2].cells[0].blocks) == ["iv)", "7.2"]
    assert [one.width for one in table.table.columns] == [300, 100, 100]
    losses = ["≥.*50", "รายงาน.*ตรวจตัวเลข", "a.xlsx", "งบประมาณ.*ยกเลิก", "แถวที่ 4 คอลัมน์ที่ 1.*วางรูปภาพไม่ได้"]
    expect(editor.page.locator("[data-not-kept] li")).to_have_text([re.compile(one) for one in losses])
    assert_accessible(editor.page, "editor-pasted")
    editor.press("Control+z")
    assert editor.saved() == ()


def test_the_content_of_words_text_boxes_follows_their_paragraph(editor: Editor) -> None:
    def box(content: str) -> str:
        frame = f"<![if !mso]><table><tr><td><![endif]><div>{content}</div><![if !mso]></td></tr></table><![endif]>"
        return f"<!--[if gte vml 1]><v:shape><v:textbox\n style='a:b'>{frame}</v:textbox></v:shape><![endif]-->"

    editor.open()
    vision = box("<p><span style='font-weight:bold'>วิสัยทัศน์</span></p><p>เมืองน่าอยู่</p>")
    unseen = f"<del>{box('<p>ลบแล้ว</p>')}</del><span style='display:none'><b>{box('<p>ซ่อนไว้</p>')}</b></span>"
    paste(editor.page, f"<p><span>ก่อน{vision}</span>และหลัง{box('<p>พันธกิจ</p>')}</p><p>ถัดไป{unseen}</p>")

    blocks = editor.saved()
    assert [run_text(block) for block in blocks] == ["ก่อนและหลัง", "วิสัยทัศน์", "เมืองน่าอยู่", "พันธกิจ", "ถัดไป"]
    assert blocks[1].runs[0].bold
    expect(editor.page.locator("[data-not-kept] li")).to_have_text([re.compile("กล่องข้อความ")] * 2)


def test_paste_from_excel_fills_and_extends_a_table(editor: Editor) -> None:
    editor.open([GRID])
    editor.go_to("a1")
    paste(editor.page, "<table><tr><td align=right>9</td></tr></table>")
    editor.go_to("b2")
    sheet = (
        "<style>td{font-weight:400;text-align:general}.xl65{font-weight:700}</style><table><col width=64 span=2>"
        "<tr><td colspan=2 class=xl65>รวม</td></tr><tr><td align=right>1,200</td><td>ก<br>\n  ข</td></tr></table>"
    )
    paste(editor.page, sheet, file=map_png())
    paste(editor.page, f"<table><tr>{'<td>1</td>' * 64}</tr></table>")
    expect(editor.page.locator("[data-not-kept] li")).to_contain_text("63 คอลัมน์")
    (block,) = editor.saved()
    assert cell_texts(block) == [["a19", "b1", ""], ["a2", "รวม"], ["", "1,200", "ก\nข"]]
    total, amount = (row.cells[1].blocks[0] for row in block.table.rows[1:])
    assert (total.runs[0].bold, amount.align, block.table.columns[:2]) == (True, "right", GRID.table.columns)


def test_pasted_cells_arrive_when_rows_are_merged(editor: Editor) -> None:
    editor.open([GRID])
    editor.go_to("a1")
    paste(editor.page, "<table><tr><td>ฝาย</td><td rowspan=2>ชลประทาน</td></tr><tr><td>สระน้ำ</td></tr></table>")
    (block,) = editor.saved()
    assert cell_texts(block) == [["ฝาย", "ชลประทาน"], ["สระน้ำ"]]
    editor.go_to("สระน้ำ")
    paste(
        editor.page,
        "<table><tr><td>ถนน</td><td>85</td><td rowspan=2>ทางหลวง</td></tr><tr><td colspan=2>รวม</td></tr></table>",
    )
    (block,) = editor.saved()
    assert cell_texts(block) == [["ฝาย", "ชลประทาน", ""], ["ถนน", "85", "ทางหลวง"], ["รวม"]]


def test_paste_from_google_docs_and_libreoffice(editor: Editor) -> None:
    editor.open()
    google = (
        '<b style="font-weight:normal" id="docs-internal-guid-1"><ol start="2"><li aria-level="1"><p><span>ม.</span>'
        '<span style="vertical-align:super">3</span></p></li><ol><li aria-level="2" style="list-style-type:lower-alpha">'
        '<p><span style="font-weight:700;white-space:pre-wrap">น้ำ</span></p></li></ol></ol></b>'
    )
    libre = (
        "<ol><li><p>ป่า</p></ol>"
        '<p><font face="Symbol">&#61617;</font>5<a class="sdfootnoteanc" href="#sdfootnote1sym"><sup>1</sup></a></p>'
        f'<p><img src="data:image/png;base64,{b64encode(map_png()).decode()}"></p>'
        '<p><img src="data:image/png;base64,AAAA"></p><p>ภาพที่ 2 ลุ่มน้ำ</p>'
        '<div id="sdfootnote1"><p><a class="sdfootnotesym" href="#sdfootnote1anc">1</a>ร้อยละ</p></div>'
    )
    paste(editor.page, google)
    editor.type("\n\n\n")
    paste(editor.page, libre, rtf=r"{\rtf1{\listtext\pard\plain  (\u3585\'3f)\tab}}")
    first, second, third, text, figure, caption, _end = editor.saved()
    assert list_labels([first, second]) + list_labels([third]) == ["2.", "a.", "(ก)"]
    assert first.runs + second.runs == (Run(text="ม."), Run(text="3", superscript=True), Run(text="น้ำ", bold=True))
    assert (text.runs, figure.image.pixel_width, run_text(caption)) == (
        (Run(text="±5"), Run(footnote="ร้อยละ")),
        900,
        "ลุ่มน้ำ",
    )


def test_typed_rows_become_a_table(editor: Editor) -> None:
    runs = (Run(text="5,000", bold=True), Run(footnote="บาท"))
    row = Block(id="b", runs=(Run(text="ฝาย |  | "), *runs))
    editor.open([paragraph("ก่อน", "p"), paragraph("ชื่อ | 2571 | 2572", "a"), row, paragraph("x\ty\n\tz", "c")])
    editor.go_to("2571")
    editor.use("textToTable")
    _before, table = editor.saved()
    assert cell_texts(table) == [["ชื่อ", "2571", "2572"], ["ฝาย", "", "5,000"], ["x", "y", ""], ["", "z", ""]]
    assert (table.table.header_rows, table.table.rows[1].cells[2].blocks[0].runs) == (1, runs)


def test_typing_keeps_a_selected_block_and_an_empty_item_does_not_count(editor: Editor) -> None:
    first = Block(id="s", kind=BlockKind.SECTION_BREAK, landscape=True)
    editor.open([first, *(paragraph(text, text, kind=BlockKind.NUMBERED) for text in ("one", "two"))])
    editor.page.click("#blocks > :first-child")
    editor.type("ab")
    editor.go_to("one")
    editor.press("Enter")
    assert editor.labels()[-3:] == ["1.", "2.", "2."]
    editor.type("c")
    assert editor.labels()[-3:] == ["1.", "2.", "3."]
    kept, *texts = editor.saved()
    assert (kept, [run_text(one) for one in texts]) == (first, ["ab", "one", "c", "two"])


def test_tab_keeps_the_text_of_a_cell(editor: Editor) -> None:
    editor.open()
    editor.use("swot")
    editor.press("s", "Tab", "w", "Tab", "o", "Tab", "t", "Shift+Tab", "2")
    cells = [text.split("\n") for row in cell_texts(editor.saved()[0]) for text in row]
    assert [(title.split()[0], point) for title, point in cells] == [
        ("จุดแข็ง", "s"),
        ("จุดอ่อน", "w"),
        ("โอกาส", "o2"),
        ("อุปสรรค", "t"),
    ]


def test_a_wide_table_fits_and_text_goes_before_and_after_it(editor: Editor) -> None:
    table = replace(GRID, source="คลังจังหวัด", table=build_table([["5,000,000"] * 9]))
    editor.open([table])
    expect(editor.cell(0, 8)).to_be_in_viewport(ratio=1)
    editor.press("Control+End")
    assert_accessible(editor.page, "editor-end")
    editor.press("z", "Control+Home", "a")
    before, kept, after = editor.saved()
    assert (run_text(before), kept, run_text(after)) == ("a", table, "z")
    editor.press("Control+z", "Control+z")
    editor.cell(0, 0).click()
    source = editor.page.locator(".editor-source").bounding_box()
    editor.page.mouse.click(source["x"] + 40, source["y"] + 50)
    editor.type("สรุป")
    kept, after = editor.saved()
    assert (kept, run_text(after)) == (table, "สรุป")


def test_a_typed_label_starts_a_list(editor: Editor) -> None:
    editor.open()
    editor.type("1. a\nb\n\n๑. c\n\n- d\n\n(3) e\n\n2571. f - g\n1. ")
    editor.press("Control+z", "h")
    blocks = editor.saved()
    assert list_labels(blocks) == ["1.", "2.", "๑.", "•", "(3)", "", ""]
    assert [run_text(one) for one in blocks] == [*"abcde", "2571. f - g", "1. h"]


def test_a_portrait_photo_takes_half_a_page_and_asks_for_a_caption(editor: Editor) -> None:
    editor.open()
    photo = BytesIO()
    Image.new("RGB", (800, 1200)).save(photo, "JPEG")
    editor.page.set_input_files(
        "[data-image-file]", {"name": "a.jpg", "mimeType": "image/jpeg", "buffer": photo.getvalue()}
    )
    editor.page.fill("#editor-caption", "ฝาย")
    editor.press("Enter")
    figure = editor.saved()[0]
    assert (figure.caption, figure.image.width) == ("ฝาย", 50)
    editor.press("Control+End", "Backspace")
    assert editor.saved() == (figure,)
    editor.press("Control+Home", "a", "Control+End", "z")
    before, kept, after = editor.saved()
    assert (run_text(before), kept, run_text(after)) == ("a", figure, "z")


def test_the_submission_task_links_to_unsaved_text(editor: Editor) -> None:
    editor.open([GRID])
    page, second = editor.page, replace(editor, page=editor.page.context.new_page())
    second.page.goto(page.url)
    for one, amount, state in ((editor, "333", "บันทึกแล้ว"), (second, "444", "เลือก")):
        one.go_to("a1")
        one.press("Backspace", *amount)
        save(one.page, state)
    second.page.close()
    task = f"{editor.address}/tasks/{editor.product.task(LAMPANG, 'draft').id}"
    page.goto(task)
    expect(page.locator("unsaved-parts a")).to_have_text("สภาพทั่วไป")
    assert_accessible(page, "unsaved-parts")
    page.click("unsaved-parts a")
    page.locator(".writing-clash > div", has_text="a444").locator("[name=choose]").click()
    assert cell_texts(editor.saved()[0])[0][0] == "a444"
    page.goto(task)
    expect(page.locator("unsaved-parts")).to_be_hidden()

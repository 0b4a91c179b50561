"""Totals, mentions, digits and notes of chapters, from the Word import to the plan book."""

from __future__ import annotations

from dataclasses import replace

import pytest
from flask import Flask
from flask_babel import Babel

from saanphaen.web.plans.checks.comparison.substance_changes import SubstanceAssessment
from saanphaen.web.plans.checks.comparison.summaries import summarize_changes
from saanphaen.web.plans.writing.editor import editor_facts
from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind, Live, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.diff.file_comparison import compare_content_files
from saanphaen.workflows.plans.content.diff.substance import has_changed_tables
from saanphaen.workflows.plans.content.imports.edited_book import merge_book_edits
from saanphaen.workflows.plans.content.live.building import number_row, number_table
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.plan_book.blocks import chapter_passages, svg_in_digits
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf_book
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, shipped_source
from saanphaen.workflows.plans.documents.rendering.text_widths import text_width
from tests.support.files.word_files import document, p
from tests.support.plans.printing import SEALED, file_with, findings, table
from tests.support.plans.rich_chapter import paragraph
from tests.support.plans.word_chapter import item
from tests.unit.plans.content.plans import plan


def budget(amount: str) -> Block:
    rows = [["โครงการ", "บาท"], ["ถนน", build_cell(amount, rowspan=2)], ["ท่อ"], ["ฝาย", "100"], ["รวม", "5,000,100"]]
    return table(rows, caption="งบ")


def test_an_edited_amount_makes_its_total_a_finding() -> None:
    assert findings(budget("5,000,000")) == []
    assert findings(budget("6,000,000")) == [("table_total", "งบ, รวม, บาท: 5,000,100 ≠ 6,000,100")]


def test_the_editor_counts_earlier_live_tables_without_a_caption() -> None:
    live = Block(id="live", kind=BlockKind.LIVE, live=Live(query="trend", view="table"))
    assert editor_facts(plan(chapter={"blocks": (live, budget("1"))}), "later").numbers_before == (2, 0, 0)


def test_mentions_are_checked_against_numbers_that_include_live_blocks() -> None:
    live = Block(id="live", kind=BlockKind.LIVE, live=Live(query="trend", view="table"))

    assert findings(live, paragraph("ดังตารางที่ ๒", "p"), budget("5,000,000")) == []
    assert findings(live, paragraph("ดังตารางที่ 1 และภาพที่ 1-1", "p"), budget("5,000,000")) == [
        ("stale_mention", "ตารางที่ 1"),
        ("stale_mention", "ภาพที่ 1-1"),
    ]


def test_a_comparison_says_that_changed_tables_are_not_counted() -> None:
    old = file_with(budget("5,000,000"))
    with Flask(__name__).app_context() as context:
        Babel(context.app)
        first, second, *_rest = summarize_changes(compare_content_files(old, file_with(budget("6,000,000"))))

    assert first.startswith("The total of the project list stays")
    assert second.startswith("Tables in chapters have changed")
    assert "not assessed" in SubstanceAssessment(has_changed=False, reasons=(), has_changed_tables=True).headline
    assert not has_changed_tables(compare_content_files(old, file_with(budget("5,000,000"), paragraph("ก", "p"))))


@pytest.mark.parametrize(("digits", "year"), [(Digits.THAI, "๒๕๗๑"), (Digits.ARABIC, "2571")])
def test_live_blocks_follow_the_digits_of_the_template(digits: Digits, year: str) -> None:
    style, live = DocumentStyle(digits=digits), Live(query="trend", view="table", automatic_caption=True)
    data = number_table(["ชื่อ"], "บาท", ["2571"], [number_row(["ถนนสาย 3"], ["2571"])])

    caption, made = chapter_passages(
        [Block(id="l", kind=BlockKind.LIVE, live=live, table=data, caption="PM2.5 ปี 2571")], style
    )

    assert caption.text.endswith(f"PM2.5 ปี {year}")
    assert [cell.text for *_at, cell in made.placed()][2:] == [year, style.number("ถนนสาย 3"), year]
    assert svg_in_digits('<text x="1">&#39;2571</text>', style) == f'<text x="1">&#39;{year}</text>'


def test_section_numbers_units_and_notes_return_from_word_unchanged() -> None:
    blocks = (
        replace(paragraph("1.1.1 แผน 5 ปี", "h"), kind=BlockKind.HEADING),
        table([["ก", "ข"]], "bare"),
        replace(paragraph("หน่วย: บาท", "u"), align=Align.RIGHT),
        table([["1,000,000"] * 12] * 2, caption="งบ"),
        paragraph("หมายเหตุ: เบื้องต้น", "n"),
    )
    heading, _bare, caption, unit, _table, note = chapter_passages(blocks, DocumentStyle())
    book = lay_out_book(file_with(*blocks), SEALED, DocumentStyle())
    returned = read_text(as_word_book(book, DocumentStyle(), [1] * len(book.entries))).passages

    assert (heading.text, caption.text, unit.text) == ("๑.๑.๑ แผน ๕ ปี", "ตารางที่ ๑ งบ", "หน่วย: บาท")
    assert unit.landscape == note.landscape == "automatic"
    assert merge_book_edits(blocks, blocks, returned[1:], overrides=False).blocks == blocks


def test_amounts_have_space_for_a_wider_font() -> None:
    narrow = build_table([["รวม", "12,300,000"]], widths=(600, 20))

    (made,) = chapter_passages([Block(kind=BlockKind.TABLE, table=narrow)], DocumentStyle())

    assert made.widths[1] > 1.5 * made.scale * text_width("12,300,000")


def test_footnote_marks_and_table_notes_are_never_alone() -> None:
    blocks = [
        Block(id=f"p{n}", runs=(Run(text="i" * (n % 8) + " ป่า" * (24 + n // 8)), Run(footnote="ก"))) for n in range(120)
    ]
    for n in range(14, 24):
        last = build_cell([Block(runs=(Run(text="ก", link="https://example.org"),))])
        blocks += [
            Block(id=f"w{n}", kind=BlockKind.SECTION_BREAK, landscape=True),
            table([["ก"]] * n + [[last]], f"t{n}", source="ข"),
            Block(id=f"n{n}", runs=(Run(text="หมายเหตุ", link="https://example.org"),)),
            Block(id=f"b{n}", kind=BlockKind.SECTION_BREAK),
            paragraph("ก", f"e{n}"),
        ]
    checks = """
#context for it in query(footnote) { assert(it.location().position().x < 189mm, message: "no space for the mark") }
#context for (row, note) in query(link.where(dest: "https://example.org")).chunks(2) {
  assert.eq(row.location().page(), note.location().page())
}"""
    style, file = DocumentStyle(source=shipped_source() + checks), file_with(*blocks)

    assert as_pdf_book(lay_out_book(file, SEALED, style), style, file)[0].startswith(b"%PDF")


def test_the_import_reports_tabs_and_numbers_in_words() -> None:
    numbering = (
        '<w:abstractNum w:abstractNumId="1"><w:lvl w:ilvl="0"><w:numFmt w:val="thaiCounting"/><w:lvlText w:val="%1."/>'
        '</w:lvl></w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="1"/></w:num>'
    )
    lines = map(p, ("-\tข้าว", "-\tกาแฟ", "ทิศเหนือ\tลาว", "ทิศใต้\tแพร่"))

    text = read_text(document(*lines, item("น้ำ", 1), item("ป่า", 1), numbering=numbering))

    assert [(one.code, one.text) for one in text.notes] == [("tabs", "ทิศเหนือ ลาว"), ("number_format", "๑. น้ำ")]

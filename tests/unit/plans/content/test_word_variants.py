"""Less common ways in which Word stores text, and mentions of tables that get new numbers."""

from __future__ import annotations

from dataclasses import replace

import pytest

from saanphaen.web.cli.language import use_language
from saanphaen.web.plans.projects.importing.word_preview import summarise_text_import
from saanphaen.workflows.core.richtext.numbering import list_labels
from saanphaen.workflows.core.richtext.walk import run_text
from tests.support.files.word_files import document, p, r
from tests.support.files.word_text import TEXT, bold, field, headings, lines, notes
from tests.support.plans.word_chapter import CENTRED, item
from tests.support.plans.word_import import IMAGE, MAP, SMALL, TITLE, imported, proposed

BREAK = '<w:r><w:br w:type="page"/></w:r>'


def without_result(instruction: str, more: str = "") -> str:
    return f"{field('begin')}<w:r><w:instrText>{instruction}</w:instrText>{more}</w:r>{field('end')}"


@pytest.mark.parametrize(
    ("runs", "shown"),
    [
        (without_result(r'SYMBOL 179 \f "Symbol" \s 12'), "≥"),
        ('<w:fldSimple w:instr=" SYMBOL 0xB1 "/>', "±"),
        (without_result(r"EQ \f(1,2)"), "(1)/(2)"),
        (without_result("MACROBUTTON Tick ", '<w:sym w:font="Wingdings" w:char="F0FE"/>'), "☑"),
        (without_result('XE "ดัชนี"') + r("ก"), "ก"),
        (r("m", '<w:rStyle w:val="S"/><w:rFonts w:cs="Angsana New"/>'), "μ"),
        (r("ปี 25 (ก)", '<w:rFonts w:ascii="Wingdings"/><w:cs/>'), "ปี 25 (ก)"),
        (r("Œ", '<w:rFonts w:ascii="Wingdings"/>'), "❶"),
        (r("4", '<w:rFonts w:ascii="Monotype Sorts"/>'), "✔"),
    ],
)
def test_fields_and_fonts_are_read_as_shown(runs: str, shown: str) -> None:
    styles = '<w:style w:styleId="S"><w:rPr><w:rFonts w:ascii="Symbol"/></w:rPr></w:style>'

    assert lines(p(runs), styles=styles) == [shown]


def test_the_prompt_of_an_unfilled_cell_is_not_text() -> None:
    opened = SMALL.replace("<w:tc>", "<w:sdt><w:sdtPr><w:showingPlcHdr/></w:sdtPr><w:sdtContent><w:tc>", 1)

    assert lines(opened.replace("</w:tc>", "</w:tc></w:sdtContent></w:sdt>", 1))[0] == "- | ข"


def test_a_level_may_count_on_through_the_level_above() -> None:
    numbering = (
        '<w:abstractNum w:abstractNumId="1"><w:lvl w:ilvl="0"><w:lvlText w:val="%1."/></w:lvl>'
        '<w:lvl w:ilvl="1"><w:lvlRestart w:val="0"/><w:lvlText w:val="%2)"/></w:lvl></w:abstractNum>'
        '<w:num w:numId="1"><w:abstractNumId w:val="1"/></w:num>'
    )

    blocks = imported(*(item("ก", 1, level) for level in (0, 1, 0, 1)), numbering=numbering)

    assert list_labels(blocks) == ["1.", "1)", "2.", "2)"]


@pytest.mark.parametrize(
    "body",
    [
        (p("จบ"), p("\t" * 8 + "ทั้งนี้ ..."), p(), p("๓", said=CENTRED), p("ทั้งนี้ให้ทำ")),
        (p("จบ", BREAK), p(), p(), p(), p("\t" * 6 + "หน้า 4"), p("ทั้งนี้ให้ทำ")),
        (p("จบ\n\t/ทั้งนี้..."), p(BREAK, "- ข -\nทั้งนี้ให้ทำ")),
    ],
)
def test_page_marks_placed_with_tabs_and_line_breaks_are_removed(body: tuple[str, ...]) -> None:
    assert lines(*body) == ["จบ", "ทั้งนี้ให้ทำ"]


def test_a_header_is_reported_unless_it_is_a_page_number() -> None:
    assert notes(TEXT, header=p("ร่างแผน"), footer=p("หน้า 1 จาก 9")) == [("page_header", 1, "ร่างแผน")]


def test_a_title_goes_on_after_a_conjunction_and_ends_before_a_rule() -> None:
    body = (bold("บทที่ 1", CENTRED), bold("น้ำ", CENTRED), bold("-----", CENTRED), bold("1.1 ผลและ"), bold("ปัญหา"), TEXT)

    assert headings(*body) == ["# บทที่ 1 น้ำ", "## 1.1 ผลและ ปัญหา"]


def test_mentions_get_the_numbers_of_the_plan() -> None:
    earlier = replace(proposed(document(p("ก่อน", style=1), p("ตารางที่ 1 ก"), SMALL)).chapters[0].item, revision=1)
    text = p("ดังตาราง", r("ที่ ๒-๑", "<w:b/>"), " (ตาราง 2.1 และ 2.2) ตามแผนภูมิที่ 7 สุขภาพ 7 ด้าน ตารางที่ 9")
    figures = (IMAGE, p("ภาพที่ 7 ง"), IMAGE, p("แผนภูมิที่ 7 จ"))
    file = document(
        TITLE, text, p("ตารางที่ 2.1 ข"), SMALL, p("หลัง", style=1), p("ตารางที่ 2.2 ค"), SMALL, *figures, related=MAP
    )

    proposal = proposed(file, earlier)

    assert run_text(proposal.chapters[0].text.blocks[0]) == "ดังตารางที่ ๒ (ตารางที่ 2 และ 3) ตามภาพที่ 2 สุขภาพ 7 ด้าน ตารางที่ 9"
    with use_language("en"):
        assert summarise_text_import(proposal)["chapters"][0]["references"] == ["ตารางที่ 9"]
    assert not proposed(file, earlier, *(replace(one.item, revision=1) for one in proposal.chapters)).changes


def test_a_repeated_label_means_the_table_of_its_own_chapter() -> None:
    body = p("ดังตารางที่ 1") + p("ตารางที่ 1 ก") + SMALL

    chapters = proposed(document(TITLE, body, p("หลัง", style=1), body)).chapters

    assert [run_text(one.text.blocks[0]) for one in chapters] == ["ดังตารางที่ 1", "ดังตารางที่ 2"]

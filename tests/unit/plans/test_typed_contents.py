"""A typed table of contents gives no chapters, and the text after it stays whole."""

import pytest

from saanphaen.workflows.imports.readers.formats.docx.passages import PassageKind
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from tests.support.files.word_files import document, p, r, table

BREAK = '<w:p><w:r><w:br w:type="page"/></w:r></w:p>'
TAB = "<w:r><w:tab/></w:r>"
CHAPTERS = ("ส่วนที่ 1 สภาพทั่วไป", "ส่วนที่ 2 ทิศทางการพัฒนา", "ส่วนที่ 3 การติดตามผล")
TEXT = "ตำบลนี้ตั้งอยู่บนที่ราบริมแม่น้ำ ประชาชนส่วนใหญ่ทำนา"


def bold(text):
    return r(text, "<w:b/>")


def entries(line, parts=0):
    """Return a line for each chapter, each followed by some parts without a page."""
    return [
        paragraph
        for number, chapter in enumerate(CHAPTERS, 1)
        for paragraph in (line(chapter, number), *(p(f"{number}.{part} หัวข้อย่อย") for part in range(1, parts + 1)))
    ]


def ranges(chapter, number):
    return p(bold(chapter), TAB, TAB, bold(f"{number * 3} - {number * 3 + 2}"))


def paged(page):
    return lambda chapter, number: p(bold(chapter), TAB, bold(page.format(number)))


CONTENTS = {
    "ranges": [p("สารบัญ"), p("หน้า"), *entries(ranges, 1)],
    "many parts without a page": [p("สารบัญ"), *entries(ranges, 6)],
    "spaces": [p("ส า ร บั ญ"), *entries(lambda chapter, number: p(bold(f"{chapter}        {number}–9")))],
    "one space": [p("สารบัญ"), *entries(lambda chapter, number: p(bold(f"{chapter} {number}")))],
    "Thai digits": [p("สารบัญ", TAB, "หน้า"), *entries(lambda chapter, _number: p(bold(chapter), TAB, "หน้า ๑๒ - ๑๕"))],
    "no pages": [p("สารบัญ"), *entries(lambda chapter, _number: p(bold(chapter)), 1)],
    "ranges in words": [p("สารบัญ"), *entries(paged("{0}-1 ถึง {0}-9"))],
    "brackets": [p("สารบัญ"), p("คำนำ", TAB, "(ก)"), *entries(paged("({0})"), 1)],
    "chapter and page": [p("สารบัญ"), *entries(paged("{0}/1"))],
    "other words": [p("สารบัญ"), *entries(lambda chapter, number: p(bold(f"{chapter}ของตำบล {number}")))],
    "other words, no pages": [p("สารบัญ"), *entries(lambda chapter, _number: p(bold(f"{chapter}ของตำบล")))],
    "no title, chapter and page": entries(paged("{0}/1")),
    "no title": entries(ranges, 1),
    "two pages": [p("สารบัญ"), *entries(ranges, 1)[:4], BREAK, p("สารบัญ (ต่อ)"), *entries(ranges, 1)[4:]],
    "table with gaps": [
        p("สารบัญ"),
        table(("เรื่อง", "หน้า"), *(row for one in CHAPTERS for row in ((one, "1 - 3"), ("หัวข้อ", ""), ("หัวข้อ", "")))),
    ],
}


@pytest.mark.parametrize("gap", [[BREAK], []], ids=["page break", "no break"])
@pytest.mark.parametrize("name", CONTENTS)
def test_only_the_text_remains(name, gap):
    body = [paragraph for chapter in CHAPTERS for paragraph in (p(bold(chapter)), p(TEXT))]

    text = read_text(document(*CONTENTS[name], *gap, *body))

    assert [one.text for one in text.passages] == [line for chapter in CHAPTERS for line in (chapter, TEXT)]
    assert [one.text for one in text.passages if one.shape is PassageKind.HEADING] == list(CHAPTERS)
    assert "contents" in [note.code for note in text.notes]


def test_a_preface_after_the_contents_stays():
    body = [p(bold("คำนำ")), p(TEXT), p(bold(CHAPTERS[0])), p(TEXT)]

    text = read_text(document(p("สารบัญ"), *entries(ranges), *body))

    assert [one.text for one in text.passages] == ["คำนำ", TEXT, CHAPTERS[0], TEXT]


@pytest.mark.parametrize("contents", [entries(paged("{0}/1")), []], ids=["listed", "empty contents"])
def test_a_chapter_stays_if_an_appendix_repeats_its_number(contents):
    headings = [CHAPTERS[0], "1.1 ที่ตั้ง", *CHAPTERS[1:], "ส่วนที่ 1 ผู้ตอบแบบสอบถาม"]
    lines = [line for count, heading in enumerate(headings, 1) for line in (heading, TEXT + "มาก" * count)]

    text = read_text(document(p("สารบัญ"), *contents, BREAK, *map(p, lines)))

    assert [one.text for one in text.passages] == lines


def test_a_list_of_figures_is_not_contents():
    districts = ("อำเภองาว", "อำเภอเถิน", "อำเภอแม่ทะ")
    figures = [p(name, TAB, "12") for name in districts]

    text = read_text(
        document(p(bold(CHAPTERS[0])), p(TEXT), *figures, *(one for name in districts for one in (p(name), p(TEXT))))
    )

    assert len(text.passages) == 11

"""Independent readers find the Thai text of our PDFs, and the repair that makes this possible moves no glyph."""

from __future__ import annotations

import datetime as dt
import io
import shutil
import subprocess

import pytest
from pypdf import PdfReader
from pypdfium2 import PdfDocument

from saanphaen.workflows.plans.documents.rendering import searchable_text
from saanphaen.workflows.plans.documents.rendering.pdf import render_builtin_template
from tests.support.files.pdf_text import text_in
from tests.support.system_packages import install_advice

WORDS = ["จังหวัด", "ลำปาง", "งบประมาณ", "ตัวชี้วัด", "เพิ่มเพิ่ม", "น้ำน้ำ", "ฟื้นฟู", "ขึ้น", "ที่ที่", "สิทธิ์", "office", "(ก(ข))"]
SYLLABLES = [
    f"ก{consonant}{vowel}{tone}{ending}น"
    for consonant in "กปฟฝฬญฐฎพสฮ"
    for vowel, ending in [*((vowel, "") for vowel in "ัิีึืุู"), ("", "ำ"), ("", "า")]
    for tone in ["", *"่้๊๋"]
]
LABEL = "แผนที่เพิ่มน้ำพลำปางขึ้น"
CHART = f"""<svg xmlns="http://www.w3.org/2000/svg" width="200" height="30">
<text y="20" opacity="0.8" font-family="Sarabun">{LABEL}</text></svg>"""
TEMPLATE = """#set text(font: "Sarabun", lang: "th")
#let input = json(bytes(sys.inputs.said))
#input.words.map(box).join(" ")

#strong(input.phrase)

#image(bytes(input.chart), format: "svg")
"""


def typeset(template=TEMPLATE):
    texts = {"words": WORDS + SYLLABLES, "phrase": "แผน\u200bพัฒนา\u200bพื้นที่\u200bสูง", "chart": CHART}
    return render_builtin_template(template, texts, "pdf", dt.date(2026, 10, 1))


def poppler(pdf):
    if not shutil.which("pdftotext"):
        pytest.skip(f"pdftotext is not installed. {install_advice('pdftotext')}")
    return subprocess.run(["pdftotext", "-", "-"], input=pdf, capture_output=True, check=True).stdout.decode()


def without_spans(pdf):
    """Read as Firefox does, which ignores ActualText and skips zero-width spaces."""
    return "\n".join(page.extract_text() for page in PdfReader(io.BytesIO(pdf)).pages).replace("\u200b", "")


def pixels(pdf):
    with PdfDocument(pdf) as document:
        return [page.render(2).to_pil().tobytes() for page in document]


@pytest.fixture(scope="module")
def pdf():
    return typeset()


@pytest.mark.parametrize("read", [text_in, poppler])
def test_a_reader_finds_every_word_as_often_as_it_was_typed(pdf, read):
    words = [*WORDS, *SYLLABLES, "แผนพัฒนาพื้นที่สูง", LABEL]
    typed = " ".join(words)

    text = read(pdf)

    assert {word: text.count(word) for word in words} == {word: typed.count(word) for word in words}


def test_the_fonts_alone_give_every_character_in_order(pdf):
    assert "".join(without_spans(pdf).split()) == "".join([*WORDS, *SYLLABLES, "แผนพัฒนาพื้นที่สูง", LABEL])


def test_a_document_that_is_not_archival_is_repaired_too():
    pdf = typeset(TEMPLATE + "\n中")

    assert b"pdfaid:part" not in pdf
    assert "".join(without_spans(pdf).split()).startswith("".join(WORDS))


def test_the_pages_look_the_same_and_the_bytes_repeat(monkeypatch):
    template = TEMPLATE + "#rotate(20deg, scale(150%, text(fill: red)[เพิ่มขึ้น])) #pagebreak()"
    repaired = typeset(template)
    assert typeset(template) == repaired

    monkeypatch.setattr(searchable_text, "with_searchable_text", lambda pdf, _information: pdf)
    original = typeset(template)

    assert "ตัวชี้วัด" not in without_spans(original)
    assert pixels(repaired) == pixels(original)

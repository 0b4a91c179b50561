"""A document that takes pages from another looks and reads like one that is typeset in full."""

from __future__ import annotations

import io
from dataclasses import replace

import pytest
from pypdf import PdfReader
from pypdfium2 import PdfDocument

from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.rendering import pdf
from saanphaen.workflows.plans.documents.rendering.reused_pages import book_fingerprint, find_book
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, shipped_source
from tests.support.plans.printing import FILE, SEALED, blocks, file_with

STYLE = DocumentStyle()
SIGNED = replace(SEALED, signature=("ลงนามทางอิเล็กทรอนิกส์โดย ฉันทนา", "ผู้ว่าราชการจังหวัด"))


def looks(body):
    """Return each page's image and text, the bookmarks, and whether the file claims to be archival."""
    with PdfDocument(body) as document:
        pages = [(page.render(0.5).to_pil().tobytes(), page.get_textpage().get_text_range()) for page in document]
        bookmarks = [(mark.get_title(), mark.get_dest().get_index()) for mark in document.get_toc()]
    metadata = PdfReader(io.BytesIO(body), strict=True).root_object["/Metadata"].get_data()
    return pages, bookmarks, b"pdfaid:part" in metadata, f"NPages>{len(pages)}<".encode() in metadata


def print_book(imprint, *earlier, file=FILE, style=STYLE):
    return pdf.as_pdf_book(lay_out_book(file, imprint, style), style, file, earlier=earlier)


@pytest.fixture(scope="module")
def unsigned():
    return print_book(SEALED)[0]


@pytest.fixture
def typeset_chapters(monkeypatch):
    """Record for each run of the typesetter whether it gets the chapters."""
    runs, typeset = [], pdf._typeset

    def recording(order, *others):
        runs.append('"passages":[{' in order["inputs"]["forms"])
        return typeset(order, *others)

    monkeypatch.setattr(pdf, "_typeset", recording)
    return runs


def test_a_signature_replaces_only_the_cover(unsigned, typeset_chapters, caplog):
    signed, pages = print_book(SIGNED, b"another book", unsigned)
    assert print_book(SEALED, signed, unsigned) == (unsigned, pages)
    assert (typeset_chapters, caplog.records) == ([False], [])

    in_full, pages_in_full = print_book(SIGNED, signed)

    assert (looks(signed), pages, typeset_chapters) == (looks(in_full), pages_in_full, [False, True])


def test_a_cover_of_two_pages_moves_all_others(unsigned, typeset_chapters):
    print_book(replace(SEALED, signature=("ลงนาม",) * 20), unsigned)

    assert typeset_chapters == [False, True]


def test_any_other_change_makes_another_book(unsigned):
    def is_found(file=FILE, imprint=SIGNED, style=STYLE):
        return find_book([unsigned], book_fingerprint(lay_out_book(file, imprint, style), style)) is not None

    assert is_found()
    assert not is_found(file=file_with(*blocks("ข้อความอื่น")))
    assert not is_found(imprint=replace(SIGNED, address="https://other.example/check/ab12"))
    assert not is_found(style=replace(STYLE, digits=Digits.ARABIC))
    assert not is_found(style=replace(STYLE, font_files=(b"another font",)))


def test_a_book_with_a_warning_or_a_custom_template_is_not_reused():
    own = DocumentStyle(source=shipped_source() + "\n")

    books = print_book(SEALED, file=file_with(*blocks("中")))[0], print_book(SEALED, style=own)[0]

    assert [b"Fingerprint" in book for book in books] == [False, False]

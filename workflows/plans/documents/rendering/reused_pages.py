"""Takes pages from a finished PDF of the built-in template, so that Typst need not typeset them again.

An office's own template may place anything on any page, so its documents are always typeset in full.
"""

from __future__ import annotations

import hashlib
import io
import re
from collections.abc import Iterable
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final

import orjson
from pypdf import PdfReader, PdfWriter
from pypdf.generic import NameObject, NumberObject

if TYPE_CHECKING:
    from saanphaen.workflows.plans.documents.rendering.passages import Book
    from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle

FINGERPRINT_KEY: Final = "/SaanphaenFingerprint"
"""The entry of a PDF's document information that marks an unsigned book whose pages can be reused."""
_COVER_AND_CONTENTS: Final = 2


def book_fingerprint(book: Book, style: DocumentStyle) -> str:
    """Return a hash of everything that decides how a book looks, except the signature on its cover."""
    imprint = book.forms.imprint
    # The appendices repeat the sheets of the forms, and the passages name their images by hash.
    forms = replace(book.forms, imprint=replace(imprint, signature=()), summary=(), briefs=())
    unsigned = replace(book, forms=forms, cover=book.cover[: len(book.cover) - len(imprint.signature)], images={})
    fonts = [hashlib.sha256(font).hexdigest() for font in style.font_files]
    facts = (unsigned, style.source, style.digits, style.font, fonts)
    return hashlib.sha256(orjson.dumps(facts, default=str)).hexdigest()


def find_book(pdfs: Iterable[bytes], fingerprint: str) -> bytes | None:
    """Return the book that has a fingerprint, if there is one."""
    entry = re.compile(rb"%b ?\(%b\)" % (FINGERPRINT_KEY.encode(), fingerprint.encode()))
    return next(filter(entry.search, pdfs), None)


def with_cover(book: bytes, empty_book: bytes) -> bytes | None:
    """Return an unsigned book with the cover of a signed one that has no chapters.

    Return None if that cover takes more than one page. Otherwise the shorter unsigned cover has one page too.
    """
    empty = PdfReader(io.BytesIO(empty_book))
    if len(empty.pages) != _COVER_AND_CONTENTS:
        return None
    reader = PdfReader(io.BytesIO(book))
    trailer: Any = reader.trailer
    first_page = trailer["/Root"]["/Pages"]["/Kids"][0].get_object()
    first_page.update({NameObject(key): empty.pages[0].raw_get(key) for key in ("/Contents", "/Resources")})
    del trailer["/Info"][FINGERPRINT_KEY]
    # pypdf warns if it finds more objects than the trailer announces.
    trailer[NameObject("/Size")] = NumberObject(trailer["/Size"] + empty.trailer["/Size"])
    return _write(reader)


def _write(reader: PdfReader) -> bytes:
    """Return a changed document as a new file, without the objects to which nothing refers any more."""
    writer = PdfWriter(clone_from=reader, keep_initial_header=True)
    writer.generate_file_identifiers()
    output = io.BytesIO()
    writer.write(output)
    return output.getvalue()

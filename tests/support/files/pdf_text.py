"""The text of a PDF, as Chrome's PDF engine reads it."""

from __future__ import annotations

import unicodedata

from pypdfium2 import PdfDocument


def bare(text: str) -> str:
    """Return a text in Arabic digits, without blanks, marks and the า of ำ, which a font may draw in other ways."""
    characters = (
        character for character in unicodedata.normalize("NFKD", text) if character != "า" and not character.isspace()
    )
    return "".join(
        str(unicodedata.digit(character, character))
        for character in characters
        if unicodedata.category(character) not in {"Mn", "Cf"}
    )


def text_in(pdf: bytes) -> str:
    """Return the text of all pages."""
    with PdfDocument(pdf) as document:
        return "\n".join(page.get_textpage().get_text_range() for page in document)


def bare_text_of(pdf: bytes) -> str:
    """Return the text of all pages, `bare`."""
    return bare(text_in(pdf))

"""The child process that extracts the text of a document: `text_process.py CHARACTERS`.

A damaged file can make a parser loop or allocate without end, so it runs here under operating system limits. The file
comes on standard input. Each page of a PDF, or all text of an office document, leaves as one line of JSON.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from typing import IO, Any, Final
from zipfile import ZipFile, is_zipfile

_TEXT_PART: Final = re.compile(
    r"word/(?:document|header|footer|footnotes|endnotes|comments)\d*\.xml"
    r"|(?:word/diagrams/data|ppt/slides/slide|ppt/notesSlides/notesSlide)\d+\.xml|content\.xml|styles\.xml"
)
# The text that each XML element for a paragraph, line break, tab or space stands for.
_SEPARATORS: Final = {"p": "\n", "h": "\n", "br": "\n", "line-break": "\n", "tab": " ", "s": " ", "noBreakHyphen": "-"}
# These XML elements contain the positions and sizes of drawings, which are not text.
_COORDINATES: Final = frozenset({"posOffset", "pctWidth", "pctHeight"})


def _pdf_pages(file: IO[bytes]) -> Iterator[str]:
    from pypdf import PdfReader

    for page in PdfReader(file).pages:
        text = ""
        with suppress(Exception):  # pypdf also raises built-in errors for a damaged page, which then counts as unread.
            text = page.extract_text()
        yield text


def _office_text(file: IO[bytes]) -> str:
    from defusedxml.ElementTree import fromstring  # type: ignore[import-untyped]

    with ZipFile(file) as package:
        parts = filter(_TEXT_PART.fullmatch, package.namelist())
        return "".join(text for part in parts for text in _element_texts(fromstring(package.read(part))))


def _element_texts(element: Any) -> Iterator[str]:
    name = element.tag.rpartition("}")[2]
    if name not in _COORDINATES:
        yield element.text or ""
    for child in element:
        yield from _element_texts(child)
    yield _SEPARATORS.get(name, "") + (element.tail or "")


def main(characters: int) -> None:
    """Read standard input, and exit with an error if it has more than `characters`."""
    file = sys.stdin.buffer
    for text in [_office_text(file)] if is_zipfile(file) else _pdf_pages(file):
        sys.stdout.write(json.dumps(text[:characters]) + "\n")
        sys.stdout.flush()
        characters -= len(text)
        if characters < 0:
            sys.exit(1)


if __name__ == "__main__":
    main(int(sys.argv[1]))

"""The child process that extracts the text of a document: `text_process.py CHARACTERS`.

A damaged file can make a parser loop or allocate without end, so it runs here under operating system limits. The file
comes on standard input. Each `Part` of it leaves as one line of JSON.
"""

from __future__ import annotations

import io
import json
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from decimal import Decimal
from typing import IO, Any, Final, NamedTuple
from zipfile import ZipFile, is_zipfile

# A picture of 500 by 300 pixels can show an ID card. A smaller one is taken for an emblem.
_SCAN_PIXELS: Final = 150_000
_SPARSE_PAGE_BYTES: Final = 1_000  # Drawing instructions this short cannot hold a number in outlined letters.
_MIN_LETTERS: Final = 20  # A scanned page may still carry its page number as text.
_LETTERS: Final = re.compile("[ก-๙a-zA-Z0-9]")
_NOT_FILLERS: Final = re.compile(r"[^\s.…_-]")
_INLINE_IMAGE: Final = re.compile(rb"(?:^|\s)BI\s*/")
_END_OF_REVISION: Final = re.compile(rb"startxref\s+[1-9]\d*\s+%%EOF")
# Older Thai fonts draw shifted letters and marks from the private use area, and PDFs keep those codes.
_SHIFTED_GLYPHS: Final = dict(enumerate("ฐิีึื่้๊๋์่้๊๋์ญัํ็่้๊๋์ฺุู", start=0xF700))
# The entries of a PDF comment, form field, link or bookmark that a person fills in, or that lead to more of them.
_PDF_TEXT_KEYS: Final = (
    *("/Contents", "/RC", "/Subj", "/T", "/V", "/DV", "/Opt", "/A", "/URI"),
    *("/Title", "/First", "/Next", "/Fields", "/Kids"),
)

_XML_PART: Final = re.compile(r".*\.(?:xml|rels|vml|rdf)", re.IGNORECASE)
# Parts without the author's content, such as word/fonts/font1.odttf or docProps/thumbnail.emf.
_TECHNICAL_PART: Final = re.compile(
    r"mimetype|layout-cache|.*/|.*\.(?:odttf|ttf|otf|fntdata)|.*/(?:printerSettings\d*\.bin|thumbnail\.\w+)"
)
_PARAGRAPHS: Final = frozenset({"p", "h", "si", "is"})  # The last two hold the text of a spreadsheet cell.
# The text that follows each XML element for a table cell or row, line break, tab, space or hyphen.
_SEPARATORS: Final = {
    **dict.fromkeys(("tc", "table-cell", "c", "si"), "\t"),
    **dict.fromkeys(("tr", "table-row", "row"), ";"),
    **dict.fromkeys(("br", "cr", "line-break"), "\n"),
    "tab": " ",
    "s": " ",
    "noBreakHyphen": "-",
}
# These XML elements contain the positions and sizes of drawings, which are not text.
_COORDINATES: Final = frozenset({"posOffset", "pctWidth", "pctHeight"})
# Attributes with a picture's description, a link, a field, a watermark, a sheet's name or a cell's value.
_TEXT_ATTRIBUTES: Final = frozenset(
    {"descr", "title", "alt", "name", "author", "Target", "href", "tooltip", "instr", "string", "value"}
)
_SCIENTIFIC: Final = re.compile(r"\d\.\d+E\+?12", re.IGNORECASE)  # how a cell can store 13 digits: 1.000000000017E+12


class Part(NamedTuple):
    """The text of a PDF's page, or of any other part of a file. `is_whole` is false if it may show more than that."""

    text: str
    is_whole: bool = True
    page: int | None = None


def _pdf_parts(file: IO[bytes]) -> Iterator[Part]:
    """Yield the parts of a PDF, and then what only its earlier revisions have.

    An editor usually saves by appending the changes, so a number that was deleted is still in the file.
    """
    file.seek(0)
    content = file.read()
    seen = set()
    for part in _revision_parts(content):
        seen.add(part._replace(page=None))
        yield part
    for revision in _END_OF_REVISION.finditer(content, 0, content.rfind(b"endobj")):
        with suppress(Exception):  # What precedes the marker is not always a complete PDF.
            for part in _revision_parts(content[: revision.end()]):
                if (earlier := part._replace(page=None)) not in seen:
                    seen.add(earlier)
                    yield earlier


def _revision_parts(content: bytes) -> Iterator[Part]:
    from pypdf import PdfReader

    reader = PdfReader(io.BytesIO(content))
    has_text = False
    for number, page in enumerate(reader.pages, start=1):
        text = ""
        is_whole = False
        with suppress(Exception):  # pypdf also raises built-in errors for a damaged page, which then counts as unread.
            text = page.extract_text().translate(_SHIFTED_GLYPHS)
            is_whole = _shows_only(text, page)
        has_text = has_text or bool(text.strip())
        yield Part("\n\t".join([text, *_pdf_strings(page.get("/Annots"))]), is_whole, number)
    root: Any = reader.root_object
    properties = [*(reader.metadata or {}).values(), root.get("/Outlines"), root.get("/AcroForm")]
    embeds_files = "/EmbeddedFiles" in _entry(root, "/Names")
    yield Part("\n\t".join(_pdf_strings(properties)), has_text and not embeds_files)
    if "/Metadata" in root:
        yield Part(re.sub(r"<[^>]*>", "\n\t", root["/Metadata"].get_data().decode(errors="replace")))


def _shows_only(text: str, page: Any) -> bool:
    """Return whether a page shows no more than its text. A font without a character map yields only symbols."""
    contents = page.get_contents()
    drawing = b"" if contents is None else contents.get_data()
    annotations = (annotation.get_object() for annotation in _entry(page, "/Annots"))
    stamps = (annotation["/AP"]["/N"] for annotation in annotations if "/AP" in annotation)
    drawn = list(_drawn_objects([page, *stamps]))
    pixels = sum(item["/Width"] * item["/Height"] for item in drawn if item.get("/Subtype") == "/Image")
    letters = len(_LETTERS.findall(text))
    is_garbled = 2 * letters < len(_NOT_FILLERS.findall(text))
    is_sparse = not drawn and len(drawing) < _SPARSE_PAGE_BYTES
    has_scan = pixels >= _SCAN_PIXELS or _INLINE_IMAGE.search(drawing)
    return (letters >= _MIN_LETTERS or is_sparse) and not (is_garbled or has_scan)


def _drawn_objects(owners: list[Any]) -> Iterator[Any]:
    """Yield the images, forms and patterns that some PDF objects can draw, including nested ones."""
    seen = set()
    while owners:
        resources = _entry(owners.pop(), "/Resources")
        for kind in {"/XObject", "/Pattern"}.intersection(resources):
            for reference in resources[kind].values():
                if id(item := reference.get_object()) not in seen:
                    seen.add(id(item))
                    owners.append(item)
                    yield item


def _entry(owner: Any, key: str) -> Any:
    """Return the dictionary or array under a key of a PDF object, or an empty one."""
    return (owner.get(key).get_object() if key in owner else None) or {}


def _pdf_strings(start: Any) -> Iterator[str]:
    pending = [start]
    seen = set()
    while pending:
        item = pending.pop()
        item = item.get_object() if hasattr(item, "get_object") else item
        if isinstance(item, str):
            yield item
        elif isinstance(item, dict | list) and id(item) not in seen:
            seen.add(id(item))
            pending += map(item.get, _PDF_TEXT_KEYS) if isinstance(item, dict) else item


def _office_parts(file: IO[bytes]) -> Iterator[Part]:
    """Yield every part of a package, including embedded documents such as the workbook behind a chart."""
    with ZipFile(file) as package:
        for entry in package.infolist():
            if _TECHNICAL_PART.fullmatch(entry.filename) or not entry.file_size:
                continue
            content = package.read(entry)
            if _XML_PART.fullmatch(entry.filename):
                yield Part(_xml_text(content))
            elif is_zipfile(io.BytesIO(content)):
                yield from _office_parts(io.BytesIO(content))
            else:
                yield Part("", _is_small_picture(content))


def _is_small_picture(content: bytes) -> bool:
    from PIL import Image

    with suppress(OSError), Image.open(io.BytesIO(content), formats=("PNG", "JPEG", "GIF", "BMP")) as picture:
        return picture.width * picture.height < _SCAN_PIXELS
    return False


def _xml_text(content: bytes) -> str:
    """Return a part's text and typed attributes. Tracked changes are read as accepted, as rejected and as shown."""
    from defusedxml.ElementTree import fromstring  # type: ignore[import-untyped]

    root = fromstring(content)
    has_changes = any(_local(element.tag) == "del" for element in root.iter())
    readings = ["".join(_element_texts(root, skipped)) for skipped in (("del", "ins", "") if has_changes else ("",))]
    attributes = (
        _spelled_out(value)
        for element in root.iter()
        for name, value in element.items()
        if _local(name) in _TEXT_ATTRIBUTES
    )
    return "\n\t;".join([*readings, *attributes])


def _element_texts(element: Any, skipped: str, *, is_inline: bool = False) -> Iterator[str]:
    """Yield an element's text. Within a paragraph, formatting can divide a number, so nothing separates the pieces."""
    name = _local(element.tag)
    if name == skipped or name in _COORDINATES:
        return
    is_paragraph = name in _PARAGRAPHS
    if is_paragraph and is_inline:  # a text box or a note
        yield "\n"
    yield _spelled_out(element.text or "")
    for child in element:
        yield from _element_texts(child, skipped, is_inline=is_inline or is_paragraph)
    is_value = bool(element.text) and not (is_inline or is_paragraph)  # such as a point of a chart
    yield "\n" * is_paragraph + "\n\t" * is_value + _SEPARATORS.get(name, "") + (element.tail or "")


def _spelled_out(text: str) -> str:
    return f"{Decimal(text):f}" if _SCIENTIFIC.fullmatch(text) else text


def _local(name: str) -> str:
    return name.rpartition("}")[2]


def main(characters: int) -> None:
    """Read standard input, and exit with an error if it has more than `characters`."""
    file = sys.stdin.buffer
    for part in _office_parts(file) if is_zipfile(file) else _pdf_parts(file):
        sys.stdout.write(json.dumps(part._replace(text=part.text[:characters])) + "\n")
        sys.stdout.flush()
        characters -= len(part.text)
        if characters < 0:
            sys.exit(1)


if __name__ == "__main__":
    main(int(sys.argv[1]))

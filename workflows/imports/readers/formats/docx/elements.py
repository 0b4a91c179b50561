"""Parses an XML part of a Word document into a tree of elements, and enforces size limits while parsing."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Final

from saanphaen.workflows.core.files.active_content import Attributes
from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.formats.docx.passages import MAX_DOCUMENT_CELLS, MAX_PARAGRAPHS
from saanphaen.workflows.imports.readers.formats.zip_archives import LocalNames, ZipPackage, local_attribute

_MAX_ELEMENTS: Final = 1_500_000
_MAX_ALL_PARAGRAPHS: Final = 250_000
"""The limit on paragraphs, including empty ones and those in table cells."""
_MAX_DEPTH: Final = 120
_MAX_DIGITS: Final = 6
_OFF: Final = frozenset({"0", "false", "off"})
_WITH_TEXT: Final = frozenset({"t", "instrText", "v", "formatCode"})
_IGNORED_ELEMENTS: Final = frozenset(
    {
        "lang",
        "color",
        "spacing",
        "shd",
        "tcW",
        "vAlign",
        "top",
        "bottom",
        "left",
        "right",
        "proofErr",
        "noProof",
        "lsdException",
    }
)
"""Formatting elements that make up most of a document. No reader needs them, so they are dropped."""
_SHARED: Final = frozenset({"rFonts", "ind", "cs"})
"""Elements that repeat throughout a document. Equal ones share one object."""


class XmlElement:
    """An XML element, named without its namespace. `parts` holds its child elements."""

    __slots__ = ("_attributes", "name", "parts", "text")

    def __init__(self, name: str, attributes: Attributes) -> None:
        self.name = name
        self._attributes = attributes
        self.text = ""
        self.parts: list[XmlElement] = []

    def __bool__(self) -> bool:
        return self is not MISSING_ELEMENT

    def __getitem__(self, name: str) -> XmlElement:
        """Return the first child with this name, or else `MISSING_ELEMENT`, which is empty and false."""
        for part in self.parts:
            if part.name == name:
                return part
        return MISSING_ELEMENT

    def attribute(self, name: str = "val") -> str:
        """Return an attribute, or an empty string if it is missing."""
        return local_attribute(self._attributes, name) or ""

    def number(self, name: str = "val") -> int | None:
        """Return an attribute that is a whole number."""
        digits = self.attribute(name)
        return int(digits) if digits.isdecimal() and len(digits) <= _MAX_DIGITS else None

    @property
    def is_on(self) -> bool:
        """Whether this on/off property is present and not turned off."""
        return bool(self) and self.attribute() not in _OFF

    def find_descendants(self, names: Collection[str]) -> Iterator[XmlElement]:
        """Yield the outermost descendants with these names, skipping fallback copies for older programs."""
        for part in self.visible_children():
            if part.name in names:
                yield part
            elif part.parts:
                yield from part.find_descendants(names)

    def visible_children(self) -> list[XmlElement]:
        """Return the children. For `AlternateContent`, return only the first alternative."""
        return self.parts[:1] if self.name == "AlternateContent" else self.parts

    def plain_text(self) -> str:
        """Return all text inside the element, without formatting."""
        return "".join(element.text for element in self.find_descendants(("t",)))


MISSING_ELEMENT: Final = XmlElement("", {})


def cells_of(row: XmlElement) -> Iterator[XmlElement]:
    """Yield the cells of a row. A cell that only shows the prompt of a content control is empty."""
    for part in row.find_descendants(("tc", "sdt")):
        for cell in [part] if part.name == "tc" else cells_of(part):
            if part["sdtPr"]["showingPlcHdr"].is_on:
                cell.parts = [cell["tcPr"]]
            yield cell


def parse_xml_part(package: ZipPackage, part: str | None) -> XmlElement:
    """Return the root element of a part, or `MISSING_ELEMENT` if the package has no such part.

    Raises:
        FileUnreadable: The part is damaged or too large.
    """
    if part is None or part not in package:
        return MISSING_ELEMENT
    builder = _Builder()
    package.parse(part, builder.start, builder.end, builder.text)
    return builder.open[0].parts[0] if builder.open[0].parts else MISSING_ELEMENT


class _Builder:
    """Builds the element tree from the parser's events, and counts the elements against the limits."""

    def __init__(self) -> None:
        self.open = [XmlElement("", {})]
        self._names = LocalNames()
        self._shared: dict[object, XmlElement] = {}
        self._texts: list[str] = []
        self._elements = self._all_paragraphs = self._paragraphs = self._cells = self._table_depth = 0
        self._has_text = False

    def start(self, full_name: str, attributes: Attributes) -> None:
        element = XmlElement(self._names[full_name], attributes)
        if element.name in _SHARED:
            key = (element.name, *attributes.items())
            if key not in self._shared:
                self._elements += 1
            self.open[-1].parts.append(self._shared.setdefault(key, XmlElement(element.name, attributes)))
        elif element.name not in _IGNORED_ELEMENTS:
            self.open[-1].parts.append(element)
            self._elements += 1
        if element.name == "tbl":
            self._table_depth += 1
        self.open.append(element)
        if self._elements > _MAX_ELEMENTS:
            raise too_large(SizeLimit.ELEMENTS, _MAX_ELEMENTS)
        if len(self.open) > _MAX_DEPTH:
            raise too_large(SizeLimit.DEPTH, _MAX_DEPTH)

    def text(self, text: str) -> None:
        if self.open[-1].name in _WITH_TEXT:
            self._texts.append(text)

    def end(self, _name: str) -> None:
        element = self.open.pop()
        if self._texts:
            element.text = "".join(self._texts)
            self._texts = []
            self._has_text = True
        elif element.name in {"p", "tr", "tc", "tbl"}:
            self._count(element.name)

    def _count(self, name: str) -> None:
        if name == "tr" or (name == "p" and self._has_text and not self._table_depth):
            self._paragraphs += 1
        if name == "p":
            self._all_paragraphs += 1
        elif name == "tc":
            self._cells += 1
        elif name == "tbl":
            self._table_depth -= 1
        self._has_text = False
        if self._paragraphs > MAX_PARAGRAPHS:
            raise too_large(SizeLimit.PARAGRAPHS, MAX_PARAGRAPHS)
        if self._cells > MAX_DOCUMENT_CELLS:
            raise too_large(SizeLimit.CELLS, MAX_DOCUMENT_CELLS)
        if self._all_paragraphs > _MAX_ALL_PARAGRAPHS:
            raise too_large(SizeLimit.PARAGRAPHS, _MAX_ALL_PARAGRAPHS)

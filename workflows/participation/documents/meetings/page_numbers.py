"""Numbers the pages of a joined PDF, without unpacking their content."""

from __future__ import annotations

from typing import Final

from pypdf import PageObject, PdfWriter
from pypdf.generic import ArrayObject, DecodedStreamObject, DictionaryObject, IndirectObject, NameObject

_FONT: Final = {"/Type": "/Font", "/Subtype": "/Type1", "/BaseFont": "/Helvetica"}


def number_pages(writer: PdfWriter) -> None:
    """Print a number such as 3 / 20 in the top right corner of every page."""
    font = DictionaryObject({NameObject(key): NameObject(value) for key, value in _FONT.items()})
    save_state = _add_stream(writer, "q\n")
    total = len(writer.pages)
    for number, page in enumerate(writer.pages, 1):
        try:
            corner = _top_right_matrix(page)
        except (ValueError, TypeError):  # an uploaded page without a valid size stays as it is
            continue
        _get_or_add_dictionary(_get_or_add_dictionary(page, "/Resources"), "/Font")[NameObject("/PackNumber")] = font
        stamp = _add_stream(writer, f"\nQ BT /PackNumber 10 Tf {corner} Tm -80 -28 Td ({number} / {total}) Tj ET\n")
        content = page.get("/Contents", ArrayObject())
        streams = content.get_object() if isinstance(content.get_object(), ArrayObject) else [content]
        page[NameObject("/Contents")] = ArrayObject([save_state, *streams, stamp])


def _top_right_matrix(page: PageObject) -> str:
    """Return the text matrix at the corner that a reader sees at the top right, also on a rotated scan."""
    box = page.cropbox
    matrices = (
        (1, 0, 0, 1, box.right, box.top),
        (0, 1, -1, 0, box.left, box.top),
        (-1, 0, 0, -1, box.left, box.bottom),
        (0, -1, 1, 0, box.right, box.bottom),
    )
    return " ".join(f"{number:.2f}" for number in matrices[int(page.rotation) // 90 % 4])


def _get_or_add_dictionary(parent: DictionaryObject, key: str) -> DictionaryObject:
    if key in parent and isinstance(existing := parent[key], DictionaryObject):
        return existing
    parent[NameObject(key)] = child = DictionaryObject()
    return child


def _add_stream(writer: PdfWriter, operators: str) -> IndirectObject:
    stream = DecodedStreamObject()
    stream.set_data(operators.encode())
    return writer._add_object(stream)  # noqa: SLF001 - pypdf has no public way to add a stream

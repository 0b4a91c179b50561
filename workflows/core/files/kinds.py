"""Defines the accepted file types, with their extensions and the media types that browsers send."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

_OPEN_XML: Final = "application/vnd.openxmlformats-officedocument"
_ODF: Final = "application/vnd.oasis.opendocument"
PDF: Final = "application/pdf"
DOCX: Final = f"{_OPEN_XML}.wordprocessingml.document"
XLSX: Final = f"{_OPEN_XML}.spreadsheetml.sheet"
PPTX: Final = f"{_OPEN_XML}.presentationml.presentation"
ODT: Final = f"{_ODF}.text"
ODS: Final = f"{_ODF}.spreadsheet"
PNG: Final = "image/png"
JPEG: Final = "image/jpeg"

_GENERIC_MEDIA_TYPES: Final = frozenset(
    {"", "application/octet-stream", "binary/octet-stream", "application/force-download", "application/x-download"}
)
"""The media types that browsers send when they do not recognise a file."""
_ZIPPED: Final = frozenset({"application/zip", "application/x-zip", "application/x-zip-compressed"})
_EXTENSION: Final = re.compile(r"\.([A-Za-z][A-Za-z0-9]{0,9})$")


@dataclass(frozen=True, slots=True)
class FileKind:
    """A file type. Settings refer to it by `name`, users see `called`, and `endings` are its extensions."""

    name: str
    media_type: str
    endings: tuple[str, ...]
    called: str
    declared_as: frozenset[str] = frozenset()  # other media types that browsers send for it

    @property
    def ending(self) -> str:
        """The extension that files of this type are given."""
        return self.endings[0]

    def fits_name(self, name: str) -> bool:
        """Return whether a file name has one of this type's extensions, or no extension at all."""
        match = _EXTENSION.search(name.rstrip(" ."))
        return match is None or f".{match[1].lower()}" in self.endings

    def fits_declaration(self, declared: str) -> bool:
        """Return whether the media type that a browser sent is compatible with this file type."""
        media_type = declared.partition(";")[0].strip().lower()
        return media_type == self.media_type or media_type in _GENERIC_MEDIA_TYPES or media_type in self.declared_as


KINDS: Final = tuple(
    FileKind(name, media_type, extensions, label, frozenset(aliases))
    for name, media_type, extensions, label, aliases in (
        ("pdf", PDF, (".pdf",), "PDF", {"application/x-pdf"}),
        ("docx", DOCX, (".docx",), "Word (.docx)", {"application/msword", *_ZIPPED}),
        ("xlsx", XLSX, (".xlsx",), "Excel (.xlsx)", {"application/vnd.ms-excel", *_ZIPPED}),
        ("pptx", PPTX, (".pptx",), "PowerPoint (.pptx)", {"application/vnd.ms-powerpoint", *_ZIPPED}),
        ("odt", ODT, (".odt",), "OpenDocument (.odt)", _ZIPPED),
        ("ods", ODS, (".ods",), "OpenDocument (.ods)", _ZIPPED),
        ("png", PNG, (".png",), "PNG", {"image/x-png"}),
        ("jpg", JPEG, (".jpg", ".jpeg"), "JPEG", {"image/pjpeg", "image/jpg"}),
    )
)
KIND_OF_TYPE: Final = {kind.media_type: kind for kind in KINDS}
KIND_NAMES: Final = tuple(kind.name for kind in KINDS)
DEFAULT_KINDS: Final = ("pdf", "docx", "xlsx")
"""The file types that are accepted unless an installation configures others."""
SEALED_PDF: Final = FileKind("sealed-pdf", PDF, (".pdf",), "PDF")
"""A PDF that may embed data. A caller accepts it only after it has verified the PDF's digital seal."""
PHOTOGRAPHS: Final = ("png", "jpg")


def chosen_kinds(names: tuple[str, ...]) -> tuple[FileKind, ...]:
    """Return the file types with these names, in the order of `KINDS`."""
    return tuple(kind for kind in KINDS if kind.name in names)

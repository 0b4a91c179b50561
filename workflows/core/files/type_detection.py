"""Recognises the type of a file by its content. The name and the declared type must not contradict the content.

Documents that are archives (Office Open XML and OpenDocument) are also checked for their kind and for parts that could
do harm.
"""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import IO, Final

from saanphaen.workflows.core.files.active_content import choose_scanner
from saanphaen.workflows.core.files.archives import ZIP_SIGNATURE as ARCHIVE_START
from saanphaen.workflows.core.files.archives import Archive, broken_file_error
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.external_content import ExternalReferences
from saanphaen.workflows.core.files.image_size import JPEG_START, PNG_START, check_pixels
from saanphaen.workflows.core.files.kinds import (
    DOCX,
    JPEG,
    KIND_OF_TYPE,
    ODS,
    ODT,
    PDF,
    PNG,
    PPTX,
    SEALED_PDF,
    XLSX,
    FileKind,
)
from saanphaen.workflows.core.files.limits import CHUNK, Limits, UnpackBudget, oversized_file_error
from saanphaen.workflows.core.files.pdf import PDF_SIGNATURE as PDF_START
from saanphaen.workflows.core.files.pdf import check_pdf

_CONTENT_TYPES: Final = "[Content_Types].xml"
_MAIN_PARTS: Final = {"word/document": DOCX, "xl/workbook": XLSX, "ppt/presentation": PPTX}
_MACRO_PARTS: Final = ("vbaproject.bin", "vbadata.xml")
_MACRO_FOLDERS: Final = ("xl/macrosheets/", "word/activex/", "xl/activex/", "ppt/activex/", "basic/", "scripts/")
_PROGRAM_EXTENSIONS: Final = (
    *(".exe", ".dll", ".scr", ".com", ".msi", ".jar", ".lnk", ".hta", ".bat", ".cmd", ".ps1"),
    *(".js", ".jse", ".vbs", ".vbe", ".wsf", ".html", ".htm", ".sh", ".py"),
)
_MAX_MEDIA_TYPE_LENGTH: Final = 100
_MAY_BE_EMPTY: Final = "Configurations2/"
"""LibreOffice writes empty XML files in this folder."""

_OLD_OFFICE: Final = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"


def recognise_file_kind(path: Path, *, name: str, declared: str, kinds: Sequence[FileKind], limits: Limits) -> FileKind:
    """Scan a whole file and return its type.

    Raises:
        FileRefused: The file is empty, damaged, harmful, not of an accepted type, or contradicts its name or declared
            type. The error's `reason` fact says which.
    """
    size = path.stat().st_size
    if size == 0:
        raise FileRefused("Expected a file with content, but it is empty.", reason="empty")
    kind = _detect_kind(path, size, limits, sealed=SEALED_PDF in kinds)
    if kind not in kinds:
        raise _unaccepted_type_error()
    if not kind.fits_name(name) or not kind.fits_declaration(declared):
        raise FileRefused(
            f"Expected name, declared type and content to agree, but the content is {kind.name}.",
            reason="mismatch",
            kind=kind.called,
            ending=kind.ending,
        )
    return kind


def _detect_kind(path: Path, size: int, limits: Limits, *, sealed: bool) -> FileKind:
    """Detect a file's type and scan its content.

    With `sealed`, a PDF is treated as digitally sealed, which allows it to embed data.
    """
    with path.open("rb") as file:
        start = file.read(CHUNK)
        if start.startswith(PDF_START) and _is_known_as("pdf", start):
            check_pdf(file, size, limits, may_embed=sealed)
            return SEALED_PDF if sealed else KIND_OF_TYPE[PDF]
        if start.startswith(ARCHIVE_START):
            return KIND_OF_TYPE[check_document(file, size, limits)]
        if start.startswith((PNG_START, JPEG_START)):
            check_pixels(start, limits)
            return KIND_OF_TYPE[PNG if start.startswith(PNG_START) else JPEG]
    if start.startswith(_OLD_OFFICE):
        raise FileRefused(
            "Expected a document in a current format, but it is in an old format or encrypted.", reason="old"
        )
    raise _unaccepted_type_error()


def _is_known_as(extension: str, start: bytes) -> bool:
    import puremagic

    try:
        return f".{extension}" in {guess.extension for guess in puremagic.magic_string(start[:8192])}
    except puremagic.PureError:
        return False


def _unaccepted_type_error() -> FileRefused:
    return FileRefused("Expected a file of an accepted kind, but the content is something else.", reason="other_type")


def check_document(file: IO[bytes], size: int, limits: Limits) -> str:
    """Unpack and scan every part of an office document, and return its media type.

    Raises:
        FileRefused: The file is not an office document, is damaged, exceeds the limits or has harmful content.
    """
    return _check_archive(file, UnpackBudget(limits, size), 1)


def _check_archive(file: IO[bytes], budget: UnpackBudget, depth: int) -> str:
    if depth > budget.limits.depth:
        raise oversized_file_error(f"it has more than {budget.limits.depth} levels of nested documents")
    archive = Archive(file, budget)
    names = [entry.filename for entry in archive.entries]
    _check_names(names)
    media_type = _media_type(archive, names)
    references = ExternalReferences()
    for entry in archive.entries:
        _check_part(archive, entry, budget, depth, references)
    references.close()
    return media_type


def _check_names(names: list[str]) -> None:
    for name in names:
        lower = name.lower()
        if lower.endswith(_MACRO_PARTS) or lower.startswith(_MACRO_FOLDERS):
            raise FileRefused("Expected a document without macros, but it holds some.", reason="macros")
        if lower.endswith(_PROGRAM_EXTENSIONS):
            raise FileRefused("Expected a document without programs, but it holds one.", reason="program")


def _media_type(archive: Archive, names: list[str]) -> str:
    if _CONTENT_TYPES in names:
        # Word on the web calls its main part word/document2.xml.
        media_types = {
            kind
            for name in names
            for part, kind in _MAIN_PARTS.items()
            if name.startswith(part) and name.endswith(".xml") and name[len(part) : -4].strip("0123456789") == ""
        }
        if len(media_types) == 1:
            return media_types.pop()
    elif names and names[0] == "mimetype":
        declared_type = (
            _read_first_bytes(archive.content(archive.entries[0]))[:_MAX_MEDIA_TYPE_LENGTH]
            .decode("ascii", "replace")
            .strip()
        )
        if declared_type in (ODT, ODS) and "content.xml" in names:
            return declared_type
    raise FileRefused("Expected a document, but the archive holds something else.", reason="other_type")


def _check_part(
    archive: Archive, entry: zipfile.ZipInfo, budget: UnpackBudget, depth: int, references: ExternalReferences
) -> None:
    chunks = archive.content(entry)
    start = _read_first_bytes(chunks)
    if entry.is_dir() and start:
        raise broken_file_error("a folder of it has content")
    if not start and entry.filename.startswith(_MAY_BE_EMPTY):
        return

    def check_nested(document: io.BytesIO) -> None:
        _check_archive(document, budget, depth + 1)

    scanner = choose_scanner(entry.filename, start, budget.limits, check_nested, references)
    scanner.feed(start)
    for chunk in chunks:
        scanner.feed(chunk)
    scanner.close()


def _read_first_bytes(chunks: Iterator[bytes]) -> bytes:
    """Return the first bytes of a part, enough to know what it is."""
    start = b""
    for chunk in chunks:
        start += chunk
        if len(start) >= CHUNK // 2:
            break
    return start

"""Opens an uploaded file of any format as sheets of cells. The content decides the format, whatever the name says.

Text may be in UTF-8, UTF-16 with a byte order mark, or Thai Windows encoding (874, TIS-620).
"""

from __future__ import annotations

import os
import re
from dataclasses import replace
from pathlib import Path
from typing import IO, Final

from saanphaen.workflows.imports.readers.errors import (
    FileUnreadable,
    SizeLimit,
    UnreadableReason,
    encrypted,
    not_a_list,
    old_format,
    too_large,
)
from saanphaen.workflows.imports.readers.formats.delimited_text import read_text
from saanphaen.workflows.imports.readers.formats.xls import read_xls
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage
from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES, OpenedFile

_OFFICE_ENCODINGS: Final = ["utf_8", "utf_16", "cp874"]
_CONTROL_CHARACTER: Final = re.compile(r"[\x00-\x08\x0e-\x1f\x7f-\x84\x86-\x9f]")
"""Matches control characters other than tabs and line breaks, such as the NULs of UTF-16 without a byte order mark."""

_ZIP_SIGNATURE: Final = b"PK\x03\x04"
_OLE_SIGNATURE: Final = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
# Early Excel files, which have no OLE container.
_BIFF_SIGNATURES: Final = (b"\x09\x08", b"\x09\x04", b"\x09\x02", b"\x09\x00")
_OTHER_SIGNATURES: Final = (
    (b"%PDF", "pdf"),
    (b"{\\rtf", "document"),
    *((signature, "picture") for signature in (b"\x89PNG", b"\xff\xd8\xff", b"GIF87a", b"GIF89a")),
    *((signature, "archive") for signature in (b"Rar!\x1a", b"7z\xbc\xaf", b"\x1f\x8b")),
)
_BITMAP: Final = re.compile(rb"BM.{12}[\x0c\x10\x28\x34\x38\x40\x6c\x7c]\0\0\0", re.DOTALL)
"""A text can also begin with BM, as BMI does, so the size of the picture's header must follow."""
_XML_OF_2003: Final = b"urn:schemas-microsoft-com:office:spreadsheet"


def load_file(source: Path | IO[bytes]) -> bytes:
    """Return the content of a file or an upload. The size is checked first; a pipe is read only up to the limit.

    Raises:
        FileUnreadable: The file is too large.
    """
    if isinstance(source, Path):
        with source.open("rb") as stream:
            return load_file(stream)
    if source.seekable():
        if source.seek(0, os.SEEK_END) > MAX_FILE_BYTES:
            raise too_large(SizeLimit.MEGABYTES)
        source.seek(0)
    content = source.read(MAX_FILE_BYTES + 1)
    if len(content) > MAX_FILE_BYTES:
        raise too_large(SizeLimit.MEGABYTES)
    return content


def open_file(content: bytes, *, with_hidden: bool = False) -> OpenedFile:
    """Return the sheets of a file. `with_hidden` treats hidden sheets and columns as visible.

    Raises:
        FileUnreadable: The file cannot be read. `reason` says why, and the fact `kind` gives its type.
    """
    from saanphaen.workflows.imports.readers.formats.html_tables import is_web_page, read_web_page

    text = decode_if_text(content)
    if text is not None:
        opened = OpenedFile(read_web_page(text) if is_web_page(text) else [read_text(text)[0]])
    elif is_xls(content):
        opened = read_xls(content, with_hidden=with_hidden)
    else:
        opened = _open_package(ZipPackage(content), with_hidden=with_hidden)
    if with_hidden:
        return replace(opened, sheets=[replace(sheet, hidden_columns=frozenset()) for sheet in opened.sheets])
    return opened


def decode_if_text(content: bytes) -> str | None:
    """Return the text of a file, or None for a workbook.

    Raises:
        FileUnreadable: The file is neither text nor a workbook.
    """
    if not content.strip():
        raise FileUnreadable("Expected a list, but the file is empty.", reason=UnreadableReason.EMPTY)
    if len(content) > MAX_FILE_BYTES:
        raise too_large(SizeLimit.MEGABYTES)
    if content.startswith(_ZIP_SIGNATURE):
        return None
    _reject_unsupported(content)
    return None if is_xls(content) else decode(content)


def is_xls(content: bytes) -> bool:
    """Return whether a file that `decode_if_text` accepts is a binary Excel workbook."""
    return content.startswith((_OLE_SIGNATURE, *_BIFF_SIGNATURES))


def _open_package(package: ZipPackage, *, with_hidden: bool) -> OpenedFile:
    from saanphaen.workflows.imports.readers.formats.docx.table_sheets import read_docx_tables
    from saanphaen.workflows.imports.readers.formats.ods import read_ods
    from saanphaen.workflows.imports.readers.formats.xlsx import read_workbook, related_parts

    if "content.xml" in package:
        return read_ods(package, with_hidden=with_hidden)
    main = dict(related_parts(package, "").values()).get("officeDocument", "")
    if main.startswith("word/"):
        return read_docx_tables(package, main)
    return read_workbook(package, with_hidden=with_hidden)


def _reject_unsupported(content: bytes) -> None:
    """Raise `FileUnreadable` if the first bytes of a file identify an unsupported format."""
    if content.startswith(_OLE_SIGNATURE):
        if "EncryptedPackage".encode("utf-16-le") in content:
            raise encrypted()
        # Either kind can embed the other, and the outer one is listed first.
        if "WordDocument".encode("utf-16-le") in content.partition("Workbook\0".encode("utf-16-le"))[0]:
            raise old_format("document")
    start = content.removeprefix(b"\xef\xbb\xbf").lstrip()[:2_000]
    if start.startswith(b"MIME-Version:") or _XML_OF_2003 in start:
        raise old_format("spreadsheet")
    kind = next(
        (kind for signature, kind in _OTHER_SIGNATURES if start.startswith(signature)),
        "picture" if _BITMAP.match(content) else None,
    )
    if kind is not None:
        raise not_a_list(kind)


def decode(content: bytes) -> str:
    """Return the text of a file.

    Raises:
        FileUnreadable: The file is not text in an encoding that offices use, or it contains control characters.
    """
    from charset_normalizer import from_bytes

    # With an empty sample, the library takes the first encoding in which the whole file is valid. It would otherwise
    # prefer the tidiest text, and the ฿ or ° of an English list in UTF-8 looks tidier as Thai letters. An edited web
    # page may declare an outdated encoding, so that is ignored.
    match = from_bytes(
        content, cp_isolation=_OFFICE_ENCODINGS, steps=1, chunk_size=0, preemptive_behaviour=False
    ).best()
    if match is None:
        raise FileUnreadable(
            "Expected a text file in UTF-8, UTF-16 or Windows-874, but it is not one of them.",
            reason=UnreadableReason.NOT_A_LIST,
        )
    text = str(match)
    if _CONTROL_CHARACTER.search(text):
        raise FileUnreadable("Expected text, but the file has control characters.", reason=UnreadableReason.GARBLED)
    return text

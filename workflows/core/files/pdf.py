"""Scans a PDF file in one pass for content that runs automatically when the file is opened."""

from __future__ import annotations

import re
import zlib
from typing import IO, Final

from saanphaen.workflows.core.files.archives import ends_as_archive, mixed_file_error
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.limits import CHUNK, MEGABYTE, Limits, oversized_file_error

PDF_SIGNATURE: Final = b"%PDF-"
_READ_BYTES: Final = MEGABYTE
_MAX_DICTIONARY_BYTES: Final = 4_096  # how far an object stream's dictionary may extend on each side of its type
# Consecutive windows of the scan share this many bytes, so that nothing is missed at their boundary.
_OVERLAP: Final = 3 * _MAX_DICTIONARY_BYTES
# Enough of the file's end to contain a ZIP end record with the longest possible comment.
_TAIL: Final = 70_000
_MAX_OBJECT_BYTES: Final = 64 * MEGABYTE  # unpacked, of all object streams together


def _name_pattern(name: str) -> str:
    """Return a pattern for a PDF name, in which any character may be escaped as # and two hex digits."""
    character_patterns = (f"(?:{re.escape(char)}|#{ord(char):02x}|#{ord(char):02X})" for char in name)
    return "/" + "".join(character_patterns) + r"(?=[\x00\t\n\f\r ()<>\[\]{}/%]|$)"


def _any_of(*names: str) -> re.Pattern[bytes]:
    return re.compile("|".join(_name_pattern(name) for name in names).encode("ascii"))


# Each entry has the error's reason code, the forbidden PDF names and a part of the error's message.
_HARMFUL: Final = (
    ("script", _any_of("JavaScript", "SubmitForm", "ImportData"), "a PDF without scripts and forms that send"),
    ("program", _any_of("Launch", "RichMedia", "EmbeddedFile", "EmbeddedFiles", "GoToE"), "a PDF without attachments"),
    ("encrypted", _any_of("Encrypt"), "a PDF without a password or restrictions"),
)
_EMBEDDING: Final = _any_of("EmbeddedFile", "EmbeddedFiles")
_OBJECT_STREAM: Final = _any_of("ObjStm")
_OBJECT_START: Final = re.compile(rb"[0-9]\s+obj\b")
_FLATE_FILTER: Final = re.compile(rb"/Filter\s*\[?\s*/(?:FlateDecode|Fl)\s*\]?\s*(?=[/>])")
_FORBIDDEN_IN_DICTIONARY: Final = re.compile(rb"[()%#]|/DecodeParms|/DP\b|/F\s")


def check_pdf(file: IO[bytes], size: int, limits: Limits, *, may_embed: bool = False) -> None:
    """Scan a PDF file for harmful content.

    Action names are detected in plain objects and in object streams, even if they use escapes. Object streams are
    unpacked within a size limit. Content that cannot be scanned is rejected, namely encrypted files and object streams
    with unusual compression. With `may_embed`, plain objects may contain attachments.

    Raises:
        FileRefused: The file is truncated, is also a ZIP archive, or has scripts, programs, attachments or encryption.
    """
    file.seek(max(0, size - _TAIL))
    tail = file.read(_TAIL)
    if b"%%EOF" not in tail:
        raise FileRefused("Expected a whole PDF file, but its end is missing.", reason="broken")
    if ends_as_archive(tail):
        raise mixed_file_error()
    bytes_read = searched_until = unpacked = 0
    window = b""
    while bytes_read < size:
        file.seek(bytes_read)
        chunk = file.read(_READ_BYTES)
        if not chunk:
            break
        window = window[-_OVERLAP:] + chunk
        bytes_read += len(chunk)
        _refuse_harmful(_EMBEDDING.sub(b" ", window) if may_embed else window)
        window_start = bytes_read - len(window)
        search_end = len(window) if bytes_read >= size else len(window) - _MAX_DICTIONARY_BYTES
        for match in _OBJECT_STREAM.finditer(window, max(0, searched_until - window_start), max(0, search_end)):
            unpacked += _check_object_stream(file, window_start + _stream_data_offset(window, match.start()), limits)
            if unpacked > _MAX_OBJECT_BYTES:
                raise oversized_file_error("its objects are too large when unpacked")
        searched_until = window_start + max(0, search_end)


def _stream_data_offset(window: bytes, type_offset: int) -> int:
    """Return the offset of the data of the object stream whose type name is at `type_offset`.

    The stream's dictionary must not contain strings or comments, because they could fake its start, end or filter.
    """
    before = window[max(0, type_offset - _MAX_DICTIONARY_BYTES) : type_offset]
    object_starts = [match.end() for match in _OBJECT_START.finditer(before)]
    end = window.find(b"stream", type_offset, type_offset + _MAX_DICTIONARY_BYTES)
    if not object_starts or end < 0:
        raise _hidden_objects_error()
    dictionary = before[object_starts[-1] :] + window[type_offset:end]
    is_plain = dictionary.count(b"/Filter") == 1 and _FLATE_FILTER.search(dictionary)
    if not is_plain or _FORBIDDEN_IN_DICTIONARY.search(
        dictionary.replace(window[type_offset : type_offset + 7], b"", 1)
    ):
        raise _hidden_objects_error()
    return end + len(b"stream")


def _check_object_stream(file: IO[bytes], start: int, limits: Limits) -> int:
    """Unpack and scan an object stream, and return its unpacked size."""
    file.seek(start)
    inflate = zlib.decompressobj()
    size = 0
    overlap = b""
    pending = file.read(CHUNK).lstrip(b" \t\r\n")
    while not inflate.eof:
        pending = pending or file.read(CHUNK)
        if not pending:
            raise _hidden_objects_error()
        try:
            chunk = inflate.decompress(pending, CHUNK)
        except zlib.error as error:
            raise _hidden_objects_error() from error
        pending = inflate.unconsumed_tail
        size += len(chunk)
        if size > min(_MAX_OBJECT_BYTES, limits.unpacked_bytes):
            raise oversized_file_error("its objects are too large when unpacked")
        _refuse_harmful(overlap + chunk)
        overlap = (overlap + chunk)[-128:]
    return size


def _refuse_harmful(text: bytes) -> None:
    for reason, pattern, expectation in _HARMFUL:
        if pattern.search(text):
            raise FileRefused(f"Expected {expectation}, but it has some.", reason=reason)


def _hidden_objects_error() -> FileRefused:
    return FileRefused("Expected a PDF that can be looked into, but objects of it are hidden.", reason="hidden")

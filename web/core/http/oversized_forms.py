"""Recovers the typed input of an oversized form from the start and the end of the request body."""

from __future__ import annotations

import io
import re
from dataclasses import dataclass, field
from typing import IO, Final
from urllib.parse import parse_qsl

from flask import request
from werkzeug.http import parse_options_header

from saanphaen.web.core.config.settings import MAX_DISCARDED_BYTES

KEPT_BYTES: Final = 1024 * 1024
"""The number of bytes that are kept from each end of the body."""
_MAX_ENTRIES: Final = 10_000  # of each end
_MAX_PART_HEADER_BYTES: Final = 4096
_DISPOSITION: Final = re.compile(r"^content-disposition:(.*)$", re.IGNORECASE | re.MULTILINE)


class BodyEnds:
    """A buffer that keeps only the first and last bytes of a body. A server passes these on as the body."""

    def __init__(self) -> None:
        self.first = bytearray()
        self.last = bytearray()

    def append(self, data: bytes) -> None:
        """Add the next bytes of the body."""
        free_space = KEPT_BYTES - len(self.first)
        self.first += data[:free_space]
        self.last += data[free_space:]
        del self.last[:-KEPT_BYTES]

    def getfile(self) -> IO[bytes]:
        """Return both ends joined in one file. Buffering that file again gives the same two ends."""
        return io.BytesIO(self.first + self.last)

    def close(self) -> None:
        """Discard the buffered bytes."""
        self.first = bytearray()
        self.last = bytearray()


@dataclass(slots=True)
class RecoveredForm:
    """The complete entries and the file names, by field, that were recovered from an oversized form."""

    entries: list[tuple[str, str]] = field(default_factory=list)
    files: dict[str, list[str]] = field(default_factory=dict)
    text_was_lost: bool = True


def recover_oversized_form() -> RecoveredForm:
    """Consume an unread request body and recover its input. A browser shows no page while still sending."""
    length = request.content_length or 0
    stream = request.environ["wsgi.input"]
    ends = BodyEnds()
    remaining = min(length, MAX_DISCARDED_BYTES)
    while remaining > 0 and (chunk := stream.read(min(remaining, KEPT_BYTES))):
        ends.append(chunk)
        remaining -= len(chunk)
    first = bytes(ends.first)
    last = bytes(ends.last) if length <= MAX_DISCARDED_BYTES else b""
    is_whole = len(first) + len(last) == length
    if is_whole:
        first = first + last
        last = b""
    if request.mimetype == "application/x-www-form-urlencoded":
        return _recover_urlencoded(first + b"&" if is_whole else first, last, is_whole=is_whole)
    boundary = request.mimetype_params.get("boundary") if request.mimetype == "multipart/form-data" else None
    return (
        _recover_multipart(b"\r\n" + first, last, f"\r\n--{boundary}".encode(), is_whole=is_whole)
        if boundary
        else RecoveredForm()
    )


def _recover_urlencoded(first: bytes, last: bytes, *, is_whole: bool) -> RecoveredForm:
    *complete_pairs, truncated_pair = first.split(b"&", _MAX_ENTRIES)
    query = b"&".join([*complete_pairs, *last.rsplit(b"&", _MAX_ENTRIES)[1:]]).decode(errors="replace")
    return RecoveredForm(parse_qsl(query, keep_blank_values=True), text_was_lost=bool(truncated_pair) or not is_whole)


def _recover_multipart(first: bytes, last: bytes, delimiter: bytes, *, is_whole: bool) -> RecoveredForm:
    *leading_parts, truncated_part = first.split(delimiter, _MAX_ENTRIES)
    recovered = RecoveredForm()
    for part in leading_parts[1:]:
        _read_part(part, recovered)
    is_in_a_file = _read_part(truncated_part, recovered, is_cut=True)
    part_after_gap, *trailing_parts = last.rsplit(delimiter, _MAX_ENTRIES)
    for part in trailing_parts[:-1]:
        _read_part(part, recovered)
    if is_whole:
        recovered.text_was_lost = not truncated_part.startswith(b"--")  # the final delimiter ends with "--"
    else:
        recovered.text_was_lost = not is_in_a_file or _may_be_text(part_after_gap)
    return recovered


def _may_be_text(rest: bytes) -> bool:
    """Return whether the truncated part after the gap may be typed text. Its first character may be cut."""
    return "\ufffd" not in rest.decode(errors="replace").lstrip("\ufffd")


def _read_part(part: bytes, recovered: RecoveredForm, *, is_cut: bool = False) -> bool:
    """Record a part's file name, or its text if it is complete. Return whether the part is a file."""
    start = part[:_MAX_PART_HEADER_BYTES] + (b"" if is_cut else b"\r\n")  # an empty value may lack the blank line
    head, separator, _rest = start.partition(b"\r\n\r\n")
    disposition = _DISPOSITION.search(head.decode(errors="replace")) if separator else None
    options = parse_options_header(disposition[1].strip())[1] if disposition else {}
    name = options.get("name")
    if name and options.get("filename"):
        recovered.files.setdefault(name, []).append(options["filename"])
    elif name and "filename" not in options and not is_cut:
        recovered.entries.append((name, part[len(head + separator) :].decode(errors="replace")))
    return "filename" in options

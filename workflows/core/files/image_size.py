"""Reads an image's dimensions from its header, because a small file can fill the memory when decoded."""

from __future__ import annotations

import struct
from typing import Final

from workflows.core.files.limits import Limits, oversized_file_error

PNG_START: Final = b"\x89PNG\r\n\x1a\n"
JPEG_START: Final = b"\xff\xd8\xff"
_FRAME_MARKERS: Final = frozenset(range(0xC0, 0xD0)) - {0xC4, 0xC8, 0xCC}  # JPEG frame headers contain the dimensions
_MARKERS_WITHOUT_LENGTH: Final = frozenset({0x01, *range(0xD0, 0xD8)})


def check_pixels(first_bytes: bytes, limits: Limits) -> None:
    """Reject a PNG or JPEG image with too many pixels. Other content is ignored.

    Raises:
        FileRefused: The image has too many pixels.
    """
    size = read_image_size(first_bytes)
    if size is not None and size[0] * size[1] > limits.pixels:
        raise oversized_file_error(f"a picture has {size[0]} × {size[1]} pixels")


def read_image_size(first_bytes: bytes) -> tuple[int, int] | None:
    """Return the width and height from the first bytes of an image, or None if they are not there."""
    if first_bytes.startswith(PNG_START):
        has_header = first_bytes[12:16] == b"IHDR" and len(first_bytes) >= 24  # noqa: PLR2004 (where the header ends)
        return struct.unpack_from(">II", first_bytes, 16) if has_header else None
    if first_bytes.startswith(JPEG_START):
        return _size_of_jpeg(first_bytes)
    return None


def _size_of_jpeg(first_bytes: bytes) -> tuple[int, int] | None:
    offset = 2
    while offset + 9 <= len(first_bytes) and first_bytes[offset] == 0xFF:  # noqa: PLR2004 (the prefix of every marker)
        marker = first_bytes[offset + 1]
        if marker in _FRAME_MARKERS:
            height, width = struct.unpack_from(">HH", first_bytes, offset + 5)
            return width, height
        if marker == 0xFF or marker in _MARKERS_WITHOUT_LENGTH:  # noqa: PLR2004 (a padding byte)
            offset += 1 if marker == 0xFF else 2  # noqa: PLR2004
            continue
        offset += 2 + struct.unpack_from(">H", first_bytes, offset + 2)[0]
    return None

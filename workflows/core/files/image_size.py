"""Reads an image's dimensions from its header, because a small file can fill the memory when decoded."""

from __future__ import annotations

import io
from typing import Final

from saanphaen.workflows.core.files.limits import Limits, oversized_file_error

PNG_START: Final = b"\x89PNG\r\n\x1a\n"
JPEG_START: Final = b"\xff\xd8\xff"
MAX_PHOTOGRAPH_PIXELS: Final = 210_000_000  # for a baseline JPEG, which is decoded at a fraction of its size
_PNG_HEADER_BYTES: Final = 33
_START_OF_PNG_PIXELS: Final = b"\0\0\0\0IDAT"


def allow_large_photographs() -> None:
    """Raise Pillow's limit on pixels, which is below what phones take. Each caller applies a limit of its own."""
    from PIL import Image

    Image.MAX_IMAGE_PIXELS = MAX_PHOTOGRAPH_PIXELS


def check_pixels(first_bytes: bytes, limits: Limits) -> None:
    """Reject a PNG or JPEG image with too many pixels. Other content is ignored.

    Raises:
        FileRefused: The image has too many pixels.
    """
    size = read_image_size(first_bytes)
    if size is not None and size[0] * size[1] > limits.pixels:
        raise oversized_file_error(f"a picture has {size[0]} × {size[1]} pixels")


def read_image_size(first_bytes: bytes) -> tuple[int, int] | None:
    """Return the width and height from the first bytes of an image, or None if they are not there.

    Raises:
        FileRefused: The image has more pixels than Pillow opens.
    """
    if not first_bytes.startswith((PNG_START, JPEG_START)):
        return None
    # Unlike `Image.open`, these classes read one format each.
    from PIL.Image import DecompressionBombError, DecompressionBombWarning
    from PIL.JpegImagePlugin import JpegImageFile
    from PIL.PngImagePlugin import PngImageFile

    allow_large_photographs()
    try:
        if first_bytes.startswith(JPEG_START):
            return JpegImageFile(io.BytesIO(first_bytes)).size
        # Pillow reads on until the pixels start, and long metadata can push them beyond the first bytes.
        return PngImageFile(io.BytesIO(first_bytes[:_PNG_HEADER_BYTES] + _START_OF_PNG_PIXELS)).size
    except (DecompressionBombError, DecompressionBombWarning) as error:
        raise oversized_file_error(f"a picture has more than {MAX_PHOTOGRAPH_PIXELS} pixels") from error
    except (OSError, SyntaxError, ValueError):
        return None

"""Prepares images for Typst, which may not open files and accepts only text as input."""

from __future__ import annotations

import base64
import io
from typing import Final

from workflows.papers.passages import Book

_PIXELS_PER_POINT: Final = 250 / 72
_OVERSIZED: Final = 1.5  # a smaller excess is not worth encoding the image again


def svg_images(book: Book) -> dict[str, bytes]:
    """Return each image inside an SVG file, by hash. Large ones are reduced to print resolution."""
    widths = {one.sha256: one.width for one in sorted(book.pictures(), key=lambda one: one.width)}
    return {sha256: _as_svg(book.images[sha256], width) for sha256, width in widths.items() if sha256}


def _as_svg(data: bytes, points: float) -> bytes:
    from PIL import Image

    with Image.open(io.BytesIO(data), formats=("PNG", "JPEG")) as image:
        kind, pixels = str(image.format).lower(), max(round(points * _PIXELS_PER_POINT), 1)
        if image.width > pixels * _OVERSIZED:
            smaller = image if kind == "jpeg" else image.convert("RGBA" if image.has_transparency_data else "RGB")
            smaller.thumbnail((pixels, image.height), reducing_gap=1)
            smaller.save(file := io.BytesIO(), kind, quality=88, compress_level=3)
            data = file.getvalue()
    return (
        b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 100 100"><image width="100" height="100" '
        b'preserveAspectRatio="none" href="data:image/%b;base64,%b"/></svg>' % (kind.encode(), base64.b64encode(data))
    )

"""Makes a picture of a document's first page, from the same PDF that the reader can open.

Nothing waits for a picture. It is drawn on request, outside any transaction and without the printing turn. A request
that finds other pictures being drawn gets none, so that pictures cannot occupy the server's threads.
"""

from __future__ import annotations

import hashlib
import io
import shutil
import threading
from collections.abc import Callable
from pathlib import Path
from typing import IO, Final

import structlog

from saanphaen.engine import Cache
from saanphaen.workflows.core.files.limited_process import LimitedScript
from saanphaen.workflows.core.files.scratch import scratch_folder
from saanphaen.workflows.plans.documents.errors import NotPrinted
from saanphaen.workflows.plans.documents.rendering.turns import without_turn

log = structlog.get_logger(__name__)

PdfSource = Callable[[], bytes | IO[bytes] | None]
"""Prints or opens a PDF. None means that it is not available."""

_SCRIPT: Final = LimitedScript(
    Path(__file__).with_name("first_page_process.py"), library="typst", cpu_seconds=10, memory_bytes=1024**3
)
_MAX_SECONDS: Final = 20
_MAX_AT_ONCE: Final = 2
_MARGIN_PIXELS: Final = 48
_COLOURS: Final = 64
_UNREADABLE: Final = b""

_pictures: Final[Cache[bytes, bytes]] = Cache(32 * 1024**2, weigh=lambda picture: len(picture) + 1024)
_drawing: Final = threading.BoundedSemaphore(_MAX_AT_ONCE)


def first_page_picture(contents: object, pdf_source: PdfSource) -> bytes | None:
    """Return a PDF's first page as PNG, or None if there is no picture now.

    The `repr` of `contents` is the cache key, so it must cover everything that the page says. The caller checks the
    reader's permission first.
    """
    key = hashlib.sha256(repr(contents).encode()).digest()
    if (picture := _pictures.get(key)) is None and _drawing.acquire(blocking=False):
        try:
            with without_turn():
                pdf = pdf_source()
            if pdf is not None:
                _pictures.put(key, picture := _draw(pdf))
        except (NotPrinted, OSError) as error:
            log.warning("first_page_not_drawn", error=type(error).__name__)
        finally:
            _drawing.release()
    return picture or None


def _draw(pdf: bytes | IO[bytes]) -> bytes:
    with scratch_folder() as folder:
        with (
            io.BytesIO(pdf) if isinstance(pdf, bytes) else pdf as source,
            (folder / "document.pdf").open("wb") as copy,
        ):
            shutil.copyfileobj(source, copy)
        process = _SCRIPT.run(b"", folder, timeout=_MAX_SECONDS)
    return _UNREADABLE if process.returncode else _without_margins(process.stdout)


def _without_margins(png: bytes) -> bytes:
    """Crop a page to its content, because an office's own template may have any margins."""
    from PIL import Image, ImageOps

    with Image.open(io.BytesIO(png), formats=["PNG"]) as image:
        if image.height > 3 * image.width:  # No paper is that long, and decoding it would take much memory.
            return _UNREADABLE
        page = image.convert("RGB")
    # The middle always stays, so that a page with one line is not magnified.
    middle = (page.width // 5, page.height // 6, page.width * 4 // 5, page.height * 3 // 5)
    left, top, right, bottom = zip(middle, ImageOps.invert(page).getbbox() or middle, strict=True)
    framed = ImageOps.expand(page.crop((min(left), min(top), max(right), max(bottom))), _MARGIN_PIXELS, "white")
    framed.quantize(_COLOURS, Image.Quantize.MAXCOVERAGE).save(file := io.BytesIO(), "PNG")
    return file.getvalue()

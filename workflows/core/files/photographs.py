"""Turns a phone's photograph into two small, upright JPEG files, and reads where and when it was taken.

A file may have 50 megapixels, or 210 if it is a baseline JPEG. HEIC files are refused.
"""

from __future__ import annotations

import datetime as dt
import io
import re
from contextlib import suppress
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.image_size import JPEG_START, MAX_PHOTOGRAPH_PIXELS
from saanphaen.workflows.core.files.kinds import JPEG
from saanphaen.workflows.core.files.reencoding import (
    DECODING_ERRORS,
    FORMATS,
    MAX_PIXELS,
    EncodedImage,
    refusing_bad_images,
    to_srgb,
)
from saanphaen.workflows.core.fiscal_years import to_common_year

if TYPE_CHECKING:
    from PIL.Image import Exif, Image

Coordinates = tuple[float, float]
LONGEST_SIDE: Final = 1600
_SMALL_SIDE: Final = 480
_HEIC: Final = re.compile(rb"....ftyp(?:hei[cxms]|hev[cx]|m[is]f1)", re.DOTALL)
# The Exif tags of the GPS directory, the Exif directory and the time at which the photograph was taken.
_GPS = 0x8825
_EXIF = 0x8769
_TAKEN = 0x9003
_BUDDHIST_YEAR_THRESHOLD: Final = 2500
_MAX_LATITUDE = 90
_MAX_LONGITUDE = 180
_BAD_METADATA: Final = (*DECODING_ERRORS, ZeroDivisionError, UserWarning)


class Photograph(NamedTuple):
    """A photograph in two sizes without metadata, with the place and date from its original metadata."""

    image: EncodedImage
    thumbnail: EncodedImage
    place: Coordinates | None
    taken_on: dt.date | None


def read_photograph(data: bytes, original_exif: bytes = b"") -> Photograph:
    """Convert a file, or raise `ImageRefused`. A browser that has shrunk it sends the original's Exif block."""
    from PIL import Image as Pillow
    from PIL import ImageOps

    with refusing_bad_images(data), _open_image(data) as source:
        source.load()
        exif = Pillow.Exif()
        with suppress(*_BAD_METADATA):
            exif.load(original_exif or source.info.get("exif", b""))
        with suppress(*_BAD_METADATA):
            ImageOps.exif_transpose(source, in_place=True)
        pixels = to_srgb(source)
        image = Pillow.new("RGB", pixels.size, "white")
        image.paste(pixels, mask=pixels if pixels.mode == "RGBA" else None)
        return Photograph(
            _shrink_to_jpeg(image, LONGEST_SIDE),
            _shrink_to_jpeg(image, _SMALL_SIDE),
            _read_coordinates(exif),
            _read_date_taken(exif),
        )


def _open_image(data: bytes) -> Image:
    from PIL import Image as Pillow
    from PIL.JpegImagePlugin import JpegImageFile

    if _HEIC.match(data):
        raise ImageRefused(reason="heic")
    is_jpeg = data.startswith(JPEG_START)
    file = io.BytesIO(data)
    image = JpegImageFile(file) if is_jpeg else Pillow.open(file, formats=FORMATS)
    is_baseline_jpeg = is_jpeg and "progressive" not in image.info
    if image.width * image.height > (MAX_PHOTOGRAPH_PIXELS if is_baseline_jpeg else MAX_PIXELS):
        raise ImageRefused(reason="too_many_pixels")
    scale = LONGEST_SIDE / max(image.size)
    image.draft(None, (max(1, int(image.width * scale)), max(1, int(image.height * scale))))
    return image


def _shrink_to_jpeg(image: Image, side: int) -> EncodedImage:
    image.thumbnail((side, side))
    output = io.BytesIO()
    image.save(output, "JPEG", quality=80)
    return EncodedImage(output.getvalue(), JPEG, *image.size)


def _read_coordinates(exif: Exif) -> Coordinates | None:
    """Return the GPS position, or None. Phones that lack or hide the position write zeros."""
    with suppress(*_BAD_METADATA):
        gps = exif.get_ifd(_GPS)
        # Tags 2 and 4 hold degrees, minutes and seconds. Tags 1 and 3 hold the hemispheres.
        north, east = (sum(float(part) / 60**index for index, part in enumerate(gps[tag])) for tag in (2, 4))
        if 0 < north <= _MAX_LATITUDE and 0 < east <= _MAX_LONGITUDE:
            latitude = -north if gps.get(1) == "S" else north
            longitude = -east if gps.get(3) == "W" else east
            return latitude, longitude
    return None


def _read_date_taken(exif: Exif) -> dt.date | None:
    """Return the date on which the photograph was taken. The recorded year may be in the Buddhist Era."""
    with suppress(*_BAD_METADATA):
        year, month, day = map(int, re.findall(r"\d+", exif.get_ifd(_EXIF)[_TAKEN])[:3])
        return dt.date(to_common_year(year) if year > _BUDDHIST_YEAR_THRESHOLD else year, month, day)
    return None

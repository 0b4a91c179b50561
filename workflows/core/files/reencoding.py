"""Converts an image to an upright PNG or JPEG without metadata."""

from __future__ import annotations

import hashlib
import io
import re
import struct
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.image_size import JPEG_START, PNG_START, allow_large_photographs
from saanphaen.workflows.core.files.kinds import JPEG, PNG
from saanphaen.workflows.core.files.limits import MEGABYTE

if TYPE_CHECKING:
    from PIL.Image import Image

MAX_BYTES: Final = 20 * MEGABYTE
MAX_PIXELS: Final = 50_000_000
LONGEST_SIDE: Final = {JPEG: 3_508, PNG: 7_016}  # an A4 page at 300 and 600 dpi
FORMATS: Final = ("PNG", "JPEG", "GIF", "BMP", "TIFF", "WEBP")
_PNG_CHUNKS: Final = frozenset({b"IHDR", b"PLTE", b"tRNS", b"IDAT"})
_PNG_END: Final = b"\0\0\0\0IEND\xaeB`\x82"
_JPEG_HEADER: Final = b"\xff\xd8\xff\xe0\0\x10JFIF\0\x01\x01\0\0\x01\0\x01\0\0"
# The markers of the quantisation tables, the baseline frame, the Huffman tables and the scan.
_JPEG_SEGMENTS: Final = frozenset({b"\xff\xdb", b"\xff\xc0", b"\xff\xc4", b"\xff\xda"})
_JPEG_MARKER: Final = re.compile(rb"\xff[^\0]")
_PLAIN_MODES: Final = frozenset({"1", "L", "P", "RGB", "RGBA"})
DECODING_ERRORS: Final = (
    OSError,
    ValueError,
    SyntaxError,
    EOFError,
    TypeError,
    LookupError,
    OverflowError,
    struct.error,
)


@dataclass(frozen=True, slots=True)
class EncodedImage:
    """An image as it is stored."""

    data: bytes
    media_type: str
    width: int
    height: int

    @property
    def sha256(self) -> str:
        """The hash under which the image is stored."""
        return hashlib.sha256(self.data).hexdigest()


def media_type_of(data: bytes) -> str:
    """Return the media type of a stored image."""
    return PNG if data.startswith(PNG_START) else JPEG


def reencode(data: bytes, *, edit: Callable[[Image], Image] | None = None) -> EncodedImage:
    """Convert an image for storage. A file that needs no conversion keeps its bytes, and so its hash.

    A JPEG, an opaque lossy WebP, and an opaque image that would exceed `MAX_BYTES` as PNG are stored as JPEG. All
    others become PNG. Only the first frame or page is kept.

    `edit` crops or turns the pixels as they are in the file, in place of the camera's orientation.

    Raises:
        ImageRefused: The image exceeds a limit (checked before decoding), is damaged or has an unsupported format.
    """
    from PIL import Image as Pillow

    with refusing_bad_images(data), Pillow.open(io.BytesIO(data), formats=FORMATS) as image:
        if image.width * image.height > MAX_PIXELS:
            raise ImageRefused(reason="too_many_pixels")
        return _convert_image(image, data, edit)


@contextmanager
def refusing_bad_images(data: bytes) -> Iterator[None]:
    """Raise `ImageRefused` for a file that is too large, or that the block fails to decode."""
    from PIL import Image as Pillow
    from PIL import UnidentifiedImageError

    if len(data) > MAX_BYTES:
        raise ImageRefused(reason="too_large")
    allow_large_photographs()
    try:
        yield
    except (Pillow.DecompressionBombError, Pillow.DecompressionBombWarning) as error:
        raise ImageRefused(reason="too_many_pixels") from error
    except UnidentifiedImageError as error:
        raise ImageRefused(reason="broken" if data.startswith((PNG_START, JPEG_START)) else "other_type") from error
    except DECODING_ERRORS as error:
        raise ImageRefused(reason="broken") from error


def _convert_image(image: Image, data: bytes, edit: Callable[[Image], Image] | None) -> EncodedImage:
    from PIL import ImageOps

    is_lossy = data.startswith(JPEG_START) or (image.format == "WEBP" and b"VP8L" not in data[:4096])
    media_type = JPEG if is_lossy and not image.has_transparency_data else PNG
    image.load()
    fits = image.mode in _PLAIN_MODES and max(image.size) <= LONGEST_SIDE[media_type]
    if fits and not edit and (_is_bare_png(data) or _is_bare_jpeg(data)):
        return EncodedImage(data, media_type, *image.size)
    if edit:
        image = edit(image)
    else:
        with suppress(*DECODING_ERRORS):  # damaged metadata does not spoil the pixels
            ImageOps.exif_transpose(image, in_place=True)
    image = to_srgb(image)
    encoded = _encode_image(image, media_type)
    if len(encoded.data) > MAX_BYTES and not image.has_transparency_data:
        encoded = _encode_image(image.convert("RGB"), JPEG)
    if len(encoded.data) > MAX_BYTES:
        raise ImageRefused(reason="too_large")
    return encoded


def to_srgb(image: Image) -> Image:
    """Return an image whose colours need no profile."""
    from PIL import ImageCms

    if image.mode.startswith("I;16"):
        # Scale 16-bit grey values to 8 bits.
        return image.convert("I").point(lambda value: value / 257).convert("L")
    if image.has_transparency_data:
        image = image.convert("RGBA")
    if (profile := image.info.get("icc_profile")) and image.mode in {"RGB", "RGBA", "CMYK"}:
        with suppress(ImageCms.PyCMSError):
            mode = "RGBA" if image.mode == "RGBA" else "RGB"
            srgb = ImageCms.createProfile("sRGB")
            image = ImageCms.profileToProfile(image, io.BytesIO(profile), srgb, outputMode=mode) or image
    return image if image.mode in _PLAIN_MODES else image.convert("RGB")


def _encode_image(image: Image, media_type: str) -> EncodedImage:
    from PIL.Image import Resampling

    if max(image.size) > (side := LONGEST_SIDE[media_type]):
        image = image.convert("RGB") if image.mode in {"1", "P"} else image
        image.thumbnail((side, side), Resampling.LANCZOS)
    image = image.copy()  # An image that was opened from a file may still need its metadata.
    image.info = {}
    output = io.BytesIO()
    if media_type == PNG:
        image.save(output, "PNG")
    else:
        image.save(output, "JPEG", quality=90, subsampling=0)  # full colour resolution keeps thin lines sharp
    return EncodedImage(output.getvalue(), media_type, *image.size)


def _is_bare_png(data: bytes) -> bool:
    """Return whether a file is a PNG with intact pixel chunks and nothing else."""
    offset = len(PNG_START)
    while data[offset + 4 : offset + 8] in _PNG_CHUNKS:
        end = offset + 8 + int.from_bytes(data[offset : offset + 4])
        if zlib.crc32(data[offset + 4 : end]) != int.from_bytes(data[end : end + 4]):
            return False
        offset = end + 4
    return data.startswith(PNG_START) and data[offset:] == _PNG_END


def _is_bare_jpeg(data: bytes) -> bool:
    """Return whether a file is a baseline JPEG with its tables, one scan and nothing else."""
    offset = len(_JPEG_HEADER)
    while data[offset : offset + 2] in _JPEG_SEGMENTS:
        offset += 2 + int.from_bytes(data[offset + 2 : offset + 4])
    marker = _JPEG_MARKER.search(data, offset)
    return data.startswith(_JPEG_HEADER) and marker is not None and data[marker.start() :] == b"\xff\xd9"

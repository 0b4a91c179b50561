"""Images are stored upright and without metadata, or are refused with a reason."""

from __future__ import annotations

import io
import random
import struct
import zlib
from contextlib import suppress

import pytest
from PIL import ExifTags, Image, ImageCms

from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.reencoding import MAX_BYTES, reencode
from tests.support.files.images import picture


def opened(data):
    encoded = reencode(data)
    assert reencode(encoded.data) == encoded
    assert b"secret" not in encoded.data
    return Image.open(io.BytesIO(encoded.data))


def saved(image, file_format, **options):
    image.save(output := io.BytesIO(), file_format, **options)
    return output.getvalue()


def declaring(side):
    """Return a PNG whose pixels cannot be decoded, because its header states another size."""
    data = picture()
    header = b"IHDR" + struct.pack(">II", side, side) + data[24:29]
    return data[:12] + header + zlib.crc32(header).to_bytes(4) + data[33:]


@pytest.mark.parametrize(
    ("given", "mode", "options", "expected"),
    [
        ("PNG", "P", {}, "PNG"),
        ("GIF", "P", {"comment": "secret"}, "PNG"),
        ("BMP", "RGB", {}, "PNG"),
        ("TIFF", "CMYK", {"compression": "tiff_lzw"}, "PNG"),
        ("WEBP", "RGB", {"lossless": True}, "PNG"),
        ("WEBP", "RGB", {}, "JPEG"),
        ("JPEG", "CMYK", {}, "JPEG"),
        ("JPEG", "RGB", {}, "JPEG"),
        ("JPEG", "RGB", {"comment": "secret", "progressive": True, "icc_profile": b"secret"}, "JPEG"),
    ],
)
def test_every_format_keeps_its_colours_and_drawings_lose_nothing(given, mode, options, expected):
    image = opened(picture(given, mode, **options) + b"secret")

    assert image.format == expected
    assert image.convert("RGB").getpixel((9, 9)) == pytest.approx((255, 0, 0), abs=4)
    if expected == "PNG":
        assert image.convert("RGB").tobytes() == Image.open(io.BytesIO(picture())).tobytes()


@pytest.mark.parametrize("given", ["JPEG", "PNG", "WEBP", "TIFF"])
def test_a_photograph_is_turned_upright_and_loses_its_metadata(given):
    exif, profile = Image.Exif(), ImageCms.ImageCmsProfile(ImageCms.createProfile("sRGB")).tobytes()
    exif.update({ExifTags.Base.Orientation: 6, ExifTags.Base.Artist: "secret"})

    image = opened(picture(given, exif=exif, icc_profile=profile))

    assert (image.size, dict(image.getexif()), image.info.get("icc_profile")) == ((60, 120), {}, None)
    assert image.getpixel((50, 9)) == pytest.approx((255, 0, 0), abs=4)


@pytest.mark.parametrize("given", ["PNG", "GIF", "WEBP", "TIFF"])
def test_transparency_is_kept(given):
    assert opened(saved(Image.new("RGBA", (9, 9)), given, dpi=(96, 96))).getpixel((0, 0))[3] == 0


def test_deep_grey_and_very_long_images_are_scaled():
    assert opened(saved(Image.new("I;16", (9, 9), 257 * 100), "PNG")).getpixel((0, 0)) == pytest.approx(100, abs=1)
    assert opened(picture("JPEG", size=(7_016, 20))).size == (3_508, 10)
    assert opened(picture(size=(7_016, 20))).size == (7_016, 20)


def test_refusals_name_their_reason_and_limits_apply_before_decoding():
    for data, reason in (
        (bytes(MAX_BYTES + 1), "too_large"),
        *((declaring(side), "too_many_pixels") for side in (7_100, 10_000, 90_000)),
        (b"", "other_type"),
        (b"<svg/>", "other_type"),
        (picture()[:80], "broken"),
        (picture("JPEG")[:-99], "broken"),
    ):
        with pytest.raises(ImageRefused) as refused:
            reencode(data)
        assert refused.value.facts["reason"] == reason


@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize("given", ["PNG", "JPEG", "GIF", "BMP", "TIFF", "WEBP"])
def test_a_damaged_file_is_read_or_refused(given):
    dice = random.Random(1)
    for _ in range(60):
        data = bytearray(picture(given, size=(8, 8)))
        data[dice.randrange(len(data))] = dice.randrange(256)
        with suppress(ImageRefused):
            assert opened(bytes(data)).format in {"PNG", "JPEG"}

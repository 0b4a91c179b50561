"""Photographs as phones save them become small, upright files without metadata."""

import datetime as dt
import io

import pytest
from PIL import Image
from PIL.TiffImagePlugin import IFDRational

from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.photographs import read_photograph
from tests.support.budget.visits import phone_photo
from tests.support.files.images import picture

SAVED = {
    "plain": phone_photo,
    "progressive": lambda: phone_photo(progressive=True),
    "motion photo": lambda: phone_photo(xmp=b"PhoneMaker", comment="PhoneMaker") + b"\0\0\0\x18ftypmp42PhoneMaker",
    "gain map": lambda: phone_photo(file_format="MPO", save_all=True, append_images=[Image.new("L", (8, 8))]),
    "buddhist era": lambda: phone_photo(taken="2570:02:10 09:15:00"),
    "webp": lambda: phone_photo(file_format="WEBP"),
    "png": lambda: phone_photo(file_format="PNG", mode="P"),
}


@pytest.mark.parametrize("kind", SAVED)
def test_the_metadata_is_read_and_removed(kind):
    photo = read_photograph(SAVED[kind]())
    assert (photo.place, photo.taken_on) == (pytest.approx((18.78333, 100.775)), dt.date(2027, 2, 10))
    for stored in (photo.image, photo.thumbnail):
        image = Image.open(io.BytesIO(stored.data))
        assert (image.format, image.size, dict(image.getexif())) == ("JPEG", (60, 120), {})
        assert image.getpixel((30, 10))[1] < 50 < image.getpixel((30, 110))[1]
        assert b"PhoneMaker" not in stored.data


def test_a_photograph_of_108_megapixels_is_shrunk():
    Image.new("L", (12_000, 9_000)).save(file := io.BytesIO(), "JPEG")
    photo = read_photograph(file.getvalue())
    assert (photo.image.width, photo.image.height, photo.thumbnail.width) == (1600, 1200, 480)


@pytest.mark.parametrize("zero", [0, IFDRational(0, 0)])
def test_blanked_metadata_is_unknown(zero):
    assert read_photograph(phone_photo(((zero,) * 3,) * 2, "0000:00:00 00:00:00"))[2:] == (None, None)


def test_damaged_metadata_does_not_spoil_the_photograph():
    assert read_photograph(picture("JPEG", exif=b"Exif\0\0damaged"))[2:] == (None, None)


@pytest.mark.parametrize("reason", ["heic", "broken", "other_type", "too_large"])
def test_a_refusal_names_its_cause(reason):
    files = {"heic": b"\0\0\0\x18ftypheic", "broken": phone_photo()[:-80], "other_type": b"%PDF-1.7"}
    with pytest.raises(ImageRefused) as refused:
        read_photograph(files.get(reason) or bytes(21 * 2**20))
    assert refused.value.facts == {"reason": reason}

"""Crops, mirrors and rotates an image as Word shows it, so that the hidden part is never published."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from workflows.imports.readers.formats.docx.elements import NONE, Element

if TYPE_CHECKING:
    from PIL.Image import Image

_SIDES: Final = ("left", "top", "right", "bottom")
_NUMBER: Final = re.compile(r"(-?(?:\d{1,10}(?:\.\d*)?|\.\d+))([f%]?)")
_QUARTER_TURN: Final = 5_400_000


class View(NamedTuple):
    """The share cut off each side of an image, and its orientation."""

    crop: tuple[float, ...] = (0, 0, 0, 0)
    mirrored: bool = False
    flipped: bool = False
    quarter_turns: int = 0

    @classmethod
    def of(cls, picture: Element) -> View:
        """Return the view of a DrawingML picture or of VML image data."""
        area, frame = (next(picture.within((name,)), NONE) for name in ("srcRect", "xfrm"))
        crop = (_share(area.said(side[0]), 100_000) or _share(picture.said(f"crop{side}"), 1) for side in _SIDES)
        mirrored, flipped = (frame.said(name) in {"1", "true"} for name in ("flipH", "flipV"))
        turns = round(_share(frame.said("rot"), _QUARTER_TURN)) % 4
        return cls(tuple(max(0, min(1, one)) for one in crop), mirrored, flipped, turns)

    def apply(self, image: Image) -> Image:
        """Return the visible part of an image; it has at least one pixel."""
        from PIL import ImageOps

        sizes = zip(self.crop, image.size * 2, strict=True)
        left, top, right, bottom = (min(round(share * size), size - 1) for share, size in sizes)
        image = image.crop((left, top, max(left + 1, image.width - right), max(top + 1, image.height - bottom)))
        image = ImageOps.mirror(image) if self.mirrored else image
        image = ImageOps.flip(image) if self.flipped else image
        return image.rotate(-90 * self.quarter_turns, expand=True)


def _share(text: str, whole: int) -> float:
    found = _NUMBER.fullmatch(text)
    return float(found[1]) / {"f": 65_536, "%": 100}.get(found[2], whole) if found else 0

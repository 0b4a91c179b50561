"""Reads what a drawing holds: images, the data of charts, and the text of diagrams.

An image is cropped, mirrored and rotated as Word shows it, so that the hidden part is never published.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from workflows.core.files.errors import ImageRefused
from workflows.core.files.reencoding import MAX_BYTES, EncodedImage, reencode
from workflows.core.richtext.blocks import Block, BlockKind, Image, Run
from workflows.core.thai import tidy
from workflows.imports.readers.errors import FileUnreadable, Reason
from workflows.imports.readers.formats.docx.chart_data import chart_table
from workflows.imports.readers.formats.docx.elements import NONE, Element, tree_of
from workflows.imports.readers.formats.docx.passages import MISSING_FIGURE, MOST_IMAGES, Odd
from workflows.imports.readers.formats.xlsx import related_parts
from workflows.imports.readers.formats.zip_archives import Package

if TYPE_CHECKING:
    from PIL.Image import Image as PillowImage

_TWIPS: Final = {"pt": 20, "in": 1440, "cm": 567, "mm": 56.7, "px": 15}
_EMU_PER_TWIP: Final = 635
_CSS_WIDTH: Final = re.compile(rf"(?:^|;) *width: *(\d{{1,5}}(?:\.\d+)?)({'|'.join(_TWIPS)})")
_FILE_PATH: Final = re.compile(r"[A-Za-z]:\\|\\\\|.*\.(?:png|jpe?g|gif|bmp)$", re.IGNORECASE)
"""Word fills the alternative text with the path of the file, which may name its owner."""
_REFUSALS: Final[dict[object, Odd]] = {
    "too_large": Odd.LARGE_IMAGE,
    "too_many_pixels": Odd.LARGE_IMAGE,
    "other_type": Odd.IMAGE_FORMAT,
}
_CONTENT: Final = ("pic", "blipFill", "blip", "imagedata", "chart", "relIds", "textpath", "txbxContent")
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
        return cls(tuple(max(0, min(1, share)) for share in crop), mirrored, flipped, turns)

    def apply(self, image: PillowImage) -> PillowImage:
        """Return the visible part of an image; it has at least one pixel."""
        from PIL import ImageOps

        sizes = zip(self.crop, image.size * 2, strict=True)
        left, top, right, bottom = (min(round(share * size), size - 1) for share, size in sizes)
        image = image.crop((left, top, max(left + 1, image.width - right), max(top + 1, image.height - bottom)))
        image = ImageOps.mirror(image) if self.mirrored else image
        image = ImageOps.flip(image) if self.flipped else image
        return image.rotate(-90 * self.quarter_turns, expand=True)


def _share(text: str, whole: int) -> float:
    """Parse a fraction given in per cent, in 65,536ths (`f`) or in parts of `whole`."""
    match = _NUMBER.fullmatch(text)
    return float(match[1]) / {"f": 65_536, "%": 100}.get(match[2], whole) if match else 0


@dataclass(slots=True)
class Drawn:
    """The blocks and text boxes of one drawing, and notes on what could not be kept."""

    blocks: list[Block] = field(default_factory=list)
    boxes: list[Element] = field(default_factory=list)
    odd: list[tuple[Odd, str]] = field(default_factory=list)

    def miss(self, code: Odd, text: str = "") -> None:
        """Record a figure that is left out."""
        self.blocks.append(MISSING_FIGURE)
        self.odd.append((code, text))


class Drawings:
    """Reads the drawings of one document and collects their images by hash."""

    def __init__(self, package: Package, main: str) -> None:
        self._package = package
        self._parts = {key: name for key, (_kind, name) in related_parts(package, main, optional=True).items()}
        self._encoded: dict[tuple[str, View], tuple[str, EncodedImage] | Odd] = {}
        self.images: dict[str, EncodedImage] = {}

    def read(self, drawing: Element, available: int) -> Drawn:
        """Read a drawing in a column of text that is `available` twips wide."""
        drawn = Drawn()
        content = list(drawing.within(_CONTENT))
        alt = tidy(_first(drawing, "docPr").said("descr") or _first(drawing, "shape").said("alt"))
        alt = "" if _FILE_PATH.match(alt) else alt
        for element in content:
            if element.name == "txbxContent":
                drawn.boxes.append(element)
            elif element.name == "textpath":
                if text := tidy(element.said("string")):
                    drawn.blocks.append(Block(runs=(Run(text=text),)))
            elif element.name == "chart" and (table := chart_table(self._tree(element.said("id")))):
                drawn.blocks.append(table)
                drawn.odd.append((Odd.CHART, table.caption))
            elif element.name == "relIds":
                drawn.blocks += _diagram_text(self._tree(element.said("dm")))
                drawn.miss(Odd.DIAGRAM)
            elif isinstance(encoded := self._image(element), Odd):
                drawn.miss(encoded, alt)
            else:
                sha256, file = encoded
                width = max(1, min(100, round(100 * (_width(drawing) or available) / available)))
                image = Image(sha256=sha256, pixel_width=file.width, pixel_height=file.height, width=width, alt=alt)
                drawn.blocks.append(Block(kind=BlockKind.IMAGE, image=image))
        shapes = drawing.within(("wsp", "line", "oval"))
        if not content or any(not any(shape.within(_CONTENT)) for shape in shapes):
            drawn.odd.append((Odd.PICTURE, alt))
        return drawn

    def _tree(self, key: str) -> Element:
        try:
            return tree_of(self._package, self._parts.get(key))
        except FileUnreadable:
            return NONE

    def _image(self, picture: Element) -> tuple[str, EncodedImage] | Odd:
        """Return a picture's hash and encoded image, or the reason why it cannot be imported."""
        source = _first(picture, "blip") or picture
        name = self._parts.get(source.said("embed") or source.said("id"), "")
        if picture.name == "chart" or name not in self._package:
            return Odd.PICTURE
        key = name, View.of(picture)
        if key not in self._encoded:
            self._encoded[key] = self._encode(*key)
        return self._encoded[key]

    def _encode(self, name: str, view: View) -> tuple[str, EncodedImage] | Odd:
        if len(self._encoded) >= MOST_IMAGES or self._package.size_of(name) > MAX_BYTES:
            return Odd.LARGE_IMAGE
        try:
            image = reencode(self._package.read(name), edit=None if view == View() else view.apply)
        except ImageRefused as error:
            return _REFUSALS.get(error.facts["reason"], Odd.PICTURE)
        except FileUnreadable as error:
            return Odd.LARGE_IMAGE if error.reason is Reason.TOO_LARGE else Odd.PICTURE
        self.images[image.sha256] = image
        return image.sha256, image


def _first(element: Element, name: str) -> Element:
    return next(element.within((name,)), NONE)


def _width(drawing: Element) -> float:
    """Return the width of a drawing in twips, or 0 if it states none."""
    if re.fullmatch(r"\d{1,12}", extent := _first(drawing, "extent").said("cx")):
        return int(extent) / _EMU_PER_TWIP
    match = _CSS_WIDTH.search(_first(drawing, "shape").said("style"))
    return float(match[1]) * _TWIPS[match[2]] if match else 0


def _diagram_text(data: Element) -> Iterator[Block]:
    for point in data.within(("pt",)):
        if text := tidy(" ".join(paragraph.words() for paragraph in point.within(("p",)))):
            yield Block(kind=BlockKind.BULLET, runs=(Run(text=text),))

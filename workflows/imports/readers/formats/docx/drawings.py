"""Reads what a drawing in a Word document holds: images, the data of charts, and the text of diagrams.

An image is cropped, mirrored and rotated as Word shows it, so that the hidden part is never published.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.reencoding import MAX_BYTES, EncodedImage, reencode
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Image, Run
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.formats.docx.chart_data import chart_table
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement, parse_xml_part
from saanphaen.workflows.imports.readers.formats.docx.passages import MAX_DOCUMENT_IMAGES, MISSING_FIGURE, NoteCode
from saanphaen.workflows.imports.readers.formats.xlsx import related_parts
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage

if TYPE_CHECKING:
    from PIL.Image import Image as PillowImage

# A twip is a twentieth of a point. EMU is the unit of length in DrawingML.
_TWIPS_PER_UNIT: Final = {"pt": 20, "in": 1440, "cm": 567, "mm": 56.7, "px": 15}
_EMU_PER_TWIP: Final = 635
_CSS_WIDTH: Final = re.compile(rf"(?:^|;) *width: *(\d{{1,5}}(?:\.\d+)?)({'|'.join(_TWIPS_PER_UNIT)})")
_FILE_PATH: Final = re.compile(r"[A-Za-z]:\\|\\\\|.*\.(?:png|jpe?g|gif|bmp)$", re.IGNORECASE)
"""Word fills the alternative text with the path of the file, which may name its owner."""
_NOTE_BY_IMAGE_ERROR: Final[dict[object, NoteCode]] = {
    "too_large": NoteCode.LARGE_IMAGE,
    "too_many_pixels": NoteCode.LARGE_IMAGE,
    "other_type": NoteCode.IMAGE_FORMAT,
}
_CONTENT_TAGS: Final = ("pic", "blipFill", "blip", "imagedata", "chart", "relIds", "textpath", "txbxContent")
_SIDES: Final = ("left", "top", "right", "bottom")
_NUMBER: Final = re.compile(r"(-?(?:\d{1,10}(?:\.\d*)?|\.\d+))([f%]?)")
# Word measures angles in 60,000ths of a degree.
_QUARTER_TURN: Final = 5_400_000


class ImageTransform(NamedTuple):
    """The share cut off each side of an image, and its orientation."""

    crop: tuple[float, ...] = (0, 0, 0, 0)
    mirrored: bool = False
    flipped: bool = False
    quarter_turns: int = 0

    @classmethod
    def of(cls, picture: XmlElement) -> ImageTransform:
        """Return the transform of a DrawingML picture or of VML image data."""
        area, frame = (next(picture.find_descendants((name,)), MISSING_ELEMENT) for name in ("srcRect", "xfrm"))
        crop = (
            _parse_fraction(area.attribute(side[0]), 100_000) or _parse_fraction(picture.attribute(f"crop{side}"), 1)
            for side in _SIDES
        )
        mirrored, flipped = (frame.attribute(name) in {"1", "true"} for name in ("flipH", "flipV"))
        turns = round(_parse_fraction(frame.attribute("rot"), _QUARTER_TURN)) % 4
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


def _parse_fraction(text: str, whole: int) -> float:
    """Parse a fraction given in per cent, in 65,536ths (`f`) or in parts of `whole`."""
    match = _NUMBER.fullmatch(text)
    return float(match[1]) / {"f": 65_536, "%": 100}.get(match[2], whole) if match else 0


@dataclass(slots=True)
class DrawingContent:
    """The blocks and text boxes of one drawing, and notes on what could not be kept."""

    blocks: list[Block] = field(default_factory=list)
    text_boxes: list[XmlElement] = field(default_factory=list)
    notes: list[tuple[NoteCode, str]] = field(default_factory=list)

    def add_missing_figure(self, code: NoteCode, text: str = "") -> None:
        """Record a figure that is left out."""
        self.blocks.append(MISSING_FIGURE)
        self.notes.append((code, text))


class Drawings:
    """Reads the drawings of one document and collects their images by hash."""

    def __init__(self, package: ZipPackage, main: str) -> None:
        self._package = package
        self._parts = {key: name for key, (_kind, name) in related_parts(package, main, optional=True).items()}
        self._encoded: dict[tuple[str, ImageTransform], tuple[str, EncodedImage] | NoteCode] = {}
        self.images: dict[str, EncodedImage] = {}

    def read(self, drawing: XmlElement, available: int) -> DrawingContent:
        """Read a drawing in a column of text that is `available` twips wide."""
        drawn = DrawingContent()
        content = list(drawing.find_descendants(_CONTENT_TAGS))
        alt = tidy(_first(drawing, "docPr").attribute("descr") or _first(drawing, "shape").attribute("alt"))
        alt = "" if _FILE_PATH.match(alt) else alt
        for element in content:
            if element.name == "txbxContent":
                drawn.text_boxes.append(element)
            elif element.name == "textpath":
                if text := tidy(element.attribute("string")):
                    drawn.blocks.append(Block(runs=(Run(text=text),)))
            elif element.name == "chart" and (table := chart_table(self._tree(element.attribute("id")))):
                drawn.blocks.append(table)
                drawn.notes.append((NoteCode.CHART, table.caption))
            elif element.name == "relIds":
                drawn.blocks += _diagram_text(self._tree(element.attribute("dm")))
                drawn.add_missing_figure(NoteCode.DIAGRAM)
            elif isinstance(encoded := self._image(element), NoteCode):
                drawn.add_missing_figure(encoded, alt)
            else:
                sha256, file = encoded
                width = max(1, min(100, round(100 * (_width(drawing) or available) / available)))
                image = Image(sha256=sha256, pixel_width=file.width, pixel_height=file.height, width=width, alt=alt)
                drawn.blocks.append(Block(kind=BlockKind.IMAGE, image=image))
        shapes = drawing.find_descendants(("wsp", "line", "oval"))
        if not content or any(not any(shape.find_descendants(_CONTENT_TAGS)) for shape in shapes):
            drawn.notes.append((NoteCode.PICTURE, alt))
        return drawn

    def _tree(self, key: str) -> XmlElement:
        try:
            return parse_xml_part(self._package, self._parts.get(key))
        except FileUnreadable:
            return MISSING_ELEMENT

    def _image(self, picture: XmlElement) -> tuple[str, EncodedImage] | NoteCode:
        """Return a picture's hash and encoded image, or the reason why it cannot be imported."""
        source = _first(picture, "blip") or picture
        name = self._parts.get(source.attribute("embed") or source.attribute("id"), "")
        if picture.name == "chart" or name not in self._package:
            return NoteCode.PICTURE
        key = name, ImageTransform.of(picture)
        if key not in self._encoded:
            self._encoded[key] = self._encode(*key)
        return self._encoded[key]

    def _encode(self, name: str, transform: ImageTransform) -> tuple[str, EncodedImage] | NoteCode:
        if len(self._encoded) >= MAX_DOCUMENT_IMAGES or self._package.size_of(name) > MAX_BYTES:
            return NoteCode.LARGE_IMAGE
        try:
            image = reencode(self._package.read(name), edit=None if transform == ImageTransform() else transform.apply)
        except ImageRefused as error:
            return _NOTE_BY_IMAGE_ERROR.get(error.facts["reason"], NoteCode.PICTURE)
        except FileUnreadable as error:
            return NoteCode.LARGE_IMAGE if error.reason is UnreadableReason.TOO_LARGE else NoteCode.PICTURE
        self.images[image.sha256] = image
        return image.sha256, image


def _first(element: XmlElement, name: str) -> XmlElement:
    return next(element.find_descendants((name,)), MISSING_ELEMENT)


def _width(drawing: XmlElement) -> float:
    """Return the width of a drawing in twips, or 0 if it states none."""
    if re.fullmatch(r"\d{1,12}", extent := _first(drawing, "extent").attribute("cx")):
        return int(extent) / _EMU_PER_TWIP
    match = _CSS_WIDTH.search(_first(drawing, "shape").attribute("style"))
    return float(match[1]) * _TWIPS_PER_UNIT[match[2]] if match else 0


def _diagram_text(data: XmlElement) -> Iterator[Block]:
    for point in data.find_descendants(("pt",)):
        if text := tidy(" ".join(paragraph.plain_text() for paragraph in point.find_descendants(("p",)))):
            yield Block(kind=BlockKind.BULLET, runs=(Run(text=text),))

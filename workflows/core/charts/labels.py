"""Measures, wraps and places text so that labels do not overlap."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import accumulate
from typing import Final

from saanphaen.workflows.core.charts.svg import FONT_SIZE, element, text, theme_colour

Box = tuple[float, float, float, float]
"""Left, top, right and bottom."""

LINE_HEIGHT: Final = 22
_BREAKS: Final = re.compile(r"(?<= )|(?=[เแโใไ])|(?<=์)")  # after a space, or at a Thai syllable boundary
# The widths of characters, as fractions of the font size.
_WIDTHS: Final = {
    **dict.fromkeys(" .,:;iljเ", 0.32),
    **dict.fromkeys("0123456789", 0.6),
    **dict.fromkeys("MWmw%@…ญฌฒณ", 0.95),
}


def text_width(content: str) -> float:
    """Return a generous estimate of a text's width in Sarabun. Thai marks above and below a letter take no space."""
    return FONT_SIZE * sum(
        _WIDTHS.get(character, 0.66) for character in str(content) if unicodedata.category(character) != "Mn"
    )


def wrap_text(content: str, width: float) -> list[str]:
    """Split a text into lines that fit a width."""
    rest = " ".join(content.split())
    lines = []
    while (end := _count_fitting_characters(rest, width)) < len(rest):
        breaks = [match.start() for match in _BREAKS.finditer(rest, end // 2, end) if match.start()]
        end = max(breaks, key=lambda position: (rest[position - 1] == " ", position), default=end)
        lines.append(rest[:end].rstrip())
        rest = rest[end:].lstrip()
    return [*lines, rest]


def clip_text(content: str, width: float) -> str:
    """Return a text that fits a width, with an ellipsis if it was cut."""
    return (
        content
        if text_width(content) <= width
        else f"{content[: _count_fitting_characters(content, width - FONT_SIZE)]}…"
    )


def _count_fitting_characters(content: str, width: float) -> int:
    widths = accumulate(map(text_width, content))
    return next((max(1, index) for index, used in enumerate(widths) if used > width), len(content))


@dataclass(slots=True)
class Labels:
    """Places labels inside `bounds`, in order of importance, and leaves out those that have no space."""

    bounds: Box
    occupied_boxes: list[Box] = field(default_factory=list)

    def avoid(self, x: float, y: float, radius: float) -> None:
        """Keep labels off a marker."""
        self.occupied_boxes.append((x - radius, y - radius, x + radius, y + radius))

    def place(self, content: str, centres: Iterable[tuple[float, float]], *, bold: bool = False) -> str:
        """Return the label at the first free position, or an empty string."""
        half_width = text_width(content) / 2 + 2
        half_height = FONT_SIZE * 0.68
        left, top, right, bottom = self.bounds
        for preferred_x, y in centres:
            x = min(max(preferred_x, left + half_width), right - half_width)
            box = (x - half_width, y - half_height, x + half_width, y + half_height)
            inside = 2 * half_width <= right - left and top <= box[1] and box[3] <= bottom
            if inside and not any(_overlap(box, other) for other in self.occupied_boxes):
                self.occupied_boxes.append(box)
                return text(content, x, y + FONT_SIZE * 0.36, font_weight=600 if bold else None)
        return ""


def label_layer(labels: Iterable[str]) -> str:
    """Return placed labels with a halo that keeps them readable over lines."""
    return element(
        "g",
        *labels,
        text_anchor="middle",
        stroke=theme_colour("surface"),
        stroke_width=3,
        stroke_linejoin="round",
        paint_order="stroke",
        pointer_events="none",
    )


def _overlap(box: Box, other: Box) -> bool:
    return box[0] < other[2] and other[0] < box[2] and box[1] < other[3] and other[1] < box[3]

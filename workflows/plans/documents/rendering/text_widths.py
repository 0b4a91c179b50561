"""Measures text and divides a page's width among table columns. All lengths are points."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cache, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.richtext.line_breaks import WORD_BOUNDARY, mark_word_boundaries

if TYPE_CHECKING:
    from PIL.ImageFont import FreeTypeFont

INSETS: Final = 7
"""The padding on both sides of a cell, with one point for rounding."""
_FONT_SIZE: Final = 10.5
_MEASURING_SIZE: Final = 1000
_UNBREAKABLE_TEXT: Final = re.compile(rf"[^\s/{WORD_BOUNDARY}]+/?")


def text_width(text: str) -> float:
    """Return the width of a line at the usual size. It is measured in bold, which is the wider weight."""
    return sum(map(_character_width, text))


def word_width(text: str) -> float:
    """Return the width of the longest word or number, which is never broken."""
    return max(map(text_width, _UNBREAKABLE_TEXT.findall(mark_word_boundaries(text))), default=0)


def fitting_scale(needed_widths: Sequence[float], available_width: float) -> float:
    """Return the largest text size, as a share of the usual one, at which columns of these widths fit."""
    return max(available_width - INSETS * len(needed_widths), len(needed_widths)) / max(sum(needed_widths), 1)


def column_widths(
    shares: Sequence[float], needed_widths: Sequence[float], scale: float, available_width: float
) -> list[int]:
    """Divide the available width by shares, but give each column at least what it needs at this text size."""
    minimums = [needed_width * scale + INSETS for needed_width in needed_widths]
    widths = [0] * len(shares)
    remaining_shares = sum(shares)
    for column in sorted(range(len(shares)), key=lambda column: shares[column] / minimums[column]):
        width = max(minimums[column], available_width * shares[column] / remaining_shares)
        widths[column] = round(width)
        available_width -= width
        remaining_shares -= shares[column]
    return widths


@lru_cache(maxsize=2_000)
def _character_width(character: str) -> float:
    return _font().getlength(character) * _FONT_SIZE / _MEASURING_SIZE


@cache
def _font() -> FreeTypeFont:
    from PIL import ImageFont

    path = Path(__file__).parent / "fonts" / "Sarabun-Bold.ttf"
    return ImageFont.truetype(path, _MEASURING_SIZE, layout_engine=ImageFont.Layout.BASIC)

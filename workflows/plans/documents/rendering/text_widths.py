"""Measures text and divides a page's width among table columns. All lengths are points."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cache, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from workflows.plans.documents.rendering.line_breaks import EDGE, marked

if TYPE_CHECKING:
    from PIL.ImageFont import FreeTypeFont

INSETS: Final = 7
"""The padding on both sides of a cell, with one point for rounding."""
_POINTS: Final = 10.5
_UNITS: Final = 1000
_UNBROKEN: Final = re.compile(rf"[^\s/{EDGE}]+/?")


def text_width(text: str) -> float:
    """Return the width of a line at the usual size. It is measured in bold, which is the wider weight."""
    return sum(map(_character_width, text))


def word_width(text: str) -> float:
    """Return the width of the longest word or number, which is never broken."""
    return max(map(text_width, _UNBROKEN.findall(marked(text))), default=0)


def fitting_scale(needs: Sequence[float], room: float) -> float:
    """Return the largest text size, as a share of the usual one, at which columns of these widths fit."""
    return max(room - INSETS * len(needs), len(needs)) / max(sum(needs), 1)


def column_widths(shares: Sequence[float], needs: Sequence[float], scale: float, room: float) -> list[int]:
    """Divide the room by shares, but give each column at least what it needs at this text size."""
    minimums = [need * scale + INSETS for need in needs]
    widths, remaining = [0] * len(shares), sum(shares)
    for at in sorted(range(len(shares)), key=lambda at: shares[at] / minimums[at]):
        width = max(minimums[at], room * shares[at] / remaining)
        widths[at], room, remaining = round(width), room - width, remaining - shares[at]
    return widths


@lru_cache(maxsize=2_000)
def _character_width(character: str) -> float:
    return _font().getlength(character) * _POINTS / _UNITS


@cache
def _font() -> FreeTypeFont:
    from PIL import ImageFont

    path = Path(__file__).parent / "fonts" / "Sarabun-Bold.ttf"
    return ImageFont.truetype(path, _UNITS, layout_engine=ImageFont.Layout.BASIC)

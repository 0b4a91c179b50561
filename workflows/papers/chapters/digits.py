"""Prints section numbers and the numbers of live blocks in the template's digits."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from workflows.papers.style import Digits, Style
from workflows.richtext.blocks import Align, Block, NumberFormat
from workflows.richtext.numbering import with_heading_digits
from workflows.richtext.walk import map_blocks, run_text

_CODE_OR_NUMBER: Final = re.compile(r"https?://\S+|&#?\w+;|\d*[A-Za-z][!-~]*(?: [\d.]+)?|(\d+)")  # PM2.5 is a code
_NUMBER_OR_PERIOD: Final = re.compile(r"(?:[\d\s.,/–-]|ไตรมาส|ปี(?:งบประมาณ)?|(?:[ก-๎]{1,2}\.){2})+")
_FONT_SIZE: Final = re.compile(r'(?<= font-size=")\d+(?:\.\d+)?')
_THAI_SCALE: Final = 0.88  # Thai digits are wider than those for which a chart's labels were placed
_SVG_TEXT: Final = re.compile(r"(?<=>)[^<>]+(?=</(?:text|tspan)>)")


def in_digits(block: Block, style: Style) -> Block:
    """Return a block for printing. A typed caption and the names in a live table's rows stay as they are."""
    if not block.live:
        return with_heading_digits(
            block, NumberFormat.THAI_DIGITS if style.digits is Digits.THAI else NumberFormat.DECIMAL
        )

    def in_cell(one: Block) -> Block:
        if one.align is Align.LEFT and not _NUMBER_OR_PERIOD.fullmatch(run_text(one)):
            return one
        return replace(one, runs=tuple(replace(run, text=_numbers(run.text, style)) for run in one.runs))

    caption = _numbers(block.caption, style) if block.live.automatic_caption else block.caption
    return replace(map_blocks(block, in_cell), caption=caption, source=_numbers(block.source, style))


def svg_in_digits(svg: str, style: Style) -> str:
    """Return a chart whose labels have the template's digits."""
    if style.digits is Digits.THAI:
        svg = _FONT_SIZE.sub(lambda found: f"{float(found[0]) * _THAI_SCALE:g}", svg)
    return _SVG_TEXT.sub(lambda found: _numbers(found[0], style), svg)


def _numbers(text: str, style: Style) -> str:
    return _CODE_OR_NUMBER.sub(lambda found: style.number(found[0]) if found[1] else found[0], text)

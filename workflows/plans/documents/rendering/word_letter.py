"""Renders an official letter as a Word file, with the measurements of the regulation on correspondence."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from workflows.core.files.image_size import size_of
from workflows.plans.documents.rendering import word
from workflows.plans.documents.rendering.filled_forms import Table
from workflows.plans.documents.rendering.letter_layout import Block, Letter
from workflows.plans.documents.rendering.style import Style
from workflows.plans.documents.rendering.word import ALIGNED, paragraph, run, spacing

# One centimetre in twentieths of a point, the unit of all lengths in this module.
_CM: Final = 567
_ROOM: Final = 16 * _CM
_MARGINS: Final = f'w:top="{_CM * 3 // 2}" w:right="{2 * _CM}" w:bottom="{2 * _CM}" w:left="{3 * _CM}"'
_EMBLEM: Final = (1928, 3 * _CM)  # width and height
_LETTER: Final = 125  # the typical width of a Thai character
_STAYS: Final = "<w:keepNext/>"
_TAB: Final = "<w:r><w:tab/></w:r>"


def as_word_letter(letter: Letter, style: Style) -> bytes:
    """Return a letter as a Word file."""
    style = replace(style, font=word.named_font(style))
    body = "".join(part for block in letter.blocks for part in _parts(block, letter.emblem, word.size_of(style)))
    end = word.section_end(style, wide=False, has_cover=True, is_last=True, margins=_MARGINS)
    return word.packed(body + end, letter.forms, style, emblem=letter.emblem)


def _parts(block: Block | Table, emblem: bytes, size: int) -> Iterator[str]:
    if isinstance(block, Table):
        yield paragraph("", _STAYS + spacing(0.3))
        yield from word.tabled(block, _ROOM, int(size * block.scale))
    elif block.shape == "head":
        yield _head(block, emblem)
    elif block.shape == "sign":
        alignment = f'<w:ind w:left="{_CM * 33 // 10}"/>{ALIGNED["center"]}'
        if block.label:
            yield paragraph(run(block.label, 0), _STAYS + _above(240) + alignment)
        keep_with_next = _STAYS if block.stays else ""
        yield paragraph(run(block.text, 0), keep_with_next + "<w:keepLines/>" + _above(1100) + alignment)
    else:
        if block.shape == "emblem":
            yield _picture(emblem)
        yield _text(block)


def _text(block: Block) -> str:
    is_bold = block.shape in {"emblem", "title", "page", "heading"}
    # Marks above and below a consonant (category Mn) take no width.
    label_width = _LETTER * sum(unicodedata.category(character) != "Mn" for character in block.label) + _CM // 2
    properties = {
        "date": _above(120) + f'<w:ind w:left="{_ROOM // 2}"/>',
        "line": _above(120) + f'<w:ind w:left="{label_width}" w:hanging="{label_width}"/>',
        "paragraph": _above(120) + f'<w:ind w:firstLine="{_CM * 5 // 2}"/>',
        "item": f'<w:ind w:left="{_CM * 5 // 2}" w:hanging="{_CM}"/>',
        "heading": _above(200),
        "text": _above(200),
        "foot": "<w:keepLines/>" + _above(600),
        "page": "<w:pageBreakBefore/>" + ALIGNED["center"],
    }.get(block.shape, _above(120) + ALIGNED["center"])
    label_runs = run(block.label, 0) + _TAB if block.label else ""
    if block.stays or block.shape == "heading":
        properties = _STAYS + properties
    return paragraph(label_runs + run(block.text, 0, bold=is_bold), properties)


def _head(block: Block, emblem: bytes) -> str:
    """Return the letter number, emblem and office side by side. The text starts at the emblem's base."""
    side_width = (_ROOM - _EMBLEM[0]) // 2
    lowered = _above(_EMBLEM[1] - word.LINE)
    cells = (
        (side_width, paragraph(run(block.label, 0), lowered)),
        (_EMBLEM[0], _picture(emblem)),
        (side_width, paragraph(run(block.text, 0), f'{lowered}<w:ind w:left="{_CM}"/>')),
    )
    return (
        f'<w:tbl><w:tblPr><w:tblW w:w="{_ROOM}" w:type="dxa"/><w:tblLayout w:type="fixed"/><w:tblCellMar>'
        '<w:left w:w="0" w:type="dxa"/><w:right w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr><w:tblGrid>'
        + "".join(f'<w:gridCol w:w="{width}"/>' for width, _content in cells)
        + "</w:tblGrid><w:tr>"
        + "".join(
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>{content}</w:tc>' for width, content in cells
        )
        + "</w:tr></w:tbl>"
    )


def _picture(emblem: bytes) -> str:
    """Return the paragraph with the emblem. Without an emblem, leave space for preprinted letterhead."""
    properties = f'<w:spacing w:line="{_EMBLEM[1]}" w:lineRule="atLeast"/>{ALIGNED["center"]}'
    if (pixels := size_of(emblem)) is None:
        return paragraph("", properties)
    scale = min(limit / count for limit, count in zip(_EMBLEM, pixels, strict=True))
    return paragraph(word.drawing("image", 1, pixels[0] * scale, pixels[1] * scale, "ตรา"), properties)


def _above(height: int) -> str:
    return f'<w:spacing w:before="{height}"/>'

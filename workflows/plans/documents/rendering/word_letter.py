"""A letter as a Word file, in the measures of the regulation on correspondence."""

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

_CM: Final = 567
_ROOM: Final = 16 * _CM
_MARGINS: Final = f'w:top="{_CM * 3 // 2}" w:right="{2 * _CM}" w:bottom="{2 * _CM}" w:left="{3 * _CM}"'
_EMBLEM: Final = (1928, 3 * _CM)  # the most that it takes of the width and the height
_LETTER: Final = 125  # a Thai letter's usual width
_STAYS: Final = "<w:keepNext/>"
_TAB: Final = "<w:r><w:tab/></w:r>"


def as_word_letter(letter: Letter, style: Style) -> bytes:
    """Return the file of a letter."""
    style = replace(style, font=word.named_font(style))
    body = "".join(part for one in letter.blocks for part in _parts(one, letter.emblem, word.size_of(style)))
    end = word.section_end(style, wide=False, has_cover=True, is_last=True, margins=_MARGINS)
    return word.packed(body + end, letter.forms, style, emblem=letter.emblem)


def _parts(one: Block | Table, emblem: bytes, size: int) -> Iterator[str]:
    if isinstance(one, Table):
        yield paragraph("", _STAYS + spacing(0.3))
        yield from word.tabled(one, _ROOM, int(size * one.scale))
    elif one.shape == "head":
        yield _head(one, emblem)
    elif one.shape == "sign":
        under = f'<w:ind w:left="{_CM * 33 // 10}"/>{ALIGNED["center"]}'
        if one.label:
            yield paragraph(run(one.label, 0), _STAYS + _above(240) + under)
        yield paragraph(run(one.text, 0), _STAYS * one.stays + "<w:keepLines/>" + _above(1100) + under)
    else:
        if one.shape == "emblem":
            yield _picture(emblem)
        yield _text(one)


def _text(one: Block) -> str:
    is_bold = one.shape in {"emblem", "title", "page", "heading"}
    label = _LETTER * sum(unicodedata.category(sign) != "Mn" for sign in one.label) + _CM // 2
    looks = {
        "date": _above(120) + f'<w:ind w:left="{_ROOM // 2}"/>',
        "line": _above(120) + f'<w:ind w:left="{label}" w:hanging="{label}"/>',
        "paragraph": _above(120) + f'<w:ind w:firstLine="{_CM * 5 // 2}"/>',
        "item": f'<w:ind w:left="{_CM * 5 // 2}" w:hanging="{_CM}"/>',
        "heading": _above(200),
        "text": _above(200),
        "foot": "<w:keepLines/>" + _above(600),
        "page": "<w:pageBreakBefore/>" + ALIGNED["center"],
    }.get(one.shape, _above(120) + ALIGNED["center"])
    before = run(one.label, 0) + _TAB if one.label else ""
    return paragraph(before + run(one.text, 0, bold=is_bold), _STAYS * (one.stays or one.shape == "heading") + looks)


def _head(one: Block, emblem: bytes) -> str:
    """Return number, emblem and office side by side; the first lines stand beside the emblem's feet."""
    side, lowered = (_ROOM - _EMBLEM[0]) // 2, _above(_EMBLEM[1] - word.LINE)
    cells = (
        (side, paragraph(run(one.label, 0), lowered)),
        (_EMBLEM[0], _picture(emblem)),
        (side, paragraph(run(one.text, 0), f'{lowered}<w:ind w:left="{_CM}"/>')),
    )
    return (
        f'<w:tbl><w:tblPr><w:tblW w:w="{_ROOM}" w:type="dxa"/><w:tblLayout w:type="fixed"/><w:tblCellMar>'
        '<w:left w:w="0" w:type="dxa"/><w:right w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr><w:tblGrid>'
        + "".join(f'<w:gridCol w:w="{width}"/>' for width, _said in cells)
        + "</w:tblGrid><w:tr>"
        + "".join(f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>{said}</w:tc>' for width, said in cells)
        + "</w:tr></w:tbl>"
    )


def _picture(emblem: bytes) -> str:
    """Return the paragraph of the emblem; without one, its room is left for paper that has it printed."""
    looks = f'<w:spacing w:line="{_EMBLEM[1]}" w:lineRule="atLeast"/>{ALIGNED["center"]}'
    if (pixels := size_of(emblem)) is None:
        return paragraph("", looks)
    scale = min(most / count for most, count in zip(_EMBLEM, pixels, strict=True))
    return paragraph(word.drawing("image", 1, pixels[0] * scale, pixels[1] * scale, "ตรา"), looks)


def _above(room: int) -> str:
    return f'<w:spacing w:before="{room}"/>'

"""Renders an official letter as a Word file, with the measurements of the regulation on correspondence.

A letter is a sequence of blocks. A block's `shape` selects its layout: "head" is the letterhead and "sign" the
signature block. A block that `stays` is kept on the same page as the next. Text size 0 means the default size.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.files.image_size import read_image_size
from saanphaen.workflows.plans.documents.rendering import word
from saanphaen.workflows.plans.documents.rendering.filled_forms import Table
from saanphaen.workflows.plans.documents.rendering.letter_layout import Letter, LetterBlock
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.rendering.word import ALIGNMENT_XML, paragraph, spacing, text_run_xml

# One centimetre in twentieths of a point, the unit of all lengths in this module.
_CM: Final = 567
_TEXT_WIDTH: Final = 16 * _CM
_MARGINS: Final = f'w:top="{_CM * 3 // 2}" w:right="{2 * _CM}" w:bottom="{2 * _CM}" w:left="{3 * _CM}"'
_MAX_EMBLEM_SIZE: Final = (1928, 3 * _CM)  # width and height
_CHARACTER_WIDTH: Final = 125  # the typical width of a Thai character
_KEEP_WITH_NEXT: Final = "<w:keepNext/>"
_TAB: Final = "<w:r><w:tab/></w:r>"


def as_word_letter(letter: Letter, style: DocumentStyle) -> bytes:
    """Return a letter as a Word file."""
    style = replace(style, font=word.named_font(style))
    body = "".join(
        part for block in letter.blocks for part in _render_block(block, letter.emblem, word.body_text_size(style))
    )
    end = word.section_end(style, wide=False, has_cover=True, is_last=True, margins=_MARGINS)
    return word.build_docx(body + end, letter.forms, style, emblem=letter.emblem)


def _render_block(block: LetterBlock | Table, emblem: bytes, size: int) -> Iterator[str]:
    if isinstance(block, Table):
        yield paragraph("", _KEEP_WITH_NEXT + spacing(0.3))
        yield from word.render_table(block, _TEXT_WIDTH, int(size * block.scale))
    elif block.shape == "head":
        yield _letterhead(block, emblem)
    elif block.shape == "sign":
        alignment = f'<w:ind w:left="{_CM * 33 // 10}"/>{ALIGNMENT_XML["center"]}'
        if block.label:
            yield paragraph(text_run_xml(block.label, 0), _KEEP_WITH_NEXT + _space_above(240) + alignment)
        keep_with_next = _KEEP_WITH_NEXT if block.stays else ""
        yield paragraph(text_run_xml(block.text, 0), keep_with_next + "<w:keepLines/>" + _space_above(1100) + alignment)
    else:
        if block.shape == "emblem":
            yield _emblem_paragraph(emblem)
        yield _text_paragraph(block)


def _text_paragraph(block: LetterBlock) -> str:
    is_bold = block.shape in {"emblem", "title", "page", "heading"}
    # Marks above and below a consonant (category Mn) take no width.
    label_width = (
        _CHARACTER_WIDTH * sum(unicodedata.category(character) != "Mn" for character in block.label) + _CM // 2
    )
    properties = {
        "date": _space_above(120) + f'<w:ind w:left="{_TEXT_WIDTH // 2}"/>',
        "line": _space_above(120) + f'<w:ind w:left="{label_width}" w:hanging="{label_width}"/>',
        "paragraph": _space_above(120) + f'<w:ind w:firstLine="{_CM * 5 // 2}"/>',
        "item": f'<w:ind w:left="{_CM * 5 // 2}" w:hanging="{_CM}"/>',
        "heading": _space_above(200),
        "text": _space_above(200),
        "foot": "<w:keepLines/>" + _space_above(600),
        "page": "<w:pageBreakBefore/>" + ALIGNMENT_XML["center"],
    }.get(block.shape, _space_above(120) + ALIGNMENT_XML["center"])
    label_runs = text_run_xml(block.label, 0) + _TAB if block.label else ""
    if block.stays or block.shape == "heading":
        properties = _KEEP_WITH_NEXT + properties
    return paragraph(label_runs + text_run_xml(block.text, 0, bold=is_bold), properties)


def _letterhead(block: LetterBlock, emblem: bytes) -> str:
    """Return the letter number, emblem and office side by side. The text starts at the emblem's base."""
    side_width = (_TEXT_WIDTH - _MAX_EMBLEM_SIZE[0]) // 2
    lowered = _space_above(_MAX_EMBLEM_SIZE[1] - word.LINE_HEIGHT)
    cells = (
        (side_width, paragraph(text_run_xml(block.label, 0), lowered)),
        (_MAX_EMBLEM_SIZE[0], _emblem_paragraph(emblem)),
        (side_width, paragraph(text_run_xml(block.text, 0), f'{lowered}<w:ind w:left="{_CM}"/>')),
    )
    return (
        f'<w:tbl><w:tblPr><w:tblW w:w="{_TEXT_WIDTH}" w:type="dxa"/><w:tblLayout w:type="fixed"/><w:tblCellMar>'
        '<w:left w:w="0" w:type="dxa"/><w:right w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr><w:tblGrid>'
        + "".join(f'<w:gridCol w:w="{width}"/>' for width, _content in cells)
        + "</w:tblGrid><w:tr>"
        + "".join(
            f'<w:tc><w:tcPr><w:tcW w:w="{width}" w:type="dxa"/></w:tcPr>{content}</w:tc>' for width, content in cells
        )
        + "</w:tr></w:tbl>"
    )


def _emblem_paragraph(emblem: bytes) -> str:
    """Return the paragraph with the emblem. Without an emblem, leave space for preprinted letterhead."""
    properties = f'<w:spacing w:line="{_MAX_EMBLEM_SIZE[1]}" w:lineRule="atLeast"/>{ALIGNMENT_XML["center"]}'
    if (pixels := read_image_size(emblem)) is None:
        return paragraph("", properties)
    scale = min(limit / count for limit, count in zip(_MAX_EMBLEM_SIZE, pixels, strict=True))
    return paragraph(word.drawing("image", 1, pixels[0] * scale, pixels[1] * scale, "ตรา"), properties)


def _space_above(height: int) -> str:
    return f'<w:spacing w:before="{height}"/>'

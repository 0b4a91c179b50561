"""Lays out the paragraphs, list items and pictures of a chapter or a table cell."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.charts import from_json, standalone_svg
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat, Run
from saanphaen.workflows.core.richtext.numbering import label_pattern, list_items
from saanphaen.workflows.plans.documents.rendering.paragraphs import ListPosition, Paragraph, Picture
from saanphaen.workflows.plans.documents.rendering.passages import DEEPEST_HEADING, MAX_TOC_LEVEL
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.rendering.text_widths import text_width

_FIRST_LINE_INDENT: Final = 28.35  # a centimetre, in points
_LABEL_GAP: Final = 4
_MAX_INDENT: Final = 280
# By whether the page is landscape. These heights leave space for a heading, a caption and a source.
_MAX_PICTURE_HEIGHT: Final = {True: 350, False: 580}
_POINTS_PER_PIXEL: Final = 0.62  # gives the labels of a chart about the size of table text
_VIEW_BOX: Final = re.compile(r'viewBox="0 0 ([\d.]+) ([\d.]+)"')


def paragraphs_of(blocks: Sequence[Block], *, in_cell: bool = False) -> Iterator[Paragraph]:
    """Yield one paragraph for each block. A nested item's label starts below the text of its parent."""
    margin, step = (0.0, 12) if in_cell else (_FIRST_LINE_INDENT, 24)
    formats: tuple[NumberFormat, ...] = ()
    indents: dict[int, float] = {}
    for block, item in zip(blocks, list_items(blocks), strict=True):
        paragraph = Paragraph(block.runs, align=block.align)
        depth = block.level
        if block.kind is BlockKind.HEADING:
            paragraph = replace(paragraph, level=min(MAX_TOC_LEVEL + 1 + depth, DEEPEST_HEADING))
        elif item.label:
            if item.numbers:
                # Keep one format for each level down to this item, whose own format also fills any skipped levels.
                formats = (*formats[:depth], *[block.number_format] * (depth + 1))[: depth + 1]
            # Every digit is measured as the same Thai digit, so that labels of equal length line up.
            hanging = max(step, round(text_width(re.sub(r"\d", "๓", item.label))) + _LABEL_GAP)
            indents[depth] = min(indents.get(depth - 1, margin + step * depth), _MAX_INDENT) + hanging
            position = ListPosition(depth, label_pattern(block), item.numbers, formats if item.numbers else ())
            paragraph = replace(paragraph, marker=item.label, position=position, indent=indents[depth], hanging=hanging)
        yield paragraph


def numbered_list(items: Sequence[Sequence[Run]], style: DocumentStyle) -> list[Paragraph]:
    """Return a generated list, which counts from 1 in the template's digits."""
    digits = NumberFormat.THAI_DIGITS if style.digits is Digits.THAI else NumberFormat.DECIMAL
    return [*paragraphs_of([Block(kind=BlockKind.NUMBERED, runs=tuple(runs), number_format=digits) for runs in items])]


def is_blank(paragraph: Paragraph) -> bool:
    """Return whether a paragraph has neither text nor a footnote."""
    return not any(run.text.strip() or run.footnote for run in paragraph.runs)


def picture_of(block: Block, available_width: float, *, wide: bool) -> Paragraph:
    """Return a block's image or chart, scaled to fit the available width and the page height."""
    if image := block.image:
        picture = Picture(image.pixel_width, image.pixel_height, image.alt, sha256=image.sha256)
        width = available_width * image.width / 100
    else:
        chart = from_json(block.chart)
        svg = standalone_svg(chart)
        svg_width, svg_height = map(float, _VIEW_BOX.findall(svg)[0])
        picture = Picture(svg_width, svg_height, chart.title, svg=svg)
        width = min(available_width, svg_width * _POINTS_PER_PIXEL)
    scale = min(width / picture.width, _MAX_PICTURE_HEIGHT[wide] / picture.height)
    picture = replace(picture, width=picture.width * scale, height=picture.height * scale)
    # `stays` keeps the picture on the same page as its caption or source.
    return Paragraph((), picture=picture, stays=bool(block.caption or block.source))


def source_of(block: Block) -> list[Paragraph]:
    """Return the line that names a block's source, if it has one."""
    source = re.sub(r"^ที่มา\s*:\s*", "", block.source.strip())
    return [Paragraph([Run(text=f"ที่มา: {source}")], role="source")] if source else []

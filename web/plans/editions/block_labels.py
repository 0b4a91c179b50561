"""Names the places in a chapter to which comparisons and comments refer.

A chapter consists of blocks, such as paragraphs and tables. A live block is a chart, map or table drawn from data.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.display.richtext import block_name
from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block
from saanphaen.workflows.core.richtext.plain_text import describe_block
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.plans.content.diff.block_text import SHORT_HASH_LENGTH
from saanphaen.workflows.plans.content.diff.blocks import BlockDifference, TableAxis, block_changes
from saanphaen.workflows.plans.content.live.building import View

LIVE_VIEWS: Final[Mapping[str, LazyString]] = {
    View.LINE: _l("Line chart"),
    View.BARS: _l("Bar chart"),
    View.MAP: _l("Map"),
    View.TABLE: _l("Table"),
}
LIVE_QUERIES: Final[Mapping[str, LazyString]] = {
    "trend": _l("Over time"),
    "groups": _l("By category"),
    "districts": _l("District by district"),
    "nearby": _l("Compared with nearby provinces and the country"),
    "provinces": _l("All provinces"),
    "money_by_issue": _l("Budget by development issue"),
    "money_by_year": _l("Budget by year"),
    "money_by_office": _l("Budget by office"),
    "money_by_district": _l("Budget by district"),
    "projects": _l("List of projects"),
}
_MAX_NAME_LENGTH: Final = 40


def readable_lines(block: Block) -> list[str]:
    """Return a block as lines of text, with words for a chart, image or section break."""
    if block.kind in TEXT_KINDS or block.table:
        return describe_block(block)
    if live := block.live:
        name = f"{LIVE_VIEWS.get(live.view, live.view)}: {LIVE_QUERIES.get(live.query, live.query)}"
    elif image := block.image:
        name = f"{_aspect_name('image')} {image.sha256[:SHORT_HASH_LENGTH]} ({image.width}%) {image.alt}".strip()
    else:
        name = _("The following pages are landscape.") if block.landscape else _("The following pages are portrait.")
    return [line for line in (block.caption, name, block.source) if line]


def place_name(block: Block, row: TableAxis | None = None, column: TableAxis | None = None) -> str:
    """Return the name of a table or figure, or of a row or cell in it."""
    parts = [block_name(block)]
    if row:
        parts.append(_with_axis_name(_("Row %(number)s", number=row.number), row))
    if column:
        parts.append(_with_axis_name(_("Column %(number)s", number=column.number), column))
    return " · ".join(parts)


def titled_differences(old: Sequence[Block], new: Sequence[Block]) -> Iterator[tuple[str, BlockDifference]]:
    """Yield the differences between two versions of a chapter, each with a title that says where it is."""
    for change in block_changes(old, new):
        for difference in change.differences:
            if change.block.kind not in TEXT_KINDS:
                place = place_name(change.block, difference.row, difference.column)
            elif change.is_removed:
                place = _("Paragraph %(number)s, as it was", number=change.position)
            else:
                place = _("Paragraph %(number)s", number=change.position)
            title = place if difference.aspect == "text" else f"{place} · {_aspect_name(difference.aspect)}"
            before, after = (" ".join(image.sha256[:SHORT_HASH_LENGTH] for image in side) for side in difference.images)
            if difference.aspect == "view":
                before, after = (str(LIVE_VIEWS.get(view, view)) for view in (difference.old, difference.new))
            yield title, difference._replace(old=before, new=after) if before != after else difference


def _with_axis_name(number: str, axis: TableAxis) -> str:
    return f"{number} ({shortened(axis.name, _MAX_NAME_LENGTH)})" if axis.name else number


def _aspect_name(aspect: str) -> str:
    names = {
        "footnote": _("Footnotes"),
        "link": _("Link address"),
        "caption": _("Caption"),
        "image": _("Image file"),
        "alt": _("Alternative text"),
        "source": _("Source"),
        "span": _("Merged rows × columns"),
        "view": _("Kind of chart or table"),
    }
    return str(names[aspect])

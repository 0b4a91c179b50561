"""Reads the body of a document in order: paragraphs with their styles and numbers, drawings and tables.

It recognises what the plan book printed for its live blocks, which must not come back as ordinary tables and images.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from workflows.core.richtext.blocks import CELL_KINDS, MAX_CELLS, MAX_COLUMNS, MAX_ROWS, Align, Block, BlockKind
from workflows.imports.readers.formats.docx.bookmarks import is_live, mark_in, printed_as
from workflows.imports.readers.formats.docx.drawings import Drawings
from workflows.imports.readers.formats.docx.elements import NONE, Element, cells_of, tree_of
from workflows.imports.readers.formats.docx.grid import Grid, WordCell, as_paragraphs
from workflows.imports.readers.formats.docx.list_items import Labelled, counted
from workflows.imports.readers.formats.docx.numbering import Nesting, Numbering
from workflows.imports.readers.formats.docx.passages import (
    CAPTION_STYLE,
    MISSING_FIGURE,
    MOST_CELLS,
    NOTHING,
    Odd,
    Passage,
    Seen,
    Shape,
    too_long,
)
from workflows.imports.readers.formats.docx.runs import COME, GONE, Gathered, Runs, joined
from workflows.imports.readers.formats.docx.styles import LEVELS, Styles, settings
from workflows.imports.readers.formats.xlsx import related_parts
from workflows.imports.readers.formats.zip_archives import Package, broken
from workflows.imports.readers.sheets import LARGEST

_BLOCKS: Final = ("p", "tbl", "sdt", "altChunk", "live", *GONE)
_AFTER_TAB: Final = re.compile(r"(?:\t|   ) *(?:หน้า ?)?[^\s]{1,8}(?: ?[-–—] ?\d{1,3})?\s*$")
_PUSHED: Final = re.compile(r"(?: *\t){4}|\s{30}")
_TYPED_LABEL: Final = re.compile(r"^(?:\S{0,12}ที่ ?[\d.-]+|\(?[\d.]+\)?|\(?\w[.)]|\S) *\t\s*")
_TAIL: Final = 30
_TEXT_WIDTH: Final = 9_000  # the default, in twips (twentieths of a point)
_ALIGNMENTS: Final = {
    "center": Align.CENTER,
    "right": Align.RIGHT,
    "end": Align.RIGHT,
    "both": Align.JUSTIFY,
    "distribute": Align.JUSTIFY,
    "thaiDistribute": Align.JUSTIFY,
}


def open_body(package: Package, main: str) -> tuple[Element, Styles, Numbering]:
    """Parse the main part of a document, with its styles and numbering.

    Raises:
        FileUnreadable: The document is damaged or too large.
    """
    parts = dict(related_parts(package, main, optional=True).values())
    if package.size_of(main) > LARGEST:
        raise too_long()
    body = tree_of(package, main)["body"]
    if not body:
        raise broken("its text is missing")
    styles = Styles(tree_of(package, parts.get("styles")))
    return body, styles, Numbering(tree_of(package, parts.get("numbering")), styles)


class Body:
    """Reads the body of one document, once.

    Figures and notes between paragraphs are yielded as passages without text.
    """

    def __init__(
        self, body: Element, styles: Styles, numbering: Numbering, drawings: Drawings, new_runs: Callable[[], Runs]
    ) -> None:
        self._body = body
        self._styles = styles
        self._numbering = numbering
        self._drawings = drawings
        self._new_runs = new_runs
        markers = list(body.within(("sectPr", "bookmarkStart")))
        sections = [marker for marker in markers if marker.name == "sectPr"]
        # Word stores a section at its end.
        self._next_section = dict(zip([body, *sections], sections, strict=False))
        self.is_book = any(printed_as(mark_in(marker.said("name"))) for marker in markers)
        self._automatic = {  # The plan book switches to landscape automatically for a wide table.
            paragraph["pPr"]["sectPr"]
            for paragraph in body.parts
            if paragraph["pPr"]["pStyle"].said() == "AutoLandscape"
        }
        self._cells = 0
        self._width = _TEXT_WIDTH
        self._is_landscape = False
        self._reported_lists: set[str] = set()

    def read(self) -> Iterator[Seen]:
        """Yield everything in the document."""
        if self.is_book:
            collapse_live_ranges(self._body, self._styles)
        yield from self._section_after(self._body)
        yield from self._flow(self._body, self._new_runs())

    def _section_after(self, end: Element) -> Iterator[Seen]:
        """Start the section that follows `end`, and yield a section break if the orientation changes."""
        if section := self._next_section.get(end):
            width, height = (section["pgSz"].number(side) or 0 for side in "wh")
            margins = sum(section["pgMar"].number(side) or 0 for side in ("left", "right"))
            self._width = width - margins if width > margins else _TEXT_WIDTH
            is_landscape = width > height if height else section["pgSz"].said("orient") == "landscape"
            is_landscape &= section not in self._automatic
            if is_landscape != self._is_landscape:
                self._is_landscape = is_landscape
                yield _between([Block(kind=BlockKind.SECTION_BREAK, landscape=is_landscape)])

    def _flow(self, element: Element, runs: Runs) -> Iterator[Seen]:
        """Yield the passages in the body, a table cell or a text box."""
        gathered = Gathered()
        nesting = Nesting(by_indent=not self.is_book)
        blocks = list(element.within(_BLOCKS))
        for block, following in zip(blocks, [*blocks[1:], NONE], strict=False):
            if block.name == "p":
                properties = block["pPr"]
                style = properties["pStyle"].said() or self._styles.usual
                formatting = {} if self.is_book else self._styles.usual_run | self._styles[style].run
                runs.gather(block, formatting, gathered)  # the styles of the plan book are layout, not content
                is_deleted = any(properties["rPr"][name] for name in GONE)  # The paragraph mark was deleted.
                if is_deleted:
                    gathered.odd.append((Odd.TRACKED, ""))
                is_joined = is_deleted or properties["framePr"].said("dropCap") in {"drop", "margin"}
                if not is_joined or following.name != "p":
                    is_removed = is_deleted and not gathered.pieces
                    yield from self._paragraph(
                        NONE if is_removed else properties, "" if is_removed else style, gathered, nesting
                    )
                    gathered = Gathered()
                yield from self._section_after(properties["sectPr"])
            elif block.name == "tbl":
                yield from self._table(block, runs)
            elif block.name == "live":
                yield from self._live(block)
            elif block.name == "sdt" and not block["sdtPr"]["showingPlcHdr"].is_on:
                is_contents = "contents" in block["sdtPr"]["docPartObj"]["docPartGallery"].said().lower()
                for passage in self._flow(block["sdtContent"], runs):
                    yield replace(passage, is_contents=True) if is_contents else passage
            elif block.name != "sdt":
                yield _between(odd=[(Odd.TRACKED if block.name in GONE else Odd.EMBEDDED, "")])

    def _live(self, printed: Element) -> Iterator[Seen]:
        """Yield a placeholder for a live block instead of its printed content."""
        title = next(filter(None, (paragraph.words() for paragraph in printed.within(("p",)))), "")
        yield _between([Block(id=printed.said(), kind=BlockKind.LIVE)], [(Odd.PRINTED, title)])
        for section in printed.within(("sectPr",)):
            yield from self._section_after(section)

    def _paragraph(self, properties: Element, style_id: str, gathered: Gathered, nesting: Nesting) -> Iterator[Seen]:
        style = self._styles[style_id]
        effective = style.paragraph | settings(properties)
        outline = effective.get("outlineLvl", NONE).number()
        level = style.level
        if outline is not None:
            level = outline + 1 if outline < LEVELS else 0
        item = self._numbering.next_item(properties["numPr"], style_id)
        if level:
            shape = Shape.HEADING
        elif item:
            shape = Shape.ITEM
        else:
            shape = Shape.PARAGRAPH
        form = nesting.form_of(None if level else item, properties["ind"])
        align = _ALIGNMENTS.get((properties["jc"] if self.is_book else effective.get("jc", NONE)).said(), Align.LEFT)
        form = replace(form, align=align, id=CAPTION_STYLE if style.name == "caption" else "")
        pieces = joined(gathered.pieces)
        label = item.label if item else ""
        typed = "".join(piece.text for piece in gathered.pieces)
        if item and item.has_lost_format and item.list_id not in self._reported_lists:
            self._reported_lists.add(item.list_id)
            gathered.odd.append((Odd.NUMBER_FORMAT, f"{label} {typed}"))
        indent = sum(properties["ind"].number(side) or 0 for side in ("left", "firstLine"))
        drawings = [
            (self._drawings.read(drawing, self._width), first and not level) for drawing, first in gathered.drawings
        ]
        yield from (_between(drawing.blocks, drawing.odd) for drawing, is_first in drawings if is_first)
        yield Seen(
            passage=Passage(shape=shape, pieces=pieces, level=level, label=label, mark=gathered.mark, form=form),
            size=max(gathered.sizes, key=gathered.sizes.__getitem__, default=0),
            is_centred=align is Align.CENTER,
            is_contents=style.is_contents or gathered.is_contents,
            is_listed=style.name == "list",
            ends_in_tab=_AFTER_TAB.search(typed[-_TAIL:]) is not None,
            inner_tabs=_TYPED_LABEL.sub("", typed.strip()).count("\t"),
            is_pushed_right=indent > self._width / 3 or _PUSHED.match(typed.lstrip("\n")) is not None,
            has_page_break=gathered.has_page_break or properties["pageBreakBefore"].is_on or bool(properties["sectPr"]),
            odd=gathered.odd,
        )
        yield from (_between(drawing.blocks, drawing.odd) for drawing, is_first in drawings if not is_first)
        for box in (box for drawing, _is_first in drawings for box in drawing.boxes):
            yield _between(odd=[(Odd.TEXT_BOX, box.words())] if box.words().strip() else [])
            yield from self._flow(box, self._new_runs())

    def _table(self, table: Element, runs: Runs) -> Iterator[Seen]:
        all_rows = list(table.within(("tr",)))
        rows = [(row, list(cells_of(row))) for row in all_rows if not row["trPr"]["del"]]
        notes = [(Odd.TRACKED, "") for row in all_rows if any(row["trPr"][name] for name in (*GONE, *COME))]
        if len(rows) == 1 and len(rows[0][1]) == 1 and not self.is_book:  # a frame around some text
            yield _between(odd=notes)
            yield from self._flow(rows[0][1][0], runs)
            return
        widths = [
            grid_column.number("w") or 0 for grid_column in table["tblGrid"].parts if grid_column.name == "gridCol"
        ]
        grid = Grid(widths)
        outer = self._width
        for row, cells in rows:
            column = before = row["trPr"]["gridBefore"].number() or 0
            word_cells = []
            for cell in cells:
                span = cell["tcPr"]["gridSpan"].number() or 1
                self._width = sum(widths[column : column + span]) or outer
                column = column + span
                contents = list(self._flow(NONE if cell["tcPr"]["cellDel"] else cell, runs))
                word_cells.append(_cell(cell["tcPr"], contents, notes))
            grid.add(word_cells, before=before, is_header=row["trPr"]["tblHeader"].is_on)
            self._cells += grid.width
            if self._cells > MOST_CELLS:
                raise too_long()
        self._width = outer
        passage = grid.passage(is_exact=self.is_book)
        if is_too_large(passage.form):
            notes.append((Odd.TABLE_AS_TEXT, ""))
        yield (
            Seen(passage=passage, odd=notes)
            if passage.cells
            else _between([block for block, _ in passage.blocks()], notes)
        )


def is_too_large(block: Block) -> bool:
    """Return whether a block is a table that exceeds the limits of a chapter."""
    rows, columns = (len(block.table.rows), len(block.table.columns)) if block.table else (0, 0)
    return rows > MAX_ROWS or columns > MAX_COLUMNS or rows * columns > MAX_CELLS


def _between(blocks: Sequence[Block] = (), odd: Sequence[tuple[Odd, str]] = ()) -> Seen:
    """Return a passage without text, which carries blocks and notes that lie between paragraphs."""
    return Seen(passage=replace(NOTHING, attached=blocks), odd=odd)


def _cell(properties: Element, contents: Sequence[Seen], notes: list[tuple[Odd, str]]) -> WordCell:
    """Build a cell from its contents, and append their notes to the table's `notes`."""
    if properties["cellDel"] or properties["cellIns"]:
        notes.append((Odd.TRACKED, ""))
    blocks: list[Labelled] = []
    lines: list[str] = []
    for content in contents:
        notes += content.odd
        passage = replace(content.passage, shape=Shape.PARAGRAPH) if content.passage.level else content.passage
        lines += f"{passage.label} {passage.text}{'; '.join(passage.lines)}".split("\n")
        for block, label in passage.blocks():
            if block.table:
                notes.append((Odd.TABLE_AS_TEXT, ""))
                blocks += [(line, "") for line in as_paragraphs(block)]
            elif block.kind in CELL_KINDS and block != MISSING_FIGURE:
                is_below_image = blocks and blocks[-1][0].image
                blocks.append((replace(block, id="") if block.id and not is_below_image else block, label))
    return WordCell(
        text="\n".join(" ".join(line.split()) for line in lines if line.strip()),
        blocks=counted(blocks),
        span=properties["gridSpan"].number() or 1,
        goes_on_down=bool(properties["vMerge"]) and properties["vMerge"].said() != "restart",
        goes_on_across=bool(properties["hMerge"]) and properties["hMerge"].said() != "restart",
    )


def collapse_live_ranges(body: Element, styles: Styles) -> None:
    """Move each live block's figure or table, caption and source into a `live` element. Added paragraphs stay."""
    parts: list[Element] = []
    done = 0
    for name, (first, last) in _ranges(body).items():
        live = Element("live", {"val": mark_in(name)})
        roles = {""}
        parts += [*body.parts[done:first], live]
        for part in body.parts[max(first, done) : last + 1]:
            role = _role(part, styles)
            if role in roles:
                parts.append(part)
            else:
                live.parts.append(part)
            roles.add(role)
        done = max(done, last + 1)
    body.parts = [*parts, *body.parts[done:]]


def _ranges(body: Element) -> dict[str, tuple[int, int]]:
    """Return the index of the first and last body element in each live block's bookmark.

    LibreOffice may save a bookmark as two of the same name, one at each end.
    """
    names: dict[str, str] = {}
    ranges: dict[str, tuple[int, int]] = {}
    for index, part in enumerate(body.parts):
        for mark in (part, *part.within(("bookmarkStart", "bookmarkEnd"))):
            if mark.name == "bookmarkStart" and is_live(mark_in(mark.said("name"))):
                names[mark.said("id")] = mark.said("name")
            if name := names.get(mark.said("id")):
                ranges[name] = ranges.get(name, (index,))[0], index
    return ranges


def _role(part: Element, styles: Styles) -> str:
    """Return an element's role in a live block: table, figure, caption, source or an empty string."""
    if part.name == "tbl":
        return "table"
    style = styles[part["pPr"]["pStyle"].said()].name
    if any(part.within(("drawing", "pict"))):
        return "figure"
    return style if style in {"caption", "source"} else ""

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
_TEXT_WIDTH: Final = 9_000  # in twips, where the document names none
_ALIGNMENTS: Final = {
    "center": Align.CENTER, "right": Align.RIGHT, "end": Align.RIGHT, "both": Align.JUSTIFY,
    "distribute": Align.JUSTIFY, "thaiDistribute": Align.JUSTIFY,
}  # fmt: skip


def open_body(package: Package, main: str) -> tuple[Element, Styles, Numbering]:
    """Parse the main part of a document, with its styles and numbering.

    Raises:
        FileUnreadable: It is damaged or too large.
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
    """Reads one document once; a passage without text carries the notes and figures of its place."""

    def __init__(
        self, body: Element, styles: Styles, numbering: Numbering, drawings: Drawings, new_runs: Callable[[], Runs]
    ) -> None:
        self._body, self._styles, self._numbering = body, styles, numbering
        self._drawings, self._new_runs = drawings, new_runs
        found = list(body.within(("sectPr", "bookmarkStart")))
        sections = [one for one in found if one.name == "sectPr"]
        self._next_section = dict(zip([body, *sections], sections, strict=False))  # Word describes one at its end
        self.is_book = any(printed_as(mark_in(one.said("name"))) for one in found)
        self._automatic = {  # the book turns the page for a wide table by itself
            one["pPr"]["sectPr"] for one in body.parts if one["pPr"]["pStyle"].said() == "AutoLandscape"
        }
        self._cells, self._width, self._is_landscape = 0, _TEXT_WIDTH, False
        self._reported_lists: set[str] = set()

    def read(self) -> Iterator[Seen]:
        """Yield everything in the document."""
        if self.is_book:
            collapse_live_ranges(self._body, self._styles)
        yield from self._section_after(self._body)
        yield from self._flow(self._body, self._new_runs())

    def _section_after(self, end: Element) -> Iterator[Seen]:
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
        """Yield what stands in the body, a cell or a box."""
        gathered, nesting = Gathered(), Nesting(by_indent=not self.is_book)
        blocks = list(element.within(_BLOCKS))
        for block, following in zip(blocks, [*blocks[1:], NONE], strict=False):
            if block.name == "p":
                own = block["pPr"]
                style = own["pStyle"].said() or self._styles.usual
                looks = {} if self.is_book else self._styles.usual_run | self._styles[style].run
                runs.gather(block, looks, gathered)  # the styles of the plan book are layout, not content
                is_deleted = any(own["rPr"][name] for name in GONE)  # its end was
                gathered.odd += [(Odd.TRACKED, "")] if is_deleted else []
                is_joined = is_deleted or own["framePr"].said("dropCap") in {"drop", "margin"}
                if not is_joined or following.name != "p":
                    is_gone = is_deleted and not gathered.pieces
                    yield from self._paragraph(NONE if is_gone else own, "" if is_gone else style, gathered, nesting)
                    gathered = Gathered()
                yield from self._section_after(own["sectPr"])
            elif block.name == "tbl":
                yield from self._table(block, runs)
            elif block.name == "live":
                yield from self._live(block)
            elif block.name == "sdt" and not block["sdtPr"]["showingPlcHdr"].is_on:
                is_contents = "contents" in block["sdtPr"]["docPartObj"]["docPartGallery"].said().lower()
                for one in self._flow(block["sdtContent"], runs):
                    yield replace(one, is_contents=True) if is_contents else one
            elif block.name != "sdt":
                yield _between(odd=[(Odd.TRACKED if block.name in GONE else Odd.EMBEDDED, "")])

    def _live(self, printed: Element) -> Iterator[Seen]:
        title = next(filter(None, (one.words() for one in printed.within(("p",)))), "")
        yield _between([Block(id=printed.said(), kind=BlockKind.LIVE)], [(Odd.PRINTED, title)])
        for section in printed.within(("sectPr",)):
            yield from self._section_after(section)

    def _paragraph(self, own: Element, key: str, gathered: Gathered, nesting: Nesting) -> Iterator[Seen]:
        style = self._styles[key]
        said = style.paragraph | settings(own)
        outline = said.get("outlineLvl", NONE).number()
        level = style.level if outline is None else outline + 1 if outline < LEVELS else 0
        item = self._numbering.next_item(own["numPr"], key)
        shape = Shape.HEADING if level else Shape.ITEM if item else Shape.PARAGRAPH
        form = nesting.form_of(None if level else item, own["ind"])
        align = _ALIGNMENTS.get((own["jc"] if self.is_book else said.get("jc", NONE)).said(), Align.LEFT)
        form = replace(form, align=align, id=CAPTION_STYLE if style.name == "caption" else "")
        pieces, label = joined(gathered.pieces), item.label if item else ""
        typed = "".join(one.text for one in gathered.pieces)
        if item and item.has_lost_format and item.list_id not in self._reported_lists:
            self._reported_lists.add(item.list_id)
            gathered.odd.append((Odd.NUMBER_FORMAT, f"{label} {typed}"))
        indent = sum(own["ind"].number(side) or 0 for side in ("left", "firstLine"))
        drawings = [(self._drawings.read(one, self._width), first and not level) for one, first in gathered.drawings]
        yield from (_between(one.blocks, one.odd) for one, is_first in drawings if is_first)
        yield Seen(
            passage=Passage(shape=shape, pieces=pieces, level=level, label=label, mark=gathered.mark, form=form),
            size=max(gathered.sizes, key=gathered.sizes.__getitem__, default=0),
            is_centred=align is Align.CENTER,
            is_contents=style.is_contents or gathered.is_contents,
            is_listed=style.name == "list",
            ends_in_tab=_AFTER_TAB.search(typed[-_TAIL:]) is not None,
            inner_tabs=_TYPED_LABEL.sub("", typed.strip()).count("\t"),
            is_pushed_right=indent > self._width / 3 or _PUSHED.match(typed.lstrip("\n")) is not None,
            has_page_break=gathered.has_page_break or own["pageBreakBefore"].is_on or bool(own["sectPr"]),
            odd=gathered.odd,
        )
        yield from (_between(one.blocks, one.odd) for one, is_first in drawings if not is_first)
        for box in (box for one, _is_first in drawings for box in one.boxes):
            yield _between(odd=[(Odd.TEXT_BOX, box.words())] if box.words().strip() else [])
            yield from self._flow(box, self._new_runs())

    def _table(self, table: Element, runs: Runs) -> Iterator[Seen]:
        every = list(table.within(("tr",)))
        rows = [(row, list(cells_of(row))) for row in every if not row["trPr"]["del"]]
        odd = [(Odd.TRACKED, "") for row in every if any(row["trPr"][name] for name in (*GONE, *COME))]
        if len(rows) == 1 and len(rows[0][1]) == 1 and not self.is_book:  # a frame around some text
            yield _between(odd=odd)
            yield from self._flow(rows[0][1][0], runs)
            return
        widths = [one.number("w") or 0 for one in table["tblGrid"].parts if one.name == "gridCol"]
        grid, outer = Grid(widths), self._width
        for row, cells in rows:
            column = before = row["trPr"]["gridBefore"].number() or 0
            read = []
            for cell in cells:
                span = cell["tcPr"]["gridSpan"].number() or 1
                self._width, column = sum(widths[column : column + span]) or outer, column + span
                within = list(self._flow(NONE if cell["tcPr"]["cellDel"] else cell, runs))
                read.append(_cell(cell["tcPr"], within, odd))
            grid.add(read, before=before, is_header=row["trPr"]["tblHeader"].is_on)
            self._cells += grid.width
            if self._cells > MOST_CELLS:
                raise too_long()
        self._width = outer
        passage = grid.passage(is_exact=self.is_book)
        if is_too_large(passage.form):
            odd.append((Odd.TABLE_AS_TEXT, ""))
        yield Seen(passage=passage, odd=odd) if passage.cells else _between([one for one, _ in passage.blocks()], odd)


def is_too_large(block: Block) -> bool:
    """Tell whether a block is a table past the limits of a chapter."""
    rows, columns = (len(block.table.rows), len(block.table.columns)) if block.table else (0, 0)
    return rows > MAX_ROWS or columns > MAX_COLUMNS or rows * columns > MAX_CELLS


def _between(blocks: Sequence[Block] = (), odd: Sequence[tuple[Odd, str]] = ()) -> Seen:
    return Seen(passage=replace(NOTHING, attached=blocks), odd=odd)


def _cell(said: Element, within: Sequence[Seen], odd: list[tuple[Odd, str]]) -> WordCell:
    """Return a cell, and add its notes to those of its table."""
    odd += [(Odd.TRACKED, "")] if said["cellDel"] or said["cellIns"] else []
    blocks: list[Labelled] = []
    lines: list[str] = []
    for one in within:
        odd += one.odd
        passage = replace(one.passage, shape=Shape.PARAGRAPH) if one.passage.level else one.passage
        lines += f"{passage.label} {passage.text}{'; '.join(passage.lines)}".split("\n")
        for block, label in passage.blocks():
            if block.table:
                odd.append((Odd.TABLE_AS_TEXT, ""))
                blocks += [(line, "") for line in as_paragraphs(block)]
            elif block.kind in CELL_KINDS and block != MISSING_FIGURE:
                is_below_image = blocks and blocks[-1][0].image
                blocks.append((replace(block, id="") if block.id and not is_below_image else block, label))
    return WordCell(
        text="\n".join(" ".join(line.split()) for line in lines if line.strip()),
        blocks=counted(blocks),
        span=said["gridSpan"].number() or 1,
        goes_on_down=bool(said["vMerge"]) and said["vMerge"].said() != "restart",
        goes_on_across=bool(said["hMerge"]) and said["hMerge"].said() != "restart",
    )


def collapse_live_ranges(body: Element, styles: Styles) -> None:
    """Move each live block's figure or table, caption and source into a `live` element. Added paragraphs stay."""
    parts: list[Element] = []
    done = 0
    for name, (first, last) in _ranges(body).items():
        live, roles = Element("live", {"val": mark_in(name)}), {""}
        parts += [*body.parts[done:first], live]
        for part in body.parts[max(first, done) : last + 1]:
            role = _role(part, styles)
            (parts if role in roles else live.parts).append(part)
            roles.add(role)
        done = max(done, last + 1)
    body.parts = [*parts, *body.parts[done:]]


def _ranges(body: Element) -> dict[str, tuple[int, int]]:
    """LibreOffice may save a bookmark as two of the same name, one at each end."""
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
    if part.name == "tbl":
        return "table"
    style = styles[part["pPr"]["pStyle"].said()].name
    return "figure" if any(part.within(("drawing", "pict"))) else style if style in {"caption", "source"} else ""

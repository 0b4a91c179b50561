"""Reads the body of a Word document in order: paragraphs with their styles, drawings and tables.

Each paragraph or table becomes a passage, whose `form` holds its layout as a rich-text block. Notes report content that
was changed or lost. Names such as `pPr` are WordprocessingML elements, and `MISSING_ELEMENT` stands for a missing
element.

The document may be a plan book, which is a plan that Saanphaen exported to Word. Its live blocks (charts and tables
generated from data) are bookmarked, and must not come back as ordinary tables and images.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.richtext.blocks import (
    CELL_KINDS,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    Align,
    Block,
    BlockKind,
)
from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import is_live, mark_in_bookmark, parse_chapter_mark
from saanphaen.workflows.imports.readers.formats.docx.drawings import Drawings
from saanphaen.workflows.imports.readers.formats.docx.elements import (
    MISSING_ELEMENT,
    XmlElement,
    cells_of,
    parse_xml_part,
)
from saanphaen.workflows.imports.readers.formats.docx.grid import TableGridBuilder, WordCell, as_paragraphs
from saanphaen.workflows.imports.readers.formats.docx.list_items import Labelled, with_automatic_numbering
from saanphaen.workflows.imports.readers.formats.docx.numbering import Nesting, Numbering
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    CAPTION_STYLE,
    EMPTY_PASSAGE,
    MAX_DOCUMENT_CELLS,
    MISSING_FIGURE,
    NoteCode,
    Passage,
    PassageKind,
    RawPassage,
)
from saanphaen.workflows.imports.readers.formats.docx.runs import (
    DELETION_TAGS,
    INSERTION_TAGS,
    ParagraphContent,
    RunReader,
    merge_pieces,
)
from saanphaen.workflows.imports.readers.formats.docx.styles import (
    WORD_LEVEL_COUNT,
    Settings,
    Styles,
    properties_by_name,
)
from saanphaen.workflows.imports.readers.formats.xlsx import related_parts
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage, broken_workbook
from saanphaen.workflows.imports.readers.sheets import MAX_FILE_BYTES

_BLOCK_TAGS: Final = ("p", "tbl", "sdt", "altChunk", "live", *DELETION_TAGS)
# A short last word after a tab or three spaces, which may be a page number: "Introduction\t12".
_SHORT_WORD_AFTER_TAB: Final = re.compile(r"(?:\t|   ) *(?:หน้า ?)?[^\s]{1,8}(?: ?[-–—] ?\d{1,3})?\s*$")
# Four tabs or 30 spaces that push a line to the right: "\t\t\t\tSigned".
_LONG_INDENT: Final = re.compile(r"(?: *\t){4}|\s{30}")
# A list label that the author typed, with the tab after it: "1.2\t", "(a)\t" or "-\t".
_TYPED_LABEL: Final = re.compile(r"^(?:\S{0,12}ที่ ?[\d.-]+|\(?[\d.]+\)?|\(?\w[.)]|\S) *\t\s*")
_TAIL_LENGTH: Final = 30
_TEXT_WIDTH: Final = 9_000  # the default, in twips (twentieths of a point)
_TAB_WIDTH: Final = 720
_SPACE_WIDTH: Final = 70
_ALIGNMENTS: Final = {
    "center": Align.CENTER,
    "right": Align.RIGHT,
    "end": Align.RIGHT,
    "both": Align.JUSTIFY,
    "distribute": Align.JUSTIFY,
    "thaiDistribute": Align.JUSTIFY,
}


def open_body(package: ZipPackage, main: str) -> tuple[XmlElement, Styles, Numbering]:
    """Parse the main part of a document, with its styles and numbering.

    Raises:
        FileUnreadable: The document is damaged or too large.
    """
    parts = dict(related_parts(package, main, optional=True).values())
    if package.size_of(main) > MAX_FILE_BYTES:
        raise too_large(SizeLimit.UNPACKED)
    body = parse_xml_part(package, main)["body"]
    if not body:
        raise broken_workbook("its text is missing")
    styles = Styles(parse_xml_part(package, parts.get("styles")))
    return body, styles, Numbering(parse_xml_part(package, parts.get("numbering")), styles)


class DocumentBodyReader:
    """Reads the body of one document, once.

    Figures and notes between paragraphs are yielded as passages without text.
    """

    def __init__(
        self,
        body: XmlElement,
        styles: Styles,
        numbering: Numbering,
        drawings: Drawings,
        new_run_reader: Callable[[], RunReader],
    ) -> None:
        self._body = body
        self._styles = styles
        self._numbering = numbering
        self._drawings = drawings
        self._new_run_reader = new_run_reader
        markers = list(body.find_descendants(("sectPr", "bookmarkStart")))
        sections = [marker for marker in markers if marker.name == "sectPr"]
        # Word stores a section at its end.
        self._next_section = dict(zip([body, *sections], sections, strict=False))
        self.is_book = any(parse_chapter_mark(mark_in_bookmark(marker.attribute("name"))) for marker in markers)
        self._automatic_landscape_sections = {  # The plan book switches to landscape automatically for a wide table.
            paragraph["pPr"]["sectPr"]
            for paragraph in body.parts
            if paragraph["pPr"]["pStyle"].attribute() == "AutoLandscape"
        }
        self._cell_count = 0
        self._width = _TEXT_WIDTH
        self._is_landscape = False
        self._reported_lists: set[str] = set()

    def read(self) -> Iterator[RawPassage]:
        """Yield everything in the document."""
        if self.is_book:
            collapse_live_ranges(self._body, self._styles)
        yield from self._section_after(self._body)
        yield from self._read_blocks(self._body, self._new_run_reader())

    def _section_after(self, end: XmlElement) -> Iterator[RawPassage]:
        """Start the section that follows `end`, and yield a section break if the orientation changes."""
        if section := self._next_section.get(end):
            width, height = (section["pgSz"].number(side) or 0 for side in "wh")
            margins = sum(section["pgMar"].number(side) or 0 for side in ("left", "right"))
            self._width = width - margins if width > margins else _TEXT_WIDTH
            is_landscape = width > height if height else section["pgSz"].attribute("orient") == "landscape"
            is_landscape &= section not in self._automatic_landscape_sections
            if is_landscape != self._is_landscape:
                self._is_landscape = is_landscape
                yield _empty_passage([Block(kind=BlockKind.SECTION_BREAK, landscape=is_landscape)])

    def _read_blocks(self, element: XmlElement, run_reader: RunReader) -> Iterator[RawPassage]:
        """Yield the passages in the body, a table cell or a text box."""
        paragraph_content = ParagraphContent()
        nesting = Nesting(by_indent=not self.is_book)
        blocks = list(element.find_descendants(_BLOCK_TAGS))
        for block, following in zip(blocks, [*blocks[1:], MISSING_ELEMENT], strict=False):
            if block.name == "p":
                properties = block["pPr"]
                style = properties["pStyle"].attribute() or self._styles.default_id
                run_reader.collect_content(block, self._run_formatting(style), paragraph_content)
                is_mark_deleted = any(properties["rPr"][name] for name in DELETION_TAGS)
                if is_mark_deleted:
                    paragraph_content.notes.append((NoteCode.TRACKED, ""))
                # Word stores a drop cap, the large first letter of a paragraph, as a paragraph of its own.
                is_drop_cap = properties["framePr"].attribute("dropCap") in {"drop", "margin"}
                runs_into_next = following.name == "p" and (is_mark_deleted or is_drop_cap)
                if not runs_into_next:
                    if is_mark_deleted and not paragraph_content.fragments:  # Its style and number are deleted too.
                        yield from self._read_paragraph(MISSING_ELEMENT, "", paragraph_content, nesting)
                    else:
                        yield from self._read_paragraph(properties, style, paragraph_content, nesting)
                    paragraph_content = ParagraphContent()
                yield from self._section_after(properties["sectPr"])
            else:
                yield from self._read_other_block(block, run_reader)

    def _run_formatting(self, style_id: str) -> Settings:
        """Return the formatting that text has from its paragraph's style. The plan book's styles are only layout."""
        return {} if self.is_book else self._styles.default_run | self._styles[style_id].run

    def _read_other_block(self, block: XmlElement, run_reader: RunReader) -> Iterator[RawPassage]:
        """Yield the passages of a block that is no paragraph, or a note if its content is not read."""
        if block.name == "tbl":
            yield from self._read_table(block, run_reader)
        elif block.name == "live":
            yield from self._read_live_block(block)
        elif block.name == "sdt":
            yield from self._read_content_control(block, run_reader)
        else:
            code = NoteCode.TRACKED if block.name in DELETION_TAGS else NoteCode.EMBEDDED
            yield _empty_passage(notes=[(code, "")])

    def _read_content_control(self, control: XmlElement, run_reader: RunReader) -> Iterator[RawPassage]:
        """Yield the passages in a content control, such as a table of contents, unless it shows only a placeholder."""
        properties = control["sdtPr"]
        if properties["showingPlcHdr"].is_on:
            return
        is_contents = "contents" in properties["docPartObj"]["docPartGallery"].attribute().lower()
        for passage in self._read_blocks(control["sdtContent"], run_reader):
            yield replace(passage, is_contents=True) if is_contents else passage

    def _read_live_block(self, printed: XmlElement) -> Iterator[RawPassage]:
        """Yield a placeholder for a live block instead of its printed content."""
        title = next(filter(None, (paragraph.plain_text() for paragraph in printed.find_descendants(("p",)))), "")
        yield _empty_passage([Block(id=printed.attribute(), kind=BlockKind.LIVE)], [(NoteCode.PRINTED, title)])
        for section in printed.find_descendants(("sectPr",)):
            yield from self._section_after(section)

    def _read_paragraph(
        self, properties: XmlElement, style_id: str, paragraph_content: ParagraphContent, nesting: Nesting
    ) -> Iterator[RawPassage]:
        style = self._styles[style_id]
        effective = style.paragraph | properties_by_name(properties)
        outline = effective.get("outlineLvl", MISSING_ELEMENT).number()
        level = style.level
        if outline is not None:
            level = outline + 1 if outline < WORD_LEVEL_COUNT else 0
        item = self._numbering.next_item(properties["numPr"], style_id)
        if level:
            kind = PassageKind.HEADING
        elif item:
            kind = PassageKind.ITEM
        else:
            kind = PassageKind.PARAGRAPH
        layout = nesting.block_for(None if level else item, properties["ind"])
        align = _ALIGNMENTS.get(
            (properties["jc"] if self.is_book else effective.get("jc", MISSING_ELEMENT)).attribute(), Align.LEFT
        )
        # The block has no ID yet, so `id` carries the flag that tells the document reader about the caption style.
        caption_flag = CAPTION_STYLE if style.name == "caption" else ""
        layout = replace(layout, align=align, id=caption_flag)
        pieces = merge_pieces(paragraph_content.fragments)
        label = item.label if item else ""
        typed = "".join(piece.text for piece in paragraph_content.fragments)
        if item and item.has_lost_format and item.list_id not in self._reported_lists:
            self._reported_lists.add(item.list_id)
            paragraph_content.notes.append((NoteCode.NUMBER_FORMAT, f"{label} {typed}"))
        indent = sum(properties["ind"].number(side) or 0 for side in ("left", "firstLine"))
        # A drawing that precedes the text goes above its paragraph, but the drawings of a heading always go below it.
        drawings = [
            (self._drawings.read(drawing, self._width), precedes_text and kind is not PassageKind.HEADING)
            for drawing, precedes_text in paragraph_content.drawings
        ]
        yield from (_empty_passage(drawing.blocks, drawing.notes) for drawing, is_above in drawings if is_above)
        yield RawPassage(
            passage=Passage(
                shape=kind, pieces=pieces, level=level, label=label, mark=paragraph_content.mark, form=layout
            ),
            size=max(paragraph_content.sizes, key=paragraph_content.sizes.__getitem__, default=0),
            is_centred=align is Align.CENTER,
            indent=_first_line_indent(
                (
                    properties["ind"],
                    item.indent if item else MISSING_ELEMENT,
                    style.paragraph.get("ind", MISSING_ELEMENT),
                ),
                typed,
            ),
            has_bold_turned_off=bool(level) and _turns_bold_off(style.run, paragraph_content),
            is_contents=style.is_contents or paragraph_content.is_contents,
            is_listed=style.name == "list",
            ends_in_tab=_SHORT_WORD_AFTER_TAB.search(typed[-_TAIL_LENGTH:]) is not None,
            inner_tabs=_TYPED_LABEL.sub("", typed.strip()).count("\t"),
            is_pushed_right=indent > self._width / 3 or _LONG_INDENT.match(typed.lstrip("\n")) is not None,
            has_page_break=paragraph_content.has_page_break
            or properties["pageBreakBefore"].is_on
            or bool(properties["sectPr"]),
            notes=paragraph_content.notes,
        )
        yield from (_empty_passage(drawing.blocks, drawing.notes) for drawing, is_above in drawings if not is_above)
        for box in (box for drawing, _is_above in drawings for box in drawing.text_boxes):
            yield _empty_passage(notes=[(NoteCode.TEXT_BOX, box.plain_text())] if box.plain_text().strip() else [])
            yield from self._read_blocks(box, self._new_run_reader())

    def _read_table(self, table: XmlElement, run_reader: RunReader) -> Iterator[RawPassage]:
        all_rows = list(table.find_descendants(("tr",)))
        rows = [(row, list(cells_of(row))) for row in all_rows if not row["trPr"]["del"]]
        notes = [
            (NoteCode.TRACKED, "")
            for row in all_rows
            if any(row["trPr"][name] for name in (*DELETION_TAGS, *INSERTION_TAGS))
        ]
        if len(rows) == 1 and len(rows[0][1]) == 1 and not self.is_book:  # a frame around some text
            yield _empty_passage(notes=notes)
            yield from self._read_blocks(rows[0][1][0], run_reader)
            return
        widths = [
            grid_column.number("w") or 0 for grid_column in table["tblGrid"].parts if grid_column.name == "gridCol"
        ]
        grid = TableGridBuilder(widths)
        outer_width = self._width
        for row, cells in rows:
            column = before = row["trPr"]["gridBefore"].number() or 0
            word_cells = []
            for cell in cells:
                span = cell["tcPr"]["gridSpan"].number() or 1
                self._width = sum(widths[column : column + span]) or outer_width
                column = column + span
                contents = list(self._read_blocks(MISSING_ELEMENT if cell["tcPr"]["cellDel"] else cell, run_reader))
                word_cells.append(_build_cell(cell["tcPr"], contents, notes))
            grid.add(word_cells, leading_columns=before, is_header=row["trPr"]["tblHeader"].is_on)
            self._cell_count += grid.width
            if self._cell_count > MAX_DOCUMENT_CELLS:
                raise too_large(SizeLimit.CELLS, MAX_DOCUMENT_CELLS)
        self._width = outer_width
        passage = grid.passage(is_exact=self.is_book)
        if is_too_large(passage.form):
            notes.append((NoteCode.TABLE_AS_TEXT, ""))
        yield (
            RawPassage(passage=passage, notes=notes)
            if passage.cells
            else _empty_passage([block for block, _ in passage.blocks()], notes)
        )


def _first_line_indent(indents: Sequence[XmlElement], typed: str) -> int:
    """Return where a paragraph's text starts, in twips. Each of `indents` overrides those after it."""
    left = next(
        (twips for indent in indents for side in ("left", "start") if (twips := indent.number(side)) is not None), 0
    )
    first = next(
        (indent for indent in indents if indent.attribute("firstLine") or indent.attribute("hanging")), MISSING_ELEMENT
    )
    gap = typed[: len(typed) - len(typed.lstrip())]
    offset = (first.number("firstLine") or 0) - (first.number("hanging") or 0)
    return left + offset + gap.count("\t") * _TAB_WIDTH + gap.count(" ") * _SPACE_WIDTH


def _turns_bold_off(style: Settings, content: ParagraphContent) -> bool:
    """Return whether most of a paragraph turns off the bold type that its style has for Latin or Thai letters."""
    names = [name for name in ("b", "bCs") if style.get(name, MISSING_ELEMENT).is_on]
    plain = sum(len(text) for text, run in content.runs if any(name in run and not run[name].is_on for name in names))
    return 2 * plain > sum(len(text) for text, _run in content.runs)


def is_too_large(block: Block) -> bool:
    """Return whether a block is a table that exceeds the limits of a chapter."""
    rows, columns = (len(block.table.rows), len(block.table.columns)) if block.table else (0, 0)
    return rows > MAX_ROWS or columns > MAX_COLUMNS or rows * columns > MAX_CELLS


def _empty_passage(blocks: Sequence[Block] = (), notes: Sequence[tuple[NoteCode, str]] = ()) -> RawPassage:
    """Return a passage without text, which carries blocks and notes that lie between paragraphs."""
    return RawPassage(passage=replace(EMPTY_PASSAGE, attached=blocks), notes=notes)


def _build_cell(properties: XmlElement, contents: Sequence[RawPassage], notes: list[tuple[NoteCode, str]]) -> WordCell:
    """Build a cell from its contents, and append their notes to the table's `notes`."""
    if properties["cellDel"] or properties["cellIns"]:
        notes.append((NoteCode.TRACKED, ""))
    blocks: list[Labelled] = []
    lines: list[str] = []
    for content in contents:
        notes += content.notes
        passage = replace(content.passage, shape=PassageKind.PARAGRAPH) if content.passage.level else content.passage
        lines += f"{passage.label} {passage.text}{'; '.join(passage.lines)}".split("\n")
        for block, label in passage.blocks():
            if block.table:
                notes.append((NoteCode.TABLE_AS_TEXT, ""))
                blocks += [(line, "") for line in as_paragraphs(block)]
            elif block.kind in CELL_KINDS and block != MISSING_FIGURE:
                # In a cell, a paragraph keeps the caption flag in its `id` only directly below an image.
                is_below_image = blocks and blocks[-1][0].image
                blocks.append((replace(block, id="") if block.id and not is_below_image else block, label))
    return WordCell(
        text="\n".join(" ".join(line.split()) for line in lines if line.strip()),
        blocks=with_automatic_numbering(blocks),
        span=properties["gridSpan"].number() or 1,
        continues_above=bool(properties["vMerge"]) and properties["vMerge"].attribute() != "restart",
        continues_left=bool(properties["hMerge"]) and properties["hMerge"].attribute() != "restart",
    )


def collapse_live_ranges(body: XmlElement, styles: Styles) -> None:
    """Move each live block's figure or table, caption and source into a `live` element. Added paragraphs stay."""
    parts: list[XmlElement] = []
    next_index = 0  # the first element of the body that has not been placed yet
    for name, (first, last) in _live_ranges(body).items():
        live = XmlElement("live", {"val": mark_in_bookmark(name)})
        # Only the first element of each role belongs to the live block. Elements without a role never do.
        taken_roles: set[str] = set()
        parts += [*body.parts[next_index:first], live]
        for part in body.parts[max(first, next_index) : last + 1]:
            role = _role(part, styles)
            if role and role not in taken_roles:
                live.parts.append(part)
                taken_roles.add(role)
            else:
                parts.append(part)
        next_index = max(next_index, last + 1)
    body.parts = [*parts, *body.parts[next_index:]]


def _live_ranges(body: XmlElement) -> dict[str, tuple[int, int]]:
    """Return the index of the first and last body element in each live block's bookmark.

    LibreOffice may save a bookmark as two of the same name, one at each end.
    """
    names: dict[str, str] = {}
    ranges: dict[str, tuple[int, int]] = {}
    for index, part in enumerate(body.parts):
        for mark in (part, *part.find_descendants(("bookmarkStart", "bookmarkEnd"))):
            if mark.name == "bookmarkStart" and is_live(mark_in_bookmark(mark.attribute("name"))):
                names[mark.attribute("id")] = mark.attribute("name")
            if name := names.get(mark.attribute("id")):
                ranges[name] = ranges.get(name, (index,))[0], index
    return ranges


def _role(part: XmlElement, styles: Styles) -> str:
    """Return an element's role in a live block: table, figure, caption, source or an empty string."""
    if part.name == "tbl":
        return "table"
    style = styles[part["pPr"]["pStyle"].attribute()].name
    if any(part.find_descendants(("drawing", "pict"))):
        return "figure"
    return style if style in {"caption", "source"} else ""

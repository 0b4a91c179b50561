"""The body of a document in its order: paragraphs with their styles and numbers, text boxes, and tables."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.elements import NONE, Element, tree_of
from workflows.lists.formats.docx.grid import Cell, Grid
from workflows.lists.formats.docx.numbering import Numbering
from workflows.lists.formats.docx.passages import MOST_CELLS, NOTHING, Odd, Passage, Seen, Shape, too_long
from workflows.lists.formats.docx.runs import COME, GONE, Gathered, Runs, joined
from workflows.lists.formats.docx.styles import LEVELS, Styles, settings
from workflows.lists.formats.xlsx import related_parts
from workflows.lists.formats.zip_archives import Package, broken
from workflows.lists.sheets import LARGEST
from workflows.thai import tidy

_BLOCKS: Final = ("p", "tbl", "sdt", "altChunk", *GONE)
_AFTER_TAB: Final = re.compile(r"\t *[^\s]{1,8}\s*$")
_TAIL: Final = 30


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
    """Reads one document once; a passage without text carries the notes of its place."""

    def __init__(self, styles: Styles, numbering: Numbering, asides: Mapping[tuple[str, str], str]) -> None:
        self._styles, self._numbering, self._asides = styles, numbering, asides
        self._cells = 0

    def read(self, element: Element, runs: Runs | None = None) -> Iterator[Seen]:
        """Yield what stands in the body, a cell or a box."""
        runs, gathered = runs or Runs(self._styles, self._asides), Gathered()
        blocks = list(element.within(_BLOCKS))
        for block, following in zip(blocks, [*blocks[1:], NONE], strict=False):
            if block.name == "p":
                style = block["pPr"]["pStyle"].said() or self._styles.usual
                runs.gather(block, self._styles.usual_run | self._styles[style].run, gathered)
                is_joined = any(block["pPr"]["rPr"][name] for name in GONE)  # its end was deleted
                gathered.odd += [(Odd.TRACKED, "")] if is_joined else []
                if not is_joined or following.name != "p":
                    yield from self._paragraph(block["pPr"], style, gathered)
                    gathered = Gathered()
            elif block.name == "tbl":
                yield from self._table(block, runs)
            elif block.name == "sdt" and not block["sdtPr"]["showingPlcHdr"].is_on:
                is_contents = "contents" in block["sdtPr"]["docPartObj"]["docPartGallery"].said().lower()
                for one in self.read(block["sdtContent"], runs):
                    yield replace(one, is_contents=True) if is_contents else one
            elif block.name != "sdt":
                yield Seen(passage=NOTHING, odd=[(Odd.TRACKED if block.name in GONE else Odd.EMBEDDED, "")])

    def _paragraph(self, own: Element, key: str, gathered: Gathered) -> Iterator[Seen]:
        style = self._styles[key]
        said = style.paragraph | settings(own)
        outline = said.get("outlineLvl", NONE).number()
        level = style.level if outline is None else outline + 1 if outline < LEVELS else 0
        label = self._numbering.next_label(own["numPr"], key)
        shape = Shape.HEADING if level else Shape.PARAGRAPH if label is None else Shape.ITEM
        pieces = joined(gathered.pieces)
        yield Seen(
            passage=Passage(shape=shape, pieces=pieces, level=level, label=tidy(label or ""), mark=gathered.mark),
            size=max(gathered.sizes, key=gathered.sizes.__getitem__, default=0),
            is_centred=said.get("jc", NONE).said() == "center",
            is_contents=style.is_contents or gathered.is_contents,
            is_listed=style.is_listed,
            ends_in_tab=_AFTER_TAB.search("".join(one.text for one in gathered.pieces)[-_TAIL:]) is not None,
            odd=gathered.odd,
        )
        if gathered.pictures_after:
            yield Seen(passage=NOTHING, odd=[(Odd.PICTURE, "")])
        for box in gathered.boxes:
            yield Seen(passage=NOTHING, odd=[(Odd.TEXT_BOX, box.words())] if box.words().strip() else [])
            yield from self.read(box)

    def _table(self, table: Element, runs: Runs) -> Iterator[Seen]:
        every = list(table.within(("tr",)))
        rows = [(row, list(row.within(("tc",)))) for row in every if not row["trPr"]["del"]]
        odd = [(Odd.TRACKED, "") for row in every if any(row["trPr"][name] for name in (*GONE, *COME))]
        if len(rows) == 1 and len(rows[0][1]) == 1:  # a frame around some text
            yield Seen(passage=NOTHING, odd=odd)
            yield from self.read(rows[0][1][0], runs)
            return
        grid = Grid()
        for row, cells in rows:
            within = [list(self.read(cell, runs)) for cell in cells]
            odd += [note for seen in within for one in seen for note in one.odd]
            grid.add(
                [_cell(cell["tcPr"], seen) for cell, seen in zip(cells, within, strict=True)],
                before=row["trPr"]["gridBefore"].number() or 0,
                is_header=row["trPr"]["tblHeader"].is_on,
            )
            self._cells += grid.width
            if self._cells > MOST_CELLS:
                raise too_long()
        yield Seen(passage=grid.passage() or NOTHING, odd=odd)


def _cell(said: Element, within: Sequence[Seen]) -> Cell:
    texts = (text for one in within for text in (one.passage.label, one.passage.text, "; ".join(one.passage.lines)))
    return Cell(
        text=" ".join(" ".join(texts).split()),
        span=said["gridSpan"].number() or 1,
        goes_on_down=bool(said["vMerge"]) and said["vMerge"].said() != "restart",
        goes_on_across=bool(said["hMerge"]) and said["hMerge"].said() != "restart",
    )

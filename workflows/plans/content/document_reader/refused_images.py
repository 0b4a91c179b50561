"""Removes from a document the images that its plan has no space for."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace

from workflows.core.richtext.blocks import Block, Cell
from workflows.core.richtext.walk import images, map_cells
from workflows.imports.readers.formats.docx.passages import MISSING_FIGURE, Note, Odd, Text


def without_images(text: Text, hashes: Collection[str]) -> Text:
    """Return the document with a note at the place of each of these images."""
    notes = list(text.notes)

    def is_refused(block: Block) -> bool:
        return any(one.sha256 in hashes for one in images([block]))

    def in_cell(cell: Cell) -> Cell:
        return replace(cell, blocks=tuple(replace(one, id="") for one in cell.blocks if not is_refused(one)))

    def kept(blocks: Iterable[Block], place: int) -> list[Block]:
        found = list(blocks)
        for index, one in enumerate(found):
            if is_refused(one):
                notes.append(Note(code=Odd.IMAGE_QUOTA, block=place))
                found[index] = replace(one, table=map_cells(one.table, in_cell)) if one.table else MISSING_FIGURE
        return found

    leading = kept(text.leading, 1)
    passages = [
        replace(one, form=kept([one.form], place)[0], attached=kept(one.attached, place + 1))
        for place, one in enumerate(text.passages, 1)
    ]
    return Text(passages, sorted(dict.fromkeys(notes), key=lambda one: one.block), leading)

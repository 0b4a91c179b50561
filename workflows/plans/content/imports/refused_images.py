"""Removes from an imported Word document the images that would exceed the plan's storage quota."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace

from saanphaen.workflows.core.richtext.blocks import Block, Cell
from saanphaen.workflows.core.richtext.walk import images, map_cells
from saanphaen.workflows.imports.readers.formats.docx.passages import MISSING_FIGURE, NoteCode, PassageNote, Text


def without_images(text: Text, hashes: Collection[str]) -> Text:
    """Return the document with a note at the place of each of these images."""
    notes = list(text.notes)

    def is_refused(block: Block) -> bool:
        return any(image.sha256 in hashes for image in images([block]))

    def in_cell(cell: Cell) -> Cell:
        return replace(cell, blocks=tuple(replace(block, id="") for block in cell.blocks if not is_refused(block)))

    def drop_refused(blocks: Iterable[Block], place: int) -> list[Block]:
        updated = list(blocks)
        for index, block in enumerate(updated):
            if is_refused(block):
                notes.append(PassageNote(code=NoteCode.IMAGE_QUOTA, block=place))
                updated[index] = (
                    replace(block, table=map_cells(block.table, in_cell)) if block.table else MISSING_FIGURE
                )
        return updated

    leading = drop_refused(text.leading, 1)
    passages = [
        replace(
            passage, form=drop_refused([passage.form], place)[0], attached=drop_refused(passage.attached, place + 1)
        )
        for place, passage in enumerate(text.passages, 1)
    ]
    return Text(passages, sorted(dict.fromkeys(notes), key=lambda note: note.block), leading, questions=text.questions)

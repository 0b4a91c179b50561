"""Merges a chapter that was edited in the Word plan book with what has changed in the plan since it was printed.

Printing also alters the text, so the merge separates the user's edits from those alterations and applies only the edits
to the plan's blocks (paragraphs, tables and figures). In the merge, `base` is the text that was printed, `yours` the
edited book and `theirs` the current plan. A live block is generated from data and cannot be edited in Word.

The import cannot move or remove chapters, and ignores generated sections.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from difflib import SequenceMatcher
from typing import Any, Final
from urllib.parse import unquote

from sqlalchemy.orm import Session

from saanphaen.workflows.core.richtext.blocks import (
    Align,
    Block,
    BlockKind,
    Cell,
    Column,
    NumberFormat,
    Table,
)
from saanphaen.workflows.core.richtext.digits import block_in_digits, text_in_digits
from saanphaen.workflows.core.richtext.grid import fit_table, iter_placed_cells
from saanphaen.workflows.core.richtext.walk import all_blocks, full_text, has_content, run_text
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import (
    DEEPEST_CHAPTER,
    PrintedChapter,
    digest,
    live_block_mark,
)
from saanphaen.workflows.imports.readers.formats.docx.grid import row_as_text
from saanphaen.workflows.imports.readers.formats.docx.passages import MISSING_FIGURE, Passage, TextFragment
from saanphaen.workflows.imports.readers.formats.docx.runs import merge_pieces
from saanphaen.workflows.imports.readers.kinds.word_documents.blocks import chapter_blocks
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import heading_without_number
from saanphaen.workflows.plans.content.imports.paragraphs import (
    ParagraphConflict,
    RewrittenText,
    block_family,
    describe_rewrite,
    non_empty_blocks,
    with_ids,
)
from saanphaen.workflows.plans.content.objects.codec import dumps, from_plain, to_plain
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.merging import by_id, merge, merged_order
from saanphaen.workflows.plans.content.objects.text_merge import merge_candidates
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.storage.chapter_log import text_changes

_MAX_HEADING_LEVEL: Final = 2
_LOOK_AHEAD: Final = 20


def make_chapter_bookmark(item: Item[Section], heading: str) -> PrintedChapter:
    """Return the digests that a book stores in the bookmark of a chapter's heading."""
    return PrintedChapter(digest(item.uid), digest(heading_without_number(heading)), _digest(item.body.blocks))


def text_as_printed(
    session: Session, document_id: int, item: Item[Section], bookmark: PrintedChapter
) -> Sequence[Block] | None:
    """Return the text that a chapter had when its book was printed, or None if this plan never had it."""
    for blocks in (item.body.blocks, ()):
        if _digest(blocks) == bookmark.text:
            return blocks
    texts = (old for _entry_id, old, _new in text_changes(session, document_id, item.uid))
    match = next((text for text in texts if text and _digest_of_json(text) == bookmark.text), None)
    return None if match is None else from_plain(Section, {"blocks": match}).blocks


def merge_book_edits(
    before: Sequence[Block], present: Sequence[Block], passages: Sequence[Passage], *, overrides: bool
) -> RewrittenText:
    """Merge into a chapter's text the edits made in a book that was printed from `before`.

    Tables merge by cell. If the plan and the book changed the same text, that is a conflict, unless `overrides` gives
    the book priority.
    """
    base = non_empty_blocks(before)
    theirs = non_empty_blocks(present)
    changed_in_plan = {key: block for key, block in theirs.items() if base.get(key) != block}
    yours = _with_uneditable_blocks(
        base, by_id(_as_edited(base, changed_in_plan, blocks_of_book(passages, before))), passages
    )
    plan_edits = [block for key, block in changed_in_plan.items() if yours.get(key) != block]
    if overrides:
        return describe_rewrite(present, tuple(yours.values()), plan_edits)
    merged = merge(base, yours, theirs)
    blocks = merged.kept
    book_version_keys = dict[str, list[str]]()
    conflicts = []
    for clash in merged.clashes:
        original = base.get(clash.key)
        versions = (
            merge_candidates(original, clash.yours, clash.theirs) if original and clash.yours and clash.theirs else None
        )
        if versions and versions.yours == versions.theirs:
            blocks[clash.key] = versions.yours
        elif clash.yours is not None:
            key = clash.key if clash.theirs is None else digest(repr(clash.yours))
            blocks[key] = replace(clash.yours, id=key)
            book_version_keys[clash.key] = [key]
            if clash.theirs is not None:
                conflicts.append(ParagraphConflict(clash.theirs, blocks[key]))
    book_order = dict.fromkeys(block_key for key in yours for block_key in (key, *book_version_keys.get(key, ())))
    order = merged_order(list(base), list(book_order), list(theirs))
    text = describe_rewrite(present, tuple(blocks[key] for key in order if key in blocks), plan_edits)
    return replace(text, conflicts=conflicts)


def blocks_of_book(passages: Sequence[Passage], before: Sequence[Block]) -> list[Block]:
    """Convert a book's passages to chapter blocks, restoring the chapter's own live blocks."""
    paragraphs = {tidy(block.caption or run_text(block)) for block in all_blocks(before)}
    paragraphs |= {text_in_digits(text, thai=thai) for text in paragraphs for thai in (True, False)}
    live = {live_block_mark(block.id): block for block in before if block.live}
    blocks = chapter_blocks(_with_text_rows(passages, before), top_level=DEEPEST_CHAPTER + 1, paragraphs=paragraphs)
    if any(block.kind is BlockKind.SECTION_BREAK for block in before):
        blocks = [block for block in blocks if block.kind is not BlockKind.SECTION_BREAK]
    return with_ids(
        filter(None, (live.pop(block.id, None) if block.kind is BlockKind.LIVE else block for block in blocks))
    )


def _with_text_rows(passages: Sequence[Passage], before: Sequence[Block]) -> list[Passage]:
    """Convert tables that were printed from lines of text back into lines.

    Earlier releases split a wide table, so its parts are joined again.
    """
    known_keys = set(map(block_comparison_key, before))
    converted = list[Passage]()
    tables = {block_comparison_key(Block(kind=block.kind, table=block.table)) for block in before if block.table}
    starts = {f"{form}|" for form in known_keys if isinstance(form, str)}
    for passage in passages:
        previous_cells = converted[-1].cells if converted and not converted[-1].form.table else ()
        if not (starts and passage.cells) or block_comparison_key(passage.form) in tables:
            converted.append(passage)
        # The same first column as in the previous table means that this is the next part of a split table.
        elif [row[0] for row in passage.cells] == [row[0] for row in previous_cells] and row_comparison_key(
            passage.lines[0]
        ) not in known_keys:
            cells = [[*left, *right[1:]] for left, right in zip(previous_cells, passage.cells, strict=True)]
            converted[-1] = replace(passage, cells=cells, lines=list(map(row_as_text, cells)), form=Block())
        else:
            ends = (f"{row_comparison_key(passage.lines[0])}|", f"{row_comparison_key(passage.lines[-1])}|")
            converted.append(
                replace(passage, form=Block()) if any(line.startswith(ends) for line in starts) else passage
            )
    return converted


def _is_uneditable(block: Block) -> bool:
    """Return whether Word cannot edit a block. Such a block is kept even if the book lacks it."""
    return block.live is not None or block.kind is BlockKind.SECTION_BREAK


def _with_uneditable_blocks(
    base: Mapping[str, Block], yours: Mapping[str, Block], passages: Sequence[Passage]
) -> dict[str, Block]:
    # An image that could not be read must not count as deleted.
    has_unreadable_image = any(MISSING_FIGURE in passage.attached for passage in passages)
    preserved = {
        key: block for key, block in base.items() if _is_uneditable(block) or (has_unreadable_image and block.image)
    }
    blocks = preserved | dict(yours)
    return {key: blocks[key] for key in merged_order((), [key for key in base if key in blocks], list(yours))}


def _as_edited(
    base: Mapping[str, Block], changed_in_plan: Mapping[str, Block], new: Sequence[Block]
) -> Iterator[Block]:
    """Yield a book's blocks with the plan's IDs.

    An unchanged block is taken from the plan. A changed block gets the ID of the block that it replaces.
    """
    unchanged = _match_unchanged(list(base.values()), list(changed_in_plan.values()), new)
    used = {block.id for block in unchanged.values()}
    missing = _group_missing_blocks(base, used)
    previous_id = None
    salt = _digest(tuple(base.values()))
    for block in new:
        if block.id in unchanged:
            previous_id = unchanged[block.id].id if unchanged[block.id].id in base else previous_id
            yield unchanged[block.id]
        elif replaced := missing[previous_id, block_family(block)]:
            yield apply_block_edit(replaced.popleft(), block)
        else:
            key = digest(salt + block.id)
            while key in used:
                key = digest(key)
            yield replace(block, id=key)


def _match_unchanged(base: Sequence[Block], changed_in_plan: Sequence[Block], new: Sequence[Block]) -> dict[str, Block]:
    """Map the IDs of a book's unchanged blocks to the plan's blocks.

    Blocks are first matched in order, because lines can repeat. Moved blocks are matched afterwards.
    """
    plan_keys = list(map(block_comparison_key, (*base, *changed_in_plan)))
    keys = list(map(block_comparison_key, new))
    stretches = SequenceMatcher(None, plan_keys[: len(base)], keys).get_matching_blocks()
    matches = {
        new[new_start + offset].id: base[start + offset]
        for start, new_start, size in stretches
        for offset in range(size)
    }
    used = {block.id for block in matches.values()}
    unused_by_key: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    for key, block in zip(plan_keys, (*base, *changed_in_plan), strict=True):
        if block.id not in used:
            unused_by_key[key].append(block)
    for key, block in zip(keys, new, strict=True):
        if block.id not in matches and unused_by_key[key] and unused_by_key[key][0].id not in used:
            matches[block.id] = unused_by_key[key].popleft()
            used.add(matches[block.id].id)
    return matches


def _group_missing_blocks(base: Mapping[str, Block], used: Collection[str]) -> defaultdict[Hashable, deque[Block]]:
    """Group the blocks that the book lacks by the preceding unchanged block and by their family."""
    missing: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    previous_id = None
    for key, block in base.items():
        if key in used:
            previous_id = key
        elif not _is_uneditable(block):
            missing[previous_id, block_family(block)].append(block)
    return missing


def _digest(blocks: Sequence[Block]) -> str:
    return _digest_of_json(to_plain(blocks))


def _digest_of_json(blocks: Sequence[Mapping[str, Any]]) -> str:
    """Hash blocks. A live block counts only by its ID, because the working copy does not hold its data."""
    return digest(dumps([block["id"] if block.get("live") else block for block in blocks]))


def block_comparison_key(block: Block) -> Hashable:
    """Return a comparison key made of the parts of a block that survive printing and reading.

    Widths, list numbers and digit styles are ignored, because the layout sets them.
    """
    if block.kind is BlockKind.SECTION_BREAK:
        return block.kind, block.landscape
    if block.live:
        return block.kind, block.id
    titles = canonical(block.caption), canonical(block.source).removeprefix("ที่มา").lstrip(" :")
    if block.table:
        cells = (
            (placement.row, placement.column, _cell_comparison_key(placement.cell), placement.cell.colspan)
            for placement in iter_placed_cells(block.table)
        )
        return block.kind, titles, tuple(cells)
    if block.image:
        return block.kind, titles, block.image.sha256, tidy(block.image.alt)
    text = run_text(block)
    if block.kind is BlockKind.PARAGRAPH and " | " in text:
        return row_comparison_key(text)
    pieces = [TextFragment(**asdict(run)) for run in block.runs]
    level = block.level
    if block.kind is BlockKind.HEADING:
        pieces = [piece._replace(bold=False, italic=False, underline=False) for piece in pieces]
        level = min(level, _MAX_HEADING_LEVEL)
    runs = merge_pieces([_comparable(piece) for piece in pieces])
    formatting = ((canonical(piece.text), *piece[1:]) for piece in runs if any(piece[1:]))
    return block.kind, level, _alignment(block), _comparable_numbering(block), canonical(text), *formatting


def row_comparison_key(line: str) -> Hashable:
    """Return the comparison key of a table row that is stored as a line of text."""
    return "|".join(canonical(cell) or "-" for cell in line.split("|"))


def apply_block_edit(old: Block, new: Block) -> Block:
    """Return `new` in the place of `old`, with the IDs, widths, numbering and digits that Word loses."""
    digits = {character for character in full_text(old) if character.isdecimal()}
    if len({digit.isascii() for digit in digits}) == 1:
        new = block_in_digits(new, thai=not digits.pop().isascii())
    if old.table and new.table:
        return replace(new, id=old.id, table=_edited_table(old.table, new.table))
    if old.image and new.image and old.image.sha256 == new.image.sha256:
        return replace(old, caption=new.caption, source=new.source, image=replace(old.image, alt=new.image.alt))
    if new.runs and (old.kind, old.level, _comparable_numbering(old)) == (
        new.kind,
        new.level,
        _comparable_numbering(new),
    ):
        return replace(old, runs=new.runs, align=old.align if _alignment(old) is _alignment(new) else new.align)
    return replace(new, id=old.id)


def _comparable(piece: TextFragment) -> TextFragment:
    if piece.footnote:
        return TextFragment("", footnote=canonical(piece.footnote))
    return piece._replace(link=unquote(piece.link).rstrip("/"), underline=piece.underline and not piece.link)


def _alignment(block: Block) -> Align:
    """Return a block's alignment for comparison. LibreOffice saves Thai justification as left alignment."""
    return Align.LEFT if block.align is Align.JUSTIFY else block.align


def _comparable_numbering(block: Block) -> NumberFormat | None:
    """Return a list's number format, or None for digits, as the book's style chooses Thai or Arabic ones."""
    is_digits = block.number_format in {NumberFormat.DECIMAL, NumberFormat.THAI_DIGITS}
    return None if is_digits or block.kind is not BlockKind.NUMBERED else block.number_format


def _cell_comparison_key(cell: Cell) -> Hashable:
    return tuple(block_comparison_key(block) for block in cell.blocks if has_content(block))


def _edited_table(old: Table, new: Table) -> Table:
    """Return the edited table with the IDs, column widths and unchanged cells of the old one."""
    old_keys = _cell_keys_by_row(old)
    new_keys = _cell_keys_by_row(new)
    columns = _match_indexes(list(zip(*old_keys, strict=True)), list(zip(*new_keys, strict=True)))
    rows = _match_indexes(
        [tuple(row[index] for index in columns.values()) for row in old_keys],
        [tuple(row[index] for index in columns) for row in new_keys],
    )
    old_cells = {(placement.row, placement.column): placement.cell for placement in iter_placed_cells(old)}
    cells = {}
    for placement in iter_placed_cells(new):
        row = rows.get(placement.row, -1)
        column = columns.get(placement.column, -1)
        is_same = (row, column) in old_cells and old_keys[row][column] == new_keys[placement.row][placement.column]
        cells[placement.row, placement.column] = (
            replace(placement.cell, blocks=old_cells[row, column].blocks) if is_same else placement.cell
        )
    salt = digest(repr(old))  # importing the same file again gives new rows the same IDs
    width = sum(old_column.width for old_column in old.columns) // len(old.columns)
    return fit_table(
        [
            old.rows[rows[index]].id if index in rows else f"{salt}-{new_row.id}"
            for index, new_row in enumerate(new.rows)
        ],
        [
            old.columns[columns[index]] if index in columns else Column(id=f"{salt}-{new_column.id}", width=width)
            for index, new_column in enumerate(new.columns)
        ],
        cells,
        new.header_rows or old.header_rows,
    )


def _cell_keys_by_row(table: Table) -> list[tuple[Hashable, ...]]:
    cells = ({cell.column: _cell_comparison_key(cell) for cell in row.cells} for row in table.rows)
    return [tuple(row.get(column.id, ()) for column in table.columns) for row in cells]


def _match_indexes(old: Sequence[tuple[Hashable, ...]], new: Sequence[tuple[Hashable, ...]]) -> dict[int, int]:
    """Map the new index of each row or column to its old index.

    Where some were also added or removed, a changed one is matched with the most similar candidate.
    """
    old_indexes: dict[int, int] = {}
    for _tag, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
        old_index = old_start
        new_index = new_start
        while old_index < old_end and new_index < new_end:
            spare = max(-_LOOK_AHEAD, min(_LOOK_AHEAD, (old_end - old_index) - (new_end - new_index)))
            pairs = [
                (old_index + step, new_index) if spare > 0 else (old_index, new_index + step)
                for step in range(abs(spare) + 1)
            ]
            old_index, new_index = max(pairs, key=lambda pair: len({*old[pair[0]]} & {*new[pair[1]]} - {()}))
            old_indexes[new_index] = old_index
            old_index = old_index + 1
            new_index = new_index + 1
    return old_indexes

"""Merges a chapter that was edited in the Word plan book with what has changed in the plan since it was printed.

Printing changes the text too, so the merge tells the edits from those changes and applies only the edits to the plan's
blocks.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from difflib import SequenceMatcher
from typing import Any, Final
from urllib.parse import unquote

from sqlalchemy.orm import Session

from workflows.core.richtext.blocks import TEXT_KINDS, Align, Block, BlockKind, Cell, Column, NumberFormat, Table
from workflows.core.richtext.digits import block_in_digits, text_in_digits
from workflows.core.richtext.grid import fitted, placed
from workflows.core.richtext.walk import all_blocks, full_text, has_content, run_text
from workflows.core.thai import canonical, tidy
from workflows.imports.readers.formats.docx.bookmarks import DEEPEST_CHAPTER, Printed, digest, of_live
from workflows.imports.readers.formats.docx.grid import line_of
from workflows.imports.readers.formats.docx.passages import MISSING_FIGURE, Passage, Piece
from workflows.imports.readers.formats.docx.runs import joined
from workflows.plans.content.document_reader.blocks import chapter_blocks
from workflows.plans.content.document_reader.headings import title_of
from workflows.plans.content.imports.paragraphs import Rewritten, said_in, with_blocks, with_ids
from workflows.plans.content.objects.codec import dumps, plain, read
from workflows.plans.content.objects.kinds import Section
from workflows.plans.content.objects.merging import by_id, merge, merged_order
from workflows.plans.content.objects.text_merge import candidates
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.storage.chapter_log import text_changes

_DEEPEST_HEADING: Final = 2
_LOOK_AHEAD: Final = 20


def printed(item: Item[Section], heading: str) -> Printed:
    """Return what a book notes of a chapter that it prints under a heading."""
    return Printed(digest(item.uid), digest(title_of(heading)), _digest(item.body.blocks))


def text_as_printed(session: Session, document_id: int, item: Item[Section], noted: Printed) -> Sequence[Block] | None:
    """Return the text that a chapter had when its book was printed; None where this plan never had it."""
    for blocks in (item.body.blocks, ()):
        if _digest(blocks) == noted.text:
            return blocks
    texts = (old for _line, old, _new in text_changes(session, document_id, item.uid))
    found = next((text for text in texts if text and _digest_of_json(text) == noted.text), None)
    return None if found is None else read(Section, {"blocks": found}).blocks


def revised(
    before: Sequence[Block], present: Sequence[Block], passages: Sequence[Passage], *, overrides: bool
) -> Rewritten:
    """Return a text with the changes of a book that was printed from `before`.

    Tables merge by cell. Where both have changed the same text, both versions stand, unless the book `overrides`.
    """
    base, theirs = said_in(before), said_in(present)
    since = {key: one for key, one in theirs.items() if base.get(key) != one}
    yours = _with_unprinted(base, by_id(_as_edited(base, since, blocks_of_book(passages, before))), passages)
    typed = [one for key, one in since.items() if yours.get(key) != one]
    if overrides:
        return with_blocks(present, tuple(yours.values()), typed)
    merged = merge(base, yours, theirs)
    kept, second = merged.kept, dict[str, list[str]]()
    for clash in merged.clashes:
        was = base.get(clash.key)
        both = candidates(was, clash.yours, clash.theirs) if was and clash.yours and clash.theirs else None
        if both and both.yours == both.theirs:
            kept[clash.key] = both.yours
        elif clash.yours is not None:
            key = clash.key if clash.theirs is None else digest(repr(clash.yours))
            kept[key], second[clash.key] = replace(clash.yours, id=key), [key]
    own = dict.fromkeys(each for key in yours for each in (key, *second.get(key, ())))
    order = merged_order(list(base), list(own), list(theirs))
    return with_blocks(present, tuple(kept[key] for key in order if key in kept), typed)


def blocks_of_book(passages: Sequence[Passage], before: Sequence[Block]) -> list[Block]:
    """Return passages as a chapter holds them, with the chapter's own live blocks."""
    paragraphs = {tidy(one.caption or run_text(one)) for one in all_blocks(before)}
    paragraphs |= {text_in_digits(text, thai=thai) for text in paragraphs for thai in (True, False)}
    live = {of_live(one.id): one for one in before if one.live}
    blocks = chapter_blocks(_with_text_rows(passages, before), top_level=DEEPEST_CHAPTER + 1, paragraphs=paragraphs)
    if any(one.kind is BlockKind.SECTION_BREAK for one in before):
        blocks = [one for one in blocks if one.kind is not BlockKind.SECTION_BREAK]
    return with_ids(filter(None, (live.pop(one.id, None) if one.kind is BlockKind.LIVE else one for one in blocks)))


def _with_text_rows(passages: Sequence[Passage], before: Sequence[Block]) -> list[Passage]:
    """A table that was printed from lines of text becomes lines again. Earlier releases split a wide one."""
    known, whole = set(map(printed_form, before)), list[Passage]()
    tables = {printed_form(Block(kind=one.kind, table=one.table)) for one in before if one.table}
    starts = {f"{one}|" for one in known if isinstance(one, str)}
    for one in passages:
        above = whole[-1].cells if whole and not whole[-1].form.table else ()
        if not (starts and one.cells) or printed_form(one.form) in tables:
            whole.append(one)
        elif [row[0] for row in one.cells] == [row[0] for row in above] and row_form(one.lines[0]) not in known:
            cells = [[*left, *right[1:]] for left, right in zip(above, one.cells, strict=True)]
            whole[-1] = replace(one, cells=cells, lines=list(map(line_of, cells)), form=Block())
        else:
            ends = (f"{row_form(one.lines[0])}|", f"{row_form(one.lines[-1])}|")
            whole.append(replace(one, form=Block()) if any(line.startswith(ends) for line in starts) else one)
    return whole


def _is_unprinted(block: Block) -> bool:
    """Word cannot edit these, so a book that lacks them does not remove them."""
    return block.live is not None or block.kind is BlockKind.SECTION_BREAK


def _with_unprinted(
    base: Mapping[str, Block], yours: Mapping[str, Block], passages: Sequence[Passage]
) -> dict[str, Block]:
    has_unread = any(MISSING_FIGURE in one.attached for one in passages)  # an unreadable image is not a deleted one
    kept = {key: one for key, one in base.items() if _is_unprinted(one) or (has_unread and one.image)} | dict(yours)
    return {key: kept[key] for key in merged_order((), [key for key in base if key in kept], list(yours))}


def _as_edited(base: Mapping[str, Block], since: Mapping[str, Block], new: Sequence[Block]) -> Iterator[Block]:
    """What says the same is the plan's own paragraph; a changed one has the id of that in whose place it stands."""
    same = _same(list(base.values()), list(since.values()), new)
    used = {one.id for one in same.values()}
    gone, last, salt = _gone_after(base, used), None, _digest(tuple(base.values()))
    for one in new:
        if one.id in same:
            last = same[one.id].id if same[one.id].id in base else last
            yield same[one.id]
        elif replaced := gone[last, _family(one)]:
            yield edited(replaced.popleft(), one)
        else:
            key = digest(salt + one.id)
            while key in used:
                key = digest(key)
            yield replace(one, id=key)


def _same(base: Sequence[Block], since: Sequence[Block], new: Sequence[Block]) -> dict[str, Block]:
    """Return the plan's paragraphs by the ids of new ones: first in order, since lines repeat, then moved ones."""
    had, keys = list(map(printed_form, (*base, *since))), list(map(printed_form, new))
    stretches = SequenceMatcher(None, had[: len(base)], keys).get_matching_blocks()
    same = {new[at + step].id: base[start + step] for start, at, size in stretches for step in range(size)}
    used = {one.id for one in same.values()}
    alike: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    for key, one in zip(had, (*base, *since), strict=True):
        alike[key].extend([] if one.id in used else [one])
    for key, one in zip(keys, new, strict=True):
        if one.id not in same and alike[key] and alike[key][0].id not in used:
            same[one.id] = alike[key].popleft()
            used.add(same[one.id].id)
    return same


def _gone_after(base: Mapping[str, Block], used: Collection[str]) -> defaultdict[Hashable, deque[Block]]:
    gone: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    last = None
    for key, one in base.items():
        if key in used:
            last = key
        elif not _is_unprinted(one):
            gone[last, _family(one)].append(one)
    return gone


def _family(block: Block) -> BlockKind:
    return BlockKind.PARAGRAPH if block.kind in TEXT_KINDS else block.kind


def _digest(blocks: Sequence[Block]) -> str:
    return _digest_of_json(plain(blocks))


def _digest_of_json(blocks: Sequence[Mapping[str, Any]]) -> str:
    """A live block counts by its ID alone, because the book has its data and the working copy does not."""
    return digest(dumps([one["id"] if one.get("live") else one for one in blocks]))


def printed_form(block: Block) -> Hashable:
    """Return what survives printing and reading. The layout sets widths, list numbers and digits."""
    if block.kind is BlockKind.SECTION_BREAK:
        return block.kind, block.landscape
    if block.live:
        return block.kind, block.id
    titles = canonical(block.caption), canonical(block.source).removeprefix("ที่มา").lstrip(" :")
    if block.table:
        cells = ((one.row, one.column, _cell_form(one.cell), one.cell.colspan) for one in placed(block.table))
        return block.kind, titles, tuple(cells)
    if block.image:
        return block.kind, titles, block.image.sha256, tidy(block.image.alt)
    text = run_text(block)
    if block.kind is BlockKind.PARAGRAPH and " | " in text:
        return row_form(text)
    pieces, level = [Piece(**asdict(run)) for run in block.runs], block.level
    if block.kind is BlockKind.HEADING:
        pieces = [one._replace(bold=False, italic=False, underline=False) for one in pieces]
        level = min(level, _DEEPEST_HEADING)
    runs = joined([_comparable(one) for one in pieces])
    looks = ((canonical(one.text), *one[1:]) for one in runs if any(one[1:]))
    return block.kind, level, _alignment(block), _counting(block), canonical(text), *looks


def row_form(line: str) -> Hashable:
    """Return the same for a table row that is stored as a line of text."""
    return "|".join(canonical(cell) or "-" for cell in line.split("|"))


def edited(old: Block, new: Block) -> Block:
    """Return `new` in the place of `old`, with the IDs, widths, numbering and digits that Word loses."""
    digits = {character for character in full_text(old) if character.isdecimal()}
    if len({digit.isascii() for digit in digits}) == 1:
        new = block_in_digits(new, thai=not digits.pop().isascii())
    if old.table and new.table:
        return replace(new, id=old.id, table=_edited_table(old.table, new.table))
    if old.image and new.image and old.image.sha256 == new.image.sha256:
        return replace(old, caption=new.caption, source=new.source, image=replace(old.image, alt=new.image.alt))
    if new.runs and (old.kind, old.level, _counting(old)) == (new.kind, new.level, _counting(new)):
        return replace(old, runs=new.runs, align=old.align if _alignment(old) is _alignment(new) else new.align)
    return replace(new, id=old.id)


def _comparable(piece: Piece) -> Piece:
    if piece.footnote:
        return Piece("", footnote=canonical(piece.footnote))
    return piece._replace(link=unquote(piece.link).rstrip("/"), underline=piece.underline and not piece.link)


def _alignment(block: Block) -> Align:
    """LibreOffice saves Thai justification as left alignment."""
    return Align.LEFT if block.align is Align.JUSTIFY else block.align


def _counting(block: Block) -> NumberFormat | None:
    """The book's style chooses between Thai and Arabic digits."""
    is_digits = block.number_format in {NumberFormat.DECIMAL, NumberFormat.THAI_DIGITS}
    return None if is_digits or block.kind is not BlockKind.NUMBERED else block.number_format


def _cell_form(cell: Cell) -> Hashable:
    return tuple(printed_form(one) for one in cell.blocks if has_content(one))


def _edited_table(old: Table, new: Table) -> Table:
    was, now = _forms(old), _forms(new)
    columns = _matches(list(zip(*was, strict=True)), list(zip(*now, strict=True)))
    rows = _matches(
        [tuple(row[at] for at in columns.values()) for row in was], [tuple(row[at] for at in columns) for row in now]
    )
    before = {(one.row, one.column): one.cell for one in placed(old)}
    cells = {}
    for one in placed(new):
        row, column = rows.get(one.row, -1), columns.get(one.column, -1)
        is_same = (row, column) in before and was[row][column] == now[one.row][one.column]
        cells[one.row, one.column] = replace(one.cell, blocks=before[row, column].blocks) if is_same else one.cell
    salt = digest(repr(old))  # importing the same file again gives new rows the same IDs
    width = sum(one.width for one in old.columns) // len(old.columns)
    return fitted(
        [old.rows[rows[at]].id if at in rows else f"{salt}-{one.id}" for at, one in enumerate(new.rows)],
        [
            old.columns[columns[at]] if at in columns else Column(id=f"{salt}-{one.id}", width=width)
            for at, one in enumerate(new.columns)
        ],
        cells,
        new.header_rows or old.header_rows,
    )


def _forms(table: Table) -> list[tuple[Hashable, ...]]:
    cells = ({cell.column: _cell_form(cell) for cell in row.cells} for row in table.rows)
    return [tuple(row.get(column.id, ()) for column in table.columns) for row in cells]


def _matches(old: Sequence[tuple[Hashable, ...]], new: Sequence[tuple[Hashable, ...]]) -> dict[int, int]:
    """Return the old index of each row or column. Among added or removed ones, a changed one takes the closest."""
    found: dict[int, int] = {}
    for _tag, start, end, first, last in SequenceMatcher(None, old, new).get_opcodes():
        was, now = start, first
        while was < end and now < last:
            spare = max(-_LOOK_AHEAD, min(_LOOK_AHEAD, (end - was) - (last - now)))
            pairs = [(was + step, now) if spare > 0 else (was, now + step) for step in range(abs(spare) + 1)]
            was, now = max(pairs, key=lambda pair: len({*old[pair[0]]} & {*new[pair[1]]} - {()}))
            found[now] = was
            was, now = was + 1, now + 1
    return found

"""A chapter of the plan book that comes back: what was changed in Word joins what the plan has got since."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from dataclasses import replace
from difflib import SequenceMatcher

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.content.codec import dumps, plain, read
from workflows.content.imports.paragraphs import Rewritten, blocks_of, said_in, text_of, with_blocks
from workflows.content.kinds import Section
from workflows.content.merging import by_id, merge, merged_order
from workflows.content.models import ContentChange
from workflows.content.tree import Item
from workflows.content.values import Block, BlockKind
from workflows.lists.documents.headings import title_of
from workflows.lists.formats.docx.grid import line_of
from workflows.lists.formats.docx.marks import Printed, digest
from workflows.lists.formats.docx.passages import Passage, Piece
from workflows.lists.formats.docx.runs import joined
from workflows.thai import tidy


def printed(item: Item[Section], heading: str) -> Printed:
    """Return what a book notes of a chapter that it prints under a heading."""
    return Printed(digest(item.uid), digest(title_of(heading)), _digest(item.body.blocks))


def text_as_printed(session: Session, document_id: int, item: Item[Section], noted: Printed) -> Sequence[Block] | None:
    """Return the text that a chapter had when its book was printed; None where this plan never had it."""
    for blocks in (item.body.blocks, ()):
        if _digest(blocks) == noted.text:
            return blocks
    changes = select(ContentChange.old).filter_by(document_id=document_id, uid=item.uid, field="blocks")
    with session.scalars(changes.order_by(ContentChange.id.desc()).execution_options(yield_per=20)) as texts:
        found = next((text for text in texts if text and digest(text) == noted.text), None)
    return None if found is None else read(Section, {"blocks": orjson.loads(found)}).blocks


def revised(
    before: Sequence[Block], present: Sequence[Block], passages: Sequence[Passage], *, overrides: bool
) -> Rewritten:
    """Return a text with the changes of a book that was printed from `before`.

    Of a paragraph that both have changed, both versions stand, unless the book `overrides` the plan.
    """
    base, theirs = said_in(before), said_in(present)
    since = {key: one for key, one in theirs.items() if base.get(key) != one}
    yours = by_id(_as_edited(base, since, blocks_of_book(passages, before)))
    typed = [one for key, one in since.items() if yours.get(key) != one]
    if overrides:
        return with_blocks(present, tuple(yours.values()), typed)
    merged = merge(base, yours, theirs)
    kept, second = merged.kept, dict[str, list[str]]()
    for clash in merged.clashes:
        if clash.yours is not None:
            key = clash.key if clash.theirs is None else digest(repr(clash.yours))
            kept[key], second[clash.key] = replace(clash.yours, id=key), [key]
    own = dict.fromkeys(each for key in yours for each in (key, *second.get(key, ())))
    order = merged_order(list(base), list(own), list(theirs))
    return with_blocks(present, tuple(kept[key] for key in order if key in kept), typed)


def blocks_of_book(passages: Sequence[Passage], before: Sequence[Block]) -> list[Block]:
    """Return passages as a chapter holds them; a table that was too wide for the page is one again."""
    known, whole = {_key(one) for one in before}, list[Passage]()
    for one in passages:
        above = whole[-1].cells if whole else ()
        goes_on = one.cells and [row[0] for row in one.cells] == [row[0] for row in above]
        if goes_on and _cells(one.lines[0]) not in known:
            cells = [[*left, *right[1:]] for left, right in zip(above, one.cells, strict=True)]
            whole[-1] = replace(one, cells=cells, lines=list(map(line_of, cells)))
        else:
            whole.append(one)
    return blocks_of(whole)


def _as_edited(base: Mapping[str, Block], since: Mapping[str, Block], new: Sequence[Block]) -> Iterator[Block]:
    """What says the same is the plan's own paragraph; a changed one has the id of that in whose place it stands."""
    same = _same(list(base.values()), list(since.values()), new)
    used = {one.id for one in same.values()}
    gone, last, salt = _gone_after(base, used), None, _digest(tuple(base.values()))
    for one in new:
        if one.id in same:
            last = same[one.id].id if same[one.id].id in base else last
            yield same[one.id]
        elif gone[last]:
            yield replace(one, id=gone[last].popleft())
        else:
            key = digest(salt + one.id)
            while key in used:
                key = digest(key)
            yield replace(one, id=key)


def _same(base: Sequence[Block], since: Sequence[Block], new: Sequence[Block]) -> dict[str, Block]:
    """Return the plan's paragraphs by the ids of new ones: first in order, since lines repeat, then moved ones."""
    had, keys = list(map(_key, (*base, *since))), list(map(_key, new))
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


def _gone_after(base: Collection[str], used: Collection[str]) -> defaultdict[str | None, deque[str]]:
    gone: defaultdict[str | None, deque[str]] = defaultdict(deque)
    last = None
    for key in base:
        if key in used:
            last = key
        else:
            gone[last].append(key)
    return gone


def _key(block: Block) -> Hashable:
    """What of a paragraph survives printing and reading: cells and headings have no looks of their own."""
    text = text_of(block)
    if block.kind is BlockKind.PARAGRAPH and "|" in text:
        return _cells(text)
    pieces = [] if block.kind is BlockKind.HEADING else [Piece(one.text, one.bold, one.italic) for one in block.runs]
    return block.kind, tidy(text), *((tidy(one.text), *one[1:]) for one in joined(pieces) if one.bold or one.italic)


def _cells(line: str) -> Hashable:
    return "|".join(tidy(cell) or "-" for cell in line.split("|"))


def _digest(blocks: Sequence[Block]) -> str:
    """Of the same JSON that the log has."""
    return digest(dumps(plain(blocks)))

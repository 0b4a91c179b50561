"""The paragraphs of a document in a chapter: they replace those of an earlier one, and spare what people typed."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict, deque
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

import orjson

from workflows.core.richtext.blocks import TEXT_KINDS, Block, BlockKind, Run
from workflows.core.richtext.numbering import Caption
from workflows.core.richtext.walk import cell_text, full_text, has_content, images, map_blocks, run_text
from workflows.core.thai import canonical
from workflows.imports.readers.formats.docx.passages import Passage
from workflows.plans.content.document_reader.blocks import chapter_blocks
from workflows.plans.content.document_reader.mentions import Label, renumbered
from workflows.plans.content.objects.codec import encoded, plain, read
from workflows.plans.content.objects.merging import by_id, merged_order


@dataclass(frozen=True, slots=True)
class Rewritten:
    """A chapter's text after a document."""

    blocks: tuple[Block, ...]
    added: Sequence[Block] = ()
    replaced: Sequence[Block] = ()
    typed: Sequence[Block] = ()  # by people, and not in the document; among `replaced` only where that was asked for


def blocks_of(passages: Sequence[Passage], captions: Mapping[Label, Caption] | None = None) -> list[Block]:
    """Return passages as a chapter holds them. Mentions of the labels in `captions` get the plan's numbers."""
    blocks = (one for one in chapter_blocks(passages) if one.kind is not BlockKind.LIVE)
    return with_ids(map_blocks(one, partial(renumbered, captions=captions)) if captions else one for one in blocks)


def with_ids(blocks: Iterable[Block]) -> list[Block]:
    """Give imported blocks IDs that are made from their content, so that a later change shows."""
    found: list[Block] = []
    times: Counter[str] = Counter()
    for block in (read(Block, plain(one)) for one in blocks):
        mark = _mark(block)
        times[mark] += 1
        found.append(block if block.live else replace(block, id=f"{mark}-{times[mark]}"))
    return found


def rewritten(present: Sequence[Block], new: Sequence[Block], *, overrides: bool) -> Rewritten:
    """Return a text with the paragraphs of a document; what people typed keeps its place, unless it `overrides`."""
    had, coming = said_in(present), by_id(new)
    typed = {key: one for key, one in had.items() if not key.startswith(_mark(one))}
    alike: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    for one in typed.values():
        if one.id not in coming or _wording(one) == _wording(coming[one.id]):
            alike[_wording(one)].append(one)
    meant: dict[str, Block] = {}
    for one in new:
        twins = alike[_wording(one)]
        if twins and (one.id not in had or one.id == twins[0].id):
            twin = typed.pop(twins.popleft().id)
            meant[twin.id] = twin
        else:
            meant.setdefault(one.id, one)
    kept = meant if overrides else meant | typed
    order = merged_order((), [key for key in had if key in kept], list(meant))
    return with_blocks(present, tuple(kept[key] for key in order), list(typed.values()))


def with_blocks(present: Sequence[Block], blocks: tuple[Block, ...], typed: Sequence[Block]) -> Rewritten:
    """Return a text that has other paragraphs; where they are the same, its empty ones stay too."""
    had, kept = said_in(present), by_id(blocks)
    return Rewritten(
        tuple(present) if blocks == tuple(had.values()) else blocks,
        added=[one for one in blocks if had.get(one.id) != one],
        replaced=[one for key, one in had.items() if kept.get(key) != one],
        typed=typed,
    )


def said_in(blocks: Sequence[Block]) -> dict[str, Block]:
    """Return all blocks except empty paragraphs, by their ids."""
    return by_id(one for one in blocks if one.kind not in TEXT_KINDS or has_content(one))


def text_of(block: Block) -> str:
    """Return what a block says, with a line for each table row."""
    rows = (" | ".join(map(cell_text, row.cells)) for row in block.table.rows) if block.table else ()
    alt = block.image.alt if block.image else ""
    return "\n".join(filter(None, (run_text(block), block.caption or alt, *rows, block.source)))


def _wording(block: Block) -> Hashable:
    kind = None if block.kind in TEXT_KINDS else block.kind
    return kind, block.landscape, block.live, canonical(full_text(block)), *(one.sha256 for one in images([block]))


def _mark(block: Block) -> str:
    """A block of content schema 1 keeps the mark that earlier imports gave it."""
    runs = tuple(Run(text=run.text, bold=run.bold, italic=run.italic) for run in block.runs)
    if block == Block(id=block.id, kind=block.kind, runs=runs):
        said = orjson.dumps((str(block.kind), [(run.text, run.bold, run.italic) for run in runs]))
    else:
        said = encoded(plain(replace(block, id="")))
    return hashlib.sha256(said).hexdigest()[:12]

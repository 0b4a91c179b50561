"""The paragraphs of a document in a chapter: they replace those of an earlier one, and spare what people typed."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import orjson

from workflows.content.codec import clean
from workflows.content.merging import by_id, merged_order
from workflows.content.values import Block, BlockKind, Run
from workflows.lists.formats.docx.passages import Passage, Shape
from workflows.thai import canonical


@dataclass(frozen=True, slots=True)
class Rewritten:
    """A chapter's text after a document."""

    blocks: tuple[Block, ...]
    added: Sequence[Block] = ()
    replaced: Sequence[Block] = ()
    typed: Sequence[Block] = ()  # by people, and not in the document; among `replaced` only where that was asked for


def blocks_of(passages: Sequence[Passage]) -> list[Block]:
    """Return passages as a chapter holds them. An id is made of what its paragraph says, so a later change shows."""
    blocks: list[Block] = []
    times: Counter[str] = Counter()
    count = 0  # a chapter numbers its lists itself; other numbers stay as text
    for one in passages:
        counts_on = canonical(one.label) == f"{count + 1}."
        count = count + 1 if counts_on and "\n" not in one.text else 0
        for block in _as_blocks(one, counts_on=counts_on):
            mark = _mark(block)
            times[mark] += 1
            blocks.append(replace(block, id=f"{mark}-{times[mark]}"))
    return blocks


def rewritten(present: Sequence[Block], new: Sequence[Block], *, overrides: bool) -> Rewritten:
    """Return a text with the paragraphs of a document; what people typed keeps its place, unless it `overrides`."""
    had, coming = said_in(present), by_id(new)
    typed = {key: one for key, one in had.items() if not key.startswith(_mark(one))}
    alike: defaultdict[str, deque[Block]] = defaultdict(deque)
    for one in typed.values():
        if one.id not in coming or canonical(text_of(one)) == canonical(text_of(coming[one.id])):
            alike[canonical(text_of(one))].append(one)
    meant: dict[str, Block] = {}
    for one in new:
        twins = alike[canonical(text_of(one))]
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
    """Return the paragraphs that say something, by their ids."""
    return by_id(one for one in blocks if text_of(one).strip())


def text_of(block: Block) -> str:
    """Return what a paragraph says."""
    return "".join(run.text for run in block.runs)


def _as_blocks(one: Passage, *, counts_on: bool) -> Iterator[Block]:
    """A chapter has neither tables nor breaks of lines: each row and each line is a paragraph, as when pasted."""
    kind = BlockKind.NUMBERED if counts_on else BlockKind.HEADING if one.level else BlockKind.PARAGRAPH
    kind = BlockKind.BULLET if one.shape is Shape.ITEM and not one.label else kind
    lines = [[Run(text=line)] for line in one.lines] or [
        [Run(text=f"{one.label} ")] * bool(one.label and not counts_on)
    ]
    for piece in one.pieces:
        first, *further = (Run(text=text, bold=piece.bold, italic=piece.italic) for text in piece.text.split("\n"))
        lines[-1].append(first)
        lines += [[run] for run in further]
    for line in lines:
        runs: list[Run] = []
        for run in (replace(run, text=clean(run.text)) for run in line if run.text):
            is_alike = runs and (runs[-1].bold, runs[-1].italic) == (run.bold, run.italic)
            runs.append(replace(run, text=runs.pop().text + run.text) if is_alike else run)
        if any(run.text.strip() for run in runs):
            yield Block(id="", kind=kind, runs=tuple(runs))
            kind = BlockKind.PARAGRAPH


def _mark(block: Block) -> str:
    said = (str(block.kind), [(run.text, run.bold, run.italic) for run in block.runs])
    return hashlib.sha256(orjson.dumps(said)).hexdigest()[:12]

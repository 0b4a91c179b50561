"""Imports paragraphs into a chapter, replacing those of an earlier import and keeping manual edits.

An imported block's ID begins with the hash of its content, so a block whose content does not match its ID was written
or edited by hand. A paragraph that has changed in both the plan and the document is a conflict, which the user decides.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter, defaultdict, deque
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import partial
from typing import Final, NamedTuple

import orjson

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Block, BlockKind, Run
from saanphaen.workflows.core.richtext.numbering import Caption
from saanphaen.workflows.core.richtext.walk import cell_text, full_text, has_content, images, map_blocks, run_text
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.pairing import Record, pair_records, replaced_places
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage
from saanphaen.workflows.imports.readers.kinds.word_documents.blocks import chapter_blocks
from saanphaen.workflows.imports.readers.kinds.word_documents.mentions import Label, renumbered
from saanphaen.workflows.plans.content.objects.codec import dump_bytes, from_plain, to_plain
from saanphaen.workflows.plans.content.objects.merging import by_id, merged_order

_IMPORTED_ID: Final = re.compile(r"[0-9a-f]{12}-\d+")  # such as 3fa85f64c2b1-1


class Keep(StrEnum):
    """The version of a conflicting paragraph that the user keeps."""

    PLAN = "plan"
    FILE = "file"
    BOTH = "both"


class ParagraphConflict(NamedTuple):
    """The two versions of a paragraph that has changed in both the plan and the document."""

    in_plan: Block
    in_file: Block

    def key(self, position: int) -> str:
        """Identify the conflict in the chapter at a position. Another edit in the plan voids an answer to this key."""
        return f"{position}-{hashlib.sha256(dump_bytes(to_plain(self.in_plan))).hexdigest()[:8]}"


@dataclass(frozen=True, slots=True)
class RewrittenText:
    """A chapter's text after a document has been imported."""

    blocks: tuple[Block, ...]
    added: Sequence[Block] = ()
    replaced: Sequence[Block] = ()
    manual_edits: Sequence[Block] = ()  # manual edits that the document lacks; replaced only on request
    conflicts: Sequence[ParagraphConflict] = ()  # `blocks` has both versions until `with_decisions` is called


def blocks_from_passages(passages: Sequence[Passage], captions: Mapping[Label, Caption] | None = None) -> list[Block]:
    """Convert passages to chapter blocks. Mentions of the labels in `captions` get the plan's numbers."""
    blocks = (block for block in chapter_blocks(passages) if block.kind is not BlockKind.LIVE)
    return with_ids(
        map_blocks(block, partial(renumbered, captions=captions)) if captions else block for block in blocks
    )


def with_ids(blocks: Iterable[Block]) -> list[Block]:
    """Give imported blocks IDs derived from their content, so that later edits can be detected."""
    identified: list[Block] = []
    occurrences: Counter[str] = Counter()
    for block in (from_plain(Block, to_plain(original)) for original in blocks):
        content_hash = _content_hash(block)
        occurrences[content_hash] += 1
        identified.append(block if block.live else replace(block, id=f"{content_hash}-{occurrences[content_hash]}"))
    return identified


def merge_paragraphs(present: Sequence[Block], new: Sequence[Block], *, overrides: bool) -> RewrittenText:
    """Merge a document's paragraphs into a text. Manual edits keep their place unless `overrides` is set."""
    existing = non_empty_blocks(present)
    incoming = by_id(new)
    manual_edits = {key: block for key, block in existing.items() if not key.startswith(_content_hash(block))}
    edits_by_wording: defaultdict[Hashable, deque[Block]] = defaultdict(deque)
    for block in manual_edits.values():
        if block.id not in incoming or _wording(block) == _wording(incoming[block.id]):
            edits_by_wording[_wording(block)].append(block)
    imported: dict[str, Block] = {}
    for block in new:
        twins = edits_by_wording[_wording(block)]
        if twins and (block.id not in existing or block.id == twins[0].id):
            twin = manual_edits.pop(twins.popleft().id)
            imported[twin.id] = twin
        else:
            imported.setdefault(block.id, block)
    merged = imported if overrides else imported | manual_edits
    order = merged_order((), [key for key in existing if key in merged], list(imported))
    text = describe_rewrite(present, tuple(merged[key] for key in order), list(manual_edits.values()))
    return (
        text if overrides or not manual_edits else replace(text, conflicts=_conflicts(existing, imported, manual_edits))
    )


def _conflicts(
    existing: Mapping[str, Block], imported: Mapping[str, Block], manual_edits: Mapping[str, Block]
) -> list[ParagraphConflict]:
    """Return the edited paragraphs of an earlier import that are paired with a new paragraph of the document."""
    earlier = {key: block for key, block in existing.items() if was_imported(block) or key in imported}
    start = ""  # Both versions share the chapter's beginning, even if every paragraph has changed.
    kept = {start} | (earlier.keys() & imported.keys())

    def changed_paragraphs(version: Mapping[str, Block]) -> list[Record]:
        places = replaced_places([start, *version], kept)
        return [
            Record(key, canonical(text_of(block)), anchors=[places[key]] if key in places else ())
            for key, block in version.items()
            if key not in kept
        ]

    def are_of_one_kind(new_key: str, gone_key: str) -> bool:
        return block_family(imported[new_key]) is block_family(earlier[gone_key])

    pairs = pair_records(changed_paragraphs(earlier), changed_paragraphs(imported), {}, may_pair=are_of_one_kind)
    return [
        ParagraphConflict(earlier[pair.gone], imported[pair.new])
        for pair in pairs.values()
        if pair.gone in manual_edits
    ]


def with_decisions(
    present: Sequence[Block], text: RewrittenText, decisions: Mapping[str, Keep], *, position: int
) -> RewrittenText:
    """Return a text without the versions that the user rejected. `decisions` are by the keys of its conflicts."""
    decided = [(conflict, decisions.get(conflict.key(position))) for conflict in text.conflicts]
    rejected = {conflict.in_file.id for conflict, keep in decided if keep is Keep.PLAN}
    rejected |= {conflict.in_plan.id for conflict, keep in decided if keep is Keep.FILE}
    if not rejected:
        return text
    blocks = tuple(block for block in text.blocks if block.id not in rejected)
    return replace(describe_rewrite(present, blocks, text.manual_edits), conflicts=text.conflicts)


def was_imported(block: Block) -> bool:
    """Return whether a document brought a block into the plan, even if somebody has edited it since."""
    return _IMPORTED_ID.fullmatch(block.id) is not None


def block_family(block: Block) -> BlockKind:
    """Return a block's kind, counting all kinds of text as paragraphs."""
    return BlockKind.PARAGRAPH if block.kind in TEXT_KINDS else block.kind


def describe_rewrite(
    present: Sequence[Block], blocks: tuple[Block, ...], manual_edits: Sequence[Block]
) -> RewrittenText:
    """Describe the change from `present` to `blocks`. If nothing else differs, empty paragraphs are kept."""
    old_blocks = non_empty_blocks(present)
    new_blocks = by_id(blocks)
    return RewrittenText(
        tuple(present) if blocks == tuple(old_blocks.values()) else blocks,
        added=[block for block in blocks if old_blocks.get(block.id) != block],
        replaced=[block for key, block in old_blocks.items() if new_blocks.get(key) != block],
        manual_edits=manual_edits,
    )


def non_empty_blocks(blocks: Sequence[Block]) -> dict[str, Block]:
    """Return all blocks except empty paragraphs, by their ids."""
    return by_id(block for block in blocks if block.kind not in TEXT_KINDS or has_content(block))


def text_of(block: Block) -> str:
    """Return a block's text, with a line for each table row."""
    rows = (" | ".join(map(cell_text, row.cells)) for row in block.table.rows) if block.table else ()
    alt = block.image.alt if block.image else ""
    return "\n".join(filter(None, (run_text(block), block.caption or alt, *rows, block.source)))


def _wording(block: Block) -> Hashable:
    kind = None if block.kind in TEXT_KINDS else block.kind
    return kind, block.landscape, block.live, canonical(full_text(block)), *(image.sha256 for image in images([block]))


def _content_hash(block: Block) -> str:
    """Hash a block's content. A block of content schema 1 keeps the hash that earlier imports gave it."""
    runs = tuple(Run(text=run.text, bold=run.bold, italic=run.italic) for run in block.runs)
    if block == Block(id=block.id, kind=block.kind, runs=runs):
        serialized = orjson.dumps((str(block.kind), [(run.text, run.bold, run.italic) for run in runs]))
    else:
        serialized = dump_bytes(to_plain(replace(block, id="")))
    return hashlib.sha256(serialized).hexdigest()[:12]

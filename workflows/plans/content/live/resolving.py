"""Fills live blocks, which store only a query, with their charts and tables.

The results come only from the plan's own projects and from releases, which are the published snapshots of statistics
(measures). They are stored for good when an edition is submitted (sealed).
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import Final, cast

import orjson
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.richtext.blocks import Block, Live
from saanphaen.workflows.plans.content.live.building import UNAVAILABLE, LiveResult, View, id_parameter
from saanphaen.workflows.plans.content.live.datasets import CitedMeasure, cited_measures, released_dataset
from saanphaen.workflows.plans.content.live.plan_blocks import PLAN_QUERIES, plan_result
from saanphaen.workflows.plans.content.live.series import DATA_QUERIES
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.codec import dumps, from_plain, to_plain
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.rows import StoredRow, item_from_row
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.sealing import has_live_blocks

# Every save hashes the resolved file. The keys contain the hash of the data, so no entry can become stale.
_result_cache: Final = Cache[tuple[str, str, Live], LiveResult](
    5_000, weigh=lambda result: len(result.table.rows) if result.table else 10
)
_block_json_cache: Final = Cache[tuple[str, PlanFrame, Block], str](4_000_000, weigh=len)
_item_cache: Final = Cache[tuple[str, str | None, str], tuple[int, Item[Body]]](4_000_000, weigh=lambda entry: entry[0])


def queried_measure_id(live: Live | None) -> int:
    """Return the id of the measure that a query reads, or 0."""
    return id_parameter(live, "measure") if live and live.query in DATA_QUERIES else 0


def resolve_live_blocks(session: Session, content: Content, blocks: Iterable[Block]) -> tuple[Block, ...]:
    """Return blocks of a working copy with their live results filled in, as sealing would store them."""
    blocks = tuple(blocks)
    unit = content.frame.unit
    cited = cited_measures(session, unit, {queried_measure_id(block.live) for block in blocks})
    return tuple(
        _resolve_block(session, unit, block, cited.get(queried_measure_id(block.live)), lambda: content)
        for block in blocks
    )


def resolve_content(session: Session, content: Content) -> Content:
    """Fill in all live blocks of a working copy, so that it can be compared with a sealed edition."""
    chapters = {
        chapter.uid: replace(
            chapter, body=replace(chapter.body, blocks=resolve_live_blocks(session, content, chapter.body.blocks))
        )
        for chapter in content.every(Section)
        if any(block.live for block in chapter.body.blocks)
    }
    return content.with_replaced(chapters) if chapters else content


def resolve_rows(
    session: Session, frame: PlanFrame, rows: Sequence[ContentObject], at: dt.datetime | None
) -> list[ContentObject]:
    """Fill in the live blocks in the rows of a canonical file, using the current releases or those of the time `at`."""
    bodies = {row.uid: orjson.loads(row.body) for row in rows if has_live_blocks(row)}
    live_blocks = [
        (body["blocks"], index, from_plain(Block, block_data))
        for body in bodies.values()
        for index, block_data in enumerate(body["blocks"])
        if "live" in block_data
    ]
    cited = cited_measures(session, frame.unit, {queried_measure_id(block.live) for *_, block in live_blocks}, at)
    non_chapter_rows = [row for row in rows if row.kind != Kind.SECTION]
    content = cache(lambda: Content(frame, map(_cached_item, non_chapter_rows)))
    plan_hash = cache(
        lambda: hashlib.sha256(orjson.dumps([(row.uid, row.parent, row.body) for row in non_chapter_rows])).hexdigest()
    )

    def resolved_json(block: Block) -> str:
        cited_measure = cited.get(queried_measure_id(block.live))
        key = (cited_measure.release.sha256 if cited_measure and cited_measure.release else plan_hash(), frame, block)
        return _block_json_cache.get_or_load(
            key, lambda: dumps(to_plain(_resolve_block(session, frame.unit, block, cited_measure, content)))
        )

    for blocks, index, block in live_blocks:
        blocks[index] = orjson.Fragment(resolved_json(block))
    return [_with_body(row, dumps(bodies[row.uid])) if row.uid in bodies else row for row in rows]


def released_result(session: Session, unit: str, live: Live, cited: CitedMeasure | None) -> LiveResult:
    """Run a catalogue query on the measure's public release."""
    from saanphaen.workflows.plans.content.live.data_blocks import data_result

    if cited is None or (release := cited.release) is None:
        return UNAVAILABLE
    key = (release.sha256, unit, live)
    return _result_cache.get_or_load(key, lambda: data_result(released_dataset(session, release), unit, live))


def fill_block(block: Block, result: LiveResult) -> Block:
    """Return a live block with a result. Only a typed caption is kept; the source is always automatic."""
    assert block.live is not None
    live = replace(block.live, automatic_caption=not block.caption)
    if result.table and result is not UNAVAILABLE:
        live = replace(live, view=View.TABLE.value)
    caption = block.caption or result.caption
    return replace(block, live=live, caption=caption, source=result.source, table=result.table, chart=result.chart)


def _resolve_block(
    session: Session, unit: str, block: Block, cited: CitedMeasure | None, content: Callable[[], Content]
) -> Block:
    if block.live is None:
        return block
    if block.live.query in PLAN_QUERIES:
        return fill_block(block, plan_result(content(), block.live))
    return fill_block(block, released_result(session, unit, block.live, cited))


def _cached_item(row: ContentObject) -> Item[Body]:
    return _item_cache.get_or_load(
        (row.uid, row.parent, row.kind + row.body), lambda: (len(row.body), item_from_row(row))
    )[1]


def _with_body(row: ContentObject, body: str) -> ContentObject:
    return cast("ContentObject", StoredRow._make(getattr(row, name) for name in StoredRow._fields)._replace(body=body))

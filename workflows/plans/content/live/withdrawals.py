"""Hides from the public the statistics in a submitted edition that their owner has since withdrawn.

A submitted edition is read-only (sealed), so its charts and tables (live blocks) still contain the numbers.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.plans.content.live.building import UNAVAILABLE
from saanphaen.workflows.plans.content.live.resolving import fill_block, queried_measure_id
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.models import Edition, PlanFile

_masked_content_cache: Final = Cache[tuple[str, frozenset[int]], Content](8)


def measures_in(items: Iterable[Item[Body]]) -> set[int]:
    """Return the ids of the measures that the chapters among some objects show."""
    chapters = (item.body for item in items if isinstance(item.body, Section))
    return {queried_measure_id(block.live) for chapter in chapters for block in chapter.blocks if block.live} - {0}


def without_withdrawn(session: Session, file: PlanFile, content: Content) -> Content:
    """Return the content of a sealed file with a notice in place of withdrawn data.

    A later release does not bring the sealed numbers back, because they may be the reason for the withdrawal.
    """
    if not (cited := measures_in(content.every(Section))):
        return content
    sealed_at = select(Edition.sealed_at).filter_by(id=file.edition_id).scalar_subquery()
    query = select(Release.measure_id).where(Release.measure_id.in_(cited), Release.withdrawn)
    if withdrawn := frozenset(session.scalars(query.where(Release.recorded_at >= sealed_at))):
        return _masked_content_cache.get_or_load((file.sha256, withdrawn), lambda: _mask(content, withdrawn))
    return content


def _mask(content: Content, measures: frozenset[int]) -> Content:
    def mask_block(block: Block) -> Block:
        if block.live is None or queried_measure_id(block.live) not in measures:
            return block
        return fill_block(replace(block, caption="") if block.live.automatic_caption else block, UNAVAILABLE)

    chapters = content.every(Section)
    return content.with_replaced(
        {
            chapter.uid: replace(
                chapter, body=replace(chapter.body, blocks=tuple(map(mask_block, chapter.body.blocks)))
            )
            for chapter in chapters
        }
    )

"""Shows a live block to a writer. Those who read the catalogue see its current data, marked if it is not released."""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy.orm import Session

from web.plans.baselines import usable_catalogues
from web.plans.workspace import Workspace
from workflows.content.checks.finding_types import Gap
from workflows.content.checks.live_findings import live_gap
from workflows.content.live.data_blocks import data_result
from workflows.content.live.datasets import Cited, cited_measures, current_dataset
from workflows.content.live.plan_blocks import PLAN_QUERIES
from workflows.content.live.resolving import filled, measure_of, resolve
from workflows.richtext.blocks import Block, BlockKind, Live


@dataclass(frozen=True, slots=True)
class Preview:
    """A filled block, with the reason why an edition would show something else."""

    block: Block | None  # None if the person may not see it
    gap: Gap | None = None
    cited: Cited | None = None


def may_see(space: Workspace, live: Live | None) -> bool:
    """Tell whether the person sees a query's result. An office that writes one part does not see the other projects."""
    return live is None or live.query not in PLAN_QUERIES or space.content is space.whole


def preview_of(session: Session, space: Workspace, live: Live) -> Preview:
    """Run a query for the signed-in person."""
    if not may_see(space, live):
        return Preview(None)
    unit, block = space.document.unit, Block(kind=BlockKind.LIVE, live=live)
    cited = cited_measures(session, unit, [measure_of(live)]).get(measure_of(live))
    gap = live_gap(session, space.whole, live, cited)
    if cited and cited.measure.catalogue not in usable_catalogues(unit):
        cited = None
    if cited and not cited.is_current and (dataset := current_dataset(session, cited)):
        return Preview(filled(block, data_result(dataset, unit, live)), gap, cited)
    return Preview(resolve(session, space.whole, [block])[0], gap, cited)

"""The trees above one plan, with the nodes that its objects name."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable

from sqlalchemy.orm import Session

from workflows.plans.content.new_plan.dated_tables import rows_for
from workflows.plans.content.objects.tree import Content, Frame
from workflows.plans.references.trees import Trees, trees_for


def judgements_for(frame: Frame) -> list[str]:
    """Return the levels in which people say how well an object serves a node, the best first."""
    return [row["words"] for row in rows_for("judgements.csv", frame)]


def trees_of(
    session: Session, content: Content, *, sealed_at: dt.datetime | None = None, also: Iterable[tuple[str, str]] = ()
) -> Trees:
    """Return what holds in the fiscal year of a plan; for a sealed edition, what was known when it was sealed."""
    named = {(one.tree, one.node) for item in content.aligned for one in item.body.alignments}
    return trees_for(session, content.frame.unit, content.frame.fiscal_year, {*named, *also}, known_at=sealed_at)

"""Loads the reference trees of higher-level plans, with the nodes that a plan's objects align with.

A reference tree is the outline of a plan such as the national strategy. An alignment links an object, such as a
project, to a node that it serves. `sealed_at` is the time when an edition was submitted and became read-only.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.new_plan.dated_tables import read_applicable_rows
from saanphaen.workflows.plans.content.objects.kinds import Body, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.references.models import TreeNode, TreeVersion
from saanphaen.workflows.plans.references.trees import Trees, search_nodes, trees_for

_MAX_COMPARED: Final = 1_000  # nodes of one tree


def alignment_ratings_for(frame: PlanFrame) -> list[str]:
    """Return the ratings for how well an object serves a node, the best first."""
    return [row["words"] for row in read_applicable_rows("judgements.csv", frame)]


def load_reference_trees(
    session: Session,
    content: Content,
    *,
    sealed_at: dt.datetime | None = None,
    extra_nodes: Iterable[tuple[str, str]] = (),
) -> Trees:
    """Return the reference trees for a plan's fiscal year, as they were at `sealed_at` if it is given."""
    linked_nodes = {(alignment.tree, alignment.node) for item in content.aligned for alignment in item.body.alignments}
    return trees_for(
        session, content.frame.unit, content.frame.fiscal_year, {*linked_nodes, *extra_nodes}, known_at=sealed_at
    )


def suggested_nodes(
    session: Session, content: Content, item: Item[Body], versions: Iterable[TreeVersion]
) -> list[tuple[TreeVersion, TreeNode]]:
    """Return the nodes that an object seems to serve and is not linked to yet. A person has to confirm them."""
    from saanphaen.workflows.plans.references.suggestions import similar_nodes

    body = item.body
    descriptions = [body.objectives] if isinstance(body, Issue | Project) else []
    if isinstance(body, Project):
        descriptions += [body.output, body.outcome]
    descriptions += [part.body.name for part in content.parts(item.uid, Body)]
    linked = {(link.tree, link.node) for link in body.alignments}
    return [
        (version, node)
        for version in versions
        for node in similar_nodes(version, search_nodes(session, version, limit=_MAX_COMPARED), body.name, descriptions)
        if (version.code, node.code) not in linked
    ]

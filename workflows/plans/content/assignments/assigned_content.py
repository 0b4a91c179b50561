"""Limits a plan's content to what an office with assigned parts may read."""

from __future__ import annotations

from dataclasses import replace

from saanphaen.engine import Actor, NotAuthorized, UnitOfWork
from saanphaen.workflows.plans.content.live.plan_blocks import PLAN_QUERIES
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.models import Document


def assigned_content(read: UnitOfWork, document: Document, whole: Content, actor: Actor) -> Content:
    """Return the parts of a plan's content that are visible to an office, with its assigned parts at the top level.

    Raises:
        NotAuthorized: No part of the plan is assigned to the actor.
    """
    assigned = assigned_parts(read, document, positions=POLICY.positions(read.session, actor, read.now))
    if not assigned:
        raise NotAuthorized(
            f"Expected a part of {document.plan_key} at this office, but it has none.", act="read_working_copy"
        )
    share = OfficeShare.of(read.session, whole, assigned)
    visible: dict[str | None, Item[Body]] = {}
    for item in whole.items.values():
        if share.sees(whole, item.uid) and (item.uid in assigned or item.parent in visible):
            visible[item.uid] = item if item.parent in visible else replace(item, parent=None)
    return Content(whole.frame, map(_without_plan_figures, visible.values()))


def _without_plan_figures(item: Item[Body]) -> Item[Body]:
    """Empty the tables and charts of a sealed chapter that list the whole plan's projects."""
    if not isinstance(item.body, Section):
        return item
    blocks = tuple(
        replace(block, table=None, chart="") if block.live and block.live.query in PLAN_QUERIES else block
        for block in item.body.blocks
    )
    return item if blocks == item.body.blocks else replace(item, body=replace(item.body, blocks=blocks))

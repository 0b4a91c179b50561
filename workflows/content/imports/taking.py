"""Previews a list for a plan, and takes it in: in one unit of work, for those who write the plan."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from workflows.content.imports.lines import Listed
from workflows.content.imports.matching import Surroundings
from workflows.content.imports.proposal import Proposal, propose
from workflows.content.queries import working_copy
from workflows.content.rows import frame_of
from workflows.content.tree import Frame
from workflows.content.working_copy import writable, writing
from workflows.lists.findings import Place

if TYPE_CHECKING:
    from engine import UnitOfWork


def frame_for_list(read: UnitOfWork, plan_key: str) -> Frame:
    """Return what `read_list` must know of a plan; raises what `writable` raises."""
    return frame_of(read.session, writable(read, plan_key))


def preview(read: UnitOfWork, plan_key: str, listed: Listed) -> Proposal:
    """Return what a list would do; raises what `writable` raises."""
    unit = writable(read, plan_key).unit
    return propose(working_copy(read, plan_key), listed, Surroundings.of(read.session, unit))


def take(uow: UnitOfWork, plan_key: str, listed: Listed, *, without: Collection[Place] = ()) -> Proposal:
    """Take a list in but for some rows, and return what it did; raises what `writable` raises.

    Raises:
        ContentTooLarge: The plan would have too many objects.
    """
    with writing(uow, plan_key) as copy:
        before = copy.content()
        proposal = propose(before, listed, Surroundings.of(uow.session, copy.frame.unit), without=without)
        for item in proposal.items:
            if item.uid not in before.items:
                copy.add(item)
                continue
            copy.change(item.uid, item.body)
            if item.parent != before.items[item.uid].parent:
                copy.move(item.uid, item.parent)
    return proposal

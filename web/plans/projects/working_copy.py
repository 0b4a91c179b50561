"""The working copy as the pages of projects find it: all of it, or for an office its own projects."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Final

from flask import url_for
from flask_login import current_user
from sqlalchemy import ColumnElement, select

from web.core.composition import Reading, reading_at_hand
from web.core.permissions.visibility import sight
from web.plans.projects.blueprint import blueprint
from web.plans.working_copy import Workspace, place_of, workspace, written_plan
from workflows.plans.content.models import ContentAssignment
from workflows.plans.content.ownership.assigned_parts import Assigned, assigned_parts
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.working_copy import writable_share
from workflows.plans.models import Document
from workflows.plans.states import FINAL_STATES

_MOST_PLANS: Final = 5


@dataclass(frozen=True, slots=True)
class Office:
    """An office that was given parts of a plan."""

    reads: Share
    writes: Share | None  # None: it has handed all in
    open: list[Assigned]

    def fills(self, uid: str) -> bool:
        """Tell whether it may put projects into a set."""
        return self.writes is not None and uid in self.writes.within


def project_space(read: Reading, cycle: str, unit: str, *only: ColumnElement[bool]) -> tuple[Workspace, Office | None]:
    """Return the working copy of an address, and the office to whose share it is cut; raises as `workspace` does."""
    space = workspace(read, cycle, unit, *only, or_parts=True)
    if space.content is space.whole:
        return space, None
    document = space.document
    given = assigned_parts(read, document, to=current_user.actor.groups)
    at_work = {uid: one for uid, one in given.items() if one.task and document.state not in FINAL_STATES}
    reads = Share.of(read.session, space.whole, given)
    writes = reads if at_work == given else Share.of(read.session, space.whole, at_work) if at_work else None
    space = replace(space, content=reads.to_choose_from(space.whole), may_write=writes is not None)
    return space, Office(reads, writes, list(at_work.values()))


def space_around(read: Reading, cycle: str, unit: str, uid: str) -> tuple[Workspace, Office | None]:
    """Return the same for the page of one project or activity: its unit sees no other project there."""
    space, office = project_space(read, cycle, unit)
    if office is None:
        own = space.whole.around_project(uid)
        space = replace(space, content=own, whole=own)
    return space, office


def plan_for_lists(read: Reading, cycle: str, unit: str, *, holds: bool = False) -> tuple[Document, Share | None]:
    """Return the plan of an address to a writer, or to an office with its share; raises as `writable_share` does."""
    return writable_share(read, written_plan(read, cycle, unit)[0].plan_key, holds=holds, actor=current_user.actor)


@blueprint.app_template_global()
def projects_at_hand() -> list[tuple[str | None, str]]:
    """Return for an office the titles and addresses of its projects in working copies; last, untitled, sealed ones."""
    if not sight().seat:
        return []
    given = select(ContentAssignment.document_id).where(ContentAssignment.position.in_(current_user.actor.groups))
    wanted = select(Document.title, Document.plan_key).where(Document.id.in_(given))
    with reading_at_hand() as read:
        plans = read.session.execute(wanted.order_by(Document.id.desc()).limit(_MOST_PLANS)).all()
    drafts = [(title, url_for("projects.index", **place_of(key))) for title, key in plans]
    return [*drafts, (None, url_for("project_search.index"))]

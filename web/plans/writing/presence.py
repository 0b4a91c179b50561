"""Shows who else is editing a plan's draft and its open comments, and records where the user is editing.

A writer's position is an object's `uid` and a `spot` within it.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from flask import g, jsonify
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, current_or_new_reading, reading, transact
from saanphaen.web.core.inputs import Action, Button, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.plans.working_copy import Workspace, load_workspace
from saanphaen.web.plans.writing.views import blueprint
from saanphaen.workflows.plans.content.editing.comments import readable_share
from saanphaen.workflows.plans.content.editing.presence import (
    Collaboration,
    CommentPreview,
    Writer,
    load_collaboration,
    note_presence,
)
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare


class PresenceReport(Action):
    """The place at which the user is editing."""

    uid = Code()
    spot = Code()
    has_left = Button(name="left")


@dataclass(frozen=True, slots=True)
class CollaboratorActivity:
    """The other writers and the open comments that a page shows."""

    writers: list[Writer]
    comments: list[CommentPreview]
    stamp: str


@blueprint.app_template_global()
def others_at(
    space: Workspace, uids: Collection[str] | None = None, *, is_office: bool = False
) -> CollaboratorActivity:
    """Return the writers and comments at some objects.

    Without `uids`, return the writers in all content that the user may see, and all comments.
    """
    if not space.version.is_working_copy:  # Colleagues write and comment in the draft.
        return CollaboratorActivity([], [], "")
    if "others_in_content" not in g:
        with current_or_new_reading() as read:
            g.others_in_content = _read_activity(read, space, is_office=is_office)
    activity: Collaboration = g.others_in_content
    writers = [writer for writer in activity.writers if writer.uid in (space.content.items if uids is None else uids)]
    return CollaboratorActivity(
        writers, [comment for comment in activity.comments if uids is None or comment.uid in uids], activity.stamp
    )


@blueprint.post("/present")
@signed_in
@background
@describe_route(_l("Who is writing where in a plan"), expect.PLAN_STAFF)
def present(cycle: str, unit: str) -> Response:
    """Record where the user is editing, or that they have left. Respond with where others are editing."""
    report = PresenceReport()
    uid = report.uid
    spot = None if report.has_left else clean_content_text(report.spot)
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        share = office_share(read, space)
        activity = _read_activity(read, space, is_office=share is not None)
    may_report = share.has(space.whole, uid) if share else space.may_write and uid in space.whole.items
    if may_report:
        transact(lambda uow: note_presence(uow, space.document.id, uid, spot))
    marks = [
        {"uid": writer.uid, "spot": writer.spot, "words": _("%(names)s is writing here", names=writer.name)}
        for writer in activity.writers
        if writer.spot and (share is None or share.sees(space.whole, writer.uid))
    ]
    return jsonify(stamp=activity.stamp, marks=marks)


def office_share(read: Reading, space: Workspace) -> OfficeShare | None:
    """Return the share of a working copy that the user's office may read, or None for the plan's own unit."""
    return (
        None if space.content is space.whole else readable_share(read, space.document, space.whole, current_user.actor)
    )


def _read_activity(read: Reading, space: Workspace, *, is_office: bool) -> Collaboration:
    actor = current_user.actor
    return load_collaboration(
        read.session, space.document.id, actor.id, read.now, office_positions=actor.groups if is_office else None
    )

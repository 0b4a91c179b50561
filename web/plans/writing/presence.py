"""Shows who else is editing a working copy and its open comments, and records where the user is editing."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from flask import g, jsonify, request
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading, reading_at_hand, transact
from web.core.permissions.route_guards import background, signed_in
from web.plans.working_copy import Workspace, workspace
from web.plans.writing.views import blueprint
from workflows.plans.content.editing.comments import share_read
from workflows.plans.content.editing.presence import Together, Waiting, Writer, note_presence, together
from workflows.plans.content.objects.codec import clean
from workflows.plans.content.ownership.office_shares import Share


@dataclass(frozen=True, slots=True)
class Others:
    """The other writers and the open comments that a page shows."""

    writers: list[Writer]
    comments: list[Waiting]
    stamp: str


@blueprint.app_template_global()
def others_at(space: Workspace, uids: Collection[str] | None = None, *, is_office: bool = False) -> Others:
    """Return the writers and comments at some objects.

    Without `uids`, return the writers in all content that the user may see, and all comments.
    """
    if "others_in_content" not in g:
        with reading_at_hand() as read:
            g.others_in_content = _together(read, space, is_office=is_office)
    activity: Together = g.others_in_content
    writers = [writer for writer in activity.writers if writer.uid in (space.content.items if uids is None else uids)]
    return Others(
        writers, [comment for comment in activity.comments if uids is None or comment.uid in uids], activity.stamp
    )


@blueprint.post("/present")
@signed_in
@background
def present(cycle: str, unit: str) -> Response:
    """Record where the user is editing, or that they have left. Respond with where others are editing."""
    uid = request.form.get("uid", "")
    spot = None if "left" in request.form else clean(request.form.get("spot", ""))
    with reading() as read:
        space = workspace(read, cycle, unit, or_parts=True)
        share = office_share(read, space)
        activity = _together(read, space, is_office=share is not None)
    may_report = share.has(space.whole, uid) if share else space.may_write and uid in space.whole.items
    if may_report:
        transact(lambda uow: note_presence(uow, space.document.id, uid, spot))
    marks = [
        {"uid": writer.uid, "spot": writer.spot, "words": _("%(names)s is writing here", names=writer.name)}
        for writer in activity.writers
        if writer.spot and (share is None or share.has(space.whole, writer.uid))
    ]
    return jsonify(stamp=activity.stamp, marks=marks)


def office_share(read: Reading, space: Workspace) -> Share | None:
    """Return the share of a working copy that the user's office may read, or None for the plan's own unit."""
    return None if space.content is space.whole else share_read(read, space.document, space.whole, current_user.actor)


def _together(read: Reading, space: Workspace, *, is_office: bool) -> Together:
    actor = current_user.actor
    return together(read.session, space.document.id, actor.id, read.now, office=actor.groups if is_office else None)

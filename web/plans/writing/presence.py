"""The others in a working copy: pages show who writes where and the open comments, and tell where their person is."""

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
    """What a page shows of them."""

    writers: list[Writer]
    comments: list[Waiting]
    stamp: str


@blueprint.app_template_global()
def others_at(space: Workspace, uids: Collection[str] | None = None, *, is_office: bool = False) -> Others:
    """Return the writers and comments at some objects; else the writers in what the page may show, and all comments."""
    if "others_in_content" not in g:
        with reading_at_hand() as read:
            g.others_in_content = _together(read, space, is_office=is_office)
    found: Together = g.others_in_content
    writers = [one for one in found.writers if one.uid in (space.content.items if uids is None else uids)]
    return Others(writers, [one for one in found.comments if uids is None or one.uid in uids], found.stamp)


@blueprint.post("/present")
@signed_in
@background
def present(cycle: str, unit: str) -> Response:
    """Note where the person writes, or that they have left; answer where others do."""
    uid, spot = request.form.get("uid", ""), None if "left" in request.form else clean(request.form.get("spot", ""))
    with reading() as read:
        space = workspace(read, cycle, unit, or_parts=True)
        share = office_share(read, space)
        found = _together(read, space, is_office=share is not None)
    if share.has(space.whole, uid) if share else space.may_write and uid in space.whole.items:
        transact(lambda uow: note_presence(uow, space.document.id, uid, spot))
    marks = [
        {"uid": one.uid, "spot": one.spot, "words": _("%(names)s is writing here", names=one.name)}
        for one in found.writers
        if one.spot and (share is None or share.has(space.whole, one.uid))
    ]
    return jsonify(stamp=found.stamp, marks=marks)


def office_share(read: Reading, space: Workspace) -> Share | None:
    """Return what the person's office reads of a working copy; None for the plan's unit."""
    return None if space.content is space.whole else share_read(read, space.document, space.whole, current_user.actor)


def _together(read: Reading, space: Workspace, *, is_office: bool) -> Together:
    actor = current_user.actor
    return together(read.session, space.document.id, actor.id, read.now, office=actor.groups if is_office else None)

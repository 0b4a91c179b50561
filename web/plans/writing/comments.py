"""Views that list, add and resolve ("settle") comments on a plan's draft or on one of its objects.

A comment's owner is the writer who must deal with it, and its anchor is the table, figure or cell that it refers to.
`share` is the part of the plan that an assigned office may read, and is None for the plan's own unit.
"""

from __future__ import annotations

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from web.core.composition import Reading, directory, reading, transact
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.typed_text import clean_text
from web.plans.editions.block_labels import place_name
from web.plans.editions.outline import Outline
from web.plans.working_copy import load_workspace
from web.plans.writing.presence import office_share
from web.plans.writing.views import blueprint, id_from_request
from workflows.core.thai import shortened
from workflows.plans.content.editing import comments as content_comments
from workflows.plans.content.editing.anchors import cell_anchor, figures_in, find_anchor
from workflows.plans.content.models import ContentComment
from workflows.plans.content.objects.kinds import Body, Section
from workflows.plans.states import FINAL_STATES


@blueprint.get("/comments")
@signed_in
@describe_route(_l("Comments on the content"), expect.PLAN_STAFF)
def comments(cycle: str, unit: str) -> str:
    """List the comments, open ones first. With `about`, list one object's and show the form for a new one."""
    actor = current_user.actor
    about = request.args.get("about", "")
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        whole = space.whole
        share = office_share(read, space)
        visible_objects = {
            uid: content_object for uid, content_object in whole.items.items() if share is None or share.has(whole, uid)
        }
        query = select(ContentComment).filter_by(document_id=space.document.id)
        query = query.where(content_comments.comment_visibility(actor.groups if share else None))
        if item := visible_objects.get(about):
            commented_objects = [item] if isinstance(item.body, Section) else whole.subtree(about)
            query = query.where(ContentComment.uid.in_([content_object.uid for content_object in commented_objects]))
        page = offset_page("page", read.session.scalar(select(func.count()).select_from(query.subquery())) or 0)
        order = (content_comments.IS_OPEN.desc(), ContentComment.id.desc())
        rows = read.session.scalars(query.order_by(*order).offset(page.offset).limit(PAGE_SIZE)).all()
        is_open = space.document.state not in FINAL_STATES
        owners = (
            content_comments.owners_for(read, space.document, whole, about, office_actor=actor if share else None)
            if item
            else []
        )
        people = {person_id for row in rows for person_id in (row.owner, row.asked_by, row.settled_by) if person_id}
        return render_template(
            "writing/comments.html",
            space=space,
            item=item,
            outline=Outline(space.content, ""),
            visible_objects=visible_objects,
            rows=rows,
            pagination=page,
            is_open=is_open,
            owners=owners,
            titles=directory().group_titles(read.session, {owner.position for owner in owners}),
            names=directory().names_of(read.session, people),
            is_office=share is not None,
            max_comment_length=content_comments.MAX_COMMENT_LENGTH,
            resolvable_ids={
                row.id for row in rows if content_comments.may_settle(row, space.document, actor.id, actor.groups)
            },
            quote=shortened(clean_text(request.args.get("quote", "")), content_comments.MAX_QUOTE_LENGTH),
            anchor_labels={
                row.id: _anchor_label(visible_objects[row.uid].body, row.anchor)
                for row in rows
                if row.uid in visible_objects
            },
            anchors=_anchor_choices(item.body) if item else {},
        )


@blueprint.post("/comments")
@signed_in
@describe_route(_l("Write a comment"), expect.PLAN_STAFF.not_found)
def comment(cycle: str, unit: str) -> Response:
    """Add a comment to an object and assign it to one of the object's writers."""
    text, quote, uid = (clean_text(request.form.get(name, "")) for name in ("text", "quote", "uid"))
    position, _gap, owner = request.form.get("owner", "").partition(" ")

    def write(uow: Reading) -> None:
        space = load_workspace(uow, cycle, unit, allow_assigned_parts=True)
        anchor = request.form.get("anchor", "")
        if uid in space.content.items and (request.form.get("row") or request.form.get("column")):
            body = space.content.items[uid].body
            anchor = cell_anchor(body, anchor.partition("/")[0], id_from_request("row"), id_from_request("column"))
        content_comments.add_comment(
            uow, space.key, uid, text, owner=owner, position=position, quote=quote, anchor=anchor
        )

    transact(write)
    flash(_("The comment is saved, and its owner is notified."), "done")
    return redirect(url_for(".comments", cycle=cycle, unit=unit, about=uid), code=303)


@blueprint.post("/comments/settle")
@signed_in
@describe_route(_l("Resolve this comment"), expect.PLAN_STAFF.not_found)
def settle(cycle: str, unit: str) -> Response:
    """Resolve a comment, optionally with a reply."""
    comment_id = id_from_request("comment")
    answer = clean_text(request.form.get("answer", ""))
    transact(
        lambda uow: content_comments.settle_comment(
            uow, load_workspace(uow, cycle, unit, allow_assigned_parts=True).key, comment_id, answer
        )
    )
    flash(_("The comment is resolved."), "done")
    return redirect(url_for(".comments", cycle=cycle, unit=unit, about=request.form.get("about") or None), code=303)


def _anchor_label(body: Body, anchor: str) -> str:
    target = find_anchor(body, anchor)
    return place_name(*target) if target else ""


def _anchor_choices(body: Body) -> dict[str, str]:
    """Return the places that a comment can refer to: tables, figures and the cell selected in the editor."""
    names = {anchor: _anchor_label(body, anchor) for anchor in (*figures_in(body), request.args.get("anchor", ""))}
    return {anchor: name for anchor, name in names.items() if name}

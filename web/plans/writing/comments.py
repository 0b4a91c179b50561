"""Views that list, add and resolve ("settle") comments on a plan's draft or on one of its objects.

A comment's owner is the writer who must deal with it, and its anchor is the table, figure or cell that it refers to.
`share` is the part of the plan that an assigned office may read, and is None for the plan's own unit.
"""

from __future__ import annotations

from flask import make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.editions.block_labels import place_name
from saanphaen.web.plans.editions.outline import Outline
from saanphaen.web.plans.working_copy import Workspace, load_workspace
from saanphaen.web.plans.writing.comment_forms import CommentForm, CommentTarget, ResolutionForm
from saanphaen.web.plans.writing.presence import office_share
from saanphaen.web.plans.writing.views import blueprint
from saanphaen.workflows.plans.content.editing import comments as content_comments
from saanphaen.workflows.plans.content.editing.anchors import figures_in, find_anchor
from saanphaen.workflows.plans.content.models import ContentComment
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.states import FINAL_STATES


@blueprint.get("/comments")
@signed_in
@describe_route(_l("Comments on the content"), expect.PLAN_STAFF)
def comments(cycle: str, unit: str) -> str:
    """List the comments, open ones first. With `about`, list one object's and show the form for a new one."""
    return _page(cycle, unit, CommentTarget().about)


def _page(
    cycle: str, unit: str, about: str, form: CommentForm | None = None, resolution: ResolutionForm | None = None
) -> str:
    actor = current_user.actor
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        whole = space.whole
        share = office_share(read, space)
        visible_objects = {
            uid: content_object
            for uid, content_object in whole.items.items()
            if share is None or share.sees(whole, uid)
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
        if item and form is None:
            form = _comment_form(read, space, about, is_office=share is not None)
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
            form=form,
            names=directory().names_of(read.session, people),
            is_office=share is not None,
            refused_resolution=resolution,
            resolution_form=ResolutionForm,
            resolvable_ids={
                row.id for row in rows if content_comments.may_settle(row, space.document, actor.id, actor.groups)
            },
            anchor_labels={
                row.id: _anchor_label(visible_objects[row.uid].body, row.anchor)
                for row in rows
                if row.uid in visible_objects
            },
        )


@blueprint.post("/comments")
@signed_in
@describe_route(_l("Write a comment"), expect.PLAN_STAFF.not_found)
def comment(cycle: str, unit: str) -> Response:
    """Add a comment to an object and assign it to one of the object's writers."""
    uid = CommentTarget().uid
    with reading() as read:
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        share = office_share(read, space)
        if uid not in space.whole.items or (share and not share.sees(space.whole, uid)):
            raise PlanNotFound(f"Expected an object {uid!r} in {space.key}, but there is none.", uid=uid)
        form = _comment_form(read, space, uid, is_office=share is not None)
    if not (saved := form.submit(lambda uow: form.save(uow, space.key, space.whole.items[uid]))):
        return make_response(_page(cycle, unit, uid, form), form.status)
    is_own = saved.result == current_user.actor.id  # Nobody is notified of their own comment.
    confirm_outcome(
        saved.result, _("The comment is saved.") if is_own else _("The comment is saved, and its owner is notified.")
    )
    return redirect(url_for(".comments", cycle=cycle, unit=unit, about=uid), code=303)


@blueprint.post("/comments/settle")
@signed_in
@describe_route(_l("Resolve this comment"), expect.PLAN_STAFF.not_found)
def settle(cycle: str, unit: str) -> Response:
    """Resolve a comment, optionally with a reply."""
    with reading() as read:
        key = load_workspace(read, cycle, unit, allow_assigned_parts=True).key
    target = CommentTarget()
    form = ResolutionForm(instance=target.comment)
    if not (saved := form.submit(lambda uow: content_comments.settle_comment(uow, key, target.comment, form.answer))):
        return make_response(_page(cycle, unit, target.about, resolution=form), form.status)
    confirm_outcome(saved.result, _("The comment is resolved."))
    return redirect(url_for(".comments", cycle=cycle, unit=unit, about=target.about or None), code=303)


def _comment_form(read: Reading, space: Workspace, uid: str, *, is_office: bool) -> CommentForm:
    office_actor = current_user.actor if is_office else None
    owners = content_comments.owners_for(read, space.document, space.whole, uid, office_actor=office_actor)
    titles = directory().group_titles(read.session, {owner.position for owner in owners})
    choices = {f"{owner.position} {owner.person}": f"{owner.name} · {titles[owner.position]}" for owner in owners}
    return CommentForm(_anchor_choices(space.whole.items[uid].body), choices)


def _anchor_label(body: Body, anchor: str) -> str:
    target = find_anchor(body, anchor)
    return place_name(*target) if target else ""


def _anchor_choices(body: Body) -> dict[str, str]:
    """Return the places that a comment can refer to: tables, figures and the cell selected in the editor."""
    names = {anchor: _anchor_label(body, anchor) for anchor in (*figures_in(body), CommentTarget().anchor)}
    return {anchor: name for anchor, name in names.items() if name}

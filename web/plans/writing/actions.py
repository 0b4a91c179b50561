"""Views that start a plan's content, and that add, move, remove, review and assign its parts.

A part, or object, is a chapter, an indicator or the like. The form field `page` holds the UID of the part to return to.
"""

from __future__ import annotations

from http import HTTPStatus
from typing import TYPE_CHECKING

from flask import flash, make_response, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Action, Code, Many
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.working_copy import ensure_writer, resolve_plan_access
from saanphaen.web.plans.writing.inputs import ReturnTarget
from saanphaen.web.plans.writing.name_forms import NewObjectForm
from saanphaen.web.plans.writing.offices import submit_assignment_form
from saanphaen.web.plans.writing.removing import flash_removal_conflict, remove_if_unchanged
from saanphaen.web.plans.writing.views import blueprint, part_page, visible_plan_key
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.editing import form_fields
from saanphaen.workflows.plans.content.new_plan.copying import carry_over
from saanphaen.workflows.plans.content.new_plan.default_chapters import begin_with_chapters
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class StartAction(Action):
    """The source from which a plan starts."""

    source = Code(name="from")


class PartAction(Action):
    """The part that a button acts on, with its new place."""

    uid = Code()
    parent = Code()
    before = Code()


class ReviewAction(Action):
    """The parts to mark as reviewed."""

    uids = Many(str, name="uid")


@blueprint.post("/begin")
@signed_in
@describe_route(_l("Start a plan with chapters, or with last year's"), expect.DRAFT_EDITORS)
def begin(cycle: str, unit: str) -> Response:
    """Start a plan from last year's content or from the template's chapters."""
    key = visible_plan_key(cycle, unit)
    create_content = carry_over if StartAction().source == "last_year" else begin_with_chapters
    count = transact(lambda uow: create_content(uow, key))
    flash(ngettext("The plan has %(num)d part to review.", "The plan has %(num)d parts to review.", count), "done")
    return _redirect_to_part(cycle, unit, None)


@blueprint.post("/add")
@signed_in
@describe_route(_l("Add a part to a plan"), expect.DRAFT_EDITORS)
def add(cycle: str, unit: str) -> Response:
    """Add an object with a name."""
    with reading() as read:
        key = resolve_plan_access(read, cycle, unit)[0].plan_key
        ensure_writer(read, key)
    form = NewObjectForm()
    kind = next((editable_kind for editable_kind in form_fields.FIELDS_BY_KIND if editable_kind == form.kind), None)
    parent = form.parent or None

    def add_part(uow: UnitOfWork) -> str:
        name = form_fields.normalize_input("name", form.name)
        uid = new_uid()
        commands.add_named(uow, key, uid, kind, name, parent=parent)
        return uid

    saved = form.submit(add_part)
    if saved is None:
        return make_response(form.render("writing/add.html", back=url_for(".index", cycle=cycle, unit=unit)))
    return (
        _redirect_to_part(cycle, unit, parent, anchor=f"name-{kind}")
        if kind is Kind.GUIDELINE
        else _redirect_to_part(cycle, unit, saved.result)
    )


@blueprint.post("/arrange")
@signed_in
@describe_route(_l("Move a part of a plan"), expect.DRAFT_EDITORS.not_found)
def arrange(cycle: str, unit: str) -> Response:
    """Move an object before another, or to the end of a parent's children."""
    key = visible_plan_key(cycle, unit)
    action = PartAction()
    uid = action.uid
    parent = action.parent or None
    before = action.before or None
    transact(lambda uow: commands.move(uow, key, uid, parent=parent, before=before))
    return _redirect_to_part(cycle, unit, ReturnTarget().part_uid, anchor=f"part-{uid}")


@blueprint.post("/remove")
@signed_in
@describe_route(_l("Remove a part of a plan"), expect.DRAFT_EDITORS.not_found)
def remove(cycle: str, unit: str) -> Response:
    """Remove an object with its descendants, unless they have changed since the user saw them."""
    key = visible_plan_key(cycle, unit)
    uid = PartAction().uid
    try:
        transact(lambda uow: remove_if_unchanged(uow, key, uid))
    except commands.StaleRevision as stale:
        flash_removal_conflict()
        return _redirect_to_part(cycle, unit, stale.theirs.uid if stale.theirs else uid)
    flash(_("It is removed from the plan. You can restore it under “Changes”."), "done")
    return _redirect_to_part(cycle, unit, ReturnTarget().part_uid)


@blueprint.post("/seen")
@signed_in
@describe_route(_l("Mark a part of a plan as reviewed"), expect.DRAFT_EDITORS)
def seen(cycle: str, unit: str) -> Response:
    """Mark objects as reviewed without changes, and redirect to the next one."""
    key = visible_plan_key(cycle, unit)

    transact(lambda uow: commands.mark_all_seen(uow, key, ReviewAction().uids))
    return _redirect_to_part(cycle, unit, ReturnTarget().part_uid)


@blueprint.post("/assign")
@signed_in
@describe_route(_l("Give a part of a plan to an office"), expect.DRAFT_EDITORS)
def assign(cycle: str, unit: str) -> Response:
    """Assign a part to an office."""
    uid = PartAction().uid
    if (form := submit_assignment_form(cycle, unit, uid)) is not None:
        return part_page(cycle, unit, uid, assignment=form, status=HTTPStatus(form.status))
    return _redirect_to_part(cycle, unit, uid)


def _redirect_to_part(cycle: str, unit: str, uid: str | None, *, anchor: str | None = None) -> Response:
    """Redirect to a part's page or, without a UID, to the list from which the form was sent."""
    if uid:
        return redirect(url_for(".part", cycle=cycle, unit=unit, uid=uid, _anchor=anchor), code=303)
    list_name = ReturnTarget().list_name or None
    page = ReturnTarget().list_page or None
    return redirect(url_for(".index", cycle=cycle, unit=unit, list=list_name, page=page, _anchor=anchor), code=303)

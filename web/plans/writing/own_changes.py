"""Views that list a user's own changes to a plan's draft and undo them.

A step is one change, identified by its `first` and `last` entries in the change log. An obstacle is a later change that
conflicts with the undo. `share` is the part of the plan that an assigned office may read, and is None for the plan's
own unit.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final
from urllib.parse import parse_qsl, urlencode

from flask import flash, make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.inputs import Code, Parameter, QueryOrAction
from saanphaen.web.core.pagination import CursorPage, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.bulk_changes import bulk_change_title
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.plans.editions.block_labels import titled_differences
from saanphaen.web.plans.editions.object_descriptions import describe_as_lines, name_of
from saanphaen.web.plans.working_copy import content_edit_url, load_workspace, resolve_plan_access
from saanphaen.web.plans.writing.inputs import record_id
from saanphaen.web.plans.writing.presence import office_share
from saanphaen.web.plans.writing.views import blueprint, visible_plan_key
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.plans.content.history import undo as content_undo
from saanphaen.workflows.plans.content.history.budgets import budget_of
from saanphaen.workflows.plans.content.history.change_units import body_from_change_units
from saanphaen.workflows.plans.content.history.own_changes import TouchedObject, own_steps
from saanphaen.workflows.plans.content.objects.codec import from_plain as read_value
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body
from saanphaen.workflows.plans.content.objects.rows import item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share

_MAX_DIFF_LENGTH: Final = 3_000


class ChangeSelection(QueryOrAction):
    """The object whose changes are listed, and the change to undo."""

    about = Code()
    first = Parameter(record_id, default=0)
    last = Parameter(record_id, default=0)
    answer = Code()
    grid = Parameter(str)


@dataclass(frozen=True, slots=True)
class ChangeDescription:
    """The description of a change to one object: the action, the object, and its old and new text."""

    action: str
    name: str
    address: str = ""
    old: str = ""
    new: str = ""


@blueprint.get("/changes")
@signed_in
@describe_route(_l("Your own changes to the content of a plan"), expect.DRAFT_EDITORS)
def changes(cycle: str, unit: str) -> str:
    """List the user's own changes, newest first. `about` limits them to one object and its parts."""
    actor = current_user.actor
    with reading() as read:
        get_writable_plan_and_share(read, resolve_plan_access(read, cycle, unit)[0].plan_key, actor=actor)
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        whole = space.whole
        share = office_share(read, space)
        visible_content = share.visible_content(whole) if share else whole
        item = visible_content.items.get(ChangeSelection().about)
        about = [part.uid for part in visible_content.subtree(item.uid)] if item else None
        steps, earlier = own_steps(
            read.session, space.document, actor, object_uids=about, before=int_cursor("before") or None
        )
        described_steps = [
            (step, [_describe_change(whole, visible_content, touched) for touched in step.touched[:5]])
            for step in steps
        ]
        return render_template(
            "writing/changes.html",
            space=space,
            item=item,
            steps=described_steps,
            step_title=bulk_change_title,
            pagination=CursorPage("before", earlier),
        )


@blueprint.post("/changes")
@signed_in
@describe_route(_l("Undo my changes"), expect.DRAFT_EDITORS)
def undo(cycle: str, unit: str) -> Response:
    """Undo a change. If anybody has made later changes on top of it, ask for confirmation first."""
    key = visible_plan_key(cycle, unit)
    selection = ChangeSelection()
    first = selection.first
    last = selection.last
    result = transact(lambda uow: content_undo.undo(uow, key, first, last, answer=selection.answer))
    return_url = url_for(".changes", cycle=cycle, unit=unit, about=selection.about or None)
    if isinstance(result, content_undo.UndoQuestion):
        with reading() as read:
            return make_response(
                _render_undo_question(
                    read, cycle, unit, result, first=first, last=last, about=selection.about, back=return_url
                ),
                HTTPStatus.CONFLICT,
            )
    if result and selection.grid is not None:  # the query string of the project grid
        return_url = f"{url_for('projects.index', cycle=cycle, unit=unit)}?{urlencode(parse_qsl(selection.grid))}"
    if isinstance(result, content_undo.PartlyUndone):
        # "due" is the warning style.
        flash(_partial_undo_message(result), "due")
    elif result and selection.grid is not None:
        flash(_("The change is undone."), "done")
    elif result:
        flash(_("The change is undone. The undo appears first in this list, and can be undone in turn."), "done")
    else:
        flash(_("Nothing of this change is left to undo."), "due")
    return redirect(return_url, code=303)


def _partial_undo_message(result: content_undo.PartlyUndone) -> str:
    remaining = list({obstacle.uid: obstacle.item for obstacle in result.conflicts}.values())
    names = [
        f"“{shortened(name_of(content_object), 60)}”" if content_object else _("a part that is no longer here")
        for content_object in remaining[:3]
    ]
    if more := len(remaining) - len(names):
        names.append(_("and %(count)s more", count=more))
    return str(
        _(
            "The change is only partly undone. Not undone (%(count)s): %(names)s",
            count=len(remaining),
            names=" ".join(names),
        )
    )


def _render_undo_question(
    read: Reading, cycle: str, unit: str, question: content_undo.UndoQuestion, **form: object
) -> str:
    space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
    share = office_share(read, space)
    visible_content = share.visible_content(space.whole) if share else space.whole
    names = directory().names_of(
        read.session, {person for obstacle in question.conflicts for person in obstacle.editors}
    )
    rows = [(obstacle, *_current_and_undone_text(visible_content, obstacle)) for obstacle in question.conflicts[:50]]
    # The user either keeps the later changes or overwrites them.
    answers = {
        "sparing": question.answer(content_undo.KEEP_LATER),
        "over": question.answer(content_undo.OVERWRITE_LATER),
    }
    return render_template(
        "writing/undo.html", space=space, question=question, lines=rows, names=names, answers=answers, **form
    )


def _current_and_undone_text(content: Content, obstacle: content_undo.UndoConflict) -> Sequence[str]:
    if obstacle.budgets:
        return [_describe_budget(content, side) for side in obstacle.budgets]
    return (
        _differing_text(content, obstacle.item.body.kind, obstacle.present, obstacle.undone)
        if obstacle.item and obstacle.present
        else ("", "")
    )


def _describe_budget(content: Content, bodies: Sequence[Body]) -> str:
    """Describe the yearly amounts of a project and its activities, with their total."""
    lines: list[str] = []
    total = 0
    for body in bodies:
        budget = body_from_change_units(body.kind, budget_of(to_plain(body)))
        if isinstance(budget, Activity):
            total += sum(amount.satang for amount in budget.money)
            if body.name != bodies[0].name:
                lines.append(body.name)
        lines += describe_as_lines(content, budget)
    title = _("Total (baht)")
    return "\n".join([*lines, f"{title}: {format_baht(total)}"])


def _describe_change(whole: Content, visible_content: Content, touched: TouchedObject) -> ChangeDescription:
    item = visible_content.items.get(touched.uid)
    url = content_edit_url(whole, touched.uid) if item else ""
    subject = item or (item_from_entry(touched.snapshot) if touched.snapshot else None)
    if subject is None:
        return ChangeDescription(touched.action, _("a part that is no longer here"))
    name = f"{KINDS[subject.body.kind]}: {name_of(subject)}" if subject.body.name.strip() else name_of(subject)
    return ChangeDescription(
        touched.action, name, url, *_differing_text(visible_content, subject.body.kind, touched.old, touched.new)
    )


def _differing_text(content: Content, kind: Kind, old: Mapping[str, Any], new: Mapping[str, Any]) -> tuple[str, str]:
    """Return the texts of two versions of an object's fields, without the lines and cells that they share."""
    tables = [
        key for key in old if key.startswith("blocks/") and all("table" in (side.get(key) or ()) for side in (old, new))
    ]
    old_tables = [read_value(Block, old[key]) for key in tables]
    new_tables = [read_value(Block, new[key]) for key in tables]
    cells = list(titled_differences(old_tables, new_tables))
    if cells:
        old = {key: old[key] for key in old if key not in tables}
        new = {key: new[key] for key in new if key not in tables}
    old_lines = describe_as_lines(content, body_from_change_units(kind, old)) if old else []
    new_lines = describe_as_lines(content, body_from_change_units(kind, new)) if new else []
    shared_lines = set(old_lines) & set(new_lines)
    removed = [line for line in old_lines if line not in shared_lines]
    added = [line for line in new_lines if line not in shared_lines]
    removed += [f"{title}: {cell.old}" for title, cell in cells if cell.old]
    added += [f"{title}: {cell.new}" for title, cell in cells if cell.new]
    return "\n".join(removed)[:_MAX_DIFF_LENGTH], "\n".join(added)[:_MAX_DIFF_LENGTH]

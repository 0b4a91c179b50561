"""Views that list a user's own changes to a working copy and undo them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final
from urllib.parse import parse_qsl, urlencode

from flask import flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from web.core.composition import Reading, directory, reading, transact
from web.core.pagination import CursorPage, int_cursor
from web.core.permissions.route_guards import signed_in
from web.core.text.bulk_changes import step_title
from web.core.text.plan_content import KINDS
from web.plans.editions.block_labels import titled_differences
from web.plans.editions.object_descriptions import name_of, said_by
from web.plans.working_copy import content_address, workspace, written_plan
from web.plans.writing.presence import office_share
from web.plans.writing.views import blueprint, id_asked, plan_of
from workflows.core.money import format_baht
from workflows.core.richtext.blocks import Block
from workflows.core.thai import shortened
from workflows.plans.content.history import undo as undoing
from workflows.plans.content.history.budgets import budget_of
from workflows.plans.content.history.change_units import body_of
from workflows.plans.content.history.own_changes import Touched, own_steps
from workflows.plans.content.objects.codec import plain
from workflows.plans.content.objects.codec import read as read_value
from workflows.plans.content.objects.kinds import Activity, Body
from workflows.plans.content.objects.rows import item_in
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.storage.working_copy import writable_share

_LONGEST_SHOWN: Final = 3_000


@dataclass(frozen=True, slots=True)
class Told:
    """The description of a change to one object: the action, the object, and its old and new text."""

    act: str
    name: str
    address: str = ""
    old: str = ""
    new: str = ""


@blueprint.get("/changes")
@signed_in
def changes(cycle: str, unit: str) -> str:
    """List the user's own changes, newest first. `about` limits them to one object and its parts."""
    actor = current_user.actor
    with reading() as read:
        writable_share(read, written_plan(read, cycle, unit)[0].plan_key, actor=actor)
        space = workspace(read, cycle, unit, or_parts=True)
        whole = space.whole
        share = office_share(read, space)
        visible_content = share.to_choose_from(whole) if share else whole
        item = visible_content.items.get(request.args.get("about", ""))
        about = [part.uid for part in visible_content.within(item.uid)] if item else None
        steps, earlier = own_steps(
            read.session, space.document, actor, about=about, before=int_cursor("before") or None
        )
        described_steps = [
            (step, [_told(whole, visible_content, touched) for touched in step.touched[:5]]) for step in steps
        ]
        return render_template(
            "writing/changes.html",
            space=space,
            item=item,
            steps=described_steps,
            step_title=step_title,
            pagination=CursorPage("before", earlier),
        )


@blueprint.post("/changes")
@signed_in
def undo(cycle: str, unit: str) -> Response:
    """Undo a change. If anybody has made later changes on top of it, ask for confirmation first."""
    key = plan_of(cycle, unit)
    first = id_asked("first")
    last = id_asked("last")
    result = transact(lambda uow: undoing.undo(uow, key, first, last, answer=request.form.get("answer", "")))
    return_url = url_for(".changes", cycle=cycle, unit=unit, about=request.form.get("about") or None)
    if isinstance(result, undoing.Question):
        with reading() as read:
            return make_response(
                _asked(read, cycle, unit, result, first=first, last=last, back=return_url), HTTPStatus.CONFLICT
            )
    if result and "grid" in request.form:  # the query string of the project grid
        return_url = f"{url_for('projects.index', cycle=cycle, unit=unit)}?{urlencode(parse_qsl(request.form['grid']))}"
    if isinstance(result, undoing.PartlyUndone):
        flash(_partly_undone(result), "due")
    elif result and "grid" in request.form:
        flash(_("The change is undone."), "done")
    elif result:
        flash(_("The change is undone. The undo appears first in this list, and can be undone in turn."), "done")
    else:
        flash(_("Nothing of this change is left to undo."), "due")
    return redirect(return_url, code=303)


def _partly_undone(result: undoing.PartlyUndone) -> str:
    remaining = list({obstacle.uid: obstacle.item for obstacle in result.kept}.values())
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


def _asked(read: Reading, cycle: str, unit: str, question: undoing.Question, **form: object) -> str:
    space = workspace(read, cycle, unit, or_parts=True)
    share = office_share(read, space)
    visible_content = share.to_choose_from(space.whole) if share else space.whole
    names = directory().names_of(read.session, {person for obstacle in question.obstacles for person in obstacle.by})
    rows = [(obstacle, *_versions(visible_content, obstacle)) for obstacle in question.obstacles[:50]]
    answers = {"sparing": question.answer(undoing.SPARING), "over": question.answer(undoing.OVER)}
    return render_template(
        "writing/undo.html", space=space, question=question, lines=rows, names=names, ways=answers, **form
    )


def _versions(content: Content, obstacle: undoing.Obstacle) -> Sequence[str]:
    if obstacle.budgets:
        return [_budget(content, side) for side in obstacle.budgets]
    return (
        _both(content, obstacle.item.body.kind, obstacle.present, obstacle.undone)
        if obstacle.item and obstacle.present
        else ("", "")
    )


def _budget(content: Content, bodies: Sequence[Body]) -> str:
    """Describe the yearly amounts of a project and its activities, with their total."""
    lines: list[str] = []
    total = 0
    for body in bodies:
        budget = body_of(body.kind, budget_of(plain(body)))
        if isinstance(budget, Activity):
            total += sum(amount.satang for amount in budget.money)
            if body.name != bodies[0].name:
                lines.append(body.name)
        lines += said_by(content, budget)
    title = _("Total (baht)")
    return "\n".join([*lines, f"{title}: {format_baht(total)}"])


def _told(whole: Content, visible_content: Content, touched: Touched) -> Told:
    item = visible_content.items.get(touched.uid)
    url = content_address(whole, touched.uid) if item else ""
    subject = item or (item_in(touched.whole) if touched.whole else None)
    if subject is None:
        return Told(touched.act, _("a part that is no longer here"))
    name = f"{KINDS[subject.body.kind]}: {name_of(subject)}" if subject.body.name.strip() else name_of(subject)
    return Told(touched.act, name, url, *_both(visible_content, subject.body.kind, touched.old, touched.new))


def _both(content: Content, kind: Kind, old: Mapping[str, Any], new: Mapping[str, Any]) -> tuple[str, str]:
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
    old_lines = said_by(content, body_of(kind, old)) if old else []
    new_lines = said_by(content, body_of(kind, new)) if new else []
    shared_lines = set(old_lines) & set(new_lines)
    removed = [line for line in old_lines if line not in shared_lines]
    added = [line for line in new_lines if line not in shared_lines]
    removed += [f"{title}: {cell.old}" for title, cell in cells if cell.old]
    added += [f"{title}: {cell.new}" for title, cell in cells if cell.new]
    return "\n".join(removed)[:_LONGEST_SHOWN], "\n".join(added)[:_LONGEST_SHOWN]

"""Views that list the changes to a plan's draft and undo them.

A step is one change, identified by its `first` and `last` entries in the change log. An obstacle is a later change that
conflicts with the undo. `share` is the part of the plan that an assigned office may read, and is None for the plan's
own unit.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from http import HTTPStatus
from operator import itemgetter
from typing import Final
from urllib.parse import parse_qsl, urlencode

from flask import flash, make_response, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.inputs import Code, Parameter, QueryOrAction
from saanphaen.web.core.pagination import CursorPage, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.plans.editions.object_descriptions import describe_as_lines, name_of
from saanphaen.web.plans.working_copy import load_workspace, resolve_plan_access
from saanphaen.web.plans.writing.edit_rows import describe_steps, differing_text
from saanphaen.web.plans.writing.inputs import record_id
from saanphaen.web.plans.writing.presence import office_share
from saanphaen.web.plans.writing.views import blueprint, visible_plan_key
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.plans.content.history import undo as content_undo
from saanphaen.workflows.plans.content.history.budgets import budget_of
from saanphaen.workflows.plans.content.history.change_units import body_from_change_units
from saanphaen.workflows.plans.content.history.edit_steps import latest_steps, oversees_changes, removed_objects
from saanphaen.workflows.plans.content.history.log_search import (
    ChangeFilter,
    authors_of,
    with_present_and_removed_parts,
)
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share
from saanphaen.workflows.plans.editions.lifecycle import plan_behind
from saanphaen.workflows.plans.errors import PlanClosed
from saanphaen.workflows.plans.models import Document

_MAX_DIFF_LENGTH: Final = 3_000


class ChangeSelection(QueryOrAction):
    """The object and the person whose changes are listed, and the change to undo."""

    about = Code()
    person = Code()
    first = Parameter(record_id, default=0)
    last = Parameter(record_id, default=0)
    answer = Code()
    grid = Parameter(str)


@blueprint.get("/changes")
@signed_in
@describe_route(_l("The changes to the content of a plan"), expect.DRAFT_HISTORY_READERS)
def changes(cycle: str, unit: str) -> str:
    """List the changes, newest first. `about` limits them to one object and its parts, and `person` to one author."""
    actor = current_user.actor
    selection = ChangeSelection()
    with reading() as read:
        key = resolve_plan_access(read, cycle, unit)[0].plan_key
        may_undo = False
        with suppress(PlanClosed):
            get_writable_plan_and_share(read, key, actor=actor)
            may_undo = True
        space = load_workspace(read, cycle, unit, allow_assigned_parts=True)
        document = space.document
        share = office_share(read, space)
        visible = share.visible_content(space.whole) if share else space.whole
        sees_all = oversees_changes(read, document, actor)
        item = visible.items.get(selection.about)
        people = _author_choices(read, document) if sees_all else {}
        only = ChangeFilter(
            object_uids=with_present_and_removed_parts(read.session, document.id, visible, item.uid) if item else None,
            person=selection.person if selection.person in people else "",
            own_of=None if sees_all else actor,
        )
        steps, earlier = latest_steps(read.session, document, only, before=int_cursor("before") or None)
        removed = removed_objects(read.session, document, steps, space.whole) if sees_all else {}
        return render_template(
            "writing/changes.html",
            space=space,
            plan=plan_behind(read.session, document),
            item=item,
            about=item.uid if item else "",
            person=only.person,
            subjects=_subject_choices(visible, item),
            people=people.items(),
            sees_all=sees_all,
            may_undo=may_undo,
            rows=list(describe_steps(read, steps, space.whole, visible, removed)),
            pagination=CursorPage("before", earlier),
        )


def _author_choices(read: Reading, document: Document) -> dict[str, str]:
    names = directory().names_of(read.session, set(authors_of(read.session, document.id)) - {SYSTEM.id})
    return dict(sorted(names.items(), key=itemgetter(1)))


def _subject_choices(content: Content, chosen: Item[Body] | None) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return the chapters, issues and projects by kind, and the chosen object if it is of another kind."""
    groups: dict[Kind, list[tuple[str, str]]] = {Kind.SECTION: [], Kind.ISSUE: [], Kind.PROJECT: []}
    offered_kinds = set(groups)
    for item in content.items.values():
        if item.body.kind in offered_kinds or item is chosen:
            groups.setdefault(item.body.kind, []).append((item.uid, name_of(item)))
    return [(str(KINDS[kind]), options) for kind, options in groups.items() if options]


@blueprint.post("/changes")
@signed_in
@describe_route(_l("Undo a change to the content of a plan"), expect.DRAFT_EDITORS)
def undo(cycle: str, unit: str) -> Response:
    """Undo a change. If anybody has made later changes on top of it, ask for confirmation first."""
    key = visible_plan_key(cycle, unit)
    selection = ChangeSelection()
    first = selection.first
    last = selection.last
    result = transact(lambda uow: content_undo.undo(uow, key, first, last, answer=selection.answer))
    return_url = url_for(
        ".changes", cycle=cycle, unit=unit, about=selection.about or None, person=selection.person or None
    )
    if isinstance(result, content_undo.UndoQuestion):
        with reading() as read:
            return make_response(
                _render_undo_question(
                    read,
                    cycle,
                    unit,
                    result,
                    first=first,
                    last=last,
                    about=selection.about,
                    person=selection.person,
                    back=return_url,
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
    if not (obstacle.item and obstacle.present):
        return "", ""
    texts = differing_text(content, obstacle.item.body.kind, obstacle.present, obstacle.undone)
    return [text[:_MAX_DIFF_LENGTH] for text in texts]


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

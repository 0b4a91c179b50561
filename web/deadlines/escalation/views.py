"""The pages that list, assign and edit escalation policies, and show the versions of each.

Their forms become commands, whose before and after are translated here for display.
"""

from __future__ import annotations

from collections.abc import Mapping

from flask import Blueprint, abort, flash, redirect, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.forms.change_commands import presents, submit_change, value_kind
from web.core.forms.page_forms import add_error
from web.core.permissions.route_guards import oversees, requires_role
from web.core.text.escalation import say_rungs, when_words
from web.core.text.translated_names import translated
from web.deadlines.escalation.forms import REFUSED_AT, ladder_form, read_rows, refusal_words, shown_rungs, use_form
from web.deadlines.escalation.page import NEW, index_page, ladder_page, step_titles, use_choices
from workflows.deadlines.due_dates import read_ladders
from workflows.deadlines.due_dates.errors import LadderRefused
from workflows.deadlines.due_dates.escalation_commands import AssignPolicy, SavePolicy
from workflows.deadlines.due_dates.escalation_policy import Ladder, read_rungs
from workflows.deadlines.due_dates.escalation_policy_lookup import Use
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.roles import ADMINISTRATOR

blueprint = Blueprint("ladders", __name__, url_prefix="/ladders")


@blueprint.get("")
@oversees
def index() -> str:
    """List the ladders with their rungs, and for whom each is."""
    with reading() as read:
        return index_page(read, use_form(read).open(use_choices(read)))


@blueprint.post("/uses")
@requires_role(ADMINISTRATOR)
def assign() -> str | tuple[str, int] | Response:
    """Say which ladder a process, step or role has, or take that back."""
    with reading() as read:
        bound = use_form(read).submit(use_choices(read), request.form.to_dict(flat=False))
        if bound.errors:
            return index_page(read, bound), 422
    try:
        submit_change(assign_command(bound.values))
    except LadderRefused as refused:
        with reading() as read:
            add_error(bound, REFUSED_AT[str(refused.facts["why"])], refusal_words(refused))
            return index_page(read, bound), 422
    flash(_("Saved. This now applies to open tasks."), "done")
    return redirect(url_for("ladders.index", _anchor="uses"), code=303)


@blueprint.get("/<name>")
@oversees
def show(name: str) -> str:
    """Show a ladder for changing it, with its versions; `new` for another one."""
    with reading() as read:
        ladder = _find(read, name)
        known = {"title": ladder.title, "rungs": shown_rungs(ladder.rungs)} if ladder else {}
        return ladder_page(read, name, ladder, ladder_form(read, new=ladder is None).open(known))


@blueprint.post("/<name>")
@requires_role(ADMINISTRATOR)
def save(name: str) -> str | tuple[str, int] | Response:
    """Save a new version of a ladder, or a new one; open tasks follow it from now on."""
    with reading() as read:
        ladder = _find(read, name)
        bound = ladder_form(read, new=ladder is None).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return ladder_page(read, name, ladder, bound), 422
    values = bound.values
    key = name if ladder else str(values["name"])
    try:
        if ladder is None:
            _refuse_known(key)
        submit_change(save_command(key, values))
    except LadderRefused as refused:
        with reading() as read:
            add_error(bound, REFUSED_AT.get(str(refused.facts["why"]), "rungs"), refusal_words(refused))
            return ladder_page(read, name, ladder, bound), 422
    flash(_("The escalation policy is saved and now applies to open tasks."), "done")
    return redirect(url_for("ladders.show", name=key), code=303)


def _find(read: Reading, name: str) -> Ladder | None:
    found = read_ladders(read.session).ladders.get(name)
    if found is None and name != NEW:
        abort(404)
    return found


def _refuse_known(name: str) -> None:
    with reading() as read:
        if name in read_ladders(read.session).ladders or name == NEW:
            raise LadderRefused(f"Expected a name that no ladder has, but {name!r} is one.", why="name", known=True)


def save_command(name: str, values: Mapping[str, object]) -> SavePolicy:
    """Return the command for a valid policy form."""
    return SavePolicy(name, str(values["title"]), tuple(read_rows(values.get("rungs"))), str(values["reason"]))


def assign_command(values: Mapping[str, object]) -> AssignPolicy:
    """Return the command for a valid assignment form."""
    process, _slash, element = str(values.get("step") or "").partition("/")
    name = "" if values["ladder"] == NEW else str(values["ladder"])
    return AssignPolicy(Use(process, element, str(values.get("role") or "")), name, str(values["reason"]))


@converts("ladders.save")
def _stored_policy(read: Reading, sent: StoredForm) -> SavePolicy:
    bound = ladder_form(read, new=False).submit({}, sent.form)
    if bound.errors:
        raise RequestOutdated
    return save_command(sent.arguments["name"], bound.values)


@converts("ladders.assign")
def _stored_assignment(read: Reading, sent: StoredForm) -> AssignPolicy:
    bound = use_form(read).submit(use_choices(read), sent.form)
    if bound.errors:
        raise RequestOutdated
    return assign_command(bound.values)


def _level_words(_read: Reading, written: str) -> str:
    (level,) = say_rungs(read_rungs(written))
    return "; ".join((level.tells, *level.more))


presents(SavePolicy, subject=lambda _read, command: translated(command.title))
value_kind("policy", lambda _read, title: translated(title))
value_kind("policy_field", lambda _read, _code: _("Title"))
value_kind("process_step", lambda read, code: step_titles(read).get(code, code))
value_kind("level_day", lambda _read, days: when_words(int(days)))
value_kind("level", _level_words)

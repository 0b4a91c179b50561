"""The page on which a unit manages the opening phrases for the reasons in its answers to opinions."""

from __future__ import annotations

from flask import flash, redirect, request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import reading, transact
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.participation.opinions.blueprint import ROUND, blueprint
from web.participation.opinions.current_round import load_round_for_editing
from web.participation.opinions.topics.forms import submitted_text
from workflows.participation.opinions.answers.reason_templates import (
    BUILT_IN_TEMPLATES,
    MAX_TEMPLATE_LENGTH,
    add_template,
    remove_template,
    unit_templates,
)


@blueprint.get(f"{ROUND}/reasons")
@signed_in
@describe_route(_l("Templates for reasons"), expect.PLAN_DRAFTERS)
def reasons(cycle: str, unit: str, number: int) -> str:
    """List the unit's templates and the built-in ones."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        templates = unit_templates(read.session, round_page.round)
        return round_page.render("reasons.html", own=templates, shipped=BUILT_IN_TEMPLATES, longest=MAX_TEMPLATE_LENGTH)


@blueprint.post(f"{ROUND}/reasons")
@signed_in
@describe_route(_l("Add or remove a template for reasons"), expect.PLAN_DRAFTERS)
def change_reasons(cycle: str, unit: str, number: int) -> Response:
    """Add a template, or remove one."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    change, field = (remove_template, "remove") if "remove" in request.form else (add_template, "text")
    transact(lambda uow: change(uow, round_page.round_in(uow), submitted_text(field)))
    flash(_("The templates are saved."), "done")
    return redirect(round_page.url("reasons"), 303)

"""The page on which a unit manages the opening phrases for the reasons in its answers to opinions."""

from __future__ import annotations

from flask import redirect
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.participation.opinions.blueprint import ROUND, blueprint
from saanphaen.web.participation.opinions.current_round import RoundPage, load_round_for_editing
from saanphaen.workflows.participation.opinions.answers.reason_templates import (
    BUILT_IN_TEMPLATES,
    MAX_TEMPLATE_LENGTH,
    add_template,
    remove_template,
    unit_templates,
)


class TemplateForm(Form):
    """A new template, or the button that removes one."""

    text = Text(_l("Opening words of the reason"), limit=MAX_TEMPLATE_LENGTH)
    remove = Parameter(clean_text)


@blueprint.get(f"{ROUND}/reasons")
@signed_in
@describe_route(_l("Templates for reasons"), expect.PLAN_DRAFTERS)
def reasons(cycle: str, unit: str, number: int) -> str:
    """List the unit's templates and the built-in ones."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
        return _render_templates(read, round_page, TemplateForm())


@blueprint.post(f"{ROUND}/reasons")
@signed_in
@describe_route(_l("Add or remove a template for reasons"), expect.PLAN_DRAFTERS)
def change_reasons(cycle: str, unit: str, number: int) -> Response | tuple[str, int]:
    """Add a template, or remove one."""
    with reading() as read:
        round_page = load_round_for_editing(read, cycle, unit, number, allow_ended=True)
    form = TemplateForm()
    if (removed := form.remove) is not None:
        is_changed = transact(lambda uow: remove_template(uow, round_page.round_in(uow), removed))
    elif saved := form.submit(lambda uow: add_template(uow, round_page.round_in(uow), form.text)):
        is_changed = saved.result
    else:
        with reading() as read:
            return _render_templates(read, round_page, form), form.status
    confirm_outcome(is_changed, _("The templates are saved."))
    return redirect(round_page.url("reasons"), 303)


def _render_templates(read: Reading, round_page: RoundPage, form: TemplateForm) -> str:
    templates = unit_templates(read.session, round_page.round)
    return round_page.render("reasons.html", form=form, own=templates, shipped=BUILT_IN_TEMPLATES)

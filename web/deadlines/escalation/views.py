"""The pages that list, assign and edit escalation policies, and show the versions of each.

A policy says who is reminded before and after a due date. Each form becomes a command, which a second administrator may
have to approve.
"""

from __future__ import annotations

from flask import Blueprint, abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.text.escalation import describe_levels, describe_timing
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.deadlines.escalation.forms import AssignmentForm, EditPolicyForm, NewPolicyForm
from saanphaen.web.deadlines.escalation.page import NEW, index_page, render_policy_page, step_titles
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_commands import SavePolicy
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationPolicy, parse_levels
from saanphaen.workflows.organization.roles import ADMINISTRATOR

blueprint = Blueprint("escalation", __name__, url_prefix="/escalation-policies")
set_access_heading(blueprint, "administration")


@blueprint.get("")
@requires_admin_or_auditor
@describe_route(_l("List escalation policies"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """List the escalation policies with their levels and assignments."""
    with reading() as read:
        return index_page(read, AssignmentForm(read))


@blueprint.post("/uses")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Assign an escalation policy"), expect.ADMINS)
def assign() -> str | tuple[str, int] | Response:
    """Assign a policy to a process, step, role or unit, or remove such an assignment."""
    with reading() as read:
        form = AssignmentForm(read)
    if not form.submit_change(form.command):
        with reading() as read:
            return index_page(read, form), form.status
    flash(_("Saved. This now applies to open tasks."), "done")
    return redirect(url_for("escalation.index", _anchor="uses"), code=303)


@blueprint.get("/<name>")
@requires_admin_or_auditor
@describe_route(_l("An escalation policy with its versions"), expect.RECORD_ADMINS_AND_AUDITORS)
def show(name: str) -> str:
    """Show a policy's edit form and its versions. The name `new` shows an empty form."""
    with reading() as read:
        policy = _find_policy(read, name)
        return render_policy_page(read, name, policy, EditPolicyForm(policy) if policy else NewPolicyForm())


@blueprint.post("/<name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change an escalation policy"), expect.RECORD_ADMINS)
def save(name: str) -> str | tuple[str, int] | Response:
    """Save a new policy or a new version of one. It applies to open tasks from now on."""
    with reading() as read:
        policy = _find_policy(read, name)
        form = EditPolicyForm(policy) if policy else NewPolicyForm()
    if not form.submit_change(lambda: form.command(form.name or name)):
        with reading() as read:
            return render_policy_page(read, name, _find_policy(read, name), form), form.status
    flash(_("The escalation policy is saved and now applies to open tasks."), "done")
    return redirect(url_for("escalation.show", name=form.name or name), code=303)


def _find_policy(read: Reading, name: str) -> EscalationPolicy | None:
    policy = read_escalation_policies(read.session).policies_by_name.get(name)
    if policy is None and name != NEW:
        abort(404)
    return policy


def _describe_level_json(_read: Reading, level_json: str) -> str:
    (level,) = describe_levels(parse_levels(level_json))
    return "; ".join((level.recipients, *level.details))


# Register how the approval page displays the command and its old and new values.
register_change_command(SavePolicy, subject=lambda _read, command: translated(command.title))
register_value_kind("policy", lambda _read, title: translated(title))
register_value_kind("policy_field", lambda _read, _code: _("Title"))
register_value_kind("process_step", lambda read, code: step_titles(read).get(code, code))
register_value_kind("level_day", lambda _read, days: describe_timing(int(days)))
register_value_kind("level", _describe_level_json)

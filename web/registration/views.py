"""The page that registers the plan in force."""

from __future__ import annotations

from flask import Blueprint, render_template
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.approvals.descriptions import describes
from web.approvals.forms import earlier_command
from web.core.composition import reading
from web.core.route_guards import requires_role
from web.registration.forms import blank_form, command_from, submitted_form
from web.registration.page import describe_registration, registration_view
from workflows.organization.roles import ADMINISTRATOR
from workflows.registration.commands import RegisterPlan
from workflows.registration.queries import REGISTERING_ROLES

blueprint = Blueprint("registration", __name__, url_prefix="/plans/register")
blueprint.add_app_template_global(registration_view)
describes(RegisterPlan, _l("Register the plan in force"), describe_registration)


@blueprint.get("")
@requires_role(ADMINISTRATOR, *REGISTERING_ROLES)
def new() -> str:
    """Show the form."""
    with reading() as read:
        return render_template("registration/new.html", form=blank_form(read, earlier_command(read, RegisterPlan)))


@blueprint.post("")
@requires_role(ADMINISTRATOR, *REGISTERING_ROLES)
def send() -> Response | tuple[str, int]:
    """Ask a second person to confirm the registration, or show the errors at their fields."""
    with reading() as read:
        form = submitted_form(read)
    if form.receive():
        with reading() as read:
            command = command_from(read, form)
        if command is not None and (answer := form.send(command)) is not None:
            return answer
    return render_template("registration/new.html", form=form), 422

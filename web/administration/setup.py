"""Shows the first page of the Setup section, which lists the section's other pages."""

from __future__ import annotations

from flask import Blueprint, render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.navigation import SETUP, navigation_pages
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import opens, requires_admin_or_auditor

blueprint = Blueprint("setup", __name__)
set_access_heading(blueprint, "administration")


@blueprint.get("/setup")
@requires_admin_or_auditor
@describe_route(_l("The settings of this installation"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """List the Setup pages and the settings in other sections that the user may open."""
    pages = [page for page in navigation_pages() if not page.is_requested and opens(page.endpoint)]
    return render_template(
        "setup/index.html",
        own_pages=[page for page in pages if page.section is SETUP],
        other_pages=[page for page in pages if page.is_setting],
    )

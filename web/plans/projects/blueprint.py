"""The two project blueprints: one for a working copy, and one for searching all sealed plans."""

from __future__ import annotations

from flask import Blueprint

from saanphaen.web.core.permissions.access_expectations import set_access_heading
from saanphaen.workflows.plans.states import is_action_key

blueprint = Blueprint("projects", __name__, url_prefix="/plans/<cycle>/<unit>")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_test(is_action_key, "action_key")
sealed = Blueprint("project_search", __name__, url_prefix="/projects")
set_access_heading(sealed, "plans")

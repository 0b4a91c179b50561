"""Limits the URLs of an intake to the project editor and the list import, because it is not a plan."""

from __future__ import annotations

from typing import Final

from flask import abort, redirect, request, url_for
from werkzeug.wrappers import Response

from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.workflows.plans.states import is_intake_key, plan_key_of_intake

_EDITOR_ENDPOINTS: Final = frozenset(
    {
        "findings.match_names",
        "findings.names",
        "projects.add",
        "projects.list_export",
        "projects.list_form",
        "projects.list_returned",
        "projects.list_show",
        "projects.list_submit",
        "projects.list_take",
        "projects.overview",
        "projects.remove",
        "projects.remove_form",
        "projects.save",
        "projects.show",
        "projects.similar",
        "writing.changes",
        "writing.present",
        "writing.undo",
    }
)
# The editor links to these pages of a plan. For an intake, the list of proposals takes their place.
_LIST_ENDPOINTS: Final = frozenset(
    {
        "findings.fix_form",
        "findings.index",
        "plans.plan",
        "projects.index",
        "writing.comments",
        "writing.index",
        "writing.part",
    }
)
blueprint.add_app_template_test(is_intake_key, "intake_key")


@blueprint.before_app_request
def limit_intake_routes() -> Response | None:
    """Redirect or refuse a request for any other page of an intake."""
    values = request.view_args
    if not values or not is_intake_key(values.get("cycle") or "") or request.endpoint in _EDITOR_ENDPOINTS:
        return None
    if request.endpoint not in _LIST_ENDPOINTS:
        abort(404)
    return redirect(
        url_for("projects.proposals", cycle=plan_key_of_intake(values["cycle"]), unit=values["unit"]), code=303
    )

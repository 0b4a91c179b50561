"""The pages of the workspace."""

from __future__ import annotations

from flask import Blueprint, render_template

from web.core.composition import reading
from web.core.route_guards import signed_in
from web.plans.workspace import content_address, workspace

blueprint = Blueprint("writing", __name__, url_prefix="/plans/<cycle>/<unit>/content")
blueprint.add_app_template_global(content_address)


@blueprint.get("")
@signed_in
def index(cycle: str, unit: str) -> str:
    """Show the parts of a working copy."""
    with reading() as read:
        return render_template("writing/index.html", space=workspace(read, cycle, unit))

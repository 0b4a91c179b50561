"""Deployed processes, and one version of one."""

from __future__ import annotations

from flask import render_template

from web.core.approvals import waiting_proposals
from web.core.composition import reading
from web.core.pagination import int_cursor
from web.core.route_guards import oversees
from web.processes.blueprint import blueprint
from web.processes.versions.overview import read_overview
from web.processes.versions.page import show_version


@blueprint.get("/processes")
@oversees
def index() -> str:
    """List the deployed processes by area."""
    after = int_cursor("after", strict=True)
    with reading() as read:
        overview = read_overview(read, after)
        return render_template("processes/index.html", overview=overview, waiting=len(waiting_proposals(read)))


@blueprint.get("/processes/<int:definition_id>")
@oversees
def version(definition_id: int) -> str:
    """Show one version."""
    with reading() as read:
        return show_version(read, definition_id)

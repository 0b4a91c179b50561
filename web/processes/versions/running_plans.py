"""The page of a process version, which shows its running cases by stage."""

from __future__ import annotations

from typing import Any, Final

from flask import abort, make_response, redirect, render_template, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import background, requires_admin_or_auditor
from web.processes.blueprint import blueprint
from web.processes.versions.forms import StageQuery, VersionHistoryQuery
from web.processes.versions.header import read_header
from web.processes.versions.stage_page import FILTERS, StagedDiagram, StagePage
from web.processes.versions.whole_page import WholePage, opens_whole

_HISTORY_PARAMETERS: Final = ("state", "after", "versions_after")


@blueprint.get("/processes/<int:definition_id>")
@requires_admin_or_auditor
@describe_route(_l("A version of a process"), expect.RECORD_ADMINS_AND_AUDITORS)
def version(definition_id: int) -> str | Response:
    """Show the whole process, or the diagram of one stage beside its cases."""
    history: dict[str, Any] = {
        name: value for name in _HISTORY_PARAMETERS if (value := getattr(VersionHistoryQuery(), name)) is not None
    }
    if history:
        return redirect(url_for("processes.history", definition_id=definition_id, **history), code=303)
    with reading() as read:
        definition = read.deployments.get(definition_id)
        header = read_header(read, definition)
        if opens_whole(read.deployments.process(definition_id), StageQuery()):
            return render_template("processes/whole.html", page=WholePage(read, definition), header=header)
        page = StagePage(read, definition_id, StageQuery())
        return render_template("processes/version.html", page=page, header=header, now=read.now)


@blueprint.get("/processes/<int:definition_id>/standing")
@requires_admin_or_auditor
@background
@describe_route(_l("Current steps of a version's running cases"), expect.RECORD_ADMINS_AND_AUDITORS)
def standing(definition_id: int) -> Response:
    """Answer the page's poll with the current counts and cases, or with 204 if they are unchanged."""
    query = StageQuery()
    with reading() as read:
        page: WholePage | StagePage
        if query.view == "whole":
            page = WholePage(read, read.deployments.get(definition_id))
            template = "processes/_whole_standing.html"
        else:
            page = StagePage(read, definition_id, query)
            template = "processes/_standing.html"
        if query.seen == page.fingerprint:
            return make_response("", 204)
        return make_response(render_template(template, page=page, now=read.now, is_poll=True))


@blueprint.get("/processes/<int:definition_id>/steps/<element_id>")
@requires_admin_or_auditor
@describe_route(_l("The running cases at a step"), expect.RECORD_ADMINS_AND_AUDITORS)
def plans_at_step(definition_id: int, element_id: str) -> Response:
    """Redirect to the stage of a step, with the cases at that step."""
    only = StageQuery().only
    with reading() as read:
        stage = StagedDiagram(read, read.deployments.get(definition_id)).stage_codes.get(element_id)
    if stage is None or only not in FILTERS:
        abort(404)
    query: dict[str, Any] = {"stage": stage, "call": "", "step": element_id, "only": only or None}
    return redirect(url_for("processes.version", definition_id=definition_id, **query), code=303)

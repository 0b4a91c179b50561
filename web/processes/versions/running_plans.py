"""The page of a process version, which shows its running cases by stage."""

from __future__ import annotations

from flask import make_response, render_template
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, requires_admin_or_auditor
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.versions.forms import StageQuery
from saanphaen.web.processes.versions.header import read_header
from saanphaen.web.processes.versions.stage_page import StagePage
from saanphaen.web.processes.versions.whole_page import WholePage, opens_whole


@blueprint.get("/processes/<int:definition_id>")
@requires_admin_or_auditor
@describe_route(_l("A version of a process"), expect.RECORD_ADMINS_AND_AUDITORS)
def version(definition_id: int) -> str:
    """Show the whole process, or the diagram of one stage beside its cases."""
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

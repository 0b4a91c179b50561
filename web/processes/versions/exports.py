"""Downloads of a version: its diagram for display, single files as deployed, and an archive of all."""

from __future__ import annotations

from flask import Response
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor
from saanphaen.web.core.text.escalation import diagram_for_reader
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.archives import pack_archive


@blueprint.get("/processes/<int:definition_id>/diagram.bpmn")
@requires_admin_or_auditor
@describe_route(_l("The diagram of a version"), expect.RECORD_ADMINS_AND_AUDITORS)
def diagram(definition_id: int) -> Response:
    """Send a version's diagram for display, with an automatic layout if its file has none."""
    with reading() as read:
        drawing = diagram_for_reader(read.deployments.drawing(definition_id))
        return send_process_file(drawing, read.deployments.get(definition_id).file)


@blueprint.get("/processes/<int:definition_id>/files/<path:name>")
@requires_admin_or_auditor
@describe_route(_l("A file of a version"), expect.RECORD_ADMINS_AND_AUDITORS)
def file(definition_id: int, name: str) -> Response:
    """Send a file of a version's bundle, as it was deployed."""
    with reading() as read:
        return send_process_file(read.deployments.resource(definition_id, name), name)


@blueprint.get("/processes/<int:definition_id>/version.zip")
@requires_admin_or_auditor
@describe_route(_l("All files of a version"), expect.RECORD_ADMINS_AND_AUDITORS)
def archive(definition_id: int) -> Response:
    """Send a ZIP archive of a version's diagram, forms, decisions and texts."""
    with reading() as read:
        definition = read.deployments.get(definition_id)
        files = read.deployments.files(definition_id)
        return send_process_file(pack_archive(files), f"{definition.key}-{definition.version}.zip")


def send_process_file(content: bytes, name: str) -> Response:
    """Send a process file as a download, so that the browser never shows it as a page."""
    kind = "application/xml" if name.lower().endswith((".bpmn", ".dmn", ".xml")) else "application/octet-stream"
    return download(content, name.rpartition("/")[2], kind)

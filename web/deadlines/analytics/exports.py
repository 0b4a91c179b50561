"""The files of the analytics pages: the diagram and the event log."""

from __future__ import annotations

from contextlib import ExitStack
from tempfile import TemporaryFile
from typing import Final

from flask import Response, abort
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading, update_analytics
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.text.escalation import diagram_for_reader
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import export_years
from saanphaen.web.deadlines.analytics.filters import read_filters
from saanphaen.web.deadlines.analytics.views import blueprint
from saanphaen.workflows.deadlines.analytics import event_log

_MEDIA_TYPES: Final = {"xes": "application/xml", "csv": "text/csv"}


class EventLogQuery(Query):
    """The file format of the event log."""

    format = Parameter(str, default="xes")


@blueprint.get("/diagram.bpmn")
@signed_in
@describe_route(_l("The diagram of slow steps"), expect.ANY_USER)
def diagram() -> Response:
    """Return the diagram of the selected version, or of the newest one."""
    with reading() as read:
        drawing = read.deployments.drawing(read_filters(read).definition.id)
        return download(diagram_for_reader(drawing), "diagram.bpmn", "application/xml")


@blueprint.get("/export")
@signed_in
@describe_route(
    _l("Download the event log"), expect.ANY_USER, trace=_l("The figures derived from history are updated.")
)
def export() -> Response:
    """Return the event log of the selected cases. A temporary file keeps a slow download out of the transaction."""
    file_format = EventLogQuery().format
    media_type = _MEDIA_TYPES.get(file_format) or abort(404)
    with ExitStack() as on_error, heavy_computation(), export_years():
        update_analytics(batches=None)
        file = on_error.enter_context(TemporaryFile())
        with reading() as read:
            selection = read_filters(read).selection
            file.writelines(part.encode() for part in event_log(read, selection, file_format, translate=translated))
        file.seek(0)
        on_error.pop_all()
    return download(file, f"{selection.process_id}.{file_format}", media_type)

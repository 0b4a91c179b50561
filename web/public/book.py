"""Serves the uploaded book of a draft under public consultation, or of an approved plan."""

from __future__ import annotations

from flask import abort
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.public.blueprint import PLAN_PATH, blueprint, private_file_response
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.participation.opinions import public_queries


@blueprint.get(f"{PLAN_PATH}/book/<int:file_id>")
@public
@describe_route(_l("Download the whole book"), expect.PUBLIC_ONCE_APPROVED)
def book(unit: str, cycle: str, file_id: int) -> Response:
    """Serve the book under the plan's title, because the office's own file name is not public."""
    with reading() as read:
        owner = public_queries.public_unit(read.session, unit)
        plan = public_queries.find_plan(read.session, owner, cycle, now=read.now) or abort(404)
        found = public_queries.find_book(read.session, plan, file_id) or abort(404)
        if found.hold:
            return private_file_response(read, plan.document)
        file = found.as_file()
        name = plan.document.title + (KIND_OF_TYPE[file.media_type].ending if file.media_type in KIND_OF_TYPE else "")
    opened = open_stored(file)
    return damaged_file_response(file.sha256) if opened is None else send_bytes(file, *opened, name=name, inline=False)

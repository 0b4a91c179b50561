"""Serves the uploaded book of a draft under public consultation, or of an approved plan."""

from __future__ import annotations

from flask import abort
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import public
from web.core.stored_files import open_stored, send_bytes
from web.plans.attachments.files import respond_to_damaged_file
from web.public.blueprint import PLAN_PATH, blueprint
from workflows.core.files.kinds import KIND_OF_TYPE
from workflows.participation.opinions import public_queries


@blueprint.get(f"{PLAN_PATH}/book/<int:file_id>")
@public
@describe_route(_l("Download the whole book"), expect.PUBLIC_ONCE_APPROVED)
def book(unit: str, cycle: str, file_id: int) -> Response:
    """Serve the book under the plan's title, because the office's own file name is not public."""
    with reading() as read:
        owner = public_queries.public_unit(read.session, unit)
        plan = public_queries.find_plan(read.session, owner, cycle, now=read.now) or abort(404)
        drafts = (draft for round_ in plan.rounds for draft in public_queries.draft_books(read.session, round_))
        books = (*drafts, *public_queries.approved_books(read.session, plan))
        file = next((candidate for candidate in books if candidate.id == file_id), None) or abort(404)
        name = plan.document.title + (KIND_OF_TYPE[file.media_type].ending if file.media_type in KIND_OF_TYPE else "")
    opened = open_stored(file)
    return respond_to_damaged_file(file) if opened is None else send_bytes(file, *opened, name=name, inline=False)

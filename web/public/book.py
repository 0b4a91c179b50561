"""The uploaded book of a draft that is before the public, or of an approved plan."""

from __future__ import annotations

from flask import abort
from werkzeug.wrappers import Response

from web.core.composition import reading
from web.core.permissions.route_guards import public
from web.core.stored_files import open_stored, send_bytes
from web.plans.attachments.files import damaged
from web.public.blueprint import PLAN, blueprint
from workflows.core.files.kinds import KIND_OF_TYPE
from workflows.participation.opinions import public_queries as seen


@blueprint.get(f"{PLAN}/book/<int:file_id>")
@public
def book(unit: str, cycle: str, file_id: int) -> Response:
    """Answer it under the title of the plan: what an office has called its file is its own affair."""
    with reading() as read:
        plan = seen.find_plan(read.session, seen.public_unit(read.session, unit), cycle, now=read.now) or abort(404)
        drafts = (one for heard in plan.rounds for one in seen.draft_books(read.session, heard))
        books = (*drafts, *seen.approved_books(read.session, plan))
        file = next((one for one in books if one.id == file_id), None) or abort(404)
        name = plan.document.title + (KIND_OF_TYPE[file.media_type].ending if file.media_type in KIND_OF_TYPE else "")
    opened = open_stored(file)
    return damaged(file) if opened is None else send_bytes(file, *opened, name=name, shown=False)

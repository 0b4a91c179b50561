"""Receives the images of chapters, and serves each to the users who may read content that contains it."""

from __future__ import annotations

from http import HTTPStatus

from flask import abort, has_request_context, jsonify, make_response, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.http.uploads import describe_file_refusal
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import file_size
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.web.plans.attachments.images import send_image
from saanphaen.web.plans.attachments.read_permissions import readable_contents
from saanphaen.web.plans.plan_page.page import require_visible_plan
from saanphaen.web.plans.working_copy import reads_working_copy, resolve_plan_access
from saanphaen.web.plans.writing.views import blueprint, visible_plan_key
from saanphaen.workflows.core.files.errors import FileRefused, ImageRefused
from saanphaen.workflows.core.files.reencoding import MAX_BYTES, MAX_PIXELS, reencode
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile
from saanphaen.workflows.plans.content.annual.requests import evidence_files
from saanphaen.workflows.plans.content.assignments.assigned_content import assigned_content
from saanphaen.workflows.plans.content.queries import load_working_copy
from saanphaen.workflows.plans.content.storage.image_uses import is_evidence
from saanphaen.workflows.plans.content.storage.images import (
    MAX_UPLOADED_BYTES,
    UPLOAD_RETENTION,
    add_image,
    is_in_editions,
    is_in_working_copy,
    register_store_finder,
)
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan_and_share
from saanphaen.workflows.plans.models import Document

register_store_finder(lambda: composition().files if has_request_context() else None)


@blueprint.post("/images")
@signed_in
@takes_files
@describe_route(_l("Upload an image for a chapter"), expect.DRAFT_EDITORS.checked)
def upload_image(cycle: str, unit: str) -> Response:
    """Store an image for the editor, which then inserts it into a chapter."""
    key = visible_plan_key(cycle, unit)
    with reading() as read:
        get_writable_plan_and_share(read, key, actor=current_user.actor)
    file = request.files.get("file")
    try:
        encoded = reencode(file.stream.read(MAX_BYTES + 1) if file is not None else b"")
        added = transact(lambda uow: add_image(uow, composition().files, key, encoded))
    except (ImageRefused, FileRefused) as error:
        name = file.filename if file is not None else None
        message = refusal_text(error) if isinstance(error, ImageRefused) else describe_file_refusal(error, name or "")
        return make_response(jsonify(code=error.code, message=message), HTTPStatus.UNPROCESSABLE_ENTITY)
    url = url_for(".image", cycle=cycle, unit=unit, sha256=added.sha256)
    return jsonify(sha256=added.sha256, pixel_width=added.pixel_width, pixel_height=added.pixel_height, url=url)


@blueprint.get("/images/<sha256>")
@signed_in
@describe_route(_l("An image in a chapter"), expect.PRIVATE_TO_PLAN_STAFF)
def image(cycle: str, unit: str, sha256: str) -> Response:
    """Serve an image. One that the user may not see is answered like one that does not exist."""
    with reading() as read:
        document, has_parts = resolve_plan_access(read, cycle, unit)
        if not _may_see(read, document, sha256, has_parts=has_parts):
            abort(HTTPStatus.NOT_FOUND)
        evidence = _as_evidence(read, document, sha256)
    if evidence:
        log_file_access(evidence, FileAccessMethod.SHOWN, is_continuation=False)
    return send_image(sha256, "no-store")


def refusal_text(error: ImageRefused) -> str:
    """Return why an image was refused, and what to do."""
    texts = {
        "too_large": _(
            "The image is larger than %(size)s. Save a smaller copy and insert that.", size=file_size(MAX_BYTES)
        ),
        "too_many_pixels": _(
            "The image has more than %(count)s million pixels. Save a smaller copy and insert that.",
            count=MAX_PIXELS // 1_000_000,
        ),
        "other_type": _("The file is not a PNG, JPEG, GIF, BMP, TIFF or WebP image. Save it as PNG and insert that."),
        "broken": _("The image is damaged. Save a new copy and insert that."),
        "quota": _(
            "A plan accepts %(size)s of images in %(days)s days. Use smaller images, or try again later.",
            size=file_size(MAX_UPLOADED_BYTES),
            days=UPLOAD_RETENTION.days,
        ),
    }
    return str(texts[str(error.facts["reason"])])


def _as_evidence(read: Reading, document: Document, sha256: str) -> UnattachedFile | None:
    """Return a picture as the access log names it, if it is also evidence. Once nothing cites it, its hash names it."""
    if not is_evidence(read.session, document.id, sha256):
        return None
    cited = evidence_files(load_working_copy(read.session, document)).get(sha256)
    return UnattachedFile(document.id, cited.file_name if cited else sha256, sha256)


def _may_see(read: Reading, document: Document, sha256: str, *, has_parts: bool) -> bool:
    """Return whether an image is in a working copy or an edition that the user may read."""
    actor = current_user.actor
    parts = (
        assigned_content(read, document, load_working_copy(read.session, document), actor).items if has_parts else None
    )
    if (has_parts or reads_working_copy(read, document)) and is_in_working_copy(
        read.session, document, sha256, actor, parts
    ):
        return True
    editions = readable_contents(read, require_visible_plan(read, current_user, document))
    return is_in_editions(read.session, reversed(editions), sha256)

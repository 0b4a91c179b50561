"""Opens a stored file after checking its hash, and sends it to the browser."""

from __future__ import annotations

import io
from http import HTTPStatus
from pathlib import PurePath
from typing import BinaryIO

import structlog
from flask import request
from flask_babel import lazy_gettext as _l
from werkzeug.exceptions import RequestedRangeNotSatisfiable
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.error_pages.error_handlers import error_page
from saanphaen.web.core.error_pages.error_texts import ErrorText
from saanphaen.web.core.http import downloads
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.deadlines.conversation.models import CaseFile
from saanphaen.workflows.organization.approvals.models import ApprovalFile
from saanphaen.workflows.participation.partnerships.models import ProofFile
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.models import PlanFile, ReturnFile
from saanphaen.workflows.plans.states import GENERATED_FILE_ROLES

log = structlog.get_logger(__name__)
_DAMAGED = ErrorText(
    _l("This file is missing from storage or has been altered"),
    _l("It cannot be downloaded. The plan's other data is not affected."),
    _l("Ask the operator to restore the file from a backup."),
)
PDF_POLICY = "default-src 'none'; object-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'none'"
"""The Content Security Policy for inline PDFs.

It has no sandbox, because the browser embeds its viewer as an object.
"""
SAVED_POLICY = "default-src 'none'; frame-ancestors 'none'; sandbox"
"""The Content Security Policy for downloads. If a browser displays the file anyway, no code in it can run."""


def open_stored(file: PlanFile | ReturnFile | ApprovalFile | ProofFile | CaseFile) -> tuple[BinaryIO, int] | None:
    """Return a stream of the file and its size, or None if the content does not match its hash."""
    # These files hold content that was written in the application. They come from the database, not the file store.
    if isinstance(file, PlanFile) and file.role in GENERATED_FILE_ROLES:
        try:
            with reading() as read:
                content = sealing.read_content_bytes(read.session, file)
        except SealBroken:
            return None
        return io.BytesIO(content), len(content)
    store = composition().files
    return (store.open(file.sha256), file.size) if is_intact(store, file.sha256) else None


def send_bytes(
    file: PlanFile | ReturnFile | ApprovalFile | ProofFile | CaseFile,
    stream: BinaryIO,
    size: int,
    *,
    name: str,
    inline: bool,
) -> AnyResponse:
    """Return a response that sends the file, or the requested byte range, under the given name."""
    media_type = file.media_type
    sha256 = file.sha256
    suffix = KIND_OF_TYPE[media_type].ending if media_type in KIND_OF_TYPE else PurePath(name).suffix
    response = downloads.download(stream, name, media_type, ascii_name=f"file-{file.id}{suffix}", inline=inline)
    response.set_etag(sha256)
    response.content_length = size
    response.headers["Content-Security-Policy"] = PDF_POLICY if inline else SAVED_POLICY
    # PDF viewers request pages out of order, and interrupted downloads resume where they stopped.
    try:
        response.make_conditional(request.environ, accept_ranges=True, complete_length=size)
    except RequestedRangeNotSatisfiable:
        response.close()
        raise
    if request.method == "HEAD" or response.status_code == HTTPStatus.NOT_MODIFIED:
        response.close()  # No body is sent, so nothing else would finish reading the stream.
    return response


def damaged_file_response(sha256: str) -> AnyResponse:
    """Log that a stored file does not match its hash, and return the error page."""
    log.error("stored_file_damaged", sha256=sha256)
    return error_page(HTTPStatus.CONFLICT, _DAMAGED)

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

from web.core.composition import composition, reading
from web.core.error_pages.error_handlers import ErrorText, error_page
from web.core.http import downloads
from workflows.core.files.integrity import is_intact
from workflows.core.files.kinds import KIND_OF_TYPE
from workflows.organization.approvals.models import ApprovalFile
from workflows.participation.partnerships.models import ProofFile
from workflows.plans.content.errors import SealBroken
from workflows.plans.content.storage import sealing
from workflows.plans.models import PlanFile, ReturnFile
from workflows.plans.states import WRITTEN

log = structlog.get_logger("web.plans")
_DAMAGED = ErrorText(
    _l("This file is missing from storage or has been altered"),
    _l("It cannot be downloaded. The plan's other data is not affected."),
    _l("Ask the operator to restore the file from a backup."),
)
PDF_POLICY = "default-src 'none'; object-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'none'"
"""For a PDF that the browser shows by itself: its viewer is an object in a page of the browser's own, so no sandbox."""
SAVED_POLICY = "default-src 'none'; frame-ancestors 'none'; sandbox"
"""For what is saved: should a browser show it all the same, nothing of it runs."""


def open_stored(file: PlanFile | ReturnFile | ApprovalFile | ProofFile) -> tuple[BinaryIO, int] | None:
    """Return the bytes of a file and how many they are; None where they are not those that its hash names."""
    if isinstance(file, PlanFile) and file.role in WRITTEN:
        try:
            with reading() as read:
                written = sealing.bytes_of(read.session, file)
        except SealBroken:
            return None
        return io.BytesIO(written), len(written)
    store = composition().files
    return (store.open(file.sha256), file.size) if is_intact(store, file.sha256) else None


def send_bytes(
    file: PlanFile | ReturnFile | ApprovalFile | ProofFile, bytes_of: BinaryIO, size: int, *, name: str, shown: bool
) -> AnyResponse:
    """Answer such bytes under a name, whole or the part that is asked for."""
    media_type, sha256 = file.media_type, file.sha256
    suffix = KIND_OF_TYPE[media_type].ending if media_type in KIND_OF_TYPE else PurePath(name).suffix
    answer = downloads.download(bytes_of, name, media_type, ascii_name=f"file-{file.id}{suffix}", inline=shown)
    answer.set_etag(sha256)
    answer.content_length = size
    answer.headers["Content-Security-Policy"] = PDF_POLICY if shown else SAVED_POLICY
    # A reader of PDF asks for pages out of order, and a line that broke goes on where it was.
    try:
        answer.make_conditional(request.environ, accept_ranges=True, complete_length=size)
    except RequestedRangeNotSatisfiable:
        answer.close()
        raise
    if request.method == "HEAD" or answer.status_code == HTTPStatus.NOT_MODIFIED:
        answer.close()  # nobody will read to its end what is not sent
    return answer


def not_as_hashed(sha256: str) -> AnyResponse:
    """Answer the same of any bytes that are kept."""
    log.error("stored_file_damaged", sha256=sha256)
    return error_page(HTTPStatus.CONFLICT, _DAMAGED)

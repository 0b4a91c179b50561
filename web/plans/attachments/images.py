"""Sends the images of chapters: one at a time, or in an archive with their content file."""

from __future__ import annotations

import tempfile
import zipfile
from contextlib import ExitStack

from flask import request
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import composition, reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.stored_files import damaged_file_response
from saanphaen.web.plans.attachments.files import log_file_access
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.core.files.reencoding import media_type_of
from saanphaen.workflows.plans.access.read_log import FileAccessMethod, UnattachedFile
from saanphaen.workflows.plans.content.annual.requests import evidence_files
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.storage.image_uses import image_hashes_in, is_evidence
from saanphaen.workflows.plans.content.storage.images import image_bytes


def send_image(sha256: str, cache_control: str) -> Response:
    """Return an image to somebody who may see it."""
    try:
        data = image_bytes(composition().files, sha256)
    except SealBroken:
        return damaged_file_response(sha256)
    response = download(data, _image_file_name(sha256, data), media_type_of(data), inline=True)
    response.headers["Cache-Control"] = cache_control
    response.set_etag(sha256)
    response.make_conditional(request)
    return response


def send_archive(document_id: int, content: bytes, name: str) -> Response:
    """Return a ZIP of a content file with its images and evidence, which are named by hash. The evidence is logged.

    `SealBroken` is raised if a stored file does not match its hash.
    """
    files = evidence_files(content_from_file(content))
    evidence = {
        sha256: f"evidence/{sha256}{KIND_OF_TYPE[evidence_file.media_type].ending}"
        for sha256, evidence_file in files.items()
    }
    hashes = sorted(image_hashes_in(content.decode()))
    with reading() as read:
        logged = [
            UnattachedFile(document_id, files[sha256].file_name if sha256 in files else sha256, sha256)
            for sha256 in hashes
            if sha256 in files or is_evidence(read.session, document_id, sha256)
        ]
    with ExitStack() as cleanup:
        file = cleanup.enter_context(tempfile.TemporaryFile())
        with zipfile.ZipFile(file, "w") as archive:
            archive.writestr("content.json", content, zipfile.ZIP_DEFLATED)
            for sha256 in hashes:
                data = image_bytes(composition().files, sha256)
                archive.writestr(evidence.get(sha256) or f"images/{_image_file_name(sha256, data)}", data)
        for evidence_file in logged:
            log_file_access(evidence_file, FileAccessMethod.SAVED, is_continuation=False)
        file.seek(0)
        cleanup.pop_all()  # the response closes the file
    return download(file, name, "application/zip")


def _image_file_name(sha256: str, data: bytes) -> str:
    return sha256 + KIND_OF_TYPE[media_type_of(data)].ending

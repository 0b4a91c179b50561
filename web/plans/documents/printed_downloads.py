"""Keeps the hash of each printed file that leaves the server, so that `/check` recognises the file."""

from __future__ import annotations

import hashlib
from typing import Final

from flask import Response, request

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import current_or_new_reading, transact
from saanphaen.web.core.http.downloads import download
from saanphaen.workflows.plans.documents.models import PrintedFile, PrintKind
from saanphaen.workflows.plans.documents.print_records import PrintSource, record_print

REPORT: Final = PrintSource(PrintKind.REPORT)
DRAFT: Final = PrintSource(PrintKind.DRAFT)


def keep_hash(body: bytes, source: PrintSource) -> None:
    """Record a printed file in a transaction of its own. Downloading the same bytes again writes nothing."""
    with current_or_new_reading() as read:
        is_known = read.session.get(PrintedFile, hashlib.sha256(body).hexdigest()) is not None
    if not is_known and request.method != "HEAD":
        transact(lambda uow: record_print(uow.session, body, source, uow.now), actor=SYSTEM)


def download_print(
    body: bytes, name: str, media_type: str, *, ascii_name: str = "", source: PrintSource = REPORT
) -> Response:
    """Return a printed file as a download, and keep its hash."""
    keep_hash(body, source)
    return download(body, name, media_type, ascii_name=ascii_name)

"""Generates a round's table of answers as a file.

A single thread renders the files. They are cached by content, so concurrent requests share the work. `Forms` is the
renderer's description of a document, and its `Imprint` holds the title, edition and date.
"""

from __future__ import annotations

import hashlib
import threading
from concurrent.futures import Future, ThreadPoolExecutor, wait
from typing import Final

import orjson
import structlog
from flask import Response, abort, current_app

from saanphaen.engine import Cache
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value, as_workbook
from saanphaen.workflows.participation.documents.opinion_answers import CLOSED_EARLY, TITLE, build_answers_sheet
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.documents.rendering.filled_forms import Forms, Imprint
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle

log = structlog.get_logger(__name__)
REPORT_FILE_RULE: Final = "report.<any(pdf, xlsx, csv):suffix>"
RENDER_TIMEOUT: Final = 4  # seconds that the first request waits for the file
_CACHE_SIZE: Final = 100


def load_report_content(read: Reading, round_: Round) -> Forms:
    """Load the report's content, so that no transaction is open while the file is rendered."""
    consultation = round_.consultation
    imprint = Imprint(
        title=TITLE,
        unit=round_.document.unit,
        edition=consultation.edition_number or 0,
        day=day_of(consultation.published_at or read.now),
        code=round_.key if consultation.published_at else "",
    )
    return Forms(
        imprint=imprint, foot=[round_.document.title], summary=[build_answers_sheet(read.session, round_)], briefs=[]
    )


def report_download(forms: Forms, suffix: str) -> Response | None:
    """Return the file as a download, or None while it is still being rendered."""
    if suffix == "csv":
        return download_sheet(_as_sheet(forms), suffix)
    content = current_app.extensions.setdefault(__name__, _ReportCache()).get(forms, suffix)
    if content is None:
        return None
    media_type = "application/pdf" if suffix == "pdf" else XLSX
    return download_print(content, f"{TITLE}.{suffix}", media_type)


def _as_sheet(forms: Forms) -> ExportSheet:
    table = forms.summary[0].tables[0]
    rows: list[list[Value]] = [
        [cell.text if cell.value is None else int(cell.value) for cell in row] for row in table.rows
    ]
    padding = [""] * (len(table.head[0]) - 2)
    rows += [["", f"{label}: {text}", *padding] for label, text in forms.summary[0].lines if label == CLOSED_EARLY]
    return ExportSheet(TITLE, [cell.text for cell in table.head[0]], rows)


def _render_file(forms: Forms, suffix: str) -> bytes:
    return (
        as_pdf(forms, DocumentStyle(digits=Digits.ARABIC), b"{}")
        if suffix == "pdf"
        else as_workbook([_as_sheet(forms)])
    )


class _ReportCache:
    """A cache of report files, which renders one file at a time in a background thread."""

    def __init__(self) -> None:
        self._futures: Cache[bytes, Future[bytes]] = Cache(_CACHE_SIZE)
        self._latest: Future[bytes] | None = None
        self._executor = ThreadPoolExecutor(1, "report")
        self._lock = threading.Lock()

    def get(self, forms: Forms, suffix: str) -> bytes | None:
        """Return a file, or None if it is not ready or the thread is busy with another file."""
        key = hashlib.sha256(orjson.dumps([forms, suffix], default=str)).digest()
        with self._lock:
            future = self._futures.get(key)
            is_new = future is None
            if future is None:
                if self._latest is not None and not self._latest.done():
                    return None
                future = self._latest = self._executor.submit(_render_file, forms, suffix)
                self._futures.put(key, future)
        if not wait([future], RENDER_TIMEOUT if is_new else 0).done:
            return None
        if error := future.exception():
            self._futures.discard(key)
            log.error("notice_not_printed", exc_info=error)
            abort(503)
        return future.result()

"""Warns the person who decides on publishing a plan if its books may contain personal data.

A book is the uploaded document of the whole plan. The warning does not block the publication.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from concurrent.futures import Future, wait
from pathlib import Path
from typing import Final

import structlog
from flask_babel import gettext as _

from engine import Cache
from web.core.composition import composition
from web.core.task_panels.briefing import Concern, Severity
from workflows.core.files.store import StoredFile
from workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding, check_document
from workflows.plans.models import PlanFile

WAIT_SECONDS = 1.0
"""The seconds for which the page that starts a check waits for it. Later pages do not wait."""
_MAX_LISTED: Final = 10

log = structlog.get_logger("web.plans")
_checks: Final = Cache[Path, Future[DocumentCheck]](200)
_starting: Final = threading.Lock()
_running: Final = threading.Lock()  # A process reads one file at a time.


def start_personal_data_check(file: PlanFile | StoredFile) -> Future[DocumentCheck]:
    """Check a book in the background, unless this process has checked the same bytes already."""
    path = composition().files.path_of(file.sha256)
    with _starting:
        check = _checks.get(path)
        if check is None:
            check = Future()
            _checks.put(path, check)
            threading.Thread(
                target=_run_document_check, args=(check, path, file.media_type), name="book-check", daemon=True
            ).start()
    return check


def book_concerns(name: str, file: PlanFile | StoredFile) -> list[Concern]:
    """Return the concerns from a book's check, or none if the public site is switched off."""
    if not composition().settings.public_site:
        return []
    is_new = _checks.get(composition().files.path_of(file.sha256)) is None
    check = start_personal_data_check(file)
    wait([check], timeout=WAIT_SECONDS if is_new else 0)
    if not check.done():
        text = _("“%(name)s” is still being checked for personal data. Reload this page in a minute.", name=name)
        return [Concern(Severity.WARNING, text, code="book-pending")]
    return list(_concerns(name, check.result()))


def _run_document_check(check: Future[DocumentCheck], path: Path, media_type: str) -> None:
    result = DocumentCheck()
    try:
        with _running:
            result = check_document(path, media_type)
    except OSError:
        log.warning("book_check_failed", sha256=path.name, exc_info=True)
        _checks.discard(path)
    finally:
        check.set_result(result)


def _concerns(name: str, check: DocumentCheck) -> Iterator[Concern]:
    if check.findings:
        text = _(
            "“%(name)s” is published unaltered, and may contain personal data: %(found)s",
            name=name,
            found=_join_truncated([_describe_finding(finding) for finding in check.findings]),
        )
        yield Concern(Severity.WARNING, text, code="book-findings")
    if not check.is_read:
        text = _(
            "“%(name)s” could not be checked. Before it is published, read it for personal data and unreleased "
            "statistics.",
            name=name,
        )
        yield Concern(Severity.WARNING, text, code="book-unread")
    elif check.unread_pages:
        text = _(
            "These pages of “%(name)s” have no readable text, so check them for personal data yourself: %(pages)s",
            name=name,
            pages=_join_truncated([str(page) for page in check.unread_pages]),
        )
        yield Concern(Severity.WARNING, text, code="book-unread")
    if check.is_read:
        text = _(
            "“%(name)s” is published with any unreleased statistics in it. The check for personal data misses "
            "pictures and names without a title.",
            name=name,
        )
        yield Concern(Severity.NOTE, text, code="book-checked")


def _describe_finding(finding: PersonalDataFinding) -> str:
    if finding.page is None:
        return finding.text
    return str(_("%(text)s (page %(page)s)", text=finding.text, page=finding.page))


def _join_truncated(texts: list[str]) -> str:
    listed = ", ".join(texts[:_MAX_LISTED])
    more = len(texts) - _MAX_LISTED
    return f"{listed} {_('and %(count)s more', count=more)}" if more > 0 else listed

"""Says what the search of a plan's book found, to its planners and to whoever decides on publishing it."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, composition, transact
from saanphaen.web.core.task_panels.briefing import Concern, Severity
from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.plans.content.publication.rule import Book, Hold, find_check, why_private
from saanphaen.workflows.plans.content.publication.searches import queue_search, search_file

WAIT_SECONDS = 2.0
"""The seconds that a request spends on searching the book that it uploads. The worker searches a longer book."""
_MAX_LISTED: Final = 10


def search_uploaded_book(stored: StoredFile) -> DocumentCheck | None:
    """Search a book that has just been stored, or leave it to the worker and return None."""
    parts = composition()
    if not parts.settings.public_site:
        return None
    with suppress(TimeoutError, FileGone):
        return search_file(parts.engine, parts.files, stored.sha256, stored.media_type, timeout=WAIT_SECONDS)
    transact(lambda uow: queue_search(uow.session, stored.sha256, stored.media_type))
    return None


def attachment_concerns(read: Reading, book: Attachment | None) -> list[Concern]:
    """Return the concerns about a book that enters its plan when a second person confirms a request."""
    if book is None or not composition().settings.public_site:
        return []
    return list(book_concerns(book.name, find_check(read.session, book.stored.sha256)))


def book_concerns(name: str, check: DocumentCheck | None, rulings: Collection[str] = ()) -> Iterator[Concern]:
    """Yield why a book stays private, and the other personal data that would be published with it."""
    if hold := why_private(check, rulings):
        yield Concern(Severity.WARNING, describe_hold(name, check, hold), code="book-private")
    if check and check.other_findings:
        text = _(
            "“%(name)s” is published unaltered, and may contain personal data: %(found)s",
            name=name,
            found=_join_findings(check.other_findings),
        )
        yield Concern(Severity.WARNING, text, code="book-findings")
    if hold is None:
        text = _(
            "“%(name)s” is published with any unreleased statistics in it. The check for personal data misses "
            "pictures and names without a title.",
            name=name,
        )
        yield Concern(Severity.NOTE, text, code="book-checked")


def book_facts(books: Sequence[Book]) -> Iterator[tuple[str, str]]:
    """Yield labelled lines that say whether the books of a newly registered plan are public."""
    label = _("Book of the approved plan")
    for book in books:
        if book.hold:
            yield label, describe_hold(book.name, book.check, book.hold)
            yield label, _("The plan's planners have a task to replace or release it.")
        else:
            yield label, _("“%(name)s” is public. The search found no citizen number in it.", name=book.name)


def describe_hold(name: str, check: DocumentCheck | None, hold: Hold, *, most: int = _MAX_LISTED) -> str:
    """Return why a book is private, with at most `most` of the matches or pages."""
    if check is None:
        return str(_("“%(name)s” stays private until it has been searched for citizen numbers.", name=name))
    if hold is Hold.CITIZEN_NUMBER:
        text = _(
            "“%(name)s” stays private, because it seems to contain citizen numbers: %(found)s",
            name=name,
            found=_join_findings(check.citizen_numbers, most),
        )
    elif check.unread_pages:
        pages = _join_truncated([str(page) for page in check.unread_pages], most)
        is_one_page = len(check.unread_pages) == 1
        text = _(
            "“%(name)s” stays private until a planner confirms it, because pictures or text on %(pages)s cannot be "
            "searched.",
            name=name,
            pages=_("page\u00a0%(page)s", page=pages) if is_one_page else _("pages\u00a0%(pages)s", pages=pages),
        )
    else:
        text = _(
            "“%(name)s” stays private until a planner confirms it, because it has pictures or cannot be searched "
            "completely.",
            name=name,
        )
    return str(text)


def _join_findings(findings: Sequence[PersonalDataFinding], most: int = _MAX_LISTED) -> str:
    return _join_truncated([_describe_finding(finding) for finding in findings], most)


def _describe_finding(finding: PersonalDataFinding) -> str:
    text, page = finding
    if text.startswith("…"):  # The search keeps only the last digits of an ID number, such as "…0017".
        text = _("a number ending\u00a0in\u00a0%(digits)s", digits=text[1:])
    return str(_("%(text)s (page %(page)s)", text=text, page=page)) if page else text


def _join_truncated(texts: list[str], most: int) -> str:
    listed = ", ".join(texts[:most])
    more = len(texts) - most
    return f"{listed} {_('and %(count)s more', count=more)}" if more > 0 else listed

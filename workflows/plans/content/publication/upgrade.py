"""Checks the files that an earlier release published without a search."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.publication.queries import shown_editions, undecided_files
from saanphaen.workflows.plans.content.publication.rule import Hold, books_of
from saanphaen.workflows.plans.content.publication.searches import search_file
from saanphaen.workflows.plans.content.publication.tasks import update_task
from saanphaen.workflows.plans.content.publication.worker import plan_stamps
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


def check_published_files(
    engine: ProcessEngine, store: FileStore, progress: Callable[[int, int], object] = lambda _done, _total: None
) -> list[str]:
    """Search the public books, open the planners' tasks, and return the keys of the plans whose files stay private.

    Each result is committed on its own, so a second call continues where the first one stopped. Nothing is served
    before its search, and the worker does whatever is left, including files that are missing for now.
    """
    with engine.reading() as read:
        document_ids = sorted(plan_stamps(read.session))
    plan_keys = []
    for done, document_id in enumerate(document_ids, start=1):
        with engine.reading() as read:
            document = read.session.get_one(Document, document_id)
            plan_key = document.plan_key
            numbers = shown_editions(read.session, document)
            books = [book for number in numbers for book in books_of(read.session, document, number)]
        waiting = {book.stored for book in books if book.hold is Hold.WAITING}
        for stored in list(waiting):
            with suppress(FileGone, OSError):
                search_file(engine, store, stored.sha256, stored.media_type)
                waiting.remove(stored)
        with suppress(SealBroken), engine.unit_of_work() as uow:
            document = uow.session.get_one(Document, document_id)
            update_task(uow, document)
            if waiting or undecided_files(uow.session, document, uow.now).hashes:
                plan_keys.append(plan_key)
        progress(done, len(document_ids))
    return plan_keys

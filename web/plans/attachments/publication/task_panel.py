"""Lists a plan's private files on its planners' task."""

from __future__ import annotations

from flask import url_for
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.attachments.personal_data import describe_hold
from saanphaen.workflows.plans.content.publication.decisions import may_decide
from saanphaen.workflows.plans.content.publication.queries import undecided_files
from saanphaen.workflows.plans.content.publication.tasks import PUBLICATION_BINDING
from saanphaen.workflows.plans.models import Document


def publication_url(document: Document) -> str:
    """Return the URL of the page with a plan's public and private files."""
    cycle, _slash, unit = document.plan_key.partition("/")
    return url_for("plans.publication.index", cycle=cycle, unit=unit)


def private_files_slots(read: Reading, task: Task) -> Contribution | None:
    """Show why each file is private, and link to the page with the remedies."""
    record = PUBLICATION_BINDING.record_of_task(read.session, task) if task.ended_at is None else None
    document = read.session.get_one(Document, record.document_id) if record else None
    if document is None or not may_decide(read, current_user.actor, document):
        return None
    files = undecided_files(read.session, document, read.now)
    context = {
        "holds": [describe_hold(book.name, book.check, book.hold) for book in files.books if book.hold],
        "picture_count": len(files.pictures),
        "url": publication_url(document),
    }
    return Contribution("publication/slots/private_files.html", context)

"""Checks which files of a plan the signed-in person may read."""

from __future__ import annotations

from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.plans.plan_page.page import (
    are_drafts_hidden_from,
    editions_of_user_tasks,
    require_visible_plan,
    visible_document,
)
from saanphaen.workflows.plans.access.edition_access import (
    Reader,
    classify_reader,
    find_readable_editions,
    may_read_file,
)
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.editions.files import get_file
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import FileRole


def readable_file(read: Reading, key: str, file_id: int) -> tuple[Document, PlanFile]:
    """Return a plan and a file of it that the signed-in person may read.

    Raises:
        PlanNotFound: The plan or file does not exist, or the person may not read it.
    """
    document = visible_document(read, current_user, key)
    file = get_file(read.session, file_id)
    if file.document_id != document.id:
        raise PlanNotFound(f"Expected a file of {document.plan_key}, but {file_id} belongs elsewhere.", file=file_id)
    ensure_readable(read, document, file)
    return document, file


def ensure_readable(read: Reading, document: Document, file: PlanFile) -> None:
    """Check that the signed-in person may read a file of a plan.

    Raises:
        PlanNotFound: The person may not read the plan or the file.
    """
    require_visible_plan(read, current_user, document)
    reader = _reader(document, of_edition=file.edition_id is not None)
    if not find_readable_editions(
        read.session, document, reader, lambda: editions_of_user_tasks(read, current_user, document)
    ).has(file.edition_id):
        raise PlanNotFound(f"Expected a file that was sent on, but {file.id} is a working copy.", file=file.id)
    if not may_read_file(reader, file.role, withheld=file.withheld):
        raise PlanNotFound(f"Expected a file for partners, but {file.id} is withheld from them.", file=file.id)


def readable_content(read: Reading, cycle: str, unit: str, file_id: int) -> tuple[Document, PlanFile]:
    """Return a plan and a readable content file. Raise `PlanNotFound` for any other kind of file, too."""
    document, file = readable_file(read, plan_key(cycle, unit), file_id)
    if file.role != FileRole.CONTENT:
        raise PlanNotFound(f"Expected the content of an edition, but {file_id} is another file.", file=file_id)
    return document, file


def readable_contents(read: Reading, document: Document) -> list[tuple[Edition, PlanFile]]:
    """Return the editions of a visible plan that the user may read, with their content files, oldest first."""
    return filter_readable_editions(read, document, sealing.editions_with_content(read.session, document))


def filter_readable_editions(
    read: Reading, document: Document, edition_files: list[tuple[Edition, PlanFile]]
) -> list[tuple[Edition, PlanFile]]:
    """Filter a visible plan's editions and files to the ones that the signed-in person may read."""
    reader = _reader(document, of_edition=True)
    readable_editions = find_readable_editions(
        read.session, document, reader, lambda: editions_of_user_tasks(read, current_user, document)
    )
    return [
        (edition, file)
        for edition, file in edition_files
        if readable_editions.has(edition.id) and may_read_file(reader, file.role, withheld=file.withheld)
    ]


def _reader(document: Document, *, of_edition: bool) -> Reader:
    if of_edition and are_drafts_hidden_from(current_user, document):
        return Reader.WATCHER  # Like an auditor, this user reads only what was submitted.
    return classify_reader(current_user.actor.capacity, document)

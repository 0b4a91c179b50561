"""Which files of a plan the signed-in person reads."""

from __future__ import annotations

from flask_login import current_user

from web.core.composition import Reading
from web.plans.plan_page.page import in_hand, is_kept_from_drafts, visible, visible_document
from workflows.plans.access.edition_access import Reader, readable, reader_of, reads_file
from workflows.plans.content.storage import sealing
from workflows.plans.editions.files import get_file
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.schedule.cycles import plan_key
from workflows.plans.states import FileRole


def readable_file(read: Reading, key: str, file_id: int) -> tuple[Document, PlanFile]:
    """Return a plan and a file of it that the signed-in person may read.

    Raises:
        PlanNotFound: There is none, or it is not for them.
    """
    document = visible_document(read, current_user, key)
    file = get_file(read.session, file_id)
    if file.document_id != document.id:
        raise PlanNotFound(f"Expected a file of {document.plan_key}, but {file_id} is another's.", file=file_id)
    ensure_readable(read, document, file)
    return document, file


def ensure_readable(read: Reading, document: Document, file: PlanFile) -> None:
    """Check that the signed-in person may read a file of a plan.

    Raises:
        PlanNotFound: The plan or the file is not for them.
    """
    visible(read, current_user, document)
    reader = _reader(document, of_edition=file.edition_id is not None)
    if not readable(read.session, document, reader, lambda: in_hand(read, current_user, document)).has(file.edition_id):
        raise PlanNotFound(f"Expected a file that was sent on, but {file.id} is a working copy.", file=file.id)
    if not reads_file(reader, file.role, withheld=file.withheld):
        raise PlanNotFound(f"Expected a file for partners, but {file.id} is withheld from them.", file=file.id)


def readable_content(read: Reading, cycle: str, unit: str, file_id: int) -> tuple[Document, PlanFile]:
    """Return the same of the content of an edition; raises PlanNotFound for any other file, too."""
    document, file = readable_file(read, plan_key(cycle, unit), file_id)
    if file.role != FileRole.CONTENT:
        raise PlanNotFound(f"Expected the content of an edition, but {file_id} is another file.", file=file_id)
    return document, file


def readable_contents(read: Reading, document: Document) -> list[tuple[Edition, PlanFile]]:
    """Return of a plan that they see the editions whose content they read, each with that file, the oldest first."""
    return readable_among(read, document, sealing.contents_of(read.session, document))


def readable_among(
    read: Reading, document: Document, found: list[tuple[Edition, PlanFile]]
) -> list[tuple[Edition, PlanFile]]:
    """Return those of a visible plan's editions and files that the signed-in person may read."""
    reader = _reader(document, of_edition=True)
    open_to = readable(read.session, document, reader, lambda: in_hand(read, current_user, document))
    return [
        (one, file)
        for one, file in found
        if open_to.has(one.id) and reads_file(reader, file.role, withheld=file.withheld)
    ]


def _reader(document: Document, *, of_edition: bool) -> Reader:
    if of_edition and is_kept_from_drafts(current_user, document):
        return Reader.WATCHER  # who reads whatever was sent on
    return reader_of(current_user.actor.capacity, document)

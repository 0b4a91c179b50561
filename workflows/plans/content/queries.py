"""Queries for a plan's working copy, the content of its editions and the authors of changes.

The working copy is the editable content. An edition is a numbered version, which is sealed (made read-only) when it is
submitted. Its canonical file holds its content as JSON.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.rows import (
    content_from_file,
    item_from_row,
    load_content_rows,
    load_plan_frame,
)
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.cache import get_sealed_content, get_working_content
from saanphaen.workflows.plans.content.storage.change_log import has_action
from saanphaen.workflows.plans.content.storage.sealing import find_content_file, read_content_bytes
from saanphaen.workflows.plans.content.storage.working_copy import POLICY, ChangeAction
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition, last_edition
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.signing.authorship import is_own_work
from saanphaen.workflows.plans.states import EditionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_RECENT_CHANGES_LIMIT: Final = 20


@dataclass(frozen=True, slots=True)
class EditionContent:
    """The content of one edition, and its canonical file."""

    edition: int
    sealed: bool
    file: bytes
    content: Content


def working_copy(read: UnitOfWork, plan_key: str, *conditions: ColumnElement[bool]) -> Content:
    """Return a plan's working copy, with the revision numbers on which edits are based.

    The result is empty if the plan has no content.

    Raises:
        PlanNotFound: There is no such plan.
        NotAuthorized: The actor does not belong to the plan's unit.
    """
    return load_working_copy(read.session, _get_authorized_document(read, plan_key), *conditions)


_ANY_UNSEEN: Final = (
    select(ContentObject.uid).where(ContentObject.document_id == bindparam("plan"), ContentObject.unseen).limit(1)
)


def count_unreviewed_objects(read: UnitOfWork, plan_key: str) -> int:
    """Count the objects outside of projects that came from last year's plan, and that nobody has looked at yet."""
    session = read.session
    document = _get_authorized_document(read, plan_key)
    if session.scalar(_ANY_UNSEEN, {"plan": document.id}) is None:
        return 0
    return sum(part.unseen for part in get_working_content(session, document).non_project_objects)


def load_working_copy(session: Session, document: Document, *conditions: ColumnElement[bool]) -> Content:
    """Return a plan's working copy. The caller must already have checked the permission."""
    if not conditions:
        return get_working_content(session, document)
    return Content(
        load_plan_frame(session, document), map(item_from_row, load_content_rows(session, document, *conditions))
    )


def edition_content(read: UnitOfWork, plan_key: str, number: int | None = None) -> EditionContent:
    """Return the content of an edition, by default the newest.

    For a sealed edition, the caller must check access as it does for the edition's other files.

    Raises:
        PlanNotFound: There is no such plan or edition, or it has only uploaded files.
        NotAuthorized: The edition is a draft, and the actor does not belong to the plan's unit.
        SealBroken: The stored content differs from what was sealed.
    """
    edition, file = content_file(read, plan_key, number)
    file_bytes = read_content_bytes(read.session, file)
    return EditionContent(
        edition.number, edition.state != EditionState.DRAFT, file_bytes, content_from_file(file_bytes)
    )


def content_file(read: UnitOfWork, plan_key: str, number: int | None = None) -> tuple[Edition, PlanFile]:
    """Return an edition and its content file, without reading the file.

    The edition is selected, and access is checked, as in `edition_content`.
    """
    session = read.session
    document = get_document(session, plan_key)
    edition = last_edition(session, document) if number is None else get_edition(session, document, number)
    sealed = edition is not None and edition.state != EditionState.DRAFT
    if not sealed:
        _get_authorized_document(read, plan_key)
    file = find_content_file(session, edition) if edition is not None else None
    if edition is None or file is None:
        where = plan_key if edition is None else f"edition {edition.number} of {plan_key}"
        raise PlanNotFound(f"Expected content in {where}, but it has none.", plan=plan_key)
    return edition, file


def last_writer(read: UnitOfWork, plan_key: str, uid: str, *, excluding: str) -> str | None:
    """Return the latest editor of an object other than `excluding`, for a user who may edit the object."""
    same_object = (ContentChange.document_id == get_document(read.session, plan_key).id, ContentChange.uid == uid)
    query = select(ContentChange.actor).where(*same_object, has_action(ChangeAction.CHANGED))
    latest = read.session.scalars(query.order_by(ContentChange.id.desc()).limit(_RECENT_CHANGES_LIMIT))
    return next((person for person in latest if person != excluding), None)


def changed_by(person: str | ColumnElement[str]) -> ColumnElement[bool]:
    """Return an SQL condition that the person wrote content in an edition or in an earlier one."""
    by_person = (
        ContentChange.document_id == Edition.document_id,
        ContentChange.actor == person,
        is_own_work(ContentChange.capacity),
    )
    return select(ContentChange.id).where(*by_person, ContentChange.edition <= Edition.number).exists()


def _get_authorized_document(read: UnitOfWork, plan_key: str) -> Document:
    """Return the plan after checking that the actor may read its working copy."""
    document = get_document(read.session, plan_key)
    POLICY.check_unit(read.session, "read_working_copy", read.actor, read.now, unit=document.unit)
    return document


def load_shown_content(
    session: Session, document: Document, version: ShownVersion, *conditions: ColumnElement[bool]
) -> Content:
    """Return the content of a version. `conditions` may spare a reader of the working copy the other objects."""
    if version.is_working_copy:
        return load_working_copy(session, document, *conditions)
    return load_sealed_edition(session, document, version.number)


def load_sealed_edition(session: Session, document: Document, number: int) -> Content:
    """Return a sealed edition's content, which is empty if the edition has only uploaded files.

    Its charts and tables have the figures with which it was sealed, whereas those of the working copy follow the data.
    """
    file = find_content_file(session, get_edition(session, document, number))
    return get_sealed_content(session, file) if file else Content(load_plan_frame(session, document), ())

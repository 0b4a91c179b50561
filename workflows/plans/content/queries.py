"""Reading content: the working copy, an edition, and who changed what."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from engine import Actor, NotAuthorized
from workflows.plans.content.models import ContentChange, ContentObject
from workflows.plans.content.objects.kinds import Body
from workflows.plans.content.objects.rows import frame_of, from_file, item_of, rows_of
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.ownership.assigned_parts import assigned_parts
from workflows.plans.content.storage.cache import content_of
from workflows.plans.content.storage.change_log import does
from workflows.plans.content.storage.sealing import bytes_of, file_of
from workflows.plans.content.storage.working_copy import POLICY, Act
from workflows.plans.editions.lifecycle import get_document, get_edition, last_edition
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Document, Edition, PlanFile
from workflows.plans.signing.authorship import as_author
from workflows.plans.states import EditionState

if TYPE_CHECKING:
    from engine import UnitOfWork

_LATELY: Final = 20


@dataclass(frozen=True, slots=True)
class EditionContent:
    """The content of one edition, and its canonical file."""

    edition: int
    sealed: bool
    file: bytes
    content: Content


def working_copy(read: UnitOfWork, plan_key: str, *only: ColumnElement[bool]) -> Content:
    """Return the working copy of a plan with the revisions that changes begin from; empty where it has none.

    Raises:
        PlanNotFound: There is no such plan.
        NotAuthorized: The actor is not of its unit.
    """
    return copy_of(read.session, _own(read, plan_key), *only)


_ANY_UNSEEN: Final = (
    select(ContentObject.uid).where(ContentObject.document_id == bindparam("plan"), ContentObject.unseen).limit(1)
)


def unseen_parts(read: UnitOfWork, plan_key: str) -> int:
    """Count the objects outside of projects that came from last year's plan, and that nobody has looked at yet."""
    session, document = read.session, _own(read, plan_key)
    if session.scalar(_ANY_UNSEEN, {"plan": document.id}) is None:
        return 0
    return sum(one.unseen for one in content_of(session, document).beside_projects)


def copy_of(session: Session, document: Document, *only: ColumnElement[bool]) -> Content:
    """Return the same to whoever has asked the policy."""
    if not only:
        return content_of(session, document)
    return Content(frame_of(session, document), map(item_of, rows_of(session, document, *only)))


def whole_and_parts(read: UnitOfWork, plan_key: str, actor: Actor) -> tuple[Content, Content]:
    """Return a working copy, to reckon with, and what an office sees of it: its parts, as if directly in the plan.

    Raises:
        PlanNotFound: There is no such plan.
        NotAuthorized: No part of it is given to the actor.
    """
    document = get_document(read.session, plan_key)
    given = assigned_parts(read, document, to=POLICY.positions(read.session, actor, read.now))
    if not given:
        raise NotAuthorized(f"Expected a part of {plan_key} at this office, but it has none.", act="read_working_copy")
    whole = content_of(read.session, document)
    seen: dict[str | None, Item[Body]] = {}
    for item in whole.items.values():
        if item.uid in given or item.parent in seen:
            seen[item.uid] = item if item.parent in seen else replace(item, parent=None)
    return whole, Content(whole.frame, seen.values())


def edition_content(read: UnitOfWork, plan_key: str, number: int | None = None) -> EditionContent:
    """Return the content of an edition, else of the newest. Who reads a sealed one is asked as for its other files.

    Raises:
        PlanNotFound: There is no such plan or edition, or it has only uploaded files.
        NotAuthorized: It is a draft, and the actor is not of its unit.
        SealBroken: It is not what was sealed.
    """
    edition, file = content_file(read, plan_key, number)
    written = bytes_of(read.session, file)
    return EditionContent(edition.number, edition.state != EditionState.DRAFT, written, from_file(written))


def content_file(read: UnitOfWork, plan_key: str, number: int | None = None) -> tuple[Edition, PlanFile]:
    """Return that edition with the file of its content, unread; raises as `edition_content` does."""
    session = read.session
    document = get_document(session, plan_key)
    edition = last_edition(session, document) if number is None else get_edition(session, document, number)
    sealed = edition is not None and edition.state != EditionState.DRAFT
    if not sealed:
        _own(read, plan_key)
    file = file_of(session, edition) if edition is not None else None
    if edition is None or file is None:
        where = plan_key if edition is None else f"edition {edition.number} of {plan_key}"
        raise PlanNotFound(f"Expected content in {where}, but it has none.", plan=plan_key)
    return edition, file


def last_writer(read: UnitOfWork, plan_key: str, uid: str, *, but: str) -> str | None:
    """Return who else has changed an object last, for somebody who may write it."""
    own = (ContentChange.document_id == get_document(read.session, plan_key).id, ContentChange.uid == uid)
    wanted = select(ContentChange.actor).where(*own, does(Act.CHANGED))
    latest = read.session.scalars(wanted.order_by(ContentChange.id.desc()).limit(_LATELY))
    return next((person for person in latest if person != but), None)


def changed_by(person: str | ColumnElement[str]) -> ColumnElement[bool]:
    """Return the condition on editions that somebody has written content of theirs, in them or in an earlier one."""
    own = (
        ContentChange.document_id == Edition.document_id,
        ContentChange.actor == person,
        as_author(ContentChange.capacity),
    )
    return select(ContentChange.id).where(*own, ContentChange.edition <= Edition.number).exists()


def _own(read: UnitOfWork, plan_key: str) -> Document:
    document = get_document(read.session, plan_key)
    POLICY.check_unit(read.session, "read_working_copy", read.actor, read.now, unit=document.unit)
    return document

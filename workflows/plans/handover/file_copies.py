"""Starts a new edition with copies of the previous edition's files, which remain until they are replaced.

An edition is a version of a plan: an editable draft at first, and sealed (read-only) once it is submitted. A revision
is the yearly update of the plan in force, which is the one that was last approved and announced.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, UnitOfWork
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.access.edition_access import Reader, may_read_file
from saanphaen.workflows.plans.editions.generated_files import refresh_copies
from saanphaen.workflows.plans.editions.lifecycle import add_edition, files_of, update_draft_hash
from saanphaen.workflows.plans.editions.submission_package import PLAN_LEVEL_ROLES
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanFile
from saanphaen.workflows.plans.records import EDITIONS
from saanphaen.workflows.plans.rules.plan_types import plans_of_family
from saanphaen.workflows.plans.states import UPLOADED_FILE_ROLES, CycleKind, DocumentState, EditionState

DRAFT_LISTENER: Final = Hook[Callable[[UnitOfWork, Document], None]]("draft listener")
"""Updates a draft with what changed while the plan was sealed. A command that may begin an edition calls it."""
_ROLES_COPIED_TO_REVISION: Final = frozenset(UPLOADED_FILE_ROLES) - PLAN_LEVEL_ROLES
"""The file roles that a revision copies from the plan in force.

Meeting documents, surveys and withheld files stay with their year. The content package copies the content itself.
"""


def existing_draft(session: Session, document: Document) -> Edition | None:
    """Lock a plan, and return its latest edition if that is a draft."""
    session.refresh(document, with_for_update=True)
    last = _lock_last_edition(session, document)
    return last if last is not None and last.state == EditionState.DRAFT else None


def get_or_start_draft(session: Session, document: Document, *, actor: Actor, now: dt.datetime) -> Edition:
    """Return the draft to which files can be added. If the last edition is sealed, start the next as its copy."""
    session.refresh(document, with_for_update=True)  # concurrent requests must get the same draft
    last = _lock_last_edition(session, document)
    if last is not None and last.state == EditionState.DRAFT:
        return last
    edition = add_edition(session, document, actor=actor, now=now)
    if last is not None:
        _copy_files(session, files_of(session, last), edition, now)
        refresh_copies(session, files_of(session, edition), now)
    return edition


def begin_as_copy(session: Session, document: Document, *, actor: Actor, now: dt.datetime) -> Edition:
    """Return the draft, starting it as a copy of the last edition if necessary.

    The first edition of a revision starts as a copy of the plan in force.

    Raises:
        PlanNotFound: There is nothing to copy.
    """
    session.refresh(document, with_for_update=True)
    if _lock_last_edition(session, document) is not None:
        return get_or_start_draft(session, document, actor=actor, now=now)
    in_force = edition_in_force(session, document)
    if in_force is None:
        raise PlanNotFound(f"Expected an edition that {document.plan_key} can begin with, but there is none.")
    edition = add_edition(session, document, actor=actor, now=now)
    reusable_files = (file for file in files_of(session, in_force) if file.role in _ROLES_COPIED_TO_REVISION)
    _copy_files(
        session,
        [file for file in reusable_files if may_read_file(Reader.PARTNER, file.role, withheld=file.withheld)],
        edition,
        now,
    )
    return edition


def edition_in_force(session: Session, document: Document) -> Edition | None:
    """Return the edition on which a revision is based, which is the last that its unit announced, or None."""
    is_revision = session.get_one(Cycle, document.cycle_id).kind == CycleKind.REVISION
    return last_announced_edition(session, document) if is_revision else None


def last_announced_edition(session: Session, document: Document) -> Edition | None:
    """Return the edition that the unit announced last in another cycle, if any.

    Only plans of the same family count, such as a five-year plan and its revisions.
    """
    current_cycle = session.get_one(Cycle, document.cycle_id)
    for earlier, cycle in reversed(plans_of_family(session, document.unit, current_cycle.kind)):
        if (
            earlier.state == DocumentState.ANNOUNCED
            and earlier.id != document.id
            and cycle.fiscal_year <= current_cycle.fiscal_year
        ):
            decided = [edition for edition in EDITIONS.of(session, earlier.id) if edition.state == EditionState.DECIDED]
            if decided:
                return decided[-1]
    return None


def find_file_or_copy(session: Session, edition: Edition, file: PlanFile) -> PlanFile | None:
    """Return a file or its copy in a draft, or None if it has been replaced or removed."""
    identity = (file.role, file.name, file.sha256)
    return next(
        (
            draft_file
            for draft_file in files_of(session, edition)
            if (draft_file.role, draft_file.name, draft_file.sha256) == identity
        ),
        None,
    )


def _lock_last_edition(session: Session, document: Document) -> Edition | None:
    newest = select(Edition).where(Edition.document_id == document.id).order_by(Edition.number.desc()).limit(1)
    return session.scalar(newest.with_for_update())


def _copy_files(session: Session, files: Iterable[PlanFile], edition: Edition, now: dt.datetime) -> None:
    """Add copies of files to a draft. Each copy keeps the original's stored bytes, uploader and upload time."""
    session.add_all(
        PlanFile(
            document_id=edition.document_id,
            edition_id=edition.id,
            role=file.role,
            name=file.name,
            media_type=file.media_type,
            size=file.size,
            sha256=file.sha256,
            uploaded_at=file.uploaded_at,
            uploaded_by=file.uploaded_by,
            capacity=file.capacity,
            copied=True,
        )
        for file in files
    )
    session.flush()
    update_draft_hash(session, edition, now=now)

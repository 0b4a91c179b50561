"""The plan book of an edition that was made before its content became what it is."""

from __future__ import annotations

from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.plans.models import Edition, PlanFile
from workflows.plans.states import FileRole

_NUMBER: Final = select(Edition.number).where(Edition.id == bindparam("edition")).scalar_subquery()
_FILES: Final = (
    select(PlanFile.edition_id, PlanFile.role, PlanFile.name, PlanFile.sha256)
    .join(Edition, Edition.id == PlanFile.edition_id)
    .where(Edition.document_id == bindparam("plan"), Edition.number <= _NUMBER)
    .where(PlanFile.role.in_((FileRole.PLAN, FileRole.CONTENT)))
    .order_by(Edition.number.desc(), PlanFile.id)
)


@once_per_reading
def old_books(session: Session, content: PlanFile) -> list[str]:
    """Return the names of the books beside a file of content, where all of them came with other content or none."""
    files = session.execute(_FILES, {"plan": content.document_id, "edition": content.edition_id}).all()
    contents = {one.edition_id: one.sha256 for one in files if one.role == FileRole.CONTENT}
    came_in = {one.sha256: one.edition_id for one in files if one.role == FileRole.PLAN}
    books = [one for one in files if one.role == FileRole.PLAN and one.edition_id == content.edition_id]
    are_old = all(contents.get(came_in[one.sha256]) != content.sha256 for one in books)
    return [one.name for one in books] if are_old else []

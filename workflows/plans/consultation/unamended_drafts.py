"""Finds editions whose draft is unchanged although opinions on it were accepted."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final, Protocol

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.plans.consultation.consultations import TAKEN, consulted_in
from workflows.plans.models import Consultation, Edition, Opinion, PlanFile
from workflows.plans.states import FileRole

_THE_DRAFT: Final = frozenset({FileRole.PLAN, FileRole.FORMS, FileRole.CONTENT})
"""The files that make up the draft. Minutes, lists and attachments also start an edition, but amend nothing."""


class _File(Protocol):
    @property
    def role(self) -> str: ...

    @property
    def sha256(self) -> str: ...


def with_the_draft_of(number: int, files: Iterable[tuple[int, _File]]) -> set[int]:
    """Return `number` and the numbers of all editions with the same draft, whatever the file names.

    `files` holds pairs of an edition number and a file.
    """
    drafts: dict[int, set[str]] = {}
    for edition, file in files:
        if file.role in _THE_DRAFT:
            drafts.setdefault(edition, set()).add(file.sha256)
    return {number, *(edition for edition, draft in drafts.items() if draft == drafts.get(number))}


def unamended_in(session: Session, instance_id: str) -> dict[int, int]:
    """Map each edition with an unchanged draft to the number of opinions that the round accepted."""
    count_query = select(func.count(Opinion.id)).join(Consultation).filter_by(process_instance_id=int(instance_id))
    accepted = session.scalar(count_query.where(Opinion.disposition.in_(TAKEN))) or 0
    consulted = consulted_in(session, instance_id) if accepted else None
    if consulted is None:
        return {}
    plan_ids = select(Consultation.document_id).where(Consultation.process_instance_id == int(instance_id))
    files = select(Edition.number, PlanFile).join(PlanFile, PlanFile.edition_id == Edition.id)
    rows = session.execute(files.where(Edition.document_id.in_(plan_ids)))
    return dict.fromkeys(with_the_draft_of(consulted, ((number, file) for number, file in rows)), accepted)

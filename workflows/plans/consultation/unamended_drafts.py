"""Finds editions whose draft is unchanged although opinions on it were accepted."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final, Protocol

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS, find_consulted_edition
from saanphaen.workflows.plans.models import Consultation, Edition, Opinion, PlanFile
from saanphaen.workflows.plans.states import FileRole

_DRAFT_ROLES: Final = frozenset({FileRole.PLAN, FileRole.FORMS, FileRole.CONTENT})
"""The files that make up the draft. Minutes, lists and attachments also start an edition, but amend nothing."""


class _File(Protocol):
    @property
    def role(self) -> str: ...

    @property
    def sha256(self) -> str: ...


def editions_with_same_draft(number: int, files: Iterable[tuple[int, _File]]) -> set[int]:
    """Return `number` and the numbers of all editions with the same draft, whatever the file names.

    `files` holds pairs of an edition number and a file.
    """
    drafts: dict[int, set[str]] = {}
    for edition, file in files:
        if file.role in _DRAFT_ROLES:
            drafts.setdefault(edition, set()).add(file.sha256)
    return {number, *(edition for edition, draft in drafts.items() if draft == drafts.get(number))}


def find_unamended_editions(session: Session, instance_id: str) -> dict[int, int]:
    """Map each edition with an unchanged draft to the number of opinions that the round accepted."""
    count_query = select(func.count(Opinion.id)).join(Consultation).filter_by(process_instance_id=int(instance_id))
    accepted = session.scalar(count_query.where(Opinion.disposition.in_(ACCEPTING_DISPOSITIONS))) or 0
    consulted = find_consulted_edition(session, instance_id) if accepted else None
    if consulted is None:
        return {}
    plan_ids = select(Consultation.document_id).where(Consultation.process_instance_id == int(instance_id))
    files = select(Edition.number, PlanFile).join(PlanFile, PlanFile.edition_id == Edition.id)
    rows = session.execute(files.where(Edition.document_id.in_(plan_ids)))
    return dict.fromkeys(editions_with_same_draft(consulted, ((number, file) for number, file in rows)), accepted)

"""Finds the offices that the content of plans names."""

from __future__ import annotations

import re
from collections.abc import Iterator

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.models import Document


def offices_in_plans(session: Session, province: str) -> Iterator[str]:
    """Yield the units of the items that name an office of a province, in its own plans and those of clusters.

    Links that the system made when it learned of an office do not count, so they never prevent undoing a staff import.
    """
    plans = select(Document.id).where(Document.unit.in_([province, *clusters()]))
    conditions = ContentObject.document_id.in_(plans), ContentObject.body.contains(f'"unit":"{province}-')
    last_editor = (
        select(ContentChange.actor)
        .filter_by(document_id=ContentObject.document_id, uid=ContentObject.uid, field="parties")
        .order_by(ContentChange.id.desc())
        .limit(1)
        .scalar_subquery()
    )
    for body in session.scalars(select(ContentObject.body).where(*conditions, last_editor.is_distinct_from(SYSTEM.id))):
        yield from re.findall(r'"unit":"([\w-]+)"', body)

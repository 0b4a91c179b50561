"""Finds the offices that the content of plans names."""

from __future__ import annotations

import re
from collections.abc import Iterator

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.organization.geography import clusters
from workflows.plans.content.models import ContentObject
from workflows.plans.models import Document


def offices_in_plans(session: Session, province: str) -> Iterator[str]:
    """Yield the units of the items that name an office of a province, in its own plans and those of clusters."""
    plans = select(Document.id).where(Document.unit.in_([province, *clusters()]))
    naming = ContentObject.document_id.in_(plans), ContentObject.body.contains(f'"unit":"{province}-')
    for body in session.scalars(select(ContentObject.body).where(*naming)):
        yield from re.findall(r'"unit":"([\w-]+)"', body)

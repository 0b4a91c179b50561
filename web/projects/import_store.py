"""Keeps a list between its file and the plan."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from decimal import Decimal
from typing import Any, Final

from sqlalchemy import select
from sqlalchemy.orm import Session, defer

from web.projects.models import SentList
from web.staffing.import_store import finding_of
from workflows.content.imports.lines import Line, Listed, ListKind
from workflows.lists.findings import Place

_LATEST: Final = 10
_FIGURE: Final = "decimal"


def written(listed: Listed) -> str:
    """Return a list as it is kept."""
    lines = (
        replace(one, provisional=sorted(one.provisional)) if one.provisional is not None else one
        for one in listed.lines
    )
    said = {"lines": list(map(asdict, lines)), "findings": list(map(asdict, listed.findings))}
    return json.dumps(said, ensure_ascii=False, default=lambda figure: {_FIGURE: str(figure)})


def content_of(sent: SentList) -> Listed:
    """Return what was read."""
    said = json.loads(sent.content, object_hook=lambda one: Decimal(one[_FIGURE]) if _FIGURE in one else one)
    return Listed(list(map(_line, said["lines"])), list(map(finding_of, said["findings"])))


def latest_of(session: Session, document_id: int) -> Sequence[SentList]:
    """Return the lists that came last for a plan."""
    wanted = select(SentList).filter_by(document_id=document_id).options(defer(SentList.content))
    return session.scalars(wanted.order_by(SentList.id.desc()).limit(_LATEST)).all()


def _line(said: Mapping[str, Any]) -> Line:
    return Line(**{**said, "kind": ListKind(said["kind"]), "at": Place(**said["at"])})

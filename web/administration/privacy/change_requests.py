"""Closes the waiting staff requests about an anonymised person, which would otherwise bring the person back."""

from __future__ import annotations

import json

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.workflows.organization.approvals.authors import TERM_ACTIONS
from saanphaen.workflows.organization.approvals.changes import expire
from saanphaen.workflows.organization.approvals.differences import read_differences
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState


def close_requests(uow: UnitOfWork, subject: DataSubject, reference: str) -> None:
    """Close the waiting requests about a person, whose name must already have been replaced by `reference`."""
    markers = [reference, f'"{subject.id}"'] if subject.id else [reference]
    query = select(ChangeRequest).where(
        ChangeRequest.state == RequestState.WAITING, ChangeRequest.act.in_(TERM_ACTIONS)
    )
    for request in uow.session.scalars(query.execution_options(populate_existing=True)).all():
        if any(marker in text for text in _changed_values(request) for marker in markers):
            expire(uow.session, request, uow.now)


def _changed_values(request: ChangeRequest) -> list[str]:
    """Return what a request changes. Its reason is left out, because it can name a predecessor."""
    fields = json.loads(request.payload)
    reason = fields.pop("reason", "") if isinstance(fields, dict) else ""
    values = (value.code for row in read_differences(request.differences) for cell in row for value in cell)
    return [json.dumps(fields, ensure_ascii=False), *(f'"{value}"' for value in values if value != reason)]

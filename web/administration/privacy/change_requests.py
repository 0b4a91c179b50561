"""Closes the waiting staff requests about an anonymised person, which would otherwise bring the person back."""

from __future__ import annotations

from sqlalchemy import or_, select

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.workflows.organization.approvals.authors import TERM_ACTIONS
from saanphaen.workflows.organization.approvals.changes import expire
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState


def close_requests(uow: UnitOfWork, subject: DataSubject, reference: str) -> None:
    """Close the waiting requests about a person, whose name must already have been replaced by `reference`."""
    markers = [reference, f'"{subject.id}"'] if subject.id else [reference]
    columns = (ChangeRequest.payload, ChangeRequest.differences, ChangeRequest.says)
    query = select(ChangeRequest).where(
        ChangeRequest.state == RequestState.WAITING,
        ChangeRequest.act.in_(TERM_ACTIONS),
        or_(*(column.contains(marker, autoescape=True) for column in columns for marker in markers)),
    )
    for request in uow.session.scalars(query.execution_options(populate_existing=True)).all():
        expire(uow, request)

"""Removes an anonymised person's email addresses from two-person approval requests, and closes pending ones."""

from __future__ import annotations

import re
from typing import Final

from sqlalchemy import or_, select

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.workflows.organization.approvals.changes import expire
from saanphaen.workflows.organization.approvals.differences import read_differences
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.safeguards.two_person_rule import HEAD_ACTIONS

_ADDRESS: Final = re.compile(r"(?<!\\)[\w.+%'-]+@[\w-]+(?:\.[\w-]+)+")  # never starts inside a JSON escape


def erase_from_requests(uow: UnitOfWork, subject: DataSubject, reference: str) -> None:
    """Remove a person's email addresses from the staffing requests about them, and close those that still wait.

    Their name must already have been replaced by `reference`.
    """
    markers = [reference, f'"{subject.id}"'] if subject.id else [reference]
    # `says` is the request's stored description.
    columns = (ChangeRequest.payload, ChangeRequest.differences, ChangeRequest.says)
    query = select(ChangeRequest).where(
        ChangeRequest.act.in_({*HEAD_ACTIONS, "account_access"}),
        or_(*(column.contains(marker, autoescape=True) for column in columns for marker in markers)),
    )
    current_email = uow.session.scalar(select(Person.email).filter_by(id=subject.id))
    for request in uow.session.scalars(query.execution_options(populate_existing=True)).all():
        # An import lists many people, so only the rows about this one count.
        texts = [
            " ".join(f'"{value.code}"' for cell in row for value in cell)
            for row in read_differences(request.differences)
        ]
        texts += request.says.splitlines()
        person_texts = [text for text in texts if any(marker in text for marker in markers)]
        if any(marker in request.payload for marker in markers):
            person_texts += [request.payload, request.says]
        addresses = {address.lower() for address in _ADDRESS.findall(" ".join([current_email or "", *person_texts]))}
        request.payload = _replace_addresses(request.payload, addresses, reference)
        request.differences = _replace_addresses(request.differences, addresses, reference)
        request.says = _replace_addresses(request.says, addresses, reference)
        expire(uow, request)


def _replace_addresses(text: str, addresses: set[str], reference: str) -> str:
    return _ADDRESS.sub(lambda match: reference if match[0].lower() in addresses else match[0], text)

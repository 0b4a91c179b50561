"""Finds requests for changes of rules or rights."""

from __future__ import annotations

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.running_command import running_request
from saanphaen.workflows.organization.approvals.lifecycle import load_request
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.roles import ADMIN


def get_change(session: Session, number: int) -> ChangeRequest:
    """Return a change request, or raise `RequestNotFound`."""
    return load_request(session, ChangeRequest, number)


def approver_of_running_change(session: Session) -> str:
    """Return who approved the change that is being applied, or an empty string if no second person did."""
    if (number := running_request()) is None:
        return ""
    request = get_change(session, number)
    return "" if request.was_alone else request.answered_by or ""


def find_changes(
    session: Session, *, waiting: bool, requester: str = "", text: str = "", before: int | None = None, limit: int = 50
) -> list[ChangeRequest]:
    """Return change requests, newest first.

    Args:
        session: The database session.
        waiting: Whether to return only requests that nobody has answered.
        requester: If given, only this person's requests are returned.
        text: Words that all occur in the summary, or in the name of an administrator who asked or answered.
        before: The number of the last request on the previous page.
        limit: The maximum number of requests to return.
    """
    statement = select(ChangeRequest).order_by(ChangeRequest.id.desc()).limit(limit)
    if waiting:
        statement = statement.where(ChangeRequest.state == RequestState.WAITING)
    if requester:
        statement = statement.where(ChangeRequest.asked_by == requester)
    if before is not None:
        statement = statement.where(ChangeRequest.id < before)
    for word in text.split():
        administrators = select(Person.id).join(PositionAppointment).where(PositionAppointment.position == ADMIN)
        people = administrators.where(Person.name.icontains(word, autoescape=True))
        involves_person = or_(ChangeRequest.asked_by.in_(people), ChangeRequest.answered_by.in_(people))
        statement = statement.where(or_(ChangeRequest.says.icontains(word, autoescape=True), involves_person))
    return list(session.scalars(statement))

"""Finds who still needs an invitation, and the requests that ask an administrator to send one."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.organization.accounts.invites.invitees import Invitee, find_invitees
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.commands import command_of
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState

INVITE_PEOPLE: Final = "invite_people"
"""The kind of the command in such a request."""


def uninvited_or_unused(read: UnitOfWork, people: Collection[str]) -> list[Invitee]:
    """Return the given people who have no account, or an open one that was never used."""
    return [
        invitee
        for invited in (False, True)
        for invitee in find_invitees(read.session, now=read.now, persons=people, invited=invited, limit=len(people))
    ]


def waiting_invitations(session: Session) -> dict[ChangeRequest, Collection[str]]:
    """Return the requests for invitations that wait for an administrator, each with its people."""
    waiting = select(ChangeRequest).filter_by(state=RequestState.WAITING, kind=INVITE_PEOPLE)
    return {request: command_of(request).subjects(session) for request in session.scalars(waiting)}


def close_fulfilled_requests(uow: UnitOfWork, invited: Collection[str]) -> None:
    """Close the waiting requests whose people have all been invited in another way, or need no invitation any more."""
    for request, people in waiting_invitations(uow.session).items():
        if not set(people).isdisjoint(invited) and not uninvited_or_unused(uow, set(people).difference(invited)):
            changes.expire(uow.session, request, uow.now)

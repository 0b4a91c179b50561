"""Invites stakeholders to a survey. Each personal link accepts one reply."""

from __future__ import annotations

import secrets
from collections.abc import Collection
from dataclasses import replace
from typing import Final

from sqlalchemy import Select, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.invitations import links
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders
from saanphaen.workflows.participation.surveys.commands import lock_survey
from saanphaen.workflows.participation.surveys.errors import LinkAlreadyUsed, SurveyNotFound
from saanphaen.workflows.participation.surveys.models import Survey, SurveyInvitee
from saanphaen.workflows.participation.surveys.replies import NewReply, require_open, store_replies

_PURPOSE: Final = "survey"


def invite(uow: UnitOfWork, survey_id: int, sectors: Collection[str]) -> int:
    """Create the missing links for the registered stakeholders of some sectors, and return their number."""
    survey = lock_survey(uow, survey_id)
    invited = set(uow.session.scalars(select(SurveyInvitee.unit).filter_by(survey_id=survey.id)))
    new_invitees = [
        SurveyInvitee(
            survey_id=survey.id,
            unit=stakeholder.code,
            link=links.new_link(_PURPOSE, survey.closes_at or uow.now),
            has_replied=False,
        )
        for stakeholder in list_stakeholders(uow.session, survey.unit, uow.now)
        if stakeholder.sector in sectors and stakeholder.code not in invited
    ]
    uow.session.add_all(new_invitees)
    return len(new_invitees)


def change_link(uow: UnitOfWork, survey_id: int, invitee_id: int, *, revoke: bool) -> bool:
    """Revoke an invitee's link, or replace it with a new one. Return false if it was revoked before."""
    invitee = uow.session.scalar(invitees_of(lock_survey(uow, survey_id)).where(SurveyInvitee.id == invitee_id))
    if invitee is None:
        raise SurveyNotFound
    if revoke:
        return links.revoke(invitee.link, uow.now)
    links.reissue(invitee.link)
    return True


def invitees_of(survey: Survey) -> Select[SurveyInvitee]:
    """Return the query for a survey's invitees by sector and name."""
    query = (
        select(SurveyInvitee)
        .filter_by(survey_id=survey.id)
        .join(Unit)
        .order_by(Unit.sector, Unit.name_order, Unit.code)
    )
    return query.options(contains_eager(SurveyInvitee.office), joinedload(SurveyInvitee.link))


def find_invitee(session: Session, code: str, secret: str) -> SurveyInvitee | None:
    """Return the invitee of a genuine link that is not revoked. It may have expired."""
    link = links.find_link(session, code, secret, purpose=_PURPOSE)
    return session.scalar(select(SurveyInvitee).filter_by(link_id=link.id)) if link and not link.revoked_at else None


def send_invited_reply(uow: UnitOfWork, survey: Survey, invitee: SurveyInvitee, reply: NewReply) -> None:
    """Store an invitee's reply to a locked survey, under the sector that the register gives.

    Raises:
        SurveyClosed: The survey has closed.
        LinkAlreadyUsed: The organisation has replied.
    """
    uow.session.refresh(invitee)
    require_open(survey, uow.now)
    if invitee.has_replied:
        raise LinkAlreadyUsed
    invitee.has_replied = True
    store_replies(uow, survey, [replace(reply, key=secrets.token_hex(16), sector=invitee.office.sector)], invited=True)

"""The worker's part in a forgotten password: whoever asked for a new one gets a letter with a link."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from engine import UnitOfWork
from web.core.config.settings import Settings
from web.organization.accounts.credentials.one_time_links import Purpose
from web.organization.accounts.invites.invitations import admit
from web.organization.accounts.invites.link_emails import has_mail, post
from web.organization.accounts.models import Account, PasswordRequest, are_open
from workflows.organization.models import Person

_AT_ONCE: Final = 50


class PasswordRequests:
    """A duty of the engine: the requests that the sign-in page has noted."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the oldest request was made."""
        found: dt.datetime | None = session.scalar(select(func.min(PasswordRequest.asked_at)))
        return found

    def run(self, uow: UnitOfWork) -> int:
        """Answer some requests; those for names that nobody has, and for people without an address, only end."""
        oldest = select(PasswordRequest.id).order_by(PasswordRequest.id).limit(_AT_ONCE)
        taken = delete(PasswordRequest).where(PasswordRequest.id.in_(oldest)).returning(PasswordRequest.account_id)
        asked = uow.session.scalars(taken).all()
        if asked and has_mail(self._settings):
            known = {account for account in asked if account is not None}
            accounts = uow.session.scalars(
                select(Account)
                .join(Person, Person.id == Account.person_id)
                .where(Account.id.in_(known), are_open(uow.now), Person.email.is_not(None))
            ).all()
            admitted = admit(uow.session, accounts, Purpose.NEW_PASSWORD, now=uow.now, settings=self._settings)
            post(uow.session, admitted, Purpose.NEW_PASSWORD, now=uow.now, settings=self._settings)
        return len(asked)

"""The scheduled job that emails a link to people who have asked for a new password."""

from __future__ import annotations

import datetime as dt
import logging
from typing import Final

from sqlalchemy import delete, func, select
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from saanphaen.engine import DatabaseUnavailable, UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.invites.invitations import issue_links
from saanphaen.web.organization.accounts.invites.link_emails import has_mail, queue_link_emails
from saanphaen.web.organization.accounts.models import Account, PasswordRequest, are_open
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.staffing.accounts import without_terms

log = logging.getLogger(__name__)

_BATCH_SIZE: Final = 50
_RETRY_DELAY: Final = dt.timedelta(hours=1)


class PasswordRequests:
    """A scheduled job that handles the requests recorded by the forgotten password page."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the oldest request was made."""
        oldest: dt.datetime | None = session.scalar(select(func.min(PasswordRequest.asked_at)))
        return oldest

    def run(self, uow: UnitOfWork) -> int:
        """Handle a batch of requests. Requests for unknown names or people without an email are only deleted.

        So is a request for an unused account whose owner has no term, because it would replace a cancelled invitation.
        """
        due = select(PasswordRequest.id).where(PasswordRequest.asked_at <= uow.now)
        oldest = due.order_by(PasswordRequest.id).limit(_BATCH_SIZE)
        pop_requests = (
            delete(PasswordRequest).where(PasswordRequest.id.in_(oldest)).returning(PasswordRequest.account_id)
        )
        requested_ids = uow.session.scalars(pop_requests).all()
        if requested_ids and has_mail(self._settings):
            account_ids = {account for account in requested_ids if account is not None}
            accounts = uow.session.scalars(
                select(Account)
                .join(Person, Person.id == Account.person_id)
                .where(Account.id.in_(account_ids), are_open(uow.now), Person.email.is_not(None))
            ).all()
            unused = [account.person_id for account in accounts if not account.has_begun]
            uninvited = without_terms(uow.session, unused, uow.now)
            for account in accounts:
                if account.person_id not in uninvited:
                    self._email_link(uow, account)
        return len(requested_ids)

    def _email_link(self, uow: UnitOfWork, account: Account) -> None:
        """Queue the email with a link. If that fails, postpone this request alone."""
        account_id = account.id
        try:
            with uow.session.begin_nested():
                links = issue_links(uow.session, [account], Purpose.NEW_PASSWORD, now=uow.now, settings=self._settings)
                queue_link_emails(uow.session, links, Purpose.NEW_PASSWORD, now=uow.now, settings=self._settings)
        except (DatabaseUnavailable, OperationalError):
            raise
        except Exception as error:  # One request must not hold up the others.
            log.warning("background_job_failed", extra={"kind": type(self).__name__}, exc_info=error)
            uow.session.add(PasswordRequest(account_id=account_id, asked_at=uow.now + _RETRY_DELAY))

"""Ends an account's old ways in. Every change of its password, address or second factor, and its closing, calls this.

`service.revoke_ways_in` also removes work accounts, calendar feeds and notification addresses.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy import delete
from sqlalchemy.orm import Session

from saanphaen.web.organization.accounts.credentials.one_time_links import end_links
from saanphaen.web.organization.accounts.credentials.sessions import EndReason, end_sessions_of
from saanphaen.web.organization.accounts.models import Account, PasswordRequest
from saanphaen.workflows.notifications.delivery.confidential_emails import cancel_confidential_emails
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS


def revoke_links_and_sessions(
    session: Session, accounts: Collection[Account], reason: EndReason, *, now: dt.datetime, keeping: int | None = None
) -> None:
    """End these accounts' unused invitations, slips and password links, and their sessions except `keeping`.

    A link that has been requested or queued, but not yet emailed, is cancelled too.
    """
    account_ids = [account.id for account in accounts]
    session.execute(delete(PasswordRequest).where(PasswordRequest.account_id.in_(account_ids)))
    end_links(session, account_ids, now=now)
    for kind in sorted(ACCOUNT_MESSAGE_KINDS):
        cancel_confidential_emails(session, [account.person_id for account in accounts], kind)
    end_sessions_of(session, account_ids, reason, now=now, keeping=keeping)

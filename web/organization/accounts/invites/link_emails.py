"""Sends people the links to their accounts by mail, sealed on the way to the letter."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy.orm import Session

from web.core.config.settings import Settings
from web.core.encryption import sealer_of
from web.organization.accounts.credentials.one_time_links import Purpose, address_of
from web.organization.accounts.invites.invitations import Admission
from workflows.notifications.delivery.confidential_emails import Enclosed, purpose_of, send_enclosed
from workflows.notifications.kinds import MessageKind


def has_mail(settings: Settings) -> bool:
    """Tell whether links can be sent: there is a mail server, and the installation knows its own address."""
    return bool(settings.smtp_url and settings.site_url)


def post(
    session: Session,
    admitted: Sequence[Admission],
    purpose: Purpose,
    *,
    now: dt.datetime,
    settings: Settings,
    by: str = "",
) -> None:
    """Let a letter leave to each of these people; the worker sends it. `by` is the person whom it names as sender."""
    sealer = sealer_of(settings)
    letters = [
        Enclosed(
            person_id=each.person_id,
            kind=MessageKind(purpose),
            facts={
                "account": each.login,
                "until": each.ends_at.isoformat(),
                "to": each.email,
                "by": by,
                "may_use_password": each.may_use_password,
                "has_password": each.has_password,
            },
            enclosed=sealer.seal(address_of(each.token, settings.site_url), purpose=purpose_of(each.person_id)),
        )
        for each in admitted
    ]
    send_enclosed(session, letters, now=now)

"""Emails people the links to their accounts. A link is stored encrypted until its email is sent."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy.orm import Session

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.web.core.outbound.host_resolution import is_local_only_url
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, one_time_link_url
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink
from saanphaen.workflows.notifications.delivery.confidential_emails import (
    ConfidentialEmail,
    encryption_purpose,
    queue_confidential_emails,
)
from saanphaen.workflows.notifications.kinds import MessageKind


def has_mail(settings: Settings) -> bool:
    """Return whether links can be emailed, which needs a mail server and the installation's URL."""
    return bool(settings.smtp_url and settings.site_url)


def has_local_links(settings: Settings) -> bool:
    """Return whether links would open only on this machine. That is what the demo's links are meant to do."""
    return bool(settings.site_url) and is_local_only_url(settings.site_url) and not settings.demo


def invites_by_email(settings: Settings) -> bool:
    """Return whether appointments and heads' requests email invitations. Nobody is there to confirm local links."""
    return has_mail(settings) and not has_local_links(settings)


def sends_public_links(settings: Settings) -> bool:
    """Return whether the installation can send email and serves the public site to which citizens' links lead."""
    return has_mail(settings) and settings.public_site


def queue_link_emails(
    session: Session,
    issued_links: Sequence[IssuedLink],
    purpose: Purpose,
    *,
    now: dt.datetime,
    settings: Settings,
    by: str = "",
) -> None:
    """Queue an email to each of these people, for the worker to send. `by` is the person named as the sender."""
    cipher = cipher_for_settings(settings)
    emails = [
        ConfidentialEmail(
            person_id=link.person_id,
            kind=MessageKind(purpose),
            facts={
                "account": link.login,
                "until": link.ends_at.isoformat(),
                "to": link.email,
                "by": by,
                "may_use_password": link.may_use_password,
                "has_password": link.has_password,
            },
            enclosed=cipher.seal(
                one_time_link_url(link.token, settings.site_url), purpose=encryption_purpose(link.person_id)
            ),
        )
        for link in issued_links
    ]
    queue_confidential_emails(session, emails, now=now)

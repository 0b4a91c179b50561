"""Emails the findings of `saanphaen doctor` to the administrators."""

from __future__ import annotations

import datetime as dt
import socket
from collections.abc import Mapping, Sequence

from flask_babel import gettext as _
from flask_babel import ngettext
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import ProcessEngine
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.smtp import MailRefused, send
from saanphaen.web.organization.accounts.models import Account, are_open
from saanphaen.workflows.organization.models import Person, PositionAppointment, covers
from saanphaen.workflows.organization.roles import ADMIN


def addresses_of_administrators(session: Session, now: dt.datetime) -> list[str]:
    """Return the email addresses of the administrators whose accounts are enabled."""
    query = (
        select(Person.email)
        .join(Account, Account.person_id == Person.id)
        .join(PositionAppointment, PositionAppointment.person_id == Person.id)
        .where(PositionAppointment.position == ADMIN, covers(PositionAppointment, now), are_open(now))
        .where(Person.email.is_not(None))
        .distinct()
        .order_by(Person.email)
    )
    return [address for address in session.scalars(query) if address]


def read_receivers(settings: Settings) -> list[str]:
    """Read the recipients of problem reports from the database.

    Raises:
        DatabaseUnavailable: The database does not respond.
    """
    engine = ProcessEngine.open(settings.database_url)
    try:
        with engine.reading() as read:
            return addresses_of_administrators(read.session, read.now)
    finally:
        engine.close()


def send_findings(settings: Settings, receivers: Sequence[str], problems: Sequence[str]) -> Mapping[str, MailRefused]:
    """Email the problems, or a test message if there are none. Return the rejections by recipient.

    Raises:
        MailUnavailable: The mail server does not accept the email.
    """
    machine = socket.gethostname()
    subject = ngettext("Saanphaen: %(num)d problem to check", "Saanphaen: %(num)d problems to check", len(problems))
    introduction = _("`saanphaen doctor` has found this on the machine %(machine)s:", machine=machine)
    if not problems:
        subject = _("Saanphaen: test email")
        introduction = _(
            "Email from the machine %(machine)s is working. Its problem reports will be sent to this address.",
            machine=machine,
        )
    text = "\n\n".join([introduction, *problems, settings.site_url]).rstrip() + "\n"
    return send(settings.mail_server, sender=settings.mail_from, receivers=receivers, subject=subject, text=text)

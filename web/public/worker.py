"""Emails the citizens and invitees who gave opinions, if their address is known.

They are notified when the answers are published or corrected, and when a promised change is dropped or restored.

Anybody can enter a stranger's address, so an email never contains text that the sender wrote.
"""

from __future__ import annotations

import datetime as dt
import logging
from email.message import EmailMessage

import structlog
from flask import url_for
from flask_babel import gettext as _
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.web.core.outbound.smtp import MailRefused, compose_email
from saanphaen.web.notifications.delivery.email_queue import EmailQueue, Outcome
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.participation.invitations.page import personal_url
from saanphaen.web.public.blueprint import full_address
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address, split_addresses
from saanphaen.workflows.participation.invitations.queries import find_invitee
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.intake import receipts
from saanphaen.workflows.participation.opinions.public_queries import as_public
from saanphaen.workflows.participation.opinions.rounds import round_of

log = structlog.get_logger(__name__)


def encrypt_contact(settings: Settings, address: str, code: str) -> contacts.EncryptedContact:
    """Encrypt an address with its receipt code."""
    sealed = cipher_for_settings(settings).seal(f"{address} {code}", purpose=contacts.CONTACT_PURPOSE)
    return contacts.EncryptedContact(sealed, contacts.hash_mailbox(address, settings.secret_key))


class Teller(EmailQueue[tuple[int, str], contacts.DueEmail]):
    """Emails citizens and invitees when the answers to their opinions are published."""

    failure_event = offline_event = "telling_failed"
    failure_level = logging.ERROR

    @override
    def send_due(self) -> int:
        sent_count = super().send_due()
        log.info("senders_told", count=sent_count)
        return sent_count

    @override
    def _is_enabled(self) -> bool:
        return has_mail(self._settings) and self._settings.public_site

    @override
    def _find_due(self, session: Session, now: dt.datetime) -> tuple[int, str] | None:
        return contacts.find_due(session, now, self._skipped())

    @override
    def _claim(self, uow: UnitOfWork, key: tuple[int, str], until: dt.datetime) -> contacts.DueEmail | None:
        return contacts.lease_email(uow.session, key, uow.now, until)

    @override
    def _record(self, uow: UnitOfWork, claim: contacts.DueEmail, outcome: Outcome) -> None:
        if outcome.failure:
            log.warning("sender_not_told", round=claim.round_id, reason=outcome.failure, final=outcome.is_final)
        retry_at = outcome.retry_at(claim, uow.now)
        contacts.record_attempt(uow.session, claim, is_sent=not outcome.failure, retry_at=retry_at, now=uow.now)

    @override
    def _compose(self, due: contacts.DueEmail, /) -> EmailMessage:
        settings = self._settings
        with self._engine.reading() as read:
            round_ = as_public(read.session, round_of(read.session, due.round_id), now=read.now)
            receivers, links = (
                _for_invitee(read.session, due) if due.invitee_email else _for_citizen(read.session, settings, due)
            )
            subject = _subject(due, round_.document.title)
            message_id = f"answers.{due.round_id}.{due.mailbox}"
            if due.changed_at:
                message_id += f".{due.changed_at.timestamp():.0f}"
            lines = [
                subject,
                *links,
                f"{_('What you said, what we did')}\n{full_address(url_for('public.report', **round_.at))}",
                _(
                    "We email you the answer and delete the address %(days)s days later. If your opinion is accepted, "
                    "we keep it until the plan is final, to tell you of changes.",
                    days=settings.keep_contacts.days,
                ),
            ]
            return compose_email(
                sender=settings.mail_from,
                name=round_.unit.name_th,
                receivers=receivers,
                subject=subject,
                text="\n\n".join(lines),
                message_id=message_id,
                headers={"Auto-Submitted": "auto-generated"},
            )


def _subject(due: contacts.DueEmail, plan: str) -> str:
    if due.is_correction:
        return str(_("The answer to your opinion on %(plan)s has been corrected", plan=plan))
    if due.changed_at:
        return str(_("%(plan)s has changed on a point that you raised", plan=plan))
    return str(_("The answers to opinions on %(plan)s are published", plan=plan))


def _for_citizen(session: Session, settings: Settings, due: contacts.DueEmail) -> tuple[list[str], list[str]]:
    """Return the receiver, and the paragraphs that lead to their receipts, except for revoked ones."""
    cipher = cipher_for_settings(settings)
    decrypted = [
        (cipher.unseal(sealed, purpose=contacts.CONTACT_PURPOSE).split(), is_admitted)
        for sealed, is_admitted in due.contacts
    ]
    (receiver, _code), _is_admitted = decrypted[0]
    codes = [code for (address, code), is_admitted in decrypted if is_admitted and address == receiver]
    valid_codes = [code for code in codes if receipts.find_opinion(session, code)]
    return [receiver], [
        *(f"{_('Read your answer')}\n{full_address(url_for('public.receipt', code=code))}" for code in valid_codes),
        _("Do not forward this email: whoever has its links can withdraw your opinion."),
        f"{_('Look up your answer with your receipt code')}\n{full_address(url_for('public.find_receipt'))}",
        _("This address was given with an opinion. If that was not you, there is nothing to do."),
    ]


def _for_invitee(session: Session, due: contacts.DueEmail) -> tuple[list[str], list[str]]:
    """Return the receivers, and their personal link unless staff have cancelled or replaced it."""
    invitee = find_invitee(session, due.invitation_id) if due.invitation_id else None
    links = [f"{_('Read your answer')}\n{personal_url(invitee)}"] if invitee and not invitee.link.revoked_at else []
    receivers = [address for address in split_addresses(due.invitee_email) if is_email_address(address)]
    if not receivers:
        raise MailRefused("invalid_address", final=True)
    return receivers, links

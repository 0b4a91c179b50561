"""Emails the senders of opinions who left an address.

They are notified when the answers are published, and when a promised change is dropped from the plan or restored.

Anybody can enter a stranger's address, so an email never contains text that the sender wrote.
"""

from __future__ import annotations

import datetime as dt
import hmac
import logging
from collections.abc import Callable
from email.message import EmailMessage
from typing import Final

import structlog
from flask import Flask, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from typing_extensions import override

from engine import ProcessEngine
from web.core.config.settings import Settings
from web.core.encryption import SealBroken, cipher_for_settings
from web.core.outbound.smtp import MAX_SUBMIT_TIME, MailRefused, MailUnavailable, compose_email, connected
from web.organization.accounts.invites.link_emails import has_mail
from web.public.blueprint import full_address
from workflows.core.jobs.backoff import DEFAULT_BACKOFF
from workflows.core.jobs.runner import Runner
from workflows.participation.opinions import contacts
from workflows.participation.opinions.public_queries import as_public
from workflows.participation.opinions.rounds import round_of

log = structlog.get_logger("web.public")
_PURPOSE: Final = "contact for an opinion"
_MAX_UNCERTAIN_ATTEMPTS: Final = 3  # for an email that may or may not have been delivered


def encrypt_contact(settings: Settings, address: str, code: str) -> contacts.EncryptedContact:
    """Encrypt an address with its receipt code. All spellings of one mailbox get the same keyed hash."""
    name, _at, domain = address.rpartition("@")
    name = name.partition("+")[0]
    mailbox = f"{_PURPOSE}:{name.replace('.', '') if domain == 'gmail.com' else name}@{domain}"
    mailbox_hash = hmac.digest(settings.secret_key.encode(), mailbox.encode(), "sha256")[:16].hex()
    return contacts.EncryptedContact(
        cipher_for_settings(settings).seal(f"{address} {code}", purpose=_PURPOSE), mailbox_hash
    )


class Teller(Runner):
    """Emails citizens when the answers to their opinions are published."""

    failure_event = offline_event = "telling_failed"
    failure_level = logging.ERROR

    def __init__(self, engine: ProcessEngine, settings: Settings, app: Callable[[], Flask]) -> None:
        super().__init__(engine)
        self._settings = settings
        self._app = app

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if not (has_mail(self._settings) and self._settings.public_site):
            return
        with self._engine.reading() as read:
            is_due = contacts.find_due(read.session, now) is not None
        if is_due:
            self._start(lambda: log.info("senders_told", count=self.send_due()))

    def send_due(self) -> int:
        """Send the due emails while the mail server responds, and return how many it accepted."""
        sent_count = 0
        while not self._stopping.is_set():
            with self._engine.unit_of_work() as uow:
                due = contacts.lease_due_email(uow.session, uow.now, lease=2 * MAX_SUBMIT_TIME)
            if due is None:
                break
            try:
                message = self._build_email(due)
                with connected(self._settings.mail_server) as connection:
                    connection.submit_email(message)
            except MailUnavailable as error:
                # If the connection failed while this email was being sent, it may have arrived, so retries are limited.
                self._record_attempt(
                    due, error.reason, is_final=error.over_letter and due.attempt >= _MAX_UNCERTAIN_ATTEMPTS
                )
                break
            except MailRefused as error:
                self._record_attempt(due, error.code, is_final=error.final)
            except SealBroken:
                # The address could not be decrypted with the current key.
                self._record_attempt(due, "other_key", is_final=False)
            else:
                self._record_attempt(due, "", is_final=True)
                sent_count += 1
        return sent_count

    def _record_attempt(self, due: contacts.DueEmail, failure_reason: str, *, is_final: bool) -> None:
        if failure_reason:
            log.warning("sender_not_told", round=due.round_id, reason=failure_reason, final=is_final)
        pause = DEFAULT_BACKOFF.after(due.attempt)
        with self._engine.unit_of_work() as uow:
            contacts.record_attempt(uow.session, due, retry_at=None if is_final else uow.now + pause, now=uow.now)

    def _build_email(self, due: contacts.DueEmail) -> EmailMessage:
        settings = self._settings
        cipher = cipher_for_settings(self._settings)
        decrypted = [
            (cipher.unseal(sealed, purpose=_PURPOSE).split(), is_admitted) for sealed, is_admitted in due.contacts
        ]
        (receiver, _code), _is_admitted = decrypted[0]
        codes = [code for (address, code), is_admitted in decrypted if is_admitted and address == receiver]
        request_context = self._app().test_request_context(base_url=settings.site_url)
        with request_context, force_locale("th"), self._engine.reading() as read:
            round_ = as_public(read.session, round_of(read.session, due.round_id), now=read.now)
            subject = _("The answers to opinions on %(plan)s are published", plan=round_.document.title)
            message_id = f"answers.{due.round_id}.{due.mailbox}"
            if due.changed_at:
                subject = _("%(plan)s has changed on a point that you raised", plan=round_.document.title)
                message_id += f".{due.changed_at.timestamp():.0f}"
            lines = [
                subject,
                *(f"{_('Read your answer')}\n{full_address(url_for('public.receipt', code=code))}" for code in codes),
                _("Do not forward this email: whoever has its links can withdraw your opinion."),
                f"{_('Look up your answer with your receipt code')}\n{full_address(url_for('public.find_receipt'))}",
                f"{_('What you said, what we did')}\n{full_address(url_for('public.report', **round_.at))}",
                _("This address was given with an opinion. If that was not you, there is nothing to do."),
                _(
                    "We email you the answer and delete the address %(days)s days later. If your opinion is accepted, "
                    "we keep it until the plan is final, to tell you of changes.",
                    days=settings.keep_contacts.days,
                ),
            ]
            return compose_email(
                sender=settings.mail_from,
                name=round_.unit.name_th,
                receivers=[receiver],
                subject=subject,
                text="\n\n".join(lines),
                message_id=message_id,
                headers={"Auto-Submitted": "auto-generated"},
            )

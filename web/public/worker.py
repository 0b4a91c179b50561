"""The worker's part: whoever left an address is emailed about the answers, and about lost or restored effects.

Anybody can type a stranger's address, so a letter holds no word of a sender.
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
from web.core.encryption import SealBroken, sealer_of
from web.core.outbound.smtp import LONGEST_HAND_IN, MailRefused, MailUnavailable, connected, write
from web.organization.accounts.invites.link_emails import has_mail
from web.public.blueprint import full_address
from workflows.core.jobs.backoff import DEFAULT_BACKOFF
from workflows.core.jobs.runner import Runner
from workflows.participation.opinions import contacts
from workflows.participation.opinions.public_queries import as_public
from workflows.participation.opinions.rounds import round_of

log = structlog.get_logger("web.public")
_PURPOSE: Final = "contact for an opinion"
_MOST_IN_DOUBT: Final = 3  # attempts at a letter that may have arrived each time


def sealed_contact(settings: Settings, address: str, code: str) -> contacts.Sealed:
    """Return an address with its receipt as they are kept; the spellings of one mailbox get one mark."""
    name, _at, domain = address.rpartition("@")
    name = name.partition("+")[0]
    mailbox = f"{_PURPOSE}:{name.replace('.', '') if domain == 'gmail.com' else name}@{domain}"
    mark = hmac.digest(settings.secret_key.encode(), mailbox.encode(), "sha256")[:16].hex()
    return contacts.Sealed(sealer_of(settings).seal(f"{address} {code}", purpose=_PURPOSE), mark)


class Teller(Runner):
    """Emails citizens when the answers to their opinions are published."""

    failure_event = offline_event = "telling_failed"
    failure_level = logging.ERROR

    def __init__(self, engine: ProcessEngine, settings: Settings, pages: Callable[[], Flask]) -> None:
        super().__init__(engine)
        self._settings, self._pages = settings, pages

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if not (has_mail(self._settings) and self._settings.public_site):
            return
        with self._engine.reading() as read:
            is_due = contacts.find_due(read.session, now) is not None
        if is_due:
            self._start(lambda: log.info("senders_told", count=self.tell()))

    def tell(self) -> int:
        """Send what is due for as long as the mail server answers; returns how many letters it took."""
        told = 0
        while not self._stopping.is_set():
            with self._engine.unit_of_work() as uow:
                due = contacts.take(uow.session, uow.now, lease=2 * LONGEST_HAND_IN)
            if due is None:
                break
            try:
                letter = self._letter(due)
                with connected(self._settings.mail_server) as line:
                    line.hand_in(letter)
            except MailUnavailable as error:
                self._settle(due, error.reason, is_final=error.over_letter and due.attempt >= _MOST_IN_DOUBT)
                break
            except MailRefused as error:
                self._settle(due, error.code, is_final=error.final)
            except SealBroken:
                self._settle(due, "other_key", is_final=False)
            else:
                self._settle(due, "", is_final=True)
                told += 1
        return told

    def _settle(self, due: contacts.Due, trouble: str, *, is_final: bool) -> None:
        if trouble:
            log.warning("sender_not_told", round=due.round_id, reason=trouble, final=is_final)
        pause = DEFAULT_BACKOFF.after(due.attempt)
        with self._engine.unit_of_work() as uow:
            contacts.settle(uow.session, due, again=None if is_final else uow.now + pause, now=uow.now)

    def _letter(self, due: contacts.Due) -> EmailMessage:
        settings, sealer = self._settings, sealer_of(self._settings)
        opened = [(sealer.unseal(sealed, purpose=_PURPOSE).split(), is_in) for sealed, is_in in due.contacts]
        (receiver, _code), _is_in = opened[0]
        codes = [code for (address, code), is_in in opened if is_in and address == receiver]
        pages = self._pages().test_request_context(base_url=settings.site_url)
        with pages, force_locale("th"), self._engine.reading() as read:
            heard = as_public(read.session, round_of(read.session, due.round_id), now=read.now)
            subject = _("The answers to opinions on %(plan)s are published", plan=heard.document.title)
            message_id = f"answers.{due.round_id}.{due.mailbox}"
            if due.changed_at:
                subject = _("%(plan)s has changed on a point that you raised", plan=heard.document.title)
                message_id += f".{due.changed_at.timestamp():.0f}"
            lines = [
                subject,
                *(f"{_('Read your answer')}\n{full_address(url_for('public.receipt', code=code))}" for code in codes),
                _("Do not forward this email: whoever has its links can withdraw your opinion."),
                f"{_('Look up your answer with your receipt code')}\n{full_address(url_for('public.find_receipt'))}",
                f"{_('What you said, what we did')}\n{full_address(url_for('public.report', **heard.at))}",
                _("This address was given with an opinion. If that was not you, there is nothing to do."),
                _(
                    "We email you the answer and delete the address %(days)s days later. If your opinion is accepted, "
                    "we keep it until the plan is final, to tell you of changes.",
                    days=settings.keep_contacts.days,
                ),
            ]
            return write(
                sender=settings.mail_from, name=heard.unit.name_th, receivers=[receiver], subject=subject,
                text="\n\n".join(lines), message_id=message_id,
                headers={"Auto-Submitted": "auto-generated"},
            )  # fmt: skip

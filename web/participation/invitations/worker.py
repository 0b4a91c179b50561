"""Emails personal links. They bypass notifications, so that no link is stored or appears in the delivery log."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from email.message import EmailMessage
from typing import Final

import structlog
from flask import Flask
from flask_babel import force_locale
from flask_babel import gettext as _
from typing_extensions import override

from engine import ProcessEngine, UnitOfWork
from web.core.config.settings import Settings
from web.core.outbound.smtp import MAX_SUBMIT_TIME, MailRefused, MailUnavailable, compose_email, connected
from web.participation.invitations.page import personal_url, sends_email
from workflows.core.jobs.backoff import DEFAULT_BACKOFF
from workflows.core.jobs.runner import Runner
from workflows.participation.invitations.contacts import has_due_email, lease_email, record_email_attempt
from workflows.participation.invitations.queries import InviteeRecords
from workflows.participation.opinions.public_queries import as_public
from workflows.participation.opinions.rounds import round_of
from workflows.plans.documents.official_letters.context import format_date_with_weekday, format_meeting_time
from workflows.plans.queries.letters import invitation_of

log = structlog.get_logger("web.invitations")
_MAX_UNCERTAIN: Final = 3  # the attempts allowed for an email whose delivery is uncertain


class InvitationMailer(Runner):
    """Sends the queued invitation emails."""

    def __init__(self, engine: ProcessEngine, settings: Settings, app: Callable[[], Flask]) -> None:
        super().__init__(engine)
        self._settings = settings
        self._app = app

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        if sends_email(self._settings):
            with self._engine.reading() as read:
                if has_due_email(read.session, now):
                    self._start(self.send_due)

    def send_due(self) -> None:
        """Send emails until none is due or the mail server stops answering."""
        with self._app().test_request_context(base_url=self._settings.site_url), force_locale("th"):
            while not self._stopping.is_set() and self._send_next():
                pass

    def _send_next(self) -> bool:
        """Send one email, and return whether to continue with the next."""
        with self._engine.unit_of_work() as uow:
            lease = uow.now + 2 * MAX_SUBMIT_TIME
            invitee = lease_email(uow.session, uow.now, lease)
            if invitee is None or invitee.contact is None:
                return False
            invitation_id = invitee.invitation.id
            attempt = invitee.contact.attempts
            message = self._message(uow, invitee, invitee.contact.email.split(", "))
        reason = ""
        final = True
        is_reachable = True
        try:
            with connected(self._settings.mail_server) as connection:
                for refusal in connection.submit_email(message).values():
                    log.warning("invitee_address_refused", invitation=invitation_id, reason=refusal.code)
        except MailUnavailable as error:
            reason = error.reason
            # If the connection failed while this email was being sent, it may have arrived, so retries are limited.
            final = error.over_letter and attempt >= _MAX_UNCERTAIN
            is_reachable = False
        except MailRefused as error:
            reason = error.code
            final = error.final
        if reason:
            log.warning("invitee_not_emailed", invitation=invitation_id, reason=reason, final=final)
        with self._engine.unit_of_work() as uow:
            retry = None if final else uow.now + DEFAULT_BACKOFF.after(attempt)
            record_email_attempt(uow.session, invitation_id, lease, sent=None if reason else uow.now, retry=retry)
        return is_reachable

    def _message(self, uow: UnitOfWork, invitee: InviteeRecords, receivers: list[str]) -> EmailMessage:
        round_ = as_public(uow.session, round_of(uow.session, invitee.invitation.consultation_id), now=uow.now)
        consultation = round_.consultation
        subject = _("Invitation to the consultation on the draft of %(plan)s", plan=round_.document.title)
        time = invitation_of(uow, consultation).time
        when = (
            format_meeting_time(consultation.meeting_date, time)
            if time
            else format_date_with_weekday(consultation.meeting_date)
        )
        paragraphs = (
            _("To the invitee %(name)s", name=invitee.invitation.name),
            f"{subject}\n{when}\n{consultation.place}",
            _("Open your personal link to reply, read the draft, comment and get your QR code for the door."),
            personal_url(invitee),
            _("Share this link only with your representative. Whoever has it can reply and comment in your name."),
            round_.unit.name_th,
        )
        return compose_email(
            sender=self._settings.mail_from,
            name=round_.unit.name_th,
            receivers=receivers,
            subject=subject,
            text="\n\n".join(paragraphs),
            headers={"Auto-Submitted": "auto-generated"},
        )

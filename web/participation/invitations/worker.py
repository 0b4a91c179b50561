"""Emails personal links. They bypass notifications, so that no link is stored or appears in the delivery log."""

from __future__ import annotations

import datetime as dt
from email.message import EmailMessage

import structlog
from flask_babel import gettext as _
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.outbound.smtp import MailRefused, compose_email
from saanphaen.web.notifications.delivery.email_queue import EmailQueue, Outcome
from saanphaen.web.organization.accounts.invites.link_emails import sends_public_links
from saanphaen.web.participation.invitations.page import personal_url
from saanphaen.workflows.participation.invitations import contacts
from saanphaen.workflows.participation.invitations.contacts import DueInvitation
from saanphaen.workflows.participation.invitations.queries import InviteeRecords
from saanphaen.workflows.participation.opinions.public_queries import as_public
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.documents.official_letters.context import format_date_with_weekday, format_meeting_time
from saanphaen.workflows.plans.queries.letters import invitation_of

log = structlog.get_logger(__name__)


class InvitationMailer(EmailQueue[int, DueInvitation]):
    """Sends the queued invitation emails."""

    @override
    def _is_enabled(self) -> bool:
        return sends_public_links(self._settings)

    @override
    def _find_due(self, session: Session, now: dt.datetime) -> int | None:
        return contacts.find_due(session, now, self._skipped())

    @override
    def _claim(self, uow: UnitOfWork, key: int, until: dt.datetime) -> DueInvitation | None:
        return contacts.lease_email(uow.session, key, uow.now, until)

    @override
    def _compose(self, claim: DueInvitation) -> EmailMessage | None:
        with self._engine.unit_of_work() as uow:
            invitee = contacts.invitee_to_email(uow.session, claim, uow.now)
            if invitee is None or invitee.contact is None:
                return None
            if not invitee.contact.valid_addresses:
                raise MailRefused("invalid_address", final=True)
            return self._message(uow, invitee, invitee.contact.valid_addresses)

    @override
    def _record(self, uow: UnitOfWork, claim: DueInvitation, outcome: Outcome) -> None:
        if outcome.failure:
            log.warning(
                "invitee_not_emailed", invitation=claim.invitation_id, reason=outcome.failure, final=outcome.is_final
            )
            contacts.record_failure(uow.session, claim, retry=outcome.retry_at(claim, uow.now))
            return
        for refusal in outcome.refusals.values():
            log.warning("invitee_address_refused", invitation=claim.invitation_id, reason=refusal.code)
        contacts.record_sent(uow.session, claim, uow.now, refused=outcome.refusals.keys())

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

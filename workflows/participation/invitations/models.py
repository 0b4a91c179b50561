"""The tables of personal links, replies and arrivals (invitation_*)."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address, split_addresses
from saanphaen.workflows.plans.models import Consultation, Invitation


class InvitationReply(StrEnum):
    """An invitee's reply to the invitation."""

    COMING = "coming"
    REPRESENTED = "represented"
    DECLINED = "declined"


class PersonalLink(Base):
    """A link for one recipient. Its code cannot be derived without the installation's secret key."""

    __tablename__ = "invitation_link"

    id: Mapped[Key]
    purpose: Mapped[Txt]
    salt: Mapped[Txt]
    expires_at: Mapped[Moment]
    revoked_at: Mapped[Moment | None]
    code_offset: Mapped[Txt | None]  # digits that keep the code the same under a new key; see `link_keys`
    # The fingerprint of the key that the link needs, if it is not the one in `LinkKey`. A starting service seeks it.
    earlier_key: Mapped[Txt | None] = mapped_column(index=True)

    def is_valid(self, now: dt.datetime) -> bool:
        """Return whether the link is neither revoked nor expired."""
        return self.revoked_at is None and now < self.expires_at


class LinkKey(Base):
    """The fingerprint of the secret key with which the services last started. The table has at most one row."""

    __tablename__ = "invitation_link_key"

    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    fingerprint: Mapped[Txt]


class Participation(Base):
    """The link, reply and arrival of one invitation. Every invitation has one."""

    __tablename__ = "invitation_participation"

    invitation_id: Mapped[Ref] = mapped_column(ForeignKey(Invitation.id, ondelete="CASCADE"), primary_key=True)
    link_id: Mapped[Ref] = mapped_column(ForeignKey(PersonalLink.id), index=True, unique=True)  # read on each scan
    reply: Mapped[Txt | None]
    presence: Mapped[Txt | None]  # attended or represented
    arrived_at: Mapped[Moment | None]


class InviteeContact(Base):
    """The personal data of an invitation. The retention job deletes it after the link has expired."""

    __tablename__ = "invitation_contact"

    invitation_id: Mapped[Ref] = mapped_column(ForeignKey(Invitation.id, ondelete="CASCADE"), primary_key=True)
    representative: Mapped[Txt] = mapped_column(default="")  # as the reply names them
    arrived_representative: Mapped[Txt] = mapped_column(default="", server_default="")  # as they were checked in
    email: Mapped[Txt] = mapped_column(default="")
    # The failed attempts. After sending, -n means that the mail server refused the last n addresses in `email`.
    attempts: Mapped[int] = mapped_column(default=0)
    send_at: Mapped[Moment | None] = mapped_column(index=True)  # the worker looks for due emails
    sent_at: Mapped[Moment | None]  # when the mail server accepted the email

    @property
    def valid_addresses(self) -> list[str]:
        """The addresses to which the link is sent."""
        return [address for address in split_addresses(self.email) if is_email_address(address)]

    @property
    def refused_addresses(self) -> list[str]:
        """The addresses that the mail server refused while it accepted the others."""
        return split_addresses(self.email)[self.attempts :] if self.attempts < 0 else []

    @property
    def invalid_addresses(self) -> list[str]:
        """The addresses that an earlier release accepted, but to which no email can be written."""
        return [address for address in split_addresses(self.email) if not is_email_address(address)]


class WalkIn(Base):
    """Somebody who arrived without an invitation."""

    __tablename__ = "invitation_walk_in"
    __table_args__ = (UniqueConstraint("consultation_id", "name"),)

    id: Mapped[Key]
    consultation_id: Mapped[Ref] = mapped_column(ForeignKey(Consultation.id, ondelete="CASCADE"))
    name: Mapped[Txt]
    sector: Mapped[Txt]
    arrived_at: Mapped[Moment]

"""The table of service accounts."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt
from saanphaen.workflows.core.database.running_command import FromRequest


class ServiceAccount(FromRequest, Base):
    """Another system's access. Its permissions never change, and its row stays so that history can name it."""

    __tablename__ = "service_account"
    # finds the next account to warn about
    __table_args__ = (Index("ix_service_account_warned_at", "warned_at", "revoked_at", "expires_at"),)

    id: Mapped[Key]
    name: Mapped[Txt] = mapped_column(index=True)
    unit: Mapped[Txt] = mapped_column(ForeignKey("org_unit.code"), index=True)
    responsible: Mapped[Txt]  # whom to contact, as free text
    scopes: Mapped[Txt]  # this list and the next three have one entry per line
    processes: Mapped[Txt]
    job_types: Mapped[Txt]
    messages: Mapped[Txt]
    token_hash: Mapped[Txt | None] = mapped_column(index=True, unique=True)  # null until the token is issued
    created_at: Mapped[Moment]
    created_by: Mapped[Txt]
    expires_at: Mapped[Moment]
    warned_at: Mapped[Moment | None]  # when the warning about its expiry was dealt with
    revoked_at: Mapped[Moment | None]
    revoked_by: Mapped[Txt | None]
    suspended_at: Mapped[Moment | None]  # set by a restore that cannot know whether the account was revoked

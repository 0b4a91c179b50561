"""The register of certificates whose seals (digital signatures on PDFs) this installation accepts."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum
from typing import Final

from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Txt
from saanphaen.workflows.core.database.running_command import FromRequest

OWN_INSTALLATION: Final = ""
"""The unit of this installation's own certificates, which seal for every unit that it serves."""


class KeyState(StrEnum):
    """The state of a certificate and its key."""

    ACTIVE = "active"
    PENDING = "pending"  # Its validity has not begun.
    REPLACED = "replaced"
    EXPIRED = "expired"
    WITHDRAWN = "withdrawn"


class SealCertificate(Base, FromRequest):
    """A certificate that seals for one unit. Rows are never deleted, so that old documents stay verifiable."""

    __tablename__ = "seal_certificate"

    fingerprint: Mapped[Txt] = mapped_column(primary_key=True)  # SHA-256 of the DER form
    unit: Mapped[Txt] = mapped_column(primary_key=True, index=True)
    pem: Mapped[Txt]
    subject: Mapped[Txt]
    valid_from: Mapped[Moment]
    valid_until: Mapped[Moment]
    registered_at: Mapped[Moment]
    replaced_at: Mapped[Moment | None]
    withdrawn_at: Mapped[Moment | None]

    def state(self, now: dt.datetime) -> KeyState:
        """Return the certificate's present state."""
        if self.withdrawn_at is not None:
            return KeyState.WITHDRAWN
        if now > self.valid_until:
            return KeyState.EXPIRED
        if now < self.valid_from:
            return KeyState.PENDING
        return KeyState.ACTIVE if self.replaced_at is None else KeyState.REPLACED


class KeyChange(Base):
    """A key that an operator installed or withdrew by a command; append-only by trigger."""

    __tablename__ = "seal_key_change"

    id: Mapped[Key]
    state: Mapped[Txt]  # active or withdrawn
    fingerprint: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]  # the operator's system account
    at: Mapped[Moment]

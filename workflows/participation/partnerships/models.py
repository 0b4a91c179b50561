"""The tables of partnerships. Amounts are in satang, and never enter the budget ledger."""

from __future__ import annotations

import datetime as dt
import hashlib

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column, relationship

from saanphaen.engine import Base
from saanphaen.workflows.budget.ledger.models import Amount
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.partnerships.states import SIGNED_STATES, State


class Partnership(Base):
    """An agreement of a province or cluster. Every command locks this row."""

    __tablename__ = "partnership"

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code), index=True)
    kind: Mapped[Txt]
    title: Mapped[Txt]
    purpose: Mapped[Txt]
    state: Mapped[Txt]
    is_public: Mapped[bool]
    ends_on: Mapped[Day | None]
    decided_on: Mapped[Day | None]
    signed_on: Mapped[Day | None]
    reference: Mapped[Txt] = mapped_column(default="")
    result: Mapped[Txt] = mapped_column(default="")
    sha256: Mapped[Txt] = mapped_column(default="")  # of the terms
    instance_id: Mapped[Txt] = mapped_column(index=True, default="")
    revision: Mapped[int] = mapped_column(default=0)

    all_commitments: Mapped[list[Commitment]] = relationship(back_populates="partnership", order_by="Commitment.id")

    @property
    def commitments(self) -> list[Commitment]:
        """The commitments that no correction has removed."""
        return [commitment for commitment in self.all_commitments if not commitment.removed]

    @property
    def has_open_commitments(self) -> bool:
        """Whether any partner still owes something."""
        return any(commitment.is_open for commitment in self.commitments)


class Commitment(Base):
    """A partner's promise to contribute by a date.

    It refers to at most one issue or project, so that no total counts it twice.
    """

    __tablename__ = "partnership_commitment"

    id: Mapped[Key]
    partnership_id: Mapped[Ref] = mapped_column(ForeignKey(Partnership.id), index=True)
    partner_code: Mapped[Txt] = mapped_column(ForeignKey(Unit.code), index=True)
    # the office that follows it up, or None for the planners
    owner_code: Mapped[Txt | None] = mapped_column(ForeignKey(Unit.code), index=True)
    description: Mapped[Txt]
    in_kind: Mapped[bool]
    amount: Mapped[Amount]  # an estimate for help in kind, or 0 without one
    due_on: Mapped[Day]
    about: Mapped[Txt] = mapped_column(index=True)  # the uid that a project has in both the plan and the budget
    about_name: Mapped[Txt]
    delivered: Mapped[Amount] = mapped_column(default=0)
    # the day on which the promise was fulfilled
    kept_on: Mapped[Day | None]
    removed: Mapped[bool] = mapped_column(default=False)
    instance_id: Mapped[Txt] = mapped_column(index=True, default="")

    partnership: Mapped[Partnership] = relationship(back_populates="all_commitments")
    partner: Mapped[Unit] = relationship(foreign_keys="Commitment.partner_code", lazy="selectin")
    owner: Mapped[Unit | None] = relationship(foreign_keys="Commitment.owner_code")
    deliveries: Mapped[list[PartnerDelivery]] = relationship(order_by="PartnerDelivery.id")

    @property
    def is_open(self) -> bool:
        """Whether the partner still owes something."""
        return self.partnership.state == State.ACTIVE and not (self.kept_on or self.removed)

    @property
    def content_hash(self) -> str:
        """The hash of this commitment's terms and deliveries, for detecting an outdated form."""
        entries = [bool(delivery.withdrawn) for delivery in self.deliveries]
        facts = self.partner_code, self.description, self.in_kind, self.amount, entries
        return hashlib.sha256(repr(facts).encode()).hexdigest()

    def status(self, today: dt.date) -> str:
        """Return unsigned, waiting, late, kept, kept_late or unmet."""
        if self.partnership.state not in SIGNED_STATES:
            return "unsigned"
        if self.kept_on:
            return "kept_late" if self.kept_on > self.due_on else "kept"
        if not self.is_open:
            return "unmet"
        return "late" if today > self.due_on else "waiting"


class ProofFile(Base):
    """A signed agreement, or the proof of a delivery."""

    __tablename__ = "partnership_file"

    id: Mapped[Key]
    partnership_id: Mapped[Ref] = mapped_column(ForeignKey(Partnership.id), index=True)
    is_agreement: Mapped[bool]
    name: Mapped[Txt]
    sha256: Mapped[Txt] = mapped_column(index=True)
    size: Mapped[Amount]
    media_type: Mapped[Txt]


class PartnerDelivery(Base):
    """A delivery of all or part of a commitment. A wrong entry is withdrawn, not deleted."""

    __tablename__ = "partnership_delivery"

    id: Mapped[Key]
    commitment_id: Mapped[Ref] = mapped_column(ForeignKey(Commitment.id), index=True)
    delivered_on: Mapped[Day]
    amount: Mapped[Amount]
    completes: Mapped[bool]  # for help in kind, whose value is only an estimate
    reference: Mapped[Txt]
    file_id: Mapped[Ref | None] = mapped_column(ForeignKey(ProofFile.id), index=True)
    withdrawn: Mapped[bool] = mapped_column(default=False)

    file: Mapped[ProofFile | None] = relationship()


class PartnershipEvent(Base):
    """An entry in a partnership's history."""

    __tablename__ = "partnership_event"

    id: Mapped[Key]
    partnership_id: Mapped[Ref] = mapped_column(ForeignKey(Partnership.id), index=True)
    action: Mapped[Txt]
    detail: Mapped[Txt]
    recorded_by: Mapped[Txt]
    # the position in which the person worked
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]


class Offer(Base):
    """Support offered on the public site. It is never published, and the retention job deletes it."""

    __tablename__ = "partnership_offer"
    __table_args__ = (Index("ix_partnership_offer_unit_state", "unit", "state"),)

    id: Mapped[Key]
    unit: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    key: Mapped[Txt] = mapped_column(unique=True)  # random; the reference is its beginning
    # the UID of the project that the sender wants to support
    about: Mapped[Txt]
    about_name: Mapped[Txt]
    organisation: Mapped[Txt]
    contact: Mapped[Txt]
    text: Mapped[Txt]
    amount: Mapped[Amount]  # 0 for help in kind
    state: Mapped[Txt]
    received_at: Mapped[Moment]
    decided_at: Mapped[Moment | None]
    instance_id: Mapped[Txt] = mapped_column(index=True, default="")
    partnership_id: Mapped[Ref | None] = mapped_column(ForeignKey(Partnership.id), index=True)

    @property
    def reference(self) -> str:
        """The number that the sender quotes to the planners. It grants no access."""
        return self.key[:8].upper()

"""The releases of budget years."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from workflows.budget.ledger.models import LedgerRecord
from workflows.core.database.columns import Moment, Txt


class DeliveryRelease(LedgerRecord):
    """A released snapshot. It is public until it is replaced or withdrawn, which sets `ended_at`."""

    __tablename__ = "delivery_release"

    sha256: Mapped[Txt]
    content: Mapped[Txt] = mapped_column(deferred=True)  # a Snapshot as JSON
    ended_at: Mapped[Moment | None]

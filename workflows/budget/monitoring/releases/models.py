"""The releases of budget years."""

from __future__ import annotations

from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.workflows.budget.ledger.models import LedgerRecord
from saanphaen.workflows.core.database.columns import Moment, Txt


class DeliveryRelease(LedgerRecord):
    """A released snapshot. It is public until it is replaced or withdrawn, which sets `ended_at`.

    The snapshot holds a year's projects with their progress and money, and the money outside those projects. Although
    this is a `LedgerRecord`, its table has no append-only trigger, so the commands can update `ended_at`.
    """

    __tablename__ = "delivery_release"

    sha256: Mapped[Txt]  # the hash of `content`
    content: Mapped[Txt] = mapped_column(deferred=True)  # a ReleaseSnapshot as JSON
    ended_at: Mapped[Moment | None]

"""The table (deadline_*) of the causes that offices give for late steps."""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, case, func
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Moment, Txt
from saanphaen.workflows.deadlines.due_dates.models import ARRIVED_OVERDUE


class DelayCause(Base):
    """The latest recorded cause of a late step. Earlier causes are in the deadline's history."""

    __tablename__ = "deadline_cause"

    # The ID of the deadline.
    clock_id: Mapped[int] = mapped_column(BIG, ForeignKey("clock_clock.id"), primary_key=True, autoincrement=False)
    cause: Mapped[Txt] = mapped_column(index=True)  # Indexed for filtering and counting by cause.
    note: Mapped[Txt]
    actor: Mapped[Txt]
    # The position in which the actor worked.
    capacity: Mapped[Txt]
    at: Mapped[Moment]


ARRIVED_OVERDUE_CAUSE: Final = "came_late"
"""The automatic cause for a task that arrived after its due date. Users cannot select it."""

CAUSE: Final = func.coalesce(DelayCause.__table__.c.cause, case((ARRIVED_OVERDUE, ARRIVED_OVERDUE_CAUSE), else_=""))
"""The cause of a delay in SQL: the recorded one, else `ARRIVED_OVERDUE_CAUSE` if it applies, else ""."""

"""The tables of the deadline room (deadline_*): why steps are late, as their owners and heads say."""

from __future__ import annotations

from typing import Final

from sqlalchemy import ForeignKey, case, func
from sqlalchemy.orm import Mapped, mapped_column

from engine import Base
from workflows.core.database.columns import BIG, Moment, Txt
from workflows.deadlines.due_dates.models import CAME_LATE


class DelayCause(Base):
    """Why a step is late, as said last; what was said before stands in the history of its clock."""

    __tablename__ = "deadline_cause"

    clock_id: Mapped[int] = mapped_column(BIG, ForeignKey("clock_clock.id"), primary_key=True, autoincrement=False)
    cause: Mapped[Txt] = mapped_column(index=True)  # the list and the sums by cause
    note: Mapped[Txt]
    actor: Mapped[Txt]
    capacity: Mapped[Txt]
    at: Mapped[Moment]


CAME_AFTER_ITS_DATE: Final = "came_late"
"""The cause that nobody has to say, and nobody can choose."""

CAUSE: Final = func.coalesce(DelayCause.__table__.c.cause, case((CAME_LATE, CAME_AFTER_ITS_DATE), else_=""))
"""Why a clock is late: what its office has said, else that it came so; empty where there is neither."""

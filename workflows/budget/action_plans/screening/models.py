"""The table of screening results."""

from __future__ import annotations

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Key, Moment, Ref, Txt


class ScreeningEntry(Base):
    """A result for one activity of an edition. The table is append-only, and an activity's last entry counts."""

    __tablename__ = "action_screening"

    id: Mapped[Key]
    edition_id: Mapped[Ref] = mapped_column(ForeignKey("plan_edition.id"), index=True)  # Queried by edition.
    activity: Mapped[Txt]  # The activity's uid.
    outcome: Mapped[Txt]  # empty if the result was removed
    satang: Mapped[int] = mapped_column(BIG)
    reason: Mapped[Txt]
    source: Mapped[Txt]  # the letter, meeting or file
    actor: Mapped[Txt]
    # The position in which the actor was working.
    capacity: Mapped[Txt]
    at: Mapped[Moment]

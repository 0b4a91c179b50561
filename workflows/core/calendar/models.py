"""The tables of the calendar (cal_*): holidays and working hours, and the revisions that added and withdrew them."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import BIG, Day, Key, Moment, Ref, Time, Txt
from saanphaen.workflows.core.database.running_command import FromRequest

# This is literal SQL, because a partial index is used only by queries that have exactly the same condition.
IN_FORCE = text("withdrawn_in IS NULL")


class CalendarRevision(Base, FromRequest):
    """One change to the calendar, with its author, time and the end of the announced period."""

    __tablename__ = "cal_revision"

    id: Mapped[Key]
    stamp: Mapped[Txt] = mapped_column(unique=True)  # identifies the content, even if the ID is reused
    at: Mapped[Moment]
    by: Mapped[Txt]
    note: Mapped[Txt]
    announced_until: Mapped[Day]  # later due dates are tentative


class Holiday(Base):
    """A holiday in an area. It is withdrawn instead of edited, so earlier calculations can be repeated."""

    __tablename__ = "cal_holiday"
    __table_args__ = (
        # A name is unique for a date and area. The index also serves to list the holidays of a year.
        Index(
            "uq_cal_holiday_in_force",
            "date",
            "area",
            "name",
            unique=True,
            sqlite_where=IN_FORCE,
            postgresql_where=IN_FORCE,
        ),
    )

    id: Mapped[Key]
    date: Mapped[Day]
    area: Mapped[Txt]  # TH, a region (NORTH) or a province (TH-50)
    name: Mapped[Txt]
    kind: Mapped[Txt]
    source: Mapped[Txt | None]  # None if unknown; a source is never guessed
    announced_on: Mapped[Day | None]
    until: Mapped[Day | None]  # an unannounced holiday is expected between `date` and this day
    added_in: Mapped[Ref] = mapped_column(ForeignKey("cal_revision.id"))
    withdrawn_in: Mapped[int | None] = mapped_column(BIG, ForeignKey("cal_revision.id"))


class WorkingHours(Base):
    """The working hours of an area from a given date. A row is withdrawn instead of edited."""

    __tablename__ = "cal_hours"

    id: Mapped[Key]
    area: Mapped[Txt]
    valid_from: Mapped[Day]
    opens: Mapped[Time]
    closes: Mapped[Time]
    due_at: Mapped[Time]  # the latest time at which work due that day is on time
    added_in: Mapped[Ref] = mapped_column(ForeignKey("cal_revision.id"))
    withdrawn_in: Mapped[int | None] = mapped_column(BIG, ForeignKey("cal_revision.id"))

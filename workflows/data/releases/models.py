"""The tables of open data, which database triggers make append-only.

A release is a public copy of one measure (a statistic). The public site reads no other table of the catalogue.
"""

from __future__ import annotations

from decimal import Decimal
from functools import cached_property

from sqlalchemy import JSON, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Key, Moment, Ref, Txt
from saanphaen.workflows.data.models import ExactDecimal, Measure
from saanphaen.workflows.data.releases.description import ReleaseDescription
from saanphaen.workflows.imports.codec import build, parse


class Release(Base):
    """A release or withdrawal. The last row of a measure decides what is public."""

    __tablename__ = "data_release"
    __table_args__ = (
        Index("ix_data_release_measure", "measure_id", "id"),
        Index("ix_data_release_catalogue", "catalogue", "measure_id"),
    )

    id: Mapped[Key]
    measure_id: Mapped[Ref] = mapped_column(ForeignKey(Measure.id))
    catalogue: Mapped[Txt]
    withdrawn: Mapped[bool]
    title: Mapped[Txt]
    body: Mapped[Txt]  # the `ReleaseDescription` as JSON
    sha256: Mapped[Txt]  # the hash of the description, series and values
    reason: Mapped[Txt]  # why the measure was withdrawn; never public
    recorded_by: Mapped[Txt]
    # The position in which that person was working.
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment]

    @cached_property
    def description(self) -> ReleaseDescription:
        """The stored description."""
        return build(parse(self.body), ReleaseDescription)

    def is_outdated(self, measure: Measure) -> bool:
        """Return whether the measure's description or values changed after this release."""
        return measure.updated_at > self.recorded_at


class ReleasedSeries(Base):
    """The public copy of a series."""

    __tablename__ = "data_released_series"

    release_id: Mapped[Ref] = mapped_column(ForeignKey(Release.id), primary_key=True)
    series_id: Mapped[Ref] = mapped_column(primary_key=True)
    position: Mapped[int]  # the catalogue's own area and totals come first
    area: Mapped[Txt]
    area_name: Mapped[Txt]
    dimensions: Mapped[dict[str, str]] = mapped_column(JSON)
    label: Mapped[Txt]  # the area and dimensions
    period_kind: Mapped[Txt]
    is_total: Mapped[bool]
    # maps the ISO date of each change in `method` or `area` to that word
    breaks: Mapped[dict[str, str]] = mapped_column(JSON)


class ReleasedValue(Base):
    """The public copy of a value. Like `SeriesValue`, it has no foreign keys.

    A number that is hidden to protect individuals is not copied.
    """

    __tablename__ = "data_released_value"

    release_id: Mapped[Ref] = mapped_column(primary_key=True)
    series_id: Mapped[Ref] = mapped_column(primary_key=True)
    period: Mapped[Txt] = mapped_column(primary_key=True)
    number: Mapped[Decimal | None] = mapped_column(ExactDecimal)
    status: Mapped[Txt]  # a `Status` with a number; otherwise a `Missing` or `hidden`
    source: Mapped[int]  # an index into the description's sources

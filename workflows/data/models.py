"""The tables of the data catalogue: measures, their series, and append-only values with their sources.

Every change to a value adds a version. If two sources disagree, the second number is stored as an "alternative" version
until the measure's owner makes a choice. A `capacity` column holds the position in which the recording person was
working.

Database triggers refuse to change or delete values and their sources. The versions are not part of the signed hash
chains of the process history.
"""

from __future__ import annotations

from decimal import Decimal

from sqlalchemy import (
    JSON,
    ColumnElement,
    Dialect,
    ForeignKey,
    Index,
    Text,
    TypeDecorator,
    UniqueConstraint,
    exists,
    false,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column
from typing_extensions import override

from saanphaen.engine import Base
from saanphaen.workflows.core.database.columns import Day, Key, Moment, Ref, Txt
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.data.states import Direction, VersionKind
from saanphaen.workflows.organization.models import Unit

_ALTERNATIVE = text("kind = 'alternative'")


def number_text(number: Decimal) -> str:
    """Return every digit of a number, without an exponent or trailing zeros."""
    return format_trimmed(number, grouped=False)


class ExactDecimal(TypeDecorator[Decimal]):
    """A decimal stored as text, because SQLite would round it to a float. Compare and sort these in Python."""

    impl = Text
    cache_ok = True

    @override
    def process_bind_param(self, value: Decimal | None, dialect: Dialect) -> str | None:
        return None if value is None else number_text(value)

    @override
    def process_result_value(self, value: str | None, dialect: Dialect) -> Decimal | None:
        return None if value is None else Decimal(value)


class Measure(Base):
    """Something that is counted or measured, in the catalogue of one province or cluster."""

    __tablename__ = "data_measure"
    __table_args__ = (Index("ix_data_measure_catalogue", "catalogue", "id"),)

    id: Mapped[Key]
    catalogue: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    name: Mapped[Txt]
    unit: Mapped[Txt]  # the unit of measure
    meaning: Mapped[Txt] = mapped_column(default="")
    # Whether a higher or a lower value is better.
    direction: Mapped[Txt] = mapped_column(default=Direction.NONE)
    method: Mapped[Txt] = mapped_column(default="")
    method_since: Mapped[Day | None]  # the first day of the current method, if it replaced another
    owner: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))  # an office, or `catalogue` for its planning office
    period_kind: Mapped[Txt]  # the kind of period in which the next value is expected
    every: Mapped[int | None]  # periods between two values; None follows the gaps in the data
    delay_days: Mapped[int | None]  # from the end of a period to its publication; None uses the default
    grace_days: Mapped[int] = mapped_column(default=30)
    discontinued: Mapped[bool] = mapped_column(default=False)
    reference_only: Mapped[bool] = mapped_column(default=False, server_default=false())  # No updates are due.
    aggregation: Mapped[Txt] = mapped_column(default="", server_default="")  # If empty, the name and unit decide.
    # Whether this is demonstration data.
    invented: Mapped[bool] = mapped_column(default=False)
    created_at: Mapped[Moment]
    updated_at: Mapped[Moment]  # the last change to the description or to any value
    archived_at: Mapped[Moment | None]
    revision: Mapped[int] = mapped_column(default=1)  # counts edits of the description
    # `expiry.refresh` derives the rest.
    latest_period: Mapped[Txt | None]
    next_period: Mapped[Txt | None]
    expected_on: Mapped[Day | None]
    expires_on: Mapped[Day | None] = mapped_column(index=True)  # the last day on which the latest value is current


class MeasureName(Base):
    """A name and unit that a measure has or had. Imports find a renamed measure by it."""

    __tablename__ = "data_measure_name"

    catalogue: Mapped[Txt] = mapped_column(primary_key=True)
    key: Mapped[Txt] = mapped_column(primary_key=True)
    measure_id: Mapped[Ref] = mapped_column(ForeignKey(Measure.id))


class MeasureChange(Base):
    """One change to a field of a measure. A database trigger makes the table append-only."""

    __tablename__ = "data_measure_change"

    id: Mapped[Key]
    measure_id: Mapped[Ref] = mapped_column(ForeignKey(Measure.id), index=True)
    field: Mapped[Txt]
    before: Mapped[Txt]
    after: Mapped[Txt]
    recorded_by: Mapped[Txt]
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment] = mapped_column(index=True)  # indexed for the audit search


class Series(Base):
    """The values of a measure for one area, one value of each dimension, and one kind of period."""

    __tablename__ = "data_series"
    __table_args__ = (
        UniqueConstraint(
            "measure_id", "area", "place", "within", "dimension_key", "period_kind", name="uq_data_series_identity"
        ),
        Index("ix_data_series_area", "area", "measure_id"),  # the profile of an area
        Index("ix_data_series_peers", "measure_id", "dimension_key", "period_kind", "level"),  # maps and comparisons
    )

    id: Mapped[Key]
    measure_id: Mapped[Ref] = mapped_column(ForeignKey(Measure.id))
    area: Mapped[Txt]  # TH, NORTH, NU1, TH-52, 5205 or 520902; empty for a place without a code
    level: Mapped[Txt]
    place: Mapped[Txt]
    within: Mapped[Txt]  # the code of the area around a district, tambon or place
    dimensions: Mapped[dict[str, str]] = mapped_column(JSON)
    dimension_key: Mapped[Txt]  # equal for the same dimensions in every area; empty without dimensions
    period_kind: Mapped[Txt]
    is_total: Mapped[bool]
    label: Mapped[Txt]  # the full name in the source, including the dimensions
    latest_period: Mapped[Txt | None]  # the last period that currently has a number


class Batch(Base):
    """The values that one person recorded together from one source, or else a choice or an undo.

    A database trigger makes the table append-only.
    """

    __tablename__ = "data_batch"
    __table_args__ = (Index("ix_data_batch_catalogue", "catalogue", "id"),)

    id: Mapped[Key]
    catalogue: Mapped[Txt] = mapped_column(ForeignKey(Unit.code))
    # How the batch arrived, as a `Channel`.
    channel: Mapped[Txt]
    source: Mapped[Txt]
    url: Mapped[Txt]
    file_name: Mapped[Txt]
    published_on: Mapped[Day | None]
    reference: Mapped[Txt]  # the id of the import, request or subscription; for a choice, of the measure
    note: Mapped[Txt]
    undoes_id: Mapped[Ref | None] = mapped_column(ForeignKey("data_batch.id"), unique=True)
    recorded_by: Mapped[Txt]
    capacity: Mapped[Txt]
    recorded_at: Mapped[Moment] = mapped_column(index=True)  # indexed for the audit search


class SeriesValue(Base):
    """One version of a number, or of the reason why there is none.

    A database trigger makes the table append-only. The table has no foreign keys, because PostgreSQL would check them
    row by row. Triggers prevent the deletion of series and batches instead.
    """

    __tablename__ = "data_value"
    __table_args__ = (
        Index("ix_data_value_alternative", "series_id", sqlite_where=_ALTERNATIVE, postgresql_where=_ALTERNATIVE),
    )

    series_id: Mapped[Ref] = mapped_column(primary_key=True)
    period: Mapped[Txt] = mapped_column(primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    # A `VersionKind`.
    kind: Mapped[Txt]
    number: Mapped[Decimal | None] = mapped_column(ExactDecimal)
    # The reason why there is no number, as a `Missing`.
    missing: Mapped[Txt | None]
    expected_on: Mapped[Day | None]
    status: Mapped[Txt]
    # Whether the value arrived after it was due.
    late: Mapped[bool]
    batch_id: Mapped[Ref] = mapped_column(index=True)  # always the source of the number, also in a copy
    decision_id: Mapped[Ref | None]  # the batch of the choice or undo that made this copy


def is_current() -> ColumnElement[bool]:
    """Return the condition that a `SeriesValue` is the version in use for its series and period."""
    return _CURRENT


def is_in_use() -> ColumnElement[bool]:
    """Return the condition that a `Series` has a current value. A withdrawn or wholly undone series has none."""
    return _IN_USE


_LATER = SeriesValue.__table__.alias("later").c
_CURRENT = (
    (SeriesValue.kind != VersionKind.ALTERNATIVE.value)
    & (SeriesValue.kind != VersionKind.WITHDRAWN.value)
    & ~exists().where(
        _LATER.series_id == SeriesValue.series_id,
        _LATER.period == SeriesValue.period,
        _LATER.version > SeriesValue.version,
        _LATER.kind != VersionKind.ALTERNATIVE.value,
    )
)
_IN_USE = Series.latest_period.is_not(None) | exists().where(SeriesValue.series_id == Series.id, _CURRENT).correlate(
    Series
)

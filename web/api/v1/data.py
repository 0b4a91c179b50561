"""The API's operations for the data catalogue, which holds the statistics of a province or cluster."""

from __future__ import annotations

from marshmallow.fields import Boolean, Date, Dict, Integer, String
from sqlalchemy import select

from saanphaen.web.api.common.authentication import caller
from saanphaen.web.api.v1.fields import (
    Id,
    Json,
    Moment,
    Number,
    Paging,
    Schema,
    WithExtraFields,
    choice,
    field,
    nullable,
    offset,
    optional_text,
    page_by_id,
    page_by_position,
    page_schema,
    text,
)
from saanphaen.web.api.v1.routing import operation
from saanphaen.web.core.composition import reading
from saanphaen.workflows.administration.exchange.queries import get_readable_measure, readable_measures_condition
from saanphaen.workflows.data import models
from saanphaen.workflows.data.periods import PeriodKind
from saanphaen.workflows.data.states import AreaLevel, Direction, Status


class Measure(Schema):
    """Something that is counted or measured."""

    id = field(Id)
    unit = text("The province or cluster whose catalogue has it.", attribute="catalogue")
    name = text()
    unit_of_measure = text(attribute="unit")
    meaning = text()
    direction = choice(Direction, "Which way is better.")
    owner = text("The office that supplies it.")
    period_kind = choice(PeriodKind)
    latest_period = nullable()
    next_period = nullable()
    expires_on = nullable(Date, "The last day on which the latest value is current.")
    invented = field(Boolean, "True for demonstration data.")
    updated_at = field(Moment)


class Series(Schema):
    """A measure in one area, with one set of dimensions."""

    id = field(Id)
    area = text("Empty for a place without a code.")
    level = choice(AreaLevel)
    place = text()
    dimensions = field(Dict, "Such as the crop or age group.", values=String())
    period_kind = choice(PeriodKind)
    is_total = field(Boolean)


class Value(Schema):
    """The current version of a value."""

    series_id = field(Id)
    period = text("Such as `2026`, `2026-Q1`, `2026-03` or `2026-03-31`.")
    number = nullable(Number)
    missing = nullable(String, "Why there is no number.")
    status = choice(Status)
    version = field(Integer)
    source = text("The publisher, or else the name of the imported file.")


class _Measures(Paging):
    unit = optional_text("A province or cluster.")


class _Values(Paging):
    series_id = field(Id, required=False)


@operation("GET /measures", page_schema(Measure), query=_Measures)
def list_measures(query: Json) -> Json:
    """List the measures that are not archived."""
    statement = select(models.Measure).where(readable_measures_condition(caller()))
    if "unit" in query:
        statement = statement.filter_by(catalogue=query["unit"])
    with reading() as read:
        return page_by_id(read.session, statement, models.Measure.id, query)


@operation("GET /measures/<id:measure_id>/series", page_schema(Series), query=Paging)
def list_series(query: Json, measure_id: int) -> Json:
    """List a measure's series."""
    statement = select(models.Series).filter_by(measure_id=measure_id).where(models.is_in_use())
    with reading() as read:
        # Raises an error unless the account may read the measure.
        get_readable_measure(read.session, caller(), measure_id)
        return page_by_id(read.session, statement, models.Series.id, query)


@operation("GET /measures/<id:measure_id>/values", page_schema(Value), query=_Values)
def list_values(query: Json, measure_id: int) -> Json:
    """List a measure's current values by series and period."""
    series = select(models.Series.id).filter_by(measure_id=measure_id)
    if "series_id" in query:
        series = series.filter_by(id=query["series_id"])
    statement = (
        select(models.SeriesValue, models.Batch.source, models.Batch.file_name)
        .join(models.Batch, models.Batch.id == models.SeriesValue.batch_id)
        .where(models.SeriesValue.series_id.in_(series), models.is_current())
        .order_by(models.SeriesValue.series_id, models.SeriesValue.period)
    )
    with reading() as read:
        # Raises an error unless the account may read the measure.
        get_readable_measure(read.session, caller(), measure_id)
        rows = read.session.execute(statement.offset(offset(query)).limit(query["limit"] + 1))
        return page_by_position([WithExtraFields(value, source=source or file) for value, source, file in rows], query)

"""Finds data requests, and decides who may read them."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.data.decisions import disagreements
from saanphaen.workflows.data.models import Batch, Series, SeriesValue, is_current
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.states import Channel, VersionKind
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.data_requests.grid import GridRow
from saanphaen.workflows.plans.data_requests.models import DataRequest

PAGE_SIZE: Final = 50
_MAX_OFFICES: Final = 2_000
_WITH_NAME: Final = select(DataRequest, Unit.name_th).join(Unit, Unit.code == DataRequest.office)


def request_of_task(session: Session, task_id: str) -> DataRequest | None:
    """Return the request that a task answers."""
    return session.scalar(select(DataRequest).filter_by(task_id=task_id))


def readable_request(session: Session, request_id: int, access: DataAccess) -> DataRequest | None:
    """Return a request if the user may read its catalogue, which also stores its answers."""
    request = session.get(DataRequest, request_id) if is_valid_id(request_id) else None
    return request if request is not None and access.may_read(request.catalogue) else None


def disputed_numbers(session: Session, request: DataRequest) -> dict[tuple[int, str], tuple[Decimal, bool]]:
    """Return, by series and period, the number in use where sources disagree, and whether a choice is pending."""
    is_requested = Series.id.in_({row["series"] for row in request.rows} - {None})
    measures = select(Series.measure_id).join(SeriesValue, SeriesValue.series_id == Series.id).distinct()
    return {
        (disagreement.series_id, disagreement.period): (Decimal(number), disagreement.is_open)
        for measure_id in session.scalars(
            measures.where(is_requested, SeriesValue.kind == VersionKind.ALTERNATIVE)
        ).all()
        for disagreement in disagreements(session, measure_id)
        if (number := disagreement.candidates[0].number) is not None
    }


def current_values(session: Session, request: DataRequest, rows: Sequence[GridRow]) -> dict[str, SeriesValue]:
    """Return the values that the catalogue now uses for a request's cells, by the cells' keys."""
    if not request.answers:
        return {}
    rows_by_series = {row.series.id: row for row in rows if row.series}
    if rows_by_measure := {row.measure.id: row for row in rows if row.series is None}:
        # The reply itself has created the series of a measure that had no values.
        replies = select(Batch.id).filter_by(channel=Channel.REQUEST, reference=str(request.id))
        created = select(Series.id, Series.measure_id).join(SeriesValue, SeriesValue.series_id == Series.id)
        created = created.where(Series.measure_id.in_(rows_by_measure), SeriesValue.batch_id.in_(replies))
        rows_by_series |= {series.id: rows_by_measure[series.measure_id] for series in session.execute(created)}
    periods = {period for row in rows for period in row.periods}
    query = select(SeriesValue).where(SeriesValue.series_id.in_(rows_by_series), SeriesValue.period.in_(periods))
    values = session.scalars(query.where(is_current()))
    return {rows_by_series[value.series_id].key(value.period): value for value in values}


def requests_of_plan(session: Session, plan_key: str) -> Sequence[tuple[DataRequest, str]]:
    """Return the requests of a plan with the names of their offices."""
    query = _WITH_NAME.where(DataRequest.plan_key == plan_key, DataRequest.task_id.is_not(None))
    return [(request, name) for request, name in session.execute(query.order_by(Unit.name_order).limit(_MAX_OFFICES))]


def recent_requests(session: Session, catalogue: str, before: int | None) -> Sequence[tuple[DataRequest, str]]:
    """Return a page of requests with the names of their offices, newest first, and one more if a page follows."""
    query = _WITH_NAME.where(DataRequest.catalogue == catalogue, DataRequest.task_id.is_not(None))
    if before is not None:
        query = query.where(DataRequest.id < before)
    return [
        (request, name) for request, name in session.execute(query.order_by(DataRequest.id.desc()).limit(PAGE_SIZE + 1))
    ]

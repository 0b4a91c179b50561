"""The public list of published statistics, and the page of each.

A measure is something that is counted, and a release is its published copy. A series holds its values over time for one
area and group.
"""

from __future__ import annotations

import datetime as dt
from collections import deque
from collections.abc import Iterable, Sequence
from typing import Final

from flask import Response, abort, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Code, Query, SearchText
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.data.labels import kind_label, period_label
from saanphaen.web.data.releases import labels
from saanphaen.web.public.blueprint import blueprint, cacheable_response
from saanphaen.web.public.output_masking import public_on_purpose
from saanphaen.web.public.paging import MAX_ROWS
from saanphaen.workflows.core.charts import Bar, BarChart, Break, Line, LineChart, Point
from saanphaen.workflows.data.periods import first_day, period_containing
from saanphaen.workflows.data.releases import queries
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries
from saanphaen.workflows.data.releases.queries import PublicValue
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.opinions.public_queries import public_unit

_MAX_PERIODS: Final = 120


class DataQuery(Query):
    """The filters of the open data pages."""

    unit = Code()
    search_text = SearchText(limit=100, name="q")


def requested_unit(session: Session) -> Unit | None:
    """Return the province or cluster to which the request limits a list."""
    code = DataQuery().unit
    return public_unit(session, code) if code else None


@blueprint.get("/data", strict_slashes=False)
@public
@describe_route(_l("Open data"), expect.ANYONE)
def datasets() -> Response:
    """List the released measures."""
    with reading() as read:
        unit = requested_unit(read.session)
        search_text = DataQuery().search_text
        code = unit.code if unit else ""
        page = offset_page("page", queries.count_releases(read.session, code, search_text), size=MAX_ROWS)
        releases = queries.list_releases(read.session, code, search_text, offset=page.offset, limit=page.size)
        return cacheable_response(
            render_template("public/datasets.html", unit=unit, releases=releases, page=page, search_text=search_text)
        )


@blueprint.get("/data/<int:measure_id>", strict_slashes=False)
@public
@describe_route(_l("Read released data"), expect.PUBLIC_RECORD)
def dataset(measure_id: int) -> Response:
    """Show the history of one series, and all series in its latest period."""
    with reading() as read:
        session = read.session
        search_text = DataQuery().search_text
        release = queries.find_release(session, measure_id) or abort(404)
        public_on_purpose(release.description.terms.contact_email, "dataset_contact")
        if (series_id := int_cursor("series")) is None:
            series = queries.main_series(session, release)
        else:
            series = session.get(ReleasedSeries, (release.id, series_id)) or abort(404)
        values = list(deque(queries.released_values(session, release, series=[series]), _MAX_PERIODS + 1))
        latest = next((data_point for data_point in reversed(values) if data_point.number is not None), values[-1])
        page = offset_page("page", queries.count_series(session, release, search_text), size=MAX_ROWS)
        listed = queries.largest_series(session, release, latest, search_text, offset=page.offset, limit=page.size)
        peers = queries.released_values(session, release, series=listed, period=latest.period)
        context = {
            "unit": public_unit(session, release.catalogue),
            "release": release,
            "series": series,
            "latest": latest,
            "history": _history_chart(release, values[-_MAX_PERIODS:]) if len(values) > 1 else None,
            "is_history_truncated": len(values) > _MAX_PERIODS,
            "others": _comparison_chart(release, series, listed, peers),
        }
        return cacheable_response(
            render_template("public/dataset.html", page=page, search_text=search_text, words=labels, **context)
        )


def _history_chart(release: Release, values: Sequence[PublicValue]) -> LineChart:
    series = values[0].series
    points = tuple(
        Point(
            first_day(data_point.period, series.period_kind),
            period_label(data_point.period, series.period_kind, short=True),
            data_point.number,
            provisional=data_point.number is not None and data_point.status != Status.FINAL,
            note=labels.value_note(data_point),
        )
        for data_point in values
    )
    causes = {"method": _("The method changed"), "area": _("The boundary changed")}
    breaks = tuple(
        Break(
            first_day(period_containing(dt.date.fromisoformat(day), series.period_kind), series.period_kind),
            causes[cause],
        )
        for day, cause in series.breaks.items()
    )
    return LineChart(release.title, (Line(series.label, points),), unit=release.description.unit, breaks=breaks)


def _comparison_chart(
    release: Release, selected: ReleasedSeries, listed: Sequence[ReleasedSeries], peers: Iterable[PublicValue]
) -> BarChart:
    values = {
        data_point.series: data_point for data_point in peers if data_point.series.period_kind == selected.period_kind
    }
    bars = []
    for series in listed:
        value = values.get(series)
        other_kind = "" if series.period_kind == selected.period_kind else kind_label(series.period_kind)
        url = url_for("public.dataset", measure_id=release.measure_id, series=series.series_id)
        note = labels.value_note(value) if value else other_kind
        bars.append(
            Bar(series.label, value.number if value else None, highlighted=series is selected, note=note, url=url)
        )
    return BarChart(release.title, tuple(bars), unit=release.description.unit, heading=_("Area and group"))

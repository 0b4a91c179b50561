"""The CSV and JSON files of a release, which is the published copy of one statistical measure.

Their URLs contain only the measure's ID, so they survive renaming. A series holds the values for one area and
combination of dimensions. `invented` marks demonstration data.
"""

from __future__ import annotations

import codecs
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from decimal import Decimal
from http import HTTPStatus
from itertools import chain, groupby
from tempfile import SpooledTemporaryFile
from typing import Final

import orjson
from flask import Response, abort, request
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from werkzeug.http import is_resource_modified

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.public.blueprint import CACHE_SECONDS, blueprint
from saanphaen.web.public.output_masking import masked, public_on_purpose
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.spreadsheets import Value, csv_lines
from saanphaen.workflows.data.models import number_text
from saanphaen.workflows.data.releases.description import ReleaseDescription
from saanphaen.workflows.data.releases.models import Release, ReleasedSeries
from saanphaen.workflows.data.releases.queries import PublicValue, dimension_names, find_release, released_values

_IN_MEMORY: Final = 1_000_000  # bytes; a larger file goes to disk
_COLUMNS: Final = ("area", "area_name", "period", "period_kind", "year_be", "value", "status", "source")


@blueprint.get("/data/<int:measure_id>.csv")
@public
@describe_route(_l("Download for Excel (CSV)"), expect.PUBLIC_RECORD)
def dataset_csv(measure_id: int) -> Response:
    """Send one row for each value, with a column for each dimension."""
    return _send(measure_id, _csv, "csv", "text/csv")


@blueprint.get("/data/<int:measure_id>.json")
@public
@describe_route(_l("Download released data as JSON"), expect.PUBLIC_RECORD)
def dataset_json(measure_id: int) -> Response:
    """Send the description and the values."""
    return _send(measure_id, _json, "json", "application/json")


def _send(
    measure_id: int, write: Callable[[Session, Release], Iterator[bytes]], suffix: str, media_type: str
) -> Response:
    """Write the whole file before sending it, so that a slow client holds no database connection."""
    with reading() as read, ExitStack() as on_failure:
        release = find_release(read.session, measure_id) or abort(404)
        etag = f"{release.id}-{release.sha256}"
        name = f"data-{measure_id}.{suffix}"
        if is_resource_modified(request.environ, etag, last_modified=release.recorded_at):
            file = on_failure.enter_context(SpooledTemporaryFile(_IN_MEMORY))
            size = sum(map(file.write, write(read.session, release)))
            file.seek(0)
            response = download(file, name, media_type, inline=suffix == "json")
            response.content_length = size
            on_failure.pop_all()
        else:
            response = Response(status=HTTPStatus.NOT_MODIFIED)
        response.set_etag(etag, weak=True)
        response.last_modified = release.recorded_at
    response.headers["Cache-Control"] = f"public, max-age={CACHE_SECONDS}"
    return response


def _masked_description(release: Release) -> ReleaseDescription:
    public_on_purpose(release.description.terms.contact_email, "dataset_contact")
    return masked(release.description)


def _masked_values(session: Session, release: Release) -> Iterator[PublicValue]:
    """Yield a release's values, masking each series and source once.

    They are masked on reading because a release can be older than the detector's patterns.
    """
    sources = {source: masked(source) for source in release.description.sources}
    for series, values in groupby(released_values(session, release), key=lambda data_point: data_point.series):
        copy = ReleasedSeries(
            area=series.area,
            area_name=masked(series.area_name),
            dimensions={name: masked(label) for name, label in series.dimensions.items()},
            period_kind=series.period_kind,
            is_total=series.is_total,
        )
        yield from (data_point._replace(series=copy, source=sources[data_point.source]) for data_point in values)


def _cells(value: PublicValue) -> tuple[Value, ...]:
    series, period, number, status, source = value
    year = to_buddhist_year(int(period[:4]))
    return series.area, series.area_name, period, series.period_kind, year, number, status, source.name


def _csv(session: Session, release: Release) -> Iterator[bytes]:
    description = _masked_description(release)
    names = dimension_names(session, release)
    fixed = ("measure", "unit", *_COLUMNS, "is_total", "invented")
    headings = (*fixed, *(f"dimension_{name}" if name in {"", *fixed} else masked(name) for name in names))
    rows = (
        (
            description.title,
            description.unit,
            *_cells(data_point),
            str(data_point.series.is_total).lower(),
            str(description.invented).lower(),
            *map(data_point.series.dimensions.get, names),
        )
        for data_point in _masked_values(session, release)
    )
    yield codecs.BOM_UTF8
    yield from (line.encode() for line in csv_lines(chain([headings], rows)))


def _json(session: Session, release: Release) -> Iterator[bytes]:
    description = _masked_description(release)
    head = {
        "id": release.measure_id,
        "measure": description.title,
        "unit": description.unit,
        "method": description.method,
        "invented": description.invented,
        "publisher": description.publisher,
        "released_at": release.recorded_at,
        "license_url": description.licence.url,
        "sources": description.sources,
        "metadata": description.catalog_fields(),
        "values": [],
    }
    headings = {name: masked(name) for name in dimension_names(session, release)}
    yield orjson.dumps(head).removesuffix(b"]}")
    for index, data_point in enumerate(_masked_values(session, release)):
        row = dict(zip(_COLUMNS, _cells(data_point), strict=True))
        series_fields = {
            "is_total": data_point.series.is_total,
            "dimensions": {headings[name]: label for name, label in data_point.series.dimensions.items()},
        }
        yield (b",\n" if index else b"\n") + orjson.dumps(row | series_fields, default=_exact_json_number)
    yield b"\n]}\n"


def _exact_json_number(number: Decimal) -> orjson.Fragment:
    return orjson.Fragment(number_text(number))

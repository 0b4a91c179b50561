"""The routes of the data catalogue, the province profile, and a measure's page, map and downloads.

A catalogue holds the measures (statistics) of one `unit`, which is a province or cluster. A series holds a measure's
values for one area and category. A measure is expired when its next value is overdue.
"""

from __future__ import annotations

from typing import Final

from flask import Blueprint, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import Code, Query, SearchText
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.data import labels
from saanphaen.web.data.catalogues import READER_ROLES, current_catalogue, visible_measure
from saanphaen.web.data.pages import sentences
from saanphaen.web.data.pages.selection import MeasureQuery, selected_period, selected_series, series_options
from saanphaen.web.data.uses import MEASURE_USES
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.data.decisions import open_disagreements
from saanphaen.workflows.data.expiry import is_expired
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.queries.catalogue import MeasureFilter, find_measures, owners_in, readable_catalogues
from saanphaen.workflows.data.queries.comparisons import map_figures, map_periods
from saanphaen.workflows.data.queries.series import province_around, series_in_area
from saanphaen.workflows.data.queries.summaries import MeasureWithSeries, summarise_measures
from saanphaen.workflows.data.queries.values import batches_of
from saanphaen.workflows.data.releases.queries import outdated_measures
from saanphaen.workflows.organization.models import Unit

blueprint = Blueprint("data", __name__, url_prefix="/data")
set_access_heading(blueprint, "data")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(data_words=labels))
blueprint.context_processor(lambda: {"sentences": sentences, "is_expired": is_expired})

_PROFILE_MEASURES: Final = 200  # measures per page
_PROFILE_SERIES: Final = 4  # series shown for a measure without a total


class CatalogueQuery(Query):
    """The filters of the catalogue."""

    search = SearchText(limit=100, name="q")
    owner = Code()
    state = Code()


@blueprint.get("")
@requires_role(*READER_ROLES)
@describe_route(_l("Data catalogue"), expect.CATALOGUE_READERS)
def index() -> str:
    """List the measures of a catalogue with their latest values."""
    with reading() as read:
        unit = current_catalogue(read)
        today = day_of(read.now)
        query = CatalogueQuery()
        owners = _owners(read, unit)
        criteria = MeasureFilter(
            text=query.search,
            owner=query.owner if query.owner in owners else "",
            expired_on=today if query.state == "expired" else None,
            archived=query.state == "archived",
        )
        measure_ids = find_measures(read.session, unit, criteria)
        page = offset_page("page", len(measure_ids))
        access = current_access(DataAccess)
        return render_template(
            "data/index.html",
            unit=unit,
            catalogues=list(dict.fromkeys([*readable_catalogues(read.session, access), unit])),
            may_manage=access.may_manage(unit),
            owns_measures=not access.offices.isdisjoint(owners),
            today=today,
            owners=owners,
            # The measures that have changed since they were published as open data.
            outdated=list(filter(access.may_edit, outdated_measures(read.session, unit))),
            criteria=criteria,
            query=query,
            is_filtered=criteria != MeasureFilter(),
            page=page,
            summaries=summarise_measures(read.session, page.slice(measure_ids)),
        )


@blueprint.get("/profile")
@requires_role(*READER_ROLES)
@describe_route(_l("Province profile"), expect.CATALOGUE_READERS)
def profile() -> str:
    """Show the latest value of every measure on a printable page, grouped by owner or source."""
    with reading() as read:
        unit = current_catalogue(read)
        measure_ids = find_measures(read.session, unit, MeasureFilter(), by_owner=True)
        page = offset_page("page", len(measure_ids), size=_PROFILE_MEASURES)
        summaries = summarise_measures(
            read.session, page.slice(measure_ids), max_series=_PROFILE_SERIES, with_wider_areas=True
        )
        return render_template(
            "data/profile.html",
            unit=unit,
            today=day_of(read.now),
            page=page,
            groups=_profile_groups(summaries, _owners(read, unit)),
        )


@blueprint.get("/measures/<int:measure_id>", endpoint="measure")
@signed_in
@describe_route(_l("A measure's values and sources"), expect.MEASURE_READERS)
def show_measure(measure_id: int) -> str:
    """Show one value of a measure, by default the latest total."""
    from saanphaen.web.data.pages.indicator import series_context

    with reading() as read:
        measure = visible_measure(read, measure_id)
        series = selected_series(read.session, measure)
        # The plan indicators that are linked to this measure.
        uses = MEASURE_USES.get()(read, measure)
        return render_template(
            "data/measure.html",
            measure=measure,
            series=series,
            uses=uses,
            today=day_of(read.now),
            owner=sentences.owner_name(read.session.get_one(Unit, measure.owner), measure.catalogue),
            may_edit=current_access(DataAccess).may_edit(measure),
            disagreements=open_disagreements(read.session, measure.id),
            **(series_context(read.session, measure, series, uses) if series else {"period": ""}),
        )


@blueprint.get("/measures/<int:measure_id>/map", endpoint="map")
@signed_in
@describe_route(_l("A measure's map"), expect.MEASURE_READERS)
def show_map(measure_id: int) -> str:
    """Map one period by province, or with `by=district` by the districts of the series' province."""
    with reading() as read:
        session = read.session
        measure = visible_measure(read, measure_id)
        series = selected_series(session, measure)
        province = province_around(series) if series and MeasureQuery().map_level == "district" else ""
        context = {"measure": measure, "series": series, "province": province, "today": day_of(read.now)}
        if series is None or not (periods := map_periods(session, series, province)):
            return render_template("data/map.html", **context)
        requested_period = selected_period(series)
        period = requested_period if requested_period in periods else periods[0]
        rows = map_figures(session, series, period, province)
        batches = batches_of(session, (row.figure for row in rows))
        title = f"{measure.name} {labels.period_label(period, series.period_kind)}"
        return render_template(
            "data/map.html",
            **context,
            period=period,
            asked_period=period,
            periods=periods,
            series_options=series_options(series_in_area(session, series), _("Total")),
            area_map=sentences.charts_of(measure, series).map(title, rows, province),
            sources=sorted({labels.source_label(batches[row.figure.batch_id]) for row in rows}),
        )


@blueprint.get("/measures/<int:measure_id>/export")
@signed_in
@describe_route(_l("Download a measure's values"), expect.MEASURE_READERS)
def export(measure_id: int) -> Response:
    """Download the values of one series, or without `series` of the whole measure."""
    from saanphaen.web.data.pages.exports import measure_sheet, series_sheet

    with reading() as read:
        measure = visible_measure(read, measure_id)
        query = MeasureQuery()
        if query.has_series and (series := selected_series(read.session, measure)):
            return download_sheet(series_sheet(read.session, measure, series), query.file_format)
        return download_sheet(measure_sheet(read.session, measure), "csv")


def _owners(read: Reading, catalogue: str) -> dict[str, str]:
    return {office.code: sentences.owner_name(office, catalogue) for office in owners_in(read.session, catalogue)}


def _profile_groups(
    summaries: list[MeasureWithSeries], owners: dict[str, str]
) -> list[tuple[str, list[MeasureWithSeries]]]:
    """Group measures by owner. The planning office is only the default owner, so its measures go by source."""
    wider = str(_("Regional and national figures"))
    groups: dict[str, list[MeasureWithSeries]] = {}
    for summary in summaries:
        if summary.is_about_wider_area:
            heading = wider
        elif summary.lines and summary.measure.owner == summary.measure.catalogue:
            heading = summary.lines[0].source.source or owners[summary.measure.owner]
        else:
            heading = owners[summary.measure.owner]
        groups.setdefault(heading, []).append(summary)
    return sorted(groups.items(), key=lambda group: (group[0] == wider, name_order(group[0])))

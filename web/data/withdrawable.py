"""The entries of a data catalogue that can be taken back: a series, and a release as open data."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.data.catalogues import editable_measure
from saanphaen.web.data.labels import series_label
from saanphaen.web.data.releases.labels import release_dependents
from saanphaen.workflows.data.decisions import SERIES_ENTRY
from saanphaen.workflows.data.models import Series
from saanphaen.workflows.data.releases.commands import RELEASE_ENTRY, withdraw, withdraw_series_everywhere
from saanphaen.workflows.data.releases.queries import find_release, public_releases
from saanphaen.workflows.data.versions import SeriesVersionHistory, current_version


def _series(read: Reading, series_id: int) -> Entry:
    series = read.session.get(Series, series_id) or abort(404)
    measure_id = series.measure_id
    name = editable_measure(read, measure_id).name
    periods = SeriesVersionHistory(read.session, [series_id]).series[series_id]
    has_values = any(current_version(versions) for versions in periods.values())
    return Entry(
        action=_("Withdraw this series"),
        name=name,
        url=url_for("data.measure", measure_id=measure_id, series=series_id),
        done=_("The series was withdrawn."),
        is_in_effect=has_values,
        done_url=url_for("data.measure", measure_id=measure_id),
        withdraw=lambda uow, reason: withdraw_series_everywhere(uow, measure_id, series_id, reason),
        dependents=lambda session: release_dependents(public_releases(session, [measure_id])),
        consequences=[
            _(
                "All periods of “%(name)s” will leave the pages, downloads, new data requests and new releases. Plans "
                "keep the values that they cite. To bring the series back, import it again.",
                name=series_label(series),
            )
        ],
    )


def _release(read: Reading, measure_id: int) -> Entry:
    return Entry(
        action=_("Withdraw the data"),
        name=editable_measure(read, measure_id).name,
        url=url_for("data_releases.show", measure_id=measure_id),
        done=_("The data is no longer public."),
        withdraw=lambda uow, reason: withdraw(uow, measure_id, reason),
        consequences=[
            _("The page and its files disappear within a minute. Copies that people have downloaded remain.")
        ],
        is_in_effect=find_release(read.session, measure_id) is not None,
    )


WITHDRAWABLE: Final = (Withdrawable(SERIES_ENTRY, _series), Withdrawable(RELEASE_ENTRY, _release))

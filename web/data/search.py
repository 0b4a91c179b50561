"""Finds statistics for the global search."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import current_access
from saanphaen.web.core.search.sources import Result, SearchRequest, SearchSource, ranked
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.data.labels import series_label, with_unit
from saanphaen.workflows.core.search.queries import ReadableEntries, SearchHit, find_readable
from saanphaen.workflows.core.search.terms import Rank, SearchTerms
from saanphaen.workflows.data.expiry import is_expired
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.queries.summaries import MeasureWithSeries, summarise_measures
from saanphaen.workflows.data.search import readable_measures

_RECENT_VALUES: Final = 5
_DATA_WORD: Final = re.compile(r"ข้อมูล|สถิติ|ตัวเลข|\b(?:data|statistics?|figures?)\b")


def _entries(_search: SearchRequest) -> list[ReadableEntries]:
    return [readable_measures(current_access(DataAccess))]


def _find_measures(search: SearchRequest) -> list[tuple[Rank, SearchHit]]:
    """Find statistics. People add words such as "data", so a name that has all the other words matches too."""
    session = search.read.session
    readable = search.shared(_entries)
    hits = {hit.id: hit for hit in find_readable(session, search.terms, readable, limit=search.limit)}
    subject = SearchTerms.parse(_DATA_WORD.sub(" ", search.terms.text))
    if subject.long_words and subject.words != search.terms.words:
        for hit in find_readable(session, subject, readable, limit=search.limit):
            if hit.rank <= Rank.TITLE:
                hits[hit.id] = min(hit, hits.get(hit.id, hit))
    return ranked(sorted(hits.values()))


def _summaries(search: SearchRequest, hits: Sequence[SearchHit]) -> list[MeasureWithSeries]:
    """Summarise each catalogue separately, so that every measure shows the figure of its own area."""
    summaries: dict[int, MeasureWithSeries] = {}
    for catalogue in {hit.scope for hit in hits}:
        measure_ids = [hit.record for hit in hits if hit.scope == catalogue]
        summaries.update(zip(measure_ids, summarise_measures(search.read.session, measure_ids), strict=True))
    return [summaries[hit.record] for hit in hits]


def _describe_hits(search: SearchRequest, hits: Sequence[SearchHit]) -> Iterator[Result]:
    today = bangkok_date(search.read.now)
    for summary in _summaries(search, hits):
        measure = summary.measure
        values = [
            (period_label(figure.period, line.series.period_kind), with_unit(figure.number, measure.unit))
            for line in summary.lines
            for figure in reversed(line.recent)
            if figure.number is not None
        ]
        is_overdue = not measure.archived_at and is_expired(measure, today)
        status = ""
        if measure.archived_at:
            status = _("Archived")
        elif is_overdue:
            status = _("Update overdue")
        if values:
            context = [*reversed(values[0]), series_label(summary.lines[0].series)]
        else:
            context = [area_name(measure.catalogue)]
        yield Result(
            title=measure.name,
            url=url_for("data.measure", measure_id=measure.id),
            icon="graph-up",
            context=context,
            status=status,
            # "due" is the warning style.
            tone="due" if is_overdue else "",
            text=measure.meaning,
            facts=values[:_RECENT_VALUES],
        )


SOURCES: Final = (SearchSource("figures", _find_measures, _describe_hits, _entries),)

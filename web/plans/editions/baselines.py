"""Links a baseline to its value in the data catalogue, for those who may open that catalogue.

A baseline is an indicator's starting value. It is typed in, or cites a value of a measure in the catalogue, which holds
the statistics of a province or cluster.
"""

from __future__ import annotations

from flask import g, url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import current_access, current_or_new_reading
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.core.text.years import uses_common_era, year_label
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.plans.content.baselines.catalogue import CatalogueValue, catalogues_for
from saanphaen.workflows.plans.content.baselines.choices import find_matching_value, series_by_name
from saanphaen.workflows.plans.content.checks.cited_baselines import BaselineUpdates, baseline_updates
from saanphaen.workflows.plans.content.checks.finding_types import CITATION_GAPS, ContentFinding
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Baseline, Citation


def baseline_period(baseline: Baseline, *, short: bool = False) -> str:
    """Return the period that a baseline covers, which pages show beside its number. Tables use the short form."""
    if citation := baseline.citation:
        return period_label(citation.period, citation.period_kind, short=short and uses_common_era())
    return year_label(baseline.year) if baseline.year else str(_("year not stated"))


def usable_catalogues(unit: str) -> list[str]:
    """Return the catalogues that a unit's plan may use and the signed-in person may read."""
    return list(filter(_may_read, catalogues_for(unit)))


def value_url(measure_id: int, cited: Citation) -> str:
    """Return the page that shows one version of a value with its source."""
    if cited.calculation:
        return url_for(
            "data.measure",
            measure_id=measure_id,
            series=cited.series,
            calculation=cited.calculation,
            year=cited.period,
            revision=cited.version,
            _anchor="calculated",
        )
    parameters = {"series": cited.series, "period": cited.period, "version": cited.version}
    return url_for("data.measure", measure_id=measure_id, **parameters)  # type: ignore[arg-type]


def baseline_url(unit: str, body: Indicator) -> str:
    """Return the page of a baseline's value, or an empty string.

    A typed baseline, such as one in a registered plan, leads to the value with the same name, unit, area, year and
    number.
    """
    if body.measure and body.citation:
        return value_url(body.measure.id, body.citation) if _may_read(body.measure.catalogue) else ""
    if body.measure or body.baseline is None or not _may_read(unit):
        return ""
    cached: dict[tuple[str, str], dict[str, set[int]]] = g.setdefault("series_by_name", {})
    with current_or_new_reading() as read:
        if (cache_key := (unit, body.area or unit)) not in cached:
            cached[cache_key] = series_by_name(read.session, *cache_key)
        match = find_matching_value(read.session, cached[cache_key], body)
        return value_url(match.measure.id, match.citation) if match else ""


def baseline_update(content: Content, finding: ContentFinding) -> CatalogueValue | None:
    """Return the value that would fix a finding of a working copy, if the person may see it."""
    if finding.code not in CITATION_GAPS:
        return None
    cached: dict[Content, BaselineUpdates] = g.setdefault("baseline_updates", {})
    if content not in cached:
        with current_or_new_reading() as read:
            cached[content] = baseline_updates(read.session, content)
    value = cached[content].get(ContentFinding(finding.code, finding.uid, finding.field, finding.text))
    return value if value and _may_read(value.measure.catalogue) else None


def _may_read(catalogue: str) -> bool:
    return current_access(DataAccess).may_read(catalogue)

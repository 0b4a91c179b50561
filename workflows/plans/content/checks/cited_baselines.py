"""Compares the baselines that indicators cite with the current values in the statistics catalogue.

A value that was revised, withdrawn or superseded gives a finding, whose kind is a `Gap`. A sealed edition has been
submitted and is read-only.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import replace

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.expiry import DEFAULT_DELAY_DAYS
from saanphaen.workflows.data.periods import last_day, shift_period
from saanphaen.workflows.plans.content.baselines.catalogue import (
    CatalogueValue,
    calculated_values,
    catalogues_for,
    cited_values,
    formula_of,
    latest_values,
    part_year_citations,
)
from saanphaen.workflows.plans.content.baselines.choices import fit_values_to_indicators
from saanphaen.workflows.plans.content.checks.finding_types import ContentFinding, Gap
from saanphaen.workflows.plans.content.objects.citations import CITATION_FIELD
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Citation

BaselineUpdates = dict[ContentFinding, CatalogueValue | None]
"""Findings, each with the value that would replace its baseline."""


def baseline_findings(session: Session, content: Content, *, sealed: bool = False) -> list[ContentFinding]:
    """Return the findings about cited baselines.

    Later data never changes or blocks a sealed edition, which has only the findings that its writers explained.
    """
    if not sealed:
        return list(baseline_updates(session, content))
    return [
        ContentFinding(Gap(answer.code), item.uid, CITATION_FIELD, answer.about)
        for item in content.every(Indicator)
        for answer in item.body.answers
        if answer.field == CITATION_FIELD
    ]


def part_year_indicators(session: Session, content: Content) -> list[Item[Indicator]]:
    """Return the indicators whose yearly targets start from a month, quarter or day."""
    planned = [
        item
        for item in content.every(Indicator)
        if item.parent or any(year.target is not None for year in item.body.values)
    ]
    citations = part_year_citations(session, [item.body.citation for item in planned if item.body.citation])
    return [item for item in planned if item.body.citation in citations]


def baseline_updates(session: Session, content: Content) -> BaselineUpdates:
    """Check a working copy. A citation copied from a catalogue that the unit cannot read is not checked."""
    readable = catalogues_for(content.frame.unit)
    cited = {
        item.uid: item.body.citation
        for item in content.every(Indicator)
        if item.body.citation and item.body.measure and item.body.measure.catalogue in readable
    }
    if not cited:
        return {}
    current = cited_values(session, cited.values())
    latest = latest_values(session, {citation.series for citation in cited.values()})
    calculated = calculated_values(session, set(filter(None, map(formula_of, cited.values()))))
    part_years = {
        item.uid: (item.body, value)
        for item in part_year_indicators(session, content)
        if item.uid in cited and (value := current.get((cited[item.uid].series, cited[item.uid].period)))
    }
    today = day_of(session.info["now"])
    updates = BaselineUpdates()
    for uid, yearly in zip(part_years, fit_values_to_indicators(session, list(part_years.values())), strict=True):
        updates[_finding(Gap.BASELINE_PART_YEAR, uid, cited[uid])] = None if yearly.is_part_year else yearly
    for uid, old_citation in cited.items():
        same_period = current.get((old_citation.series, old_citation.period))
        newest = latest.get(old_citation.series)
        if formula := formula_of(old_citation):
            same_period = next(
                (year for year in calculated[formula] if year.citation.period == old_citation.period), None
            )
            newest = next(iter(calculated[formula]), None)
        for code, replacement in _compare(old_citation, same_period, newest, today):
            reported_citation = (
                replacement.citation
                if replacement and code in {Gap.BASELINE_NEWER, Gap.BASELINE_REVISED}
                else old_citation
            )
            updates[_finding(code, uid, reported_citation)] = replacement
    return updates


def _finding(code: Gap, uid: str, citation: Citation) -> ContentFinding:
    return ContentFinding(code, uid, CITATION_FIELD, f"{citation.period} v{citation.version}")


def has_expired(value: CatalogueValue, today: dt.date) -> bool:
    """Return whether a value's successor was due before today. Earlier periods expired correspondingly earlier."""
    measure = value.measure
    kind = value.series.period_kind
    if measure.expires_on is None:
        return False
    if (year_kind := value.citation.period_kind) != kind:  # The next year is due with its last month or quarter.
        delay = DEFAULT_DELAY_DAYS[kind] if measure.delay_days is None else measure.delay_days
        next_year_end = last_day(shift_period(value.citation.period, year_kind), year_kind)
        return next_year_end + dt.timedelta(days=delay + measure.grace_days) < today
    if measure.latest_period is None or kind != measure.period_kind:
        return measure.expires_on < today
    age = last_day(measure.latest_period, kind) - last_day(value.citation.period, kind)
    return measure.expires_on - age < today


def _compare(
    cited: Citation, current: CatalogueValue | None, latest: CatalogueValue | None, today: dt.date
) -> Iterator[tuple[Gap, CatalogueValue | None]]:
    """Yield each kind of finding that applies to a citation, with the value that could replace it."""
    if current is None:
        yield Gap.BASELINE_WITHDRAWN, latest
        return
    if replace(current.citation, version=cited.version) != cited:
        yield Gap.BASELINE_REVISED, current
    newer = latest if latest and latest.citation.period > cited.period else None
    if newer:
        yield Gap.BASELINE_NEWER, newer
    if has_expired(current, today):
        yield Gap.BASELINE_EXPIRED, newer

"""The indicators of a development plan, with their actual values and the pace that their targets need.

Actual values come from the data catalogue, or else from the plan. Arguments named `fiscal_year` are in the Buddhist
era, and all other years in the Common Era. Callers check who may read a unit's pages.

A pace is never measured across a change of method or boundary. It starts again with the first full year after one, and
the targets still apply.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from functools import cached_property
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.calculations.queries import calculate_figures
from saanphaen.workflows.data.measures import name_key
from saanphaen.workflows.data.models import Batch, Measure, MeasureName, Series, SeriesValue, is_current
from saanphaen.workflows.data.periods import YEARLY
from saanphaen.workflows.data.releases.models import ReleasedValue
from saanphaen.workflows.data.releases.queries import find_release
from saanphaen.workflows.data.series_breaks import load_breaks, spans_break
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.plans.content.baselines.catalogue import catalogues_for, formula_of
from saanphaen.workflows.plans.content.linking.issues import placed_under_issue
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.rows import item_from_entry, split_entries
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanFile
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DocumentState, EditionState, FileRole

_MAX_AGE_YEARS: Final = 2  # Provincial statistics are often published this late.
_SIGNS: Final = {"up": 1, "down": -1}


class IndicatorState(StrEnum):
    """Whether an indicator is on track. Each state after the first two names the data that is missing."""

    ON_TRACK = "on_track"
    BEHIND = "behind"
    NO_TARGET = "no_target"
    NO_ACTUAL = "no_actual"
    NOT_YEARLY = "not_yearly"
    OUTDATED = "outdated"
    NO_DIRECTION = "no_direction"
    NO_BASELINE = "no_baseline"


class IndicatorPoint(NamedTuple):
    """A value in a year."""

    year: int
    value: Decimal
    source: str = ""
    provisional: bool = False


@dataclass(frozen=True)
class IndicatorStatus:
    """An indicator with its targets, actual values and state as of `year`."""

    uid: str
    body: Indicator
    issue_uid: str
    issue_name: str
    first_year: int  # The plan's first year.
    year: int
    actuals: Sequence[IndicatorPoint]  # up to `year`, the oldest first
    measure_id: int | None = None
    catalogue: str = ""  # The unit whose catalogue holds the measure.
    series_id: int | None = None
    measure_direction: str = ""
    shorter_series_id: int | None = None  # The series of quarterly, monthly or daily values, if any.
    # The day of each change of method or boundary, with the kind of year that its series uses.
    breaks: Collection[tuple[dt.date, str]] = ()

    @cached_property
    def targets(self) -> dict[int, Decimal]:
        """The plan's targets by year."""
        return {year_value.year: year_value.target for year_value in self.body.values if year_value.target is not None}

    @property
    def actual(self) -> IndicatorPoint | None:
        """The latest value that was measured since the plan began."""
        return self.actuals[-1] if self.actuals and self.actuals[-1].year >= self.first_year else None

    @property
    def target(self) -> IndicatorPoint | None:
        """The target for the year of `actual` (without one, for `year`), or else the next or the last target."""
        since = self.actual.year if self.actual else self.year
        year = min((target_year for target_year in self.targets if target_year >= since), default=None)
        return IndicatorPoint(year, self.targets[year]) if year else self.final_target

    @property
    def final_target(self) -> IndicatorPoint | None:
        """The last target of the plan."""
        return IndicatorPoint(*max(self.targets.items())) if self.targets else None

    @property
    def start(self) -> IndicatorPoint | None:
        """The dated baseline, or else the last value before the plan, or else the first value."""
        if (base := self.body.baseline) and base.year:
            return IndicatorPoint(base.year, base.value)
        earlier = [point for point in self.actuals if point.year < self.first_year]
        return earlier[-1] if earlier else next(iter(self.actuals), None)

    @property
    def direction_sign(self) -> int:
        """1 if higher is better, -1 if lower is better, or 0 if unknown.

        If neither the plan nor the catalogue states a direction, the trend of the targets decides.
        """
        if stated := _SIGNS.get(self.body.direction or self.measure_direction):
            return stated
        if (final := self.final_target) is None:
            return 0
        rise = final.value - self.targets[min(self.targets)]
        if len(self.targets) == 1 and self.body.baseline:  # Equal yearly targets can be a minimum or a maximum.
            rise = final.value - self.body.baseline.value
        if rise > 0:
            return 1
        return -1 if rise < 0 else 0

    @property
    def achieved_pace(self) -> Decimal | None:
        """The yearly change from `start`, or from the first value after a later break, to `actual`."""
        start = self.start
        actual = self.actual
        if start is None or actual is None:
            return None
        points = (start, *(point for point in self.actuals if point.year > start.year))
        comparable = (point for point in points if not spans_break(self.breaks, str(point.year), str(actual.year)))
        return _pace(next(comparable, None), actual)

    @property
    def needed_pace(self) -> Decimal | None:
        """The yearly change from `actual` to the final target. It is 0 once that target is reached."""
        pace = _pace(self.actual, self.final_target)
        return Decimal(0) if pace and pace * self.direction_sign < 0 else pace

    @cached_property
    def state(self) -> IndicatorState:
        """The result of comparing the actual value with its year's target, or else with the needed pace."""
        actual = self.actual
        target = self.target
        if target is None or actual is None:
            missing = IndicatorState.NOT_YEARLY if self.shorter_series_id else IndicatorState.NO_ACTUAL
            return missing if target else IndicatorState.NO_TARGET
        if min(self.year, max(self.targets)) - actual.year > _MAX_AGE_YEARS:
            return IndicatorState.OUTDATED
        if not self.direction_sign and actual.value != target.value:
            return IndicatorState.NO_DIRECTION
        lead = actual.value - target.value
        if lead * self.direction_sign < 0 and (needed := _pace(actual, target)) is not None:
            if self.achieved_pace is None:
                return IndicatorState.NO_BASELINE
            lead = self.achieved_pace - needed
        return IndicatorState.BEHIND if lead * self.direction_sign < 0 else IndicatorState.ON_TRACK

    @property
    def off_pace(self) -> bool:
        """Whether the indicator is behind, and its pace so far would also miss the final target."""
        achieved = self.achieved_pace
        needed = self.needed_pace
        if self.state != IndicatorState.BEHIND or achieved is None or needed is None:
            return False
        return (achieved - needed) * self.direction_sign < 0


class PlanIndicators(NamedTuple):
    """A plan with its indicators. A plan that consists only of uploaded files has none."""

    document: Document
    rows: list[IndicatorStatus]


class _PlannedIndicator(NamedTuple):
    uid: str
    body: Indicator
    issue_uid: str
    issue_name: str
    name_key: str


class _Series(NamedTuple):
    id: int
    measure_id: int
    catalogue: str
    direction: str
    period_kind: str

    @property
    def is_yearly(self) -> bool:
        return self.period_kind in YEARLY


_PLANNED_INDICATOR_CACHE: Final = Cache[str, list[_PlannedIndicator]](50_000, weigh=lambda rows: 1 + len(rows))


def plans_in_force(session: Session, units: Collection[str], fiscal_year: int) -> dict[str, Document]:
    """Return each unit's announced development plan for a year. A later year's revision is the last resort."""
    announced = (Document.state == DocumentState.ANNOUNCED) | Document.announced_on.is_not(None)
    query = (
        select(Document)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(Document.unit.in_(units), announced, DEVELOPMENT_CYCLE)
        .where(Cycle.plan_from <= fiscal_year, Cycle.plan_to >= fiscal_year)
        .order_by(Cycle.fiscal_year <= fiscal_year, Cycle.fiscal_year, Document.id)
    )
    return {document.unit: document for document in session.scalars(query)}


def indicators_for(session: Session, units: Collection[str], fiscal_year: int) -> dict[str, PlanIndicators]:
    """Return the indicators of each unit's plan in force. Units without such a plan are left out."""
    plans = plans_in_force(session, units, fiscal_year)
    rows = indicators_of_plans(session, plans.values(), fiscal_year) if plans else {}
    return {unit: PlanIndicators(plan, rows[plan.id]) for unit, plan in plans.items()}


def indicators_of_plans(
    session: Session, plans: Collection[Document], fiscal_year: int, *, released: bool = False
) -> dict[int, list[IndicatorStatus]]:
    """Return the indicators of each plan's last sealed edition, excluding the indicators of single projects.

    With `released`, the catalogue contributes only the values that are public.
    """
    files = session.execute(
        select(Document, Cycle.plan_from, PlanFile.sha256)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(Edition, (Edition.document_id == Document.id) & (Edition.state != EditionState.DRAFT))
        .join(PlanFile, (PlanFile.edition_id == Edition.id) & (PlanFile.role == FileRole.CONTENT))
        .where(Document.id.in_([plan.id for plan in plans]))
        .order_by(Edition.number)
    )
    editions = {plan: (to_common_year(first), sha256) for plan, first, sha256 in files}
    planned = {plan: _planned_indicators(session, sha256) for plan, (_, sha256) in editions.items()}
    series = _find_series(session, planned)
    yearly = {source for indicator_series in series.values() for source in indicator_series if source.is_yearly}
    values = (
        _released_values(session, yearly) if released else _current_values(session, {source.id for source in yearly})
    )
    formulas = _find_formulas(planned)
    calculated = _calculated_values(session, formulas, released=released)
    breaks = _find_breaks(session, series, formulas)
    year = to_common_year(fiscal_year)
    statuses: dict[int, list[IndicatorStatus]] = {plan.id: [] for plan in plans}
    for plan, rows in planned.items():
        for row in rows:
            points = {
                year_value.year: IndicatorPoint(year_value.year, year_value.actual, "", year_value.provisional)
                for year_value in row.body.values
                if year_value.actual is not None
            }
            points.update((point.year, point) for point in calculated.get((plan.id, row.uid), ()))
            sources = [source for source in series[plan.id, row.uid] if source.is_yearly]
            subannual = next((source for source in series[plan.id, row.uid] if not source.is_yearly), None)
            points.update((point.year, point) for source in sources for point in values[source.id])
            actuals = sorted(point for point in points.values() if point.year <= year)
            direction = next(
                (source.direction for source in (*sources[-1:], subannual) if source and source.direction in _SIGNS), ""
            )
            statuses[plan.id].append(
                IndicatorStatus(
                    uid=row.uid,
                    body=row.body,
                    issue_uid=row.issue_uid,
                    issue_name=row.issue_name,
                    first_year=editions[plan][0],
                    year=year,
                    actuals=actuals,
                    measure_id=sources[-1].measure_id if sources else None,
                    catalogue=sources[-1].catalogue if sources else "",
                    series_id=sources[-1].id if sources else None,
                    measure_direction=direction,
                    shorter_series_id=subannual.id if subannual else None,
                    breaks=breaks[plan.id, row.uid],
                )
            )
    return statuses


def _pace(start: IndicatorPoint | None, end: IndicatorPoint | None) -> Decimal | None:
    return (end.value - start.value) / (end.year - start.year) if start and end and end.year > start.year else None


def _planned_indicators(session: Session, sha256: str) -> list[_PlannedIndicator]:
    return _PLANNED_INDICATOR_CACHE.get_or_load(sha256, lambda: _parse_indicators(sealed_bytes(session, sha256)))


def _parse_indicators(content: bytes) -> list[_PlannedIndicator]:
    kinds = {Kind.INDICATOR, Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE}
    frame, raw_entries = split_entries(content)
    outline = Content(
        frame, (item_from_entry(raw_entry.entry()) for raw_entry in raw_entries.values() if raw_entry.kind in kinds)
    )
    items = outline.items
    indicators = []
    for item in items.values():
        body = item.body
        if not isinstance(body, Indicator) or (item.parent and item.parent not in items):
            continue
        if item.parent is None and all(year_value.target is None for year_value in body.values):
            continue  # An indicator without a parent or a target is only a background statistic.
        ancestor = items.get(placed_under_issue(item).parent or "")
        while ancestor and ancestor.body.kind != Kind.ISSUE:
            ancestor = items.get(ancestor.parent or "")
        issue = (ancestor.uid, item_label(outline, ancestor)) if ancestor else ("", "")
        indicators.append(_PlannedIndicator(item.uid, body, *issue, name_key(catalogue_name(body), body.unit)))
    return indicators


def catalogue_name(body: Indicator) -> str:
    """Return the catalogue name of an unlinked indicator. The name includes its place if that has no area code."""
    return body.display_name if body.place and not body.place.area else body.name


def catalogue_area(body: Indicator, unit: str) -> str:
    """Return the area under which the catalogue holds an unlinked indicator of a unit's plan."""
    return (body.place.area if body.place else None) or unit


def _find_series(
    session: Session, planned: Mapping[Document, list[_PlannedIndicator]]
) -> dict[tuple[int, str], list[_Series]]:
    """Return each indicator's series: one with the same name, unit and area, then the linked one."""
    rows = [(plan, row) for plan, plan_rows in planned.items() for row in plan_rows]
    query = select(Series.id, Measure.id, Measure.catalogue, Measure.direction, Series.period_kind)
    query = query.join_from(Series, Measure).where(Series.period_kind.in_(YEARLY) | Series.latest_period.is_not(None))
    links = {row.body.measure.series for _, row in rows if row.body.measure}
    linked = {series_row[0]: _Series(*series_row) for series_row in session.execute(query.where(Series.id.in_(links)))}
    by_name = (
        query.add_columns(MeasureName.key, Series.area)
        .join(MeasureName, MeasureName.measure_id == Measure.id)
        .where(MeasureName.catalogue.in_({plan.unit for plan in planned}), Series.dimension_key == "")
        .where(MeasureName.key.in_({row.name_key for _, row in rows}))
        .where((Series.area == Measure.catalogue) | Series.area.in_({row.body.area for _, row in rows} - {""}))
        .order_by(Series.latest_period.nulls_first(), Series.id)
    )
    # The first five columns are the fields of `_Series`.
    named = {
        (match.catalogue, match.key, match.area, match.period_kind in YEARLY): _Series(*match[:5])
        for match in session.execute(by_name)
    }
    series_by_indicator = {}
    for plan, row in rows:
        key = (plan.unit, row.name_key, catalogue_area(row.body, plan.unit))
        same_name = {yearly: named[(*key, yearly)] for yearly in (True, False) if (*key, yearly) in named}
        link = linked.get(row.body.measure.series) if row.body.measure and not row.body.measure.calculation else None
        usable = [link] if link and link.catalogue in catalogues_for(plan.unit) else []
        # A province cannot add to its cluster's series, so its own values fill the gaps there.
        if link and link.catalogue == plan.unit:
            same_name.pop(link.is_yearly, None)
        series_by_indicator[plan.id, row.uid] = [*same_name.values(), *usable]
    return series_by_indicator


def _find_formulas(planned: Mapping[Document, list[_PlannedIndicator]]) -> dict[tuple[int, str], Formula]:
    return {
        (plan.id, row.uid): formula
        for plan, rows in planned.items()
        for row in rows
        if (link := row.body.measure) and link.catalogue in catalogues_for(plan.unit) and (formula := formula_of(link))
    }


def _find_breaks(
    session: Session, series: Mapping[tuple[int, str], list[_Series]], formulas: Mapping[tuple[int, str], Formula]
) -> dict[tuple[int, str], list[tuple[dt.date, str]]]:
    """Return the breaks of all series from which each indicator takes its values."""
    year_kinds = {
        key: {source.id: source.period_kind for source in sources if source.is_yearly}
        for key, sources in series.items()
    }
    for key, formula in formulas.items():
        year_kinds[key] |= dict.fromkeys(filter(None, (formula.series_id, formula.population_id)), formula.year_kind)
    breaks = load_breaks(session, {series_id for kinds in year_kinds.values() for series_id in kinds})
    return {
        key: [(change.on, kind) for series_id, kind in kinds.items() for change in breaks.get(series_id, ())]
        for key, kinds in year_kinds.items()
    }


def _calculated_values(
    session: Session, formulas: Mapping[tuple[int, str], Formula], *, released: bool
) -> dict[tuple[int, str], list[IndicatorPoint]]:
    """Return the values of the indicators that a formula calculates, for complete years only."""
    figures = calculate_figures(session, set(formulas.values()), released=released)
    return {
        key: [
            IndicatorPoint(int(figure.year), figure.number, figure.source, figure.provisional)
            for figure in figures[formula]
            if figure.is_complete
        ]
        for key, formula in formulas.items()
    }


def _released_values(session: Session, series: Collection[_Series]) -> dict[int, list[IndicatorPoint]]:
    points_by_series = defaultdict(list)
    for source in series:
        if release := find_release(session, source.measure_id):
            values = session.scalars(select(ReleasedValue).filter_by(release_id=release.id, series_id=source.id))
            points_by_series[source.id] = [
                IndicatorPoint(int(value.period), value.number) for value in values if value.number is not None
            ]
    return points_by_series


def _current_values(session: Session, series_ids: Collection[int]) -> dict[int, list[IndicatorPoint]]:
    query = (
        select(
            SeriesValue.series_id,
            SeriesValue.period,
            SeriesValue.number,
            SeriesValue.status,
            Batch.source,
            Batch.file_name,
        )
        .join(Batch, Batch.id == SeriesValue.batch_id)
        .where(SeriesValue.series_id.in_(series_ids), is_current(), SeriesValue.number.is_not(None))
    )
    points_by_series = defaultdict(list)
    for row in session.execute(query):
        point = IndicatorPoint(int(row.period), row.number, row.source or row.file_name, row.status != Status.FINAL)
        points_by_series[row.series_id].append(point)
    return points_by_series

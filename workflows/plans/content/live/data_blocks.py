"""Draws a measure, which is a statistic in the data catalogue, as a chart, map or table for a chapter.

The query (`Live`) shows the main series over time ("trend"), by category ("groups"), or next to other areas
("districts", "nearby", "provinces"). A break is a change of method or boundary across which values are not comparable.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.charts import Area, AreaMap, Bar, BarChart, Break, Chart, Line, LineChart, Point, to_json
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.richtext.blocks import Live, Table
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.periods import first_day, last_day
from saanphaen.workflows.data.releases.models import ReleasedSeries
from saanphaen.workflows.data.releases.queries import PublicValue
from saanphaen.workflows.data.releases.suppression import HIDDEN
from saanphaen.workflows.data.states import REPEAT_DIMENSION, Status
from saanphaen.workflows.plans.content.live.building import (
    MAX_ROWS,
    UNAVAILABLE,
    LiveResult,
    View,
    id_parameter,
    number_row,
    number_table,
    parameter,
    period_text,
    span_text,
)
from saanphaen.workflows.plans.content.live.datasets import Dataset
from saanphaen.workflows.plans.content.live.series import main_series, series_to_compare, views_for
from saanphaen.workflows.plans.content.live.yearly_figures import calculated_dataset

_MAX_PERIODS_BY_VIEW: Final[Mapping[str, int]] = {View.LINE: 36, View.TABLE: 5}
_SCOPES: Final = {"districts": "รายอำเภอ", "nearby": "เปรียบเทียบกับพื้นที่อื่น", "provinces": "รายจังหวัด"}
_HEADINGS: Final = {"districts": "อำเภอ", "nearby": "พื้นที่", "provinces": "จังหวัด"}
_NOTES: Final[Mapping[str, str]] = {
    Status.FINAL: "",
    Status.PROVISIONAL: "เบื้องต้น",
    Status.ESTIMATE: "ประมาณการ",
    Missing.NOT_COLLECTED: "ไม่ได้จัดเก็บ",
    HIDDEN: "ปกปิด",
}
_BREAKS: Final = {"method": "เปลี่ยนวิธีวัด", "area": "เปลี่ยนเขตพื้นที่"}


def data_result(dataset: Dataset, plan_unit: str, live: Live) -> LiveResult:
    """Run a query up to its `period`, or else the latest one. A chart with too many series becomes a table."""
    main = main_series(dataset, plan_unit, id_parameter(live, "series"))
    calculation = parameter(live, "calculation")
    if main and calculation:
        dataset = calculated_dataset(dataset, main, calculation)
        main = main_series(dataset, plan_unit, main.series_id)
    if main is None or not (all_series := series_to_compare(dataset, plan_unit, main, live.query)):
        return UNAVAILABLE
    view = live.view if live.view in views_for(live.query, plan_unit, len(all_series)) else View.TABLE
    series = all_series[:MAX_ROWS]
    values = list(dataset.values(series))
    last_period = parameter(live, "period") or _latest_period(values, main)
    periods = sorted({value.period for value in values if value.period <= last_period})[
        -_MAX_PERIODS_BY_VIEW.get(view, 1) :
    ]
    if last_period not in periods:
        return UNAVAILABLE
    visible_values = {(value.series, value.period): value for value in values if value.period in periods}
    selection = _Selection(
        query=live.query,
        plan_unit=plan_unit,
        unit=dataset.description.unit,
        main=main,
        series=series,
        periods=periods,
        values=visible_values,
    )
    caption = f"{dataset.description.title} {selection.scope()} {span_text(periods, main.period_kind)}"
    sources = [value.source.name for value in visible_values.values()]
    if calculation:  # Each figure lists the sources of all its inputs.
        sources = "; ".join(sources).split("; ")
    notes = [", ".join(dict.fromkeys(sources)), *selection.notes()]
    if len(all_series) > len(series):
        notes.append(f"แสดง {len(series)} จาก {len(all_series):,} รายการ")
    if view == View.TABLE:
        return LiveResult(caption, "; ".join(notes), table=selection.table())
    return LiveResult(caption, "; ".join(notes), chart=to_json(selection.chart(view, caption)))


def _latest_period(values: Sequence[PublicValue], main: ReleasedSeries) -> str:
    """Prefer the latest period in which the main series and another one can be compared."""
    reported = [value for value in values if value.number is not None or value.status == HIDDEN]
    main_periods = {value.period for value in reported if value.series is main}
    other_periods = {value.period for value in reported if value.series is not main}
    shared_periods = main_periods & other_periods
    return max(shared_periods or main_periods or other_periods, default="")


@dataclass(frozen=True, slots=True)
class _Selection:
    """The series, periods and values that one live block draws."""

    query: str
    plan_unit: str  # the code of the plan's province or cluster
    unit: str  # the unit of measurement
    main: ReleasedSeries
    series: Sequence[ReleasedSeries]
    periods: Sequence[str]
    values: Mapping[tuple[ReleasedSeries, str], PublicValue]

    def scope(self) -> str:
        """Return the part of the caption that names the areas or categories."""
        if self.query == "groups":
            # `REPEAT_DIMENSION` is an artificial dimension that only separates imported rows with the same labels.
            columns = (name for series in self.series for name in sorted({*series.dimensions} - {REPEAT_DIMENSION}))
            # A column code such as "Attribute" does not belong in a Thai caption.
            names = "และ".join(dict.fromkeys("รายการ" if name.isascii() else name for name in columns))
            return f"{self.main.area_name} จำแนกตาม{names or 'รายการ'}"
        return " ".join((*self.main.dimensions.values(), _SCOPES.get(self.query, self.main.area_name)))

    def notes(self) -> Iterator[str]:
        """Yield the footnotes about values that are hidden for privacy, and about breaks."""
        if any(value.status == HIDDEN for value in self.values.values()):
            yield "ปกปิดบางค่าเพื่อมิให้ระบุตัวบุคคลได้"
        for series_break in self._breaks():
            yield f"{series_break.label}เมื่อ {period_text(series_break.at.isoformat())} ค่าก่อนและหลังจึงเปรียบเทียบกันไม่ได้"

    def table(self) -> Table:
        rows = [
            number_row(
                [self._label(series)],
                [self._text(series, period) for period in self.periods],
                bold=self._is_highlighted(series),
            )
            for series in self.series
        ]
        group = f"หน่วยนับ: {self.unit}" if self.unit else "ช่วงเวลา"
        return number_table([_HEADINGS.get(self.query, "รายการ")], group, list(map(period_text, self.periods)), rows)

    def chart(self, view: str, title: str) -> Chart:
        if view == View.LINE:
            lines = (Line(self._label(series), tuple(self._points(series))) for series in self.series)
            return LineChart(title, tuple(lines), self.unit, self._breaks())
        areas: list[Area] = []
        for series in self.series:
            number, note = self._number_and_note(series, self.periods[-1])
            areas.append(Area(series.area, self._label(series), number, self._is_highlighted(series), note))
        if view == View.MAP:
            return AreaMap(title, tuple(areas), self.unit, self.plan_unit if self.query == "districts" else "")
        if self.query == "districts":
            areas.sort(key=lambda area: (area.value is None, -(area.value or 0)))
        bars = tuple(Bar(area.label, area.value, area.highlighted, area.note) for area in areas)
        return BarChart(title, bars, self.unit, _HEADINGS.get(self.query, "รายการ"))

    def _points(self, series: ReleasedSeries) -> Iterator[Point]:
        for period in self.periods:
            number, note = self._number_and_note(series, period)
            is_provisional = number is not None and bool(note)
            yield Point(first_day(period, series.period_kind), period_text(period), number, is_provisional, note)

    def _breaks(self) -> tuple[Break, ...]:
        kind = self.main.period_kind
        start = first_day(self.periods[0], kind)
        end = last_day(self.periods[-1], kind)
        breaks = {(dt.date.fromisoformat(day), cause) for series in self.series for day, cause in series.breaks.items()}
        return tuple(Break(day, _BREAKS[cause]) for day, cause in sorted(breaks) if start < day <= end)

    def _label(self, series: ReleasedSeries) -> str:
        if self.query == "groups":
            return " · ".join(series.dimensions.values()) or "รวม"
        return series.label if self.query == "trend" else series.area_name

    def _is_highlighted(self, series: ReleasedSeries) -> bool:
        if self.query == "groups":
            return series.is_total or not series.dimensions
        return self.query != "trend" and series.area == self.plan_unit

    def _number_and_note(self, series: ReleasedSeries, period: str) -> tuple[Decimal | None, str]:
        value = self.values.get((series, period))
        return (value.number, _NOTES.get(value.status, "ไม่มีข้อมูล")) if value else (None, "ไม่มีข้อมูล")

    def _text(self, series: ReleasedSeries, period: str) -> str:
        number, note = self._number_and_note(series, period)
        if number is None:
            return note
        return format_trimmed(number) + (f" ({note})" if note else "")

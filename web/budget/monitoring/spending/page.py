"""The labels, charts and tables of the spending pages."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from decimal import Decimal
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.labels import PARTS
from saanphaen.web.core.text.formatting import number, short_date
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.budget.ledger.breakdown import MAIN_PARTS
from saanphaen.workflows.budget.monitoring.national.figures import NationalReport, SpendingFigures
from saanphaen.workflows.budget.monitoring.national.targets import SpendingTargets
from saanphaen.workflows.core.charts.specs import Line, LineChart, Point
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value

EXPENSES: Final = {
    "all": _l("All expenditure"),
    "current": _l("Current expenditure"),
    "capital": _l("Capital expenditure"),
}
MEASURES: Final = {"used": _l("Paid and committed"), "paid": _l("Paid")}
AMOUNTS: Final = {"budget": _l("Budget")} | {name: PARTS[name] for name in MAIN_PARTS}


class UnitRow(NamedTuple):
    """A row of the comparison."""

    code: str
    figures: SpendingFigures
    percent: Decimal | None
    rank: int | None


def percent(value: Decimal | None) -> str:
    """Return a percentage, or a dash if it is unknown."""
    return "–" if value is None else f"{number(value, 1)}%"


def history_chart(history: Mapping[dt.date, SpendingFigures], targets: SpendingTargets, measure: str) -> LineChart:
    """Return a unit's share over the year, with the stated targets."""
    shares = ((day, figures.percent(measure)) for day, figures in history.items())
    points = tuple(Point(day, short_date(day), _rounded(share)) for day, share in shares)
    lines = [Line(str(MEASURES[measure]), points)]
    target_points = tuple(
        Point(target.due_on, short_date(target.due_on), target.percent) for target in targets.series(measure)
    )
    if target_points:
        lines.append(Line(_("National target"), target_points, target=True))
    return LineChart(str(MEASURES[measure]), tuple(lines), "%")


def ranked(report: NationalReport, measure: str = "used", expense: str = "all") -> list[tuple[str, list[UnitRow]]]:
    """Return the provinces and the clusters, each with a heading and in order of rank."""
    province_rows: list[UnitRow] = []
    cluster_rows: list[UnitRow] = []
    for code, figures in report.units.items():
        if part := figures.part(expense):
            peer_rank = report.rank_among_peers(code, measure, expense)
            group = cluster_rows if code in clusters() else province_rows
            group.append(UnitRow(code, part, part.percent(measure), peer_rank.rank if peer_rank else None))
    return [
        (heading, sorted(rows, key=lambda row: (row.rank is None, row.rank, row.code)))
        for heading, rows in zip((_("Provinces"), _("Clusters")), (province_rows, cluster_rows), strict=True)
        if rows
    ]


def sheet(report: NationalReport, measure: str, expense: str) -> ExportSheet:
    """Return the comparison for download, in baht."""
    headings = [
        _("Province or cluster"),
        _("Code"),
        _("Date"),
        _("Type of expenditure"),
        _("Rank"),
        f"{MEASURES[measure]} (%)",
    ]
    baht = _("baht")
    rows: list[list[Value]] = [
        [
            *(area_label(row.code), row.code, report.as_of, str(EXPENSES[expense]), row.rank, _rounded(row.percent)),
            *(to_baht(getattr(row.figures, name)) for name in AMOUNTS),
        ]
        for _heading, group in ranked(report, measure, expense)
        for row in group
    ]
    return ExportSheet(
        f"spending-{report.as_of}", [*headings, *(f"{label} ({baht})" for label in AMOUNTS.values())], rows
    )


def _rounded(share: Decimal | None) -> Decimal | None:
    return None if share is None else round(share, 1)

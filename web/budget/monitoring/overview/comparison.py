"""Sorts and exports the units that a cluster, region or ministry compares.

A unit's `control` figures come from the Comptroller General's report, and "used" means paid plus committed.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.budget.monitoring.overview.labels import AMOUNTS, source
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES, MAIN_PARTS
from saanphaen.workflows.budget.monitoring.overview import MonitoringOverview
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value

_LEADING_AMOUNTS: Final = ("budget", *MAIN_PARTS)
# These come last, so other columns keep the positions that programs rely on.
_TRAILING_AMOUNTS: Final = ("returned", "lapsed", *EXCESSES)
_COMPARED: Final = ("budget", "paid", "committed")
_Key = Callable[[MonitoringOverview], Decimal | int | None]


def _share(name: str) -> _Key:
    return lambda row: money.percent(name) if (money := row.money) else None


SORT_KEYS: Final[dict[str, _Key]] = {
    **{name: _share(name) for name in ("used", *MAIN_PARTS)},
    "control": lambda row: row.control.percent("used") if row.control else None,
    "budget": lambda row: money.budget if (money := row.money) else None,
    "late": lambda row: len(row.late) if row.knows_delays else None,
    "indicators": lambda row: Decimal(counts[0]) / counts[1] if (counts := row.indicator_counts)[1] else None,
}


def sorted_units(rows: Sequence[MonitoringOverview], order: str) -> list[MonitoringOverview]:
    """Sort by the column in `order`, descending if it starts with a minus.

    Units without that figure always come last.
    """
    rows = sorted(rows, key=lambda row: name_order(area_label(row.unit)), reverse=order == "-name")
    if key := SORT_KEYS.get(order.removeprefix("-")):
        sign = -1 if order.startswith("-") else 1
        rows.sort(key=lambda row: ((value := key(row)) is None, sign * (value or 0)))
    return rows


def comparison_sheet(rows: Sequence[MonitoringOverview], fiscal_year: int) -> ExportSheet:
    """Return the table in baht. Unknown figures are empty cells."""
    headings = [_("Code"), _("Province or cluster"), _("Source"), _("Spending as of")]
    labels = [*(AMOUNTS[name] for name in _LEADING_AMOUNTS), _("Returned or lapsed"), AMOUNTS["unreported"]]
    headings += [f"{label} ({_('baht')})" for label in labels]
    headings += [_("Funded projects"), _("Projects with a report"), _("Late projects"), _("Last report")]
    headings += [_("Indicators on track"), _("Indicators with data")]
    headings.append(f"{_('Comptroller General')}: {_('Spending as of')}")
    headings += [f"{_('Own records less Comptroller General')}: {AMOUNTS[name]} ({_('baht')})" for name in _COMPARED]
    headings += [f"{AMOUNTS[name]} ({_('baht')})" for name in _TRAILING_AMOUNTS]
    sheet_rows = []
    for row in rows:
        cells: list[Value] = [row.unit, area_label(row.unit)]
        if money := row.money:
            amounts = [
                *(getattr(money, name) for name in _LEADING_AMOUNTS),
                money.returned + money.lapsed,
                money.unreported,
            ]
            cells += [source(money), money.as_of, *map(to_fixed_baht, amounts)]
        else:
            cells += [None] * (len(labels) + 2)
        cells += [len(row.funded), len(row.reported)] if row.funded else [None, None]
        cells += [SORT_KEYS["late"](row), row.reported_on]
        cells += row.indicator_counts if row.indicator_counts[1] else (None, None)
        cells.append(row.control.as_of if row.control else None)
        cells += [to_fixed_baht(row.differences.get(name)) for name in _COMPARED]
        cells += [to_fixed_baht(getattr(money, name, None)) for name in _TRAILING_AMOUNTS]
        sheet_rows.append(cells)
    return ExportSheet(f"monitoring-{fiscal_year}", headings, sheet_rows)

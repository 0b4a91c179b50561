"""Formats the cells of the deadline board and of the heat map. Identical cells are cached."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from markupsafe import Markup

from saanphaen.web.core.http.assets import icon
from saanphaen.web.core.text.formatting import describe_received_overdue
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.deadlines.overview import DeadlineBoardRow, Lateness, Rate
from saanphaen.workflows.plans.rules.steps import PlanStage

LATENESS_STYLES: Final = {Lateness.LATE: "late", Lateness.SOON: "due-soon", Lateness.ON_TIME: "on-time"}
_ICONS: Final = {
    Lateness.LATE: ("exclamation-circle-fill", _l("late")),
    Lateness.SOON: ("clock", _l("due soon")),
    Lateness.ON_TIME: ("hourglass-split", _l("on time")),
}
SHADE_THRESHOLDS: Final = (50, 70, 85, 95)
"""The percentages at which a cell of the heat map takes the next shade."""


@dataclass(frozen=True, slots=True)
class BoardCellText:
    """A formatted cell of the board: its most urgent state, its step count and its link's query string."""

    kind: str
    head: Markup
    count: str
    query: str


class BoardCellFormatter:
    """Formats the cells of one board. The texts are cached across requests."""

    def __init__(self, columns: Sequence[PlanStage]) -> None:
        self._columns = [column.code for column in columns]
        self._language = language()

    def __call__(self, row: DeadlineBoardRow) -> Iterator[BoardCellText | None]:
        """Yield the cells of a row in the order of the columns; None where nothing is open."""
        for column in self._columns:
            cell = row.cells.get(column)
            if cell is None:
                yield None
            else:
                count = cell.late if cell.lateness is Lateness.LATE else cell.open
                yield _format_cell(
                    self._language, column, cell.lateness, cell.working_days, count, cell.arrived_overdue_count
                )


@lru_cache(maxsize=20_000)
def _format_cell(
    _language: str, column: str, lateness: Lateness, days: int, count: int, arrived_overdue: int
) -> BoardCellText:
    """Format one cell. `_language` only serves as part of the cache key."""
    arrived_in_time = count - arrived_overdue
    head = (icon(*_ICONS[lateness]) if arrived_in_time else icon("clock")) + _days(lateness, days)
    query = f"&step={column}" + ("" if lateness is Lateness.LATE else "&show=all")
    steps = [_steps(arrived_in_time)] if arrived_in_time else []
    if arrived_overdue:
        steps.append(f"{describe_received_overdue(0)} {_steps(arrived_overdue)}")
    return BoardCellText(
        LATENESS_STYLES[lateness if arrived_in_time else Lateness.SOON], head, " · ".join(steps), query
    )


def _steps(count: int) -> str:
    return str(ngettext("%(num)d step", "%(num)d steps", count))


def _days(lateness: Lateness, days: int) -> str:
    if lateness is Lateness.LATE:
        return str(ngettext("%(num)d day", "%(num)d days", days) if days else _("since today"))
    return str(ngettext("%(num)d day left", "%(num)d days left", days) if days else _("today"))


class RateCellFormatter:
    """Formats the cells of one heat map as HTML."""

    def __init__(self) -> None:
        self._cache: dict[Rate, Markup] = {}
        self._nothing = Markup('<td class="heat"><span class="visually-hidden">{}</span></td>').format(
            _("nothing was due")
        )

    def __call__(self, rate: Rate | None) -> Markup:
        """Return the cell of a rate."""
        if rate is None or not rate.due:
            return self._nothing
        cell = self._cache.get(rate)
        if cell is None:
            title = _("%(met)s of %(due)s", met=rate.met, due=rate.due)
            if rate.extended:
                label = _("Met after an extension")
                title = f"{title} · {label}: {rate.extended}"
            template = '<td class="heat heat-{}" title="{}">{}<span class="visually-hidden">% ({})</span></td>'
            cell = Markup(template).format(heat_shade(rate), title, rate.percent, title)  # noqa: S704
            self._cache[rate] = cell
        return cell


def heat_shade(rate: Rate) -> int:
    """Return the shade of a rate: 0 for the worst, 4 for the best."""
    return sum(rate.percent >= threshold for threshold in SHADE_THRESHOLDS)

"""The tables that `saanphaen read` prints for projects and indicators."""

from __future__ import annotations

from typing import TYPE_CHECKING

from web.cli.output import say, table
from workflows.core.numbers import format_trimmed

if TYPE_CHECKING:
    from collections.abc import Sequence

    from workflows.data.imports.reader import IndicatorLine
    from workflows.data.imports.reader.series import Figure
    from workflows.imports.readers.findings import Place
    from workflows.plans.content.project_reader import ProjectLine


def show_projects(lines: Sequence[ProjectLine]) -> None:
    """Print projects with a column for each year."""
    from flask_babel import gettext as _

    from web.core.text.imports.spreadsheets import FIELDS, FIELDS_OF_PLANS, year_words
    from workflows.core.money import format_baht

    years = sorted({year for line in lines for year in line.money})
    money = [*map(year_words, years), str(FIELDS_OF_PLANS["total"])]
    rows = [
        [row_label(line.at), line.name, line.unit or "", line.area or ""]
        + [format_baht(amount) for amount in (*map(line.money.get, years), line.total)]
        for line in lines
    ]
    heads = [_("Row"), FIELDS["name"], FIELDS["unit"], FIELDS_OF_PLANS["area"], *money]
    table("", list(map(str, heads)), rows, right=money)


def show_indicators(lines: Sequence[IndicatorLine]) -> None:
    """Print indicators with a column for each period."""
    from flask_babel import gettext as _

    from web.core.text.imports.spreadsheets import FIELDS_OF_PLANS, period_words

    def value(figure: Figure | None) -> str:
        if figure is None or figure.value is None:
            return ""
        return f"{format_trimmed(figure.value)}{'*' if figure.is_provisional else ''}"

    periods = sorted({period for line in lines for period in line.figures})
    rows = [
        [row_label(line.at), line.measure or "", line.unit or "", line.area or line.place or ""]
        + [value(line.figures.get(period)) for period in periods]
        for line in lines
    ]
    labels = [period_words(period.text) for period in periods]
    heads = [_("Row"), FIELDS_OF_PLANS["measure"], _("Unit of measure"), FIELDS_OF_PLANS["area"], *labels]
    table("", list(map(str, heads)), rows, right=labels)
    if any(figure.is_provisional for line in lines for figure in line.figures.values()):
        say(_("* provisional"))


def row_label(place: Place) -> str:
    """Return a row's number with its sheet."""
    return str(place.row) if place.sheet is None else f"{place.sheet} · {place.row}"

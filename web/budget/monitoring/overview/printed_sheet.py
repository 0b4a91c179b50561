"""Lays out the summary on one A4 page. The late projects get the space that the other sections leave."""

from __future__ import annotations

import datetime as dt
import unicodedata
from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from web.budget.monitoring.overview.labels import PARTS, millions, percent
from web.budget.monitoring.overview.money import MoneySection
from web.budget.monitoring.overview.sections import Line, Section
from web.data.labels import area_label
from workflows.budget.monitoring.overview import Overview
from workflows.core.fiscal_years import fiscal_year
from workflows.plans.documents.reports.model import Block, Column, Grid, Heading, Report

SHEET_ROWS: Final = 13  # of two lines each
_LINE: Final = 95  # Thai letters


def sheet_of(
    overview: Overview,
    spending: MoneySection,
    sections: Mapping[str, Section],
    partners: Sequence[Line],
    today: dt.date,
) -> Report:
    """Return the sheet with the same figures as the page."""
    free = SHEET_ROWS - sum(len(one.rows) for name, one in sections.items() if name != "late")
    first, *others = (_delays(one, free) if name == "late" else _section(one) for name, one in sections.items())
    if partners:
        others.append([" · ".join(_facts(partners))])
    ended = " (" + _("year ended") + ")" if overview.fiscal_year < fiscal_year(today) else ""
    title = _("Monitoring for fiscal year %(year)s", year=overview.fiscal_year)
    return Report(
        title=f"{title}{ended} · {area_label(overview.unit)}",
        day=today,
        blocks=[block for part in (first, _money(spending), *others) for block in part],
        compact=True,
    )


def _money(section: MoneySection) -> list[Block]:
    blocks: list[Block] = [Heading(_sentence(section.heading))]
    if money := section.money:
        cells = [
            f"{millions(amount)} {_('million baht')} ({percent(money.percent(name))})" if amount is not None else None
            for name in PARTS
            for amount in [getattr(money, name)]
        ]
        blocks.append(Grid([Column(str(label)) for label in PARTS.values()], [cells]))
    else:
        blocks.append(_("No budget is recorded for this year yet."))
    return [*blocks, *_facts(section.notes)]


def _section(section: Section) -> list[Block]:
    blocks: list[Block] = [Heading(_sentence(section.heading))]
    for index, row in enumerate(section.rows, 1):
        rest = " · ".join(filter(None, (row.value, _shortened(row.note, 50))))
        blocks.append(f"{index}. {_shortened(row.text, 80)} – {rest}")
    return [*blocks, _footer(section)]


def _delays(section: Section, free: int) -> list[Block]:
    rows = section.rows[:free]
    blocks: list[Block] = [Heading(_sentence(section.heading))]
    for index, row in enumerate(rows, 1):
        width = _LINE * (free // len(rows))
        blocks.append(f"{index}. {_shortened(row.text, width - len(row.value) - 8)} – {row.value}")
        blocks.append(_shortened(row.detail, width))
    return [*blocks, _footer(section)]


def _footer(section: Section) -> str:
    return " · ".join(filter(None, (section.gap, *_facts(section.notes))))


def _facts(notes: Sequence[Line]) -> list[str]:
    """Leave out the steps, which only make sense on the screen."""
    return [_sentence(one) for one in notes if one.tone != "step"]


def _sentence(line: Line) -> str:
    return f"{line.text} ({detail})" if (detail := line.value or line.note) else line.text


def _shortened(text: str, width: int) -> str:
    """Cut a text to about the width of so many Thai letters. Marks take no width, and wide letters take more."""
    text, used = " ".join(text.split()), 0.0
    for index, letter in enumerate(text):
        used += 0 if unicodedata.category(letter) == "Mn" else 1.6 if letter.isupper() or letter in "ฌญฒณmw" else 1
        if used > width:
            return text[:index].rstrip(" เแโใไ") + "…"
    return text

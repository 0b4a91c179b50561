"""Turns the budget monitoring summary into the governor's briefing, and sends it as a file.

"Promises" are published answers to citizens that name a project. `rank` is the line that ranks the unit among the
provinces or clusters by budget used. A line's `tone` is its style: "late" (problem), "due" (warning), "done" (success)
or "step" (a suggested next step).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from flask import Response
from flask_babel import gettext as _

from saanphaen.web.budget.labels import PARTS, STATUS_TONES, STATUSES
from saanphaen.web.budget.monitoring.overview.labels import millions, percent
from saanphaen.web.budget.monitoring.overview.money import MoneySection
from saanphaen.web.budget.monitoring.overview.sections import MonitoringSection, SummaryLine, delay, report_date
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.text.formatting import long_date, short_date
from saanphaen.web.data.labels import area_label
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.web.plans.documents.reports import download_report
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown
from saanphaen.workflows.budget.monitoring.briefing import (
    Briefing,
    BriefingEntry,
    EntryList,
    ProjectLine,
    print_briefing,
)
from saanphaen.workflows.budget.monitoring.overview import MonitoringOverview
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.core.personal_data.masking import PUBLIC_ANSWER
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn
from saanphaen.workflows.plans.documents.reports.model import Block, Heading, PrintableReport, ReportColumn, ReportTable

_MAX_PROJECTS: Final = 20
_LINE_LENGTH: Final = 78  # characters
_HALF_LINE_LENGTH: Final = 44
_MEDIA_TYPES: Final = {"pdf": "application/pdf", "png": "image/png"}


class BriefingQuery(Query):
    """The file format of the briefing."""

    suffix = Code(name="format")


def build_briefing(
    overview: MonitoringOverview,
    spending: MoneySection,
    sections: Mapping[str, MonitoringSection],
    partners: Sequence[SummaryLine],
    today: dt.date,
) -> Briefing:
    """Return the briefing with the same figures as the page. People forward it, so personal data is masked."""
    money = spending.money
    funded = overview.funded
    names = _short_texts((row.project.name for row in funded), _LINE_LENGTH)
    counts = " · ".join(f"{STATUSES[status]} {count}" for status, count in overview.counts.items())
    ended = " (" + _("year ended") + ")" if overview.fiscal_year < fiscal_year(today) else ""
    return Briefing(
        title=area_label(overview.unit) + " · " + _("Fiscal year %(year)s", year=overview.fiscal_year),
        subtitle=_("For internal use only") + " · " + long_date(today) + ended,
        day=today,
        spending=_entry(spending.heading) if money else BriefingEntry(_("No budget is recorded for this year yet.")),
        rank=_entry(spending.rank) if spending.rank else None,
        bar=_bar(money) if money else {},
        target=None if spending.target is None else float(spending.target),
        parts=_parts(money) if money else [],
        facts=[_entry(line) for line in _without_next_steps(spending.notes)],
        lapsing=_entry_list(sections["lapsing"], _LINE_LENGTH) if "lapsing" in sections else None,
        decisions=_entry_list(sections["decisions"], _LINE_LENGTH),
        counts=BriefingEntry(sections["late"].heading.text if funded else "", note=counts),
        columns=[_("Project"), _("Status"), _("Budget (million baht)"), str(PARTS["paid"])],
        projects=[_project_line(row, names[row.project.name]) for row in funded[:_MAX_PROJECTS]],
        project_count=len(funded),
        results=[
            _entry_list(sections[name], _HALF_LINE_LENGTH) for name in ("indicators", "promises") if name in sections
        ],
        partners=" · ".join(line.text for line in partners),
    )


def download_briefing(briefing: Briefing) -> Response:
    """Send the format that the request names. Call this after the database session has closed."""
    suffix = BriefingQuery().suffix or "pdf"
    if suffix not in _MEDIA_TYPES:
        return download_report(_editable_report(briefing))
    with printing_turn():
        body = print_briefing(briefing, suffix)
    return download_print(body, f"{briefing.title}.{suffix}", _MEDIA_TYPES[suffix], ascii_name=f"briefing.{suffix}")


def _bar(money: BudgetBreakdown) -> dict[str, float]:
    return {name: float(share) for name, share in money.bar_percentages.items()}


def _parts(money: BudgetBreakdown) -> list[BriefingEntry]:
    unit = _("million baht")
    return [
        BriefingEntry(
            str(PARTS[name]),
            millions(satang),
            "" if satang is None else f"{unit} · {percent(money.percent(name))}",
            name,
        )
        for name, satang in money.parts.items()
    ]


def _project_line(row: ProjectSummary, name: str) -> ProjectLine:
    notes = [_shortened(row.project.owner_name, _HALF_LINE_LENGTH), report_date(row)]
    if row.progress and row.status.is_running:
        if row.progress.expected_end:
            notes.append(_("Expected end") + f" {short_date(row.progress.expected_end)}")
        notes.append(_shortened(row.progress.obstacles or row.progress.note, _LINE_LENGTH))
    status = BriefingEntry(str(STATUSES[row.status]), delay(row), colour=STATUS_TONES.get(row.status, ""))
    note = " · ".join(filter(None, notes))
    return ProjectLine(name, note, status, millions(row.money.budget), millions(row.money.paid), _bar(row.money))


def _entry(line: SummaryLine) -> BriefingEntry:
    if line.status:
        return BriefingEntry(line.text, str(STATUSES[line.status]), line.note, STATUS_TONES.get(line.status, ""))
    return BriefingEntry(line.text, line.value, line.note, line.tone)


def _entry_list(section: MonitoringSection, length: int) -> EntryList:
    texts = _short_texts((row.text for row in section.rows), length)
    entries = [_entry(row._replace(text=texts[row.text], note=_shortened(row.note, length))) for row in section.rows]
    footer = [section.empty_message, *(line.text for line in _without_next_steps(section.notes))]
    return EntryList(section.heading.text, entries, " · ".join(filter(None, footer)))


def _without_next_steps(notes: Sequence[SummaryLine]) -> list[SummaryLine]:
    """Omit the suggested next steps, which only make sense on the screen."""
    return [line for line in notes if line.tone != "step"]


def _short_texts(texts: Iterable[str], length: int) -> dict[str, str]:
    """Mask typed texts before shortening them, because a part of a name or number may not be recognised."""
    masked = {text: PUBLIC_ANSWER.mask(text) for text in texts}
    short = short_names(masked.values(), length)
    return {text: short[masked_text] for text, masked_text in masked.items()}


def _shortened(text: str, length: int) -> str:
    return _short_texts([text], length)[text]


def _editable_report(briefing: Briefing) -> PrintableReport:
    """Return the same content for Word and Excel."""
    money = filter(None, (briefing.rank, *briefing.parts, *briefing.facts))
    blocks: list[Block] = [Heading(_sentence(briefing.spending)), *map(_sentence, money)]
    for section in filter(None, (briefing.lapsing, briefing.decisions, *briefing.results)):
        blocks += [Heading(section.heading), *map(_sentence, section.entries), section.footer]
    columns = [ReportColumn(briefing.columns[0], 40), *map(ReportColumn, briefing.columns[1:])]
    rows = [[f"{row.name}\n{row.note}", _sentence(row.status), row.budget, row.paid] for row in briefing.projects]
    blocks += [Heading(briefing.counts.text), briefing.counts.note, ReportTable(columns, rows), briefing.partners]
    return PrintableReport(
        title=briefing.title, subtitle=briefing.subtitle, day=briefing.day, blocks=blocks, compact=True
    )


def _sentence(entry: BriefingEntry) -> str:
    return " ".join(filter(None, (entry.text, entry.value, entry.note)))

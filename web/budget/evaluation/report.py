"""Lays out an evaluation as a printed report."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence

from flask_babel import gettext as _

from saanphaen.web.budget.evaluation import labels
from saanphaen.web.budget.evaluation.page import EvaluationView
from saanphaen.web.data.labels import area_label
from saanphaen.workflows.budget.evaluation.figures import OVERALL, IssueResult, Money, amounts_to_breakdown
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES, PARTS
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.plans.documents.reports.model import (
    Block,
    Heading,
    PrintableReport,
    ReportColumn,
    ReportTable,
    Value,
)


def evaluation_report(view: EvaluationView, today: dt.date) -> PrintableReport:
    """Return the report, which lists every indicator and project."""
    blocks = [*_summary_blocks(view), *(block for issue in view.figures.issues for block in _issue_blocks(view, issue))]
    lessons = [[f"{labels.subject(lesson)}\n{labels.origin(lesson)}", lesson.text] for lesson in view.lessons]
    blocks.append(Heading(_("Lessons")))
    blocks.append(
        ReportTable([ReportColumn(_("Lesson about")), ReportColumn(_("Lesson"), 20)], lessons)
        if lessons
        else _("No lessons are recorded.")
    )
    return PrintableReport(
        title=labels.title(view.scope),
        subtitle=area_label(view.scope.unit),
        day=today,
        blocks=blocks,
        wide=True,
        draft=not view.concluded,
        provisional=True,
    )


def _summary_blocks(view: EvaluationView) -> Iterator[Block]:
    figures = view.figures
    yield view.status
    yield from _judgement_paragraphs(view, OVERALL)
    if figures.counts:
        yield view.chart
    if figures.money:
        yield Heading(_("Results by development issue (baht)"))
        issues = [(labels.issue_name(issue.name), issue.money) for issue in figures.issues]
        if outside := figures.outside_projects:
            issues.append((_("Money that belongs to no project"), outside))
        yield _money_table(view, _("Development issue"), issues)
        if view.scope.is_year:
            yield from map(labels.year_note, figures.years)
        else:
            yield Heading(_("Money by year (baht)"))
            years = [(f"{year.fiscal_year}\n{labels.year_note(year)}".strip(), year.money) for year in figures.years]
            yield _money_table(view, _("Fiscal year"), years)
    if gaps := [text for text, _url in view.gaps()]:
        yield Heading(_("Gaps in this evaluation"))
        yield from gaps


def _money_table(view: EvaluationView, heading: str, rows: Sequence[tuple[str, Money]]) -> ReportTable:
    names = view.columns

    def cells(label: str, money: Money) -> list[Value]:
        return [label, *_amounts(money, names)]

    columns = [ReportColumn(heading, 30), *(ReportColumn(str(labels.AMOUNTS[name])) for name in names)]
    return ReportTable(columns, [cells(*row) for row in rows], cells(_("Total"), view.figures.money))


def _amounts(money: Money, names: Sequence[str]) -> list[Value]:
    breakdown = amounts_to_breakdown(money)
    parts = {name: getattr(breakdown, name) for name in (*PARTS, *EXCESSES)} if "budget" in money else {}
    return [to_fixed_baht((money | parts).get(name)) for name in names]


def _issue_blocks(view: EvaluationView, issue: IssueResult) -> Iterator[Block]:
    yield Heading(labels.issue_name(issue.name))
    yield from _judgement_paragraphs(view, issue.key)
    if issue.indicators:
        years = (ReportColumn(f"{year}\n{_('actual / target')}") for year in view.scope.years)
        values = [
            [
                labels.indicator_name(indicator),
                *map(labels.measured, indicator.values),
                labels.indicator_state(indicator),
            ]
            for indicator in issue.indicators
        ]
        yield ReportTable([ReportColumn(_("Indicator"), 25), *years, ReportColumn(_("Status"), 14)], values)
    if issue.projects:
        yield " · ".join(f"{labels.OUTCOMES[result]} {count}" for result, count in issue.counts.items())
        money = issue.money
        names = [name for name in ("planned", *view.columns) if name in money]
        amounts = (ReportColumn(f"{labels.AMOUNTS[name]} ({_('baht')})") for name in names)
        rows: list[list[Value]] = [
            [
                "\n".join((project.name, *labels.details(project, view.scope))),
                str(labels.OUTCOMES[project.outcome]),
                *_amounts(project.money, names),
            ]
            for project in issue.projects
        ]
        total: list[Value] = [_("Total"), "", *_amounts(money, names)]
        yield ReportTable(
            [ReportColumn(_("Project"), 36), ReportColumn(_("Project result"), 14), *amounts], rows, total
        )


def _judgement_paragraphs(view: EvaluationView, key: str) -> Iterator[str]:
    for note in view.judgements(key):
        origin = "" if note.evaluation is view.evaluation else f" ({labels.origin(note)})"
        about = "" if note.about == key else f" {labels.subject(note)}"
        yield from f"{_('Evaluators’ judgement')}{origin}{about}: {note.text}".splitlines()
    if not view.judgements(key):
        yield _("No judgement is written.")

"""Adds progress reports and spending figures to a project's history. What arrived together is one entry."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import joinedload

from saanphaen.web.budget.labels import MILESTONES, amount
from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.monitoring.reports.labels import AMOUNTS, TEXTS
from saanphaen.web.budget.project_sections import HistoryEntry, ProjectLink, ProjectSection
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.years import format_fiscal_year
from saanphaen.web.core.withdrawals.kinds import withdrawal_url
from saanphaen.web.core.withdrawals.notes import ShownNote, shown_notes
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import REPORT_ORDER, progress_in_force, reports_in_force
from saanphaen.workflows.budget.monitoring.spending_history import SpendingEvent, spending_history
from saanphaen.workflows.budget.report_withdrawal import ReportWithdrawals


def load_project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    """Return a project's reports, including those of its other years, and the figures that disagree."""
    position = frame.ledger(read)
    activity_ids = position.project_activities.get(project.id, [])
    disagreements = [
        (position.activity_names[key] if activity_ids[1:] else "", disagreement)
        for key in activity_ids
        if (disagreement := position.disagreements.get(key))
    ]
    if (whole := position.whole_project(project.id)) and whole.disagreement:
        disagreements.insert(0, ("", whole.disagreement))
    return ProjectSection(list(_history(read, frame, project)), facts={"disagreements": disagreements})


def _history(read: Reading, frame: YearFrame, project: YearProject) -> Iterator[HistoryEntry]:
    status = frame.progress(read).get(project.id)
    years = status.span.years if status and status.span else ()
    other_years = {year.id: year for year in years if year.id != project.id and frame.may_read_project(year)}
    year_ids = {frame.year.id, *(year.year_id for year in other_years.values())}
    query = select(ProgressReport, reports_in_force(year_ids), progress_in_force(year_ids))
    query = query.options(joinedload(ProgressReport.spending))
    query = query.where(
        ProgressReport.project_id.in_([project.id, *other_years]), ProgressReport.withdraws_id.is_(None)
    )
    rows = read.session.execute(query.order_by(*REPORT_ORDER)).unique().all()
    events = [event for event in spending_history(read.session, frame.ledger(read), project) if not event.is_contract]
    own_reports = [report for report, is_in_force, _progress in rows if is_in_force and report.project_id == project.id]
    figures = _figures_by_report(own_reports, events)
    for event in events:
        if event not in figures.values():
            source = _("Imported sheet") if event.statement_id else _("Office's report")
            yield _with_figures(HistoryEntry("spending", event.as_of, "", source), event, frame)
    names = directory().names_of(read.session, {report.recorded_by for report, *_states in rows})
    withdrawn = (report for report, *in_force in rows if not all(in_force) or _has_withdrawn_amounts(report))
    notes = shown_notes("report", [report.id for report in withdrawn])
    withdrawals = ReportWithdrawals(read.session, frame.access, frame.year.unit)
    for report, is_in_force, has_progress in rows:
        other_year = other_years.get(report.project_id)
        year_name = format_fiscal_year(other_year.fiscal_year) if other_year else ""
        sources = (_source(report, names.get(report.recorded_by, "")), year_name)
        stage = _stage(report) if has_progress or not is_in_force else ""
        entry = HistoryEntry("report", report.as_of, stage, " · ".join(filter(None, sources)))
        if not is_in_force:
            title = entry.title or _("Progress report")
            yield replace(entry, title=title, is_withdrawn=True, withdrawal_notes=notes.get(report.id, ()))
            continue
        url = withdrawal_url("report", report.id)
        withdrawal = ProjectLink(_("Withdraw this report"), url, withdrawals.why_not(report), is_dangerous=True)
        entry = replace(
            entry,
            lines=[*_lines(report), *_withdrawn_figures(notes.get(report.id, ()))],
            status=(_("Reported after the deadline"), "due") if report.after_due else None,
            actions=[withdrawal],
        )
        yield _with_figures(entry, figures.get(report.id) or _stated_figures(report), frame)


def _has_withdrawn_amounts(report: ProgressReport) -> bool:
    return any(figure.is_withdrawal for figure in report.spending)


def _withdrawn_figures(notes: Sequence[ShownNote]) -> list[tuple[str, str]]:
    """Return who withdrew a figure that a report in force had repeated, and why."""
    texts = dict.fromkeys(" · ".join(filter(None, (note.reason, note.author))) for note in notes)
    return [(_("A repeated figure is withdrawn"), text) for text in texts]


def _figures_by_report(reports: Sequence[ProgressReport], events: Sequence[SpendingEvent]) -> dict[int, SpendingEvent]:
    """Return the figures that the history shows beside each report, by report id.

    The ledger has one figure for a day and source (a sheet or the office). If several reports of that day and source
    state amounts, the figure appears beside the last one.
    """
    last_reports = {
        (report.as_of, report.source == ReportSource.SHEET): report.id
        for report in reports
        if report.spending_in_force or report.source == ReportSource.SHEET
    }
    return {
        report_id: event
        for event in events
        if (report_id := last_reports.get((event.as_of, event.statement_id is not None)))
    }


def _stated_figures(report: ProgressReport) -> SpendingEvent:
    """Return the amounts that a report states for all its activities."""
    rows = [] if report.source == ReportSource.UNCHANGED else report.spending_in_force
    totals = [None if row.omitted_contracts else total for row, _paid, total in rows]
    return SpendingEvent(report.as_of, _complete_sum(totals), _complete_sum([row.paid for row in rows]), None)


def _complete_sum(amounts: Sequence[int | None]) -> int | None:
    return sum(filter(None, amounts)) if amounts and None not in amounts else None


def _with_figures(entry: HistoryEntry, event: SpendingEvent, frame: YearFrame) -> HistoryEntry:
    paid = "" if event.paid is None else _("%(baht)s baht paid", baht=amount(event.paid))
    lines = list(entry.lines)
    if event.total not in {None, event.paid}:
        lines.append((str(AMOUNTS["total"]), amount(event.total)))
    actions = list(entry.actions)
    if event.statement_id and frame.reads_all:
        url = url_for("budget.statement", year_id=frame.year.id, statement_id=event.statement_id)
        actions.insert(0, ProjectLink(_("Open the imported sheet"), url))
    title = " · ".join(filter(None, (entry.title, paid))) or _("Progress report")
    return replace(entry, title=title, lines=lines, actions=actions)


def _source(report: ProgressReport, author: str) -> str:
    if report.source == ReportSource.SHEET:
        return " · ".join(filter(None, (_("Imported sheet"), author)))
    if report.source == ReportSource.API:
        return " · ".join(filter(None, (_("Sent by another system"), author)))
    return author or str(_("Office's report"))


def _stage(report: ProgressReport) -> str:
    if report.source == ReportSource.UNCHANGED:
        return str(_("Same as before"))
    milestone = str(MILESTONES.get(report.milestone or "", ""))
    if report.percent is None or report.milestone == Milestone.FINISHED:
        return milestone
    share_done = str(_("%(share)s done", share=f"{report.percent}%"))
    repeats_share = report.milestone in {None, Milestone.STARTED, Milestone.HALF}
    return share_done if repeats_share else f"{milestone} · {share_done}"


def _lines(report: ProgressReport) -> Iterator[tuple[str, str]]:
    if report.listed_percent is not None:
        yield _("Only the activities in the sheet"), f"{report.listed_percent}%"
    yield from ((str(label), text) for name, label in TEXTS.items() if (text := getattr(report, name)))
    if report.expected_end and report.milestone != Milestone.STOPPED:
        label = _("Finished as of") if report.milestone == Milestone.FINISHED else _("Expected end")
        yield label, short_date(report.expected_end)

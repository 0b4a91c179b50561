"""Builds the sections of a fiscal year's summary, for both the page and the printed sheet.

They list pending decisions, late projects, indicators and promises. A signal is an early warning, and a promise is a
published answer to citizens that names a project.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import chain, zip_longest
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import COUNT_LIMIT, TaskList
from saanphaen.web.budget.labels import STATUSES
from saanphaen.web.budget.monitoring.indicators.labels import STATES
from saanphaen.web.budget.monitoring.signals.labels import RULES, describe_follow_up, item_name
from saanphaen.web.core.composition import Reading, composition, current_access, present_user
from saanphaen.web.core.permissions.visibility import task_filter
from saanphaen.web.core.text.formatting import format_capped_count, number, short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.indicators import IndicatorState, IndicatorStatus
from saanphaen.workflows.budget.monitoring.overview import MonitoringOverview
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.public_commitments import Promise, promises_of_year
from saanphaen.workflows.budget.monitoring.signals.models import Signal
from saanphaen.workflows.budget.monitoring.signals.queries import last_signal_checks, open_signals
from saanphaen.workflows.budget.monitoring.signals.states import ACTIVE, CHASING_RULES, UNIT
from saanphaen.workflows.budget.monitoring.signals.summary import item_states
from saanphaen.workflows.budget.project_changes.queries import readable_changes
from saanphaen.workflows.budget.project_changes.values import ChangeState
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.names.short_names import short_names

MAX_SECTION_ROWS: Final = 3
MAX_DECISIONS: Final = 4
_NAME_LENGTH: Final = 58
_NEED_ATTENTION: Final = (ProjectStatus.LATE, ProjectStatus.STALE, ProjectStatus.NO_CONTRACT, ProjectStatus.UNREPORTED)


class SummaryLine(NamedTuple):
    """A line of the summary, with a link to its details.

    `tone` is its style: "late" (problem), "due" (warning), "done" (success) or "step" (a suggested next step).
    """

    text: str
    url: str = ""
    note: str = ""
    value: str = ""
    tone: str = ""
    status: ProjectStatus | None = None


@dataclass(frozen=True, slots=True)
class MonitoringSection:
    """A heading with its first rows. `empty_message` says what it means that there are none."""

    heading: SummaryLine
    rows: Sequence[SummaryLine] = ()
    notes: list[SummaryLine] = field(default_factory=list)
    empty_message: str = ""


def next_steps(overview: MonitoringOverview, text: str, url: str) -> list[SummaryLine]:
    """Return a line that tells planners how to supply missing data. Other readers get none."""
    return [SummaryLine(text, url, tone="step")] if current_access(BudgetAccess).may_write(overview.unit) else []


def register_steps(overview: MonitoringOverview) -> list[SummaryLine]:
    """Return the step that gives a year its funded projects."""
    if (year := overview.year) and year.document_id:
        endpoint = "budget_statements.matching" if overview.own else "budget_statements.upload"
        text = _("Match lines") if overview.own else _("Import a statement")
        return next_steps(overview, text, url_for(endpoint, year_id=year.id))
    url = url_for("progress_sheet.register", year=overview.fiscal_year)
    return next_steps(overview, _("Register a running year"), url)


def decisions_section(read: Reading, overview: MonitoringOverview, *, printed: bool = False) -> MonitoringSection:
    """List the user's tasks, warnings and pending changes alternately, so that no kind hides another."""
    access = current_access(BudgetAccess)
    year = overview.year
    tasks = {}
    notes = []
    changes = []
    warnings: list[SummaryLine] = []
    # The printed sheet addresses the head of the unit, so it leaves out the tasks of anyone else.
    with_tasks = not printed or any(f"{role}@{overview.unit}" in access.groups for role in ("governor", "cluster_head"))
    if with_tasks and overview.unit in access.homes:
        user_filter = task_filter(present_user())
        count = format_capped_count(
            read.inbox.counts({TaskList.TO_DO: COUNT_LIMIT}, user_filter)[TaskList.TO_DO], COUNT_LIMIT
        )
        notes.append(SummaryLine(_("Your tasks: %(count)s", count=count), url_for("tasks.inbox")))
        first_tasks = read.inbox.page(TaskList.TO_DO, user_filter, limit=MAX_DECISIONS).items
        subjects = composition().panels.subjects(
            read, [task.business_key for task in first_tasks if task.business_key], linked=False
        )
        for task in first_tasks:
            subject = subjects.get(task.business_key or "")
            about = " · ".join(filter(None, (_("Your task"), subject.title if subject else task.business_key)))
            due = _("by %(day)s", day=short_date(task.due_at)) if task.due_at else ""
            tone = "late" if task.due_at and task.due_at < read.now else ""
            url = url_for("tasks.show", task_id=task.id)
            tasks[task.id, task.instance_id] = SummaryLine(translated(task.name), url, about, due, tone)
    if year:
        pending = read.session.scalars(readable_changes(year, access).filter_by(state=ChangeState.PENDING)).all()
        url = url_for("project_changes.index", year_id=year.id, state="pending")
        if pending:
            notes.append(SummaryLine(_("Pending changes: %(count)s", count=len(pending)), url))
        for change in reversed(pending):
            names = ", ".join(difference.after.brief.name for difference in change.proposal.projects)
            # A change that is already listed as one of the user's tasks is not listed again.
            if task_key := next((key for key in tasks if key[1] == change.instance_id), None):
                tasks[task_key] = tasks[task_key]._replace(note=names)
            else:
                note = _("Change request") + f" {change.number}/{year.fiscal_year} · {short_date(change.recorded_at)}"
                changes.append(SummaryLine(names, url_for("project_changes.show", change_id=change.id), note))
        warnings, total = _warnings(read, year)
        notes.append(total)
    rows = list(filter(None, chain(*zip_longest(tasks.values(), warnings, changes))))[:MAX_DECISIONS]
    gap = (
        _("No task, change request or warning is waiting.")
        if with_tasks
        else _("No change request or warning is waiting.")
    )
    return MonitoringSection(
        SummaryLine(_("Needs a decision"), note=short_date(read.now)), rows, notes, "" if rows else gap
    )


def _warnings(read: Reading, year: BudgetYear) -> tuple[list[SummaryLine], SummaryLine]:
    """Return a line for each active warning, and a line with their number."""
    signals = open_signals(read.session, [year.id], with_decisions=True).get(year.id, [])
    check = last_signal_checks(read.session, [year.id]).get(year.id)
    rows = [line for signal in signals if (line := _warning_line(signal, day_of(read.now)))]
    text = _("Warnings: %(count)s", count=len(signals)) if check else _("Warnings are not checked yet")
    if check and check.gaps:
        text = _("Warnings: %(count)s (data is incomplete)", count=len(signals))
    return rows, SummaryLine(text, url_for("signals.index", year_id=year.id, show="active"))


def _warning_line(signal: Signal, today: dt.date) -> SummaryLine | None:
    """Name what a warning flags. Chased money is left out, because the list of lapsing money shows it."""
    items = [
        item
        for item, state in item_states(signal, today).items()
        if state in ACTIVE and (item.key == UNIT or signal.rule not in CHASING_RULES)
    ]
    if not items:
        return None
    return SummaryLine(
        f"{RULES[signal.rule].title}: {', '.join(map(item_name, items))}",
        url_for("signals.show", year_id=signal.year_id, signal_id=signal.id),
        _warning_note(signal),
        _("Opportunity") if signal.is_opportunity and not signal.assignments else describe_follow_up(signal),
        "done" if signal.is_opportunity else "due",
    )


def _warning_note(signal: Signal) -> str:
    dated = str(_("Data as of %(date)s", date=short_date(signal.as_of)))
    reply = signal.last_reply
    return f"“{reply.comment}” · {dated}" if reply and reply.comment else dated


def late_projects_section(overview: MonitoringOverview) -> MonitoringSection | None:
    """List the longest delays, followed by the other projects that need attention."""
    funded = overview.funded
    if overview.year is None or not funded:
        return None
    year_id = overview.year.id
    notes = [
        SummaryLine(f"{STATUSES[status]} {count}", url_for("budget.projects", year_id=year_id, status=status))
        for status, count in overview.counts.items()
        if status in (*_NEED_ATTENTION[1:], ProjectStatus.LAPSED)
    ]
    names = short_names((row.project.name for row in funded), _NAME_LENGTH)
    lapsed_while_late = overview.lapsed_while_late
    listed = [*overview.late, *lapsed_while_late, *(row for row in funded if row.status in _NEED_ATTENTION[1:])]
    rows = [_project_line(row, names[row.project.name]) for row in listed[:MAX_SECTION_ROWS]]
    if not overview.knows_delays:
        notes.append(SummaryLine(_("No project has reported an expected end yet.")))
        notes += next_steps(overview, _("Record progress"), url_for("progress.form", year_id=year_id))
        return MonitoringSection(SummaryLine(_("Progress")), rows, notes)
    heading = _("Late projects: %(count)s of %(total)s", count=len(overview.late), total=len(funded))
    url = url_for("budget.projects", year_id=year_id, status=ProjectStatus.LATE)
    if lapsed_while_late:
        count = len(overview.late) + len(lapsed_while_late)
        heading = _("Late, or lapsed while late: %(count)s of %(total)s", count=count, total=len(funded))
        url = url_for("budget.projects", year_id=year_id)
    dated = _("Last report %(date)s", date=short_date(overview.reported_on))
    return MonitoringSection(
        SummaryLine(heading, url, dated), rows, notes, "" if rows else _("No report shows a delay.")
    )


def delay(row: ProjectSummary) -> str:
    """Return the delay of a late project."""
    return str(ngettext("%(num)d day", "%(num)d days", row.days_late)) if row.days_late else ""


def report_date(row: ProjectSummary) -> str:
    """Return a text with the date of the last report on a running project."""
    if row.progress is None or not row.status.is_running:
        return ""
    day = short_date(row.progress.as_of)
    return str(_("No report since %(date)s", date=day) if row.progress.stale else _("Data as of %(date)s", date=day))


def _project_line(row: ProjectSummary, name: str) -> SummaryLine:
    url = url_for("budget.project", year_id=row.project.year_id, project_id=row.project.id)
    note = " · ".join(filter(None, (report_date(row), row.project.owner_name)))
    return SummaryLine(name, url, note, delay(row), "late", row.status)


def indicators_section(overview: MonitoringOverview) -> MonitoringSection | None:
    """List the indicators of the plan in force, those that are behind first."""
    plan = overview.indicators
    year = overview.year
    if plan is None or not plan.rows:
        return None
    cycle, unit = plan.document.plan_key.split("/")
    url = url_for("evaluation.year", year_id=year.id) if year else url_for("plans.plan", cycle=cycle, unit=unit)
    first_indicators = sorted(
        plan.rows,
        key=lambda indicator: (indicator.state != IndicatorState.BEHIND, indicator.state != IndicatorState.ON_TRACK),
    )[:MAX_SECTION_ROWS]
    rows = [
        _indicator_line(indicator, url_for("plan_indicators.show", year_id=year.id, uid=indicator.uid) if year else url)
        for indicator in first_indicators
    ]
    on_track, judged = overview.indicator_counts
    heading = _("Indicators on track: %(count)s of %(total)s", count=on_track, total=judged)
    notes = []
    if not judged:
        heading = _("Indicators")
        notes += next_steps(overview, _("Enter the actual values"), url) if year else []
    elif missing := len(plan.rows) - judged:
        notes.append(SummaryLine(_("Lacking data: %(count)s", count=missing), f"{url}?show=gaps" if year else url))
    return MonitoringSection(SummaryLine(heading, f"{url}?show=on_track" if year and on_track else url), rows, notes)


def _indicator_line(row: IndicatorStatus, url: str) -> SummaryLine:
    note = ""
    if (actual := row.actual) and (target := row.target):
        goal = _("target %(value)s", value=number(target.value))
        note = f"{reader_year(actual.year)}: {number(actual.value)} · {goal}"
        note += f" {row.body.unit}" if target.year == actual.year else f" ({reader_year(target.year)})"
    tone = {IndicatorState.BEHIND: "late", IndicatorState.ON_TRACK: "done"}.get(row.state, "")
    return SummaryLine(row.body.display_name, url, note, str(STATES[row.state]), tone)


def promises_with_status(read: Reading, overview: MonitoringOverview) -> list[tuple[Promise, ProjectStatus]]:
    """Return the year's promises with their projects' statuses. Those that will not be kept come first."""
    year_promises = promises_of_year(read.session, overview.year.id) if overview.year else []
    rows = [
        (promise, overview.projects[promise.project.id].status if promise.project else ProjectStatus.NOT_FUNDED)
        for promise in year_promises
    ]
    order = sorted(ProjectStatus, key=lambda status: (status == ProjectStatus.FINISHED, status.is_running))
    return sorted(rows, key=lambda row: order.index(row[1]))


def promises_section(read: Reading, overview: MonitoringOverview) -> MonitoringSection | None:
    """List the accepted opinions that name a project."""
    if overview.year is None or not overview.funded or not (promise_statuses := promises_with_status(read, overview)):
        return None
    year_id = overview.year.id
    rows = []
    promises_url = url_for("monitoring.promises", year_id=year_id)
    for promise, status in promise_statuses[:MAX_SECTION_ROWS]:
        url = (
            url_for("budget.project", year_id=year_id, project_id=promise.project.id)
            if promise.project
            else promises_url
        )
        text = promise.group.topic or promise.group.reason
        note = promise.project.name if promise.project else ""
        rows.append(SummaryLine(text or note, url, note, status=status))
    kept_count = sum(status == ProjectStatus.FINISHED for _promise, status in promise_statuses)
    heading = SummaryLine(
        _("Promises kept: %(count)s of %(total)s", count=kept_count, total=len(promise_statuses)), promises_url
    )
    return MonitoringSection(
        heading, rows, [SummaryLine(_("Data as of %(date)s", date=short_date(overview.reported_on or read.now)))]
    )

"""Words the sections of the summary once, for both the page and the printed sheet."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import chain, zip_longest
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import gettext as _
from flask_babel import ngettext

from engine import COUNT_LIMIT, TaskList
from web.budget.monitoring.indicators.labels import STATES
from web.budget.monitoring.overview.labels import DELIVERIES, TONES
from web.budget.monitoring.signals.labels import headline
from web.core.composition import Reading, current_access, present_user
from web.core.permissions.visibility import task_filter
from web.core.text.formatting import number, short_date
from web.core.text.translated_names import translated
from web.processes.tasks.inbox_page.lists import at_most
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess
from workflows.budget.monitoring.indicators import IndicatorStatus, State
from workflows.budget.monitoring.overview import Overview
from workflows.budget.monitoring.public_commitments import Delivery, Promise, promises_of_year
from workflows.budget.monitoring.reports.status import Status
from workflows.budget.monitoring.signals.queries import checks_of, open_signals
from workflows.budget.project_changes.queries import readable_changes
from workflows.budget.project_changes.values import ChangeState
from workflows.core.fiscal_years import to_buddhist_year

ROWS: Final = 3
DECISIONS: Final = 4


class Line(NamedTuple):
    """A text that links to its rows. `tone` is late, due, done or step."""

    text: str
    url: str = ""
    note: str = ""
    value: str = ""
    tone: str = ""
    detail: str = ""  # only printed


@dataclass(frozen=True, slots=True)
class Section:
    """A heading with its first rows. Without data, `gap` says what is missing and `notes` what fills it."""

    heading: Line
    rows: Sequence[Line] = ()
    notes: list[Line] = field(default_factory=list)
    gap: str = ""


def step(overview: Overview, text: str, url: str) -> Line:
    """Return the step that fills a gap: a link for planners, and for other readers who takes it."""
    if current_access(BudgetAccess).may_write(overview.unit):
        return Line(text, url, tone="step")
    return Line(_("Planning office: %(step)s", step=text), tone="step")


def register_step(overview: Overview) -> Line:
    """Return the step that gives a year its funded projects."""
    if (year := overview.year) and year.document_id:
        endpoint = "budget_statements.matching" if overview.own else "budget_statements.upload"
        text = _("Match lines") if overview.own else _("Import a statement")
        return step(overview, text, url_for(endpoint, year_id=year.id))
    return step(overview, _("Register the project list"), url_for("progress_sheet.register", year=overview.fiscal_year))


def decisions(read: Reading, overview: Overview, *, printed: bool = False) -> Section:
    """Take the reader's tasks, the pending changes and the warnings in turn, so that no kind hides another."""
    access, year = current_access(BudgetAccess), overview.year
    tasks, notes, changes = {}, [], []
    warnings: list[Line] = []
    # The printed sheet addresses the head of the unit, so it leaves out the tasks of anyone else.
    with_tasks = not printed or any(f"{role}@{overview.unit}" in access.groups for role in ("governor", "cluster_head"))
    if with_tasks and overview.unit in access.homes:
        whose = task_filter(present_user())
        count = at_most(read.inbox.counts({TaskList.TO_DO: COUNT_LIMIT}, whose)[TaskList.TO_DO], COUNT_LIMIT)
        notes.append(Line(_("Your tasks: %(count)s", count=count), url_for("tasks.inbox")))
        for task in read.inbox.page(TaskList.TO_DO, whose, limit=DECISIONS).items:
            due = _("by %(day)s", day=short_date(task.due_at)) if task.due_at else ""
            tone = "late" if task.due_at and task.due_at < read.now else ""
            url = url_for("tasks.show", task_id=task.id)
            tasks[task.id, task.instance_id] = Line(translated(task.name), url, _("Your task"), due, tone)
    if year:
        pending = read.session.scalars(readable_changes(year, access).filter_by(state=ChangeState.PENDING)).all()
        url = url_for("project_changes.index", year_id=year.id, state="pending")
        notes.append(Line(_("Pending changes: %(count)s", count=len(pending)), url))
        for change in reversed(pending):
            names = ", ".join(one.after.brief.name for one in change.proposal.projects)
            if own := next((key for key in tasks if key[1] == change.instance_id), None):
                tasks[own] = tasks[own]._replace(note=names)
            else:
                note = _("Change request") + f" {change.number}/{year.fiscal_year} · {short_date(change.recorded_at)}"
                changes.append(Line(names, url_for("project_changes.show", change_id=change.id), note))
        warnings, total = _warnings(read, year)
        notes.append(total)
    rows = list(filter(None, chain(*zip_longest(tasks.values(), warnings, changes))))[:DECISIONS]
    gap = _("Nothing is waiting for a decision.") if with_tasks else _("No change request or warning is waiting.")
    return Section(Line(_("Needs a decision"), note=short_date(read.now)), rows, notes, "" if rows else gap)


def _warnings(read: Reading, year: BudgetYear) -> tuple[list[Line], Line]:
    signals = open_signals(read.session, [year.id]).get(year.id, [])
    check = checks_of(read.session, [year.id]).get(year.id)
    rows = [
        Line(
            headline(one),
            url_for("signals.show", year_id=year.id, signal_id=one.id),
            _("Data as of %(date)s", date=short_date(one.as_of)),
            _("Opportunity") if one.is_opportunity else _("Early warning"),
            "done" if one.is_opportunity else "due",
        )
        for one in signals
        if one.state == "open"
    ]
    text = _("Warnings: %(count)s", count=len(signals)) if check else _("Warnings are not checked yet")
    if check and check.gaps:
        text = _("Warnings: %(count)s (data is incomplete)", count=len(signals))
    return rows, Line(text, url_for("signals.index", year_id=year.id, show="active"))


def late_projects(read: Reading, overview: Overview, limit: int = ROWS) -> Section:
    """List the longest delays. Without a report that tells, a project is neither late nor on time."""
    if overview.year is None or not overview.funded:
        return Section(Line(_("Late projects")), (), [register_step(overview)], _("No funded project is listed yet."))
    year_id, late, reported = overview.year.id, overview.late, len(overview.reported)
    notes = []
    if missing := len(overview.funded) - reported:
        url = url_for("progress.index", year_id=year_id, show="unreported")
        notes.append(Line(_("Never reported: %(count)s", count=missing), url))
    if stale := [one for one in overview.reported.items() if one[1].stale]:
        url = url_for("progress.index", year_id=year_id, show="stale")
        notes.append(Line(_("No report after the due date") + f" {len(stale)}", url))
    listed = list(dict(late + stale).items())[:limit]
    rows = [_delay(read.session.get_one(YearProject, key), status) for key, status in listed]
    if not overview.knows_delays:
        notes.append(step(overview, _("Record progress"), url_for("progress.form", year_id=year_id)))
        gap = "" if rows else _("No project has reported an expected end yet.")
        return Section(Line(_("Late projects")), rows, notes, gap)
    heading = _("Late projects: %(count)s of %(total)s", count=len(late), total=len(overview.judged))
    url = url_for("progress.index", year_id=year_id, show="late")
    notes.insert(0, Line(_("Last report %(date)s", date=short_date(overview.reported_on))))
    return Section(Line(heading, url), rows, notes, "" if rows else _("No report shows a delay."))


def _delay(project: YearProject, status: Status) -> Line:
    url = url_for("budget.project", year_id=project.year_id, project_id=project.id)
    end = _("Expected end") + f" {short_date(status.expected_end)}" if status.expected_end else ""
    day = short_date(status.as_of)
    dated = _("No report since %(date)s", date=day) if status.stale else _("Data as of %(date)s", date=day)
    value = ngettext("%(num)d day", "%(num)d days", status.days_late) if status.late else dated
    facts = [end, dated] if status.late else [end]
    when = (dated if status.stale else day) if status.late else ""
    note = " · ".join(filter(None, (when, project.owner_name)))
    detail = " · ".join(filter(None, dict.fromkeys((*facts, status.obstacles, status.note, project.owner_name))))
    return Line(project.name, url, note, value, "late" if status.late else "due", detail)


def indicators(overview: Overview) -> Section:
    """List the indicators of the plan in force, those that are behind first."""
    plan, year = overview.indicators, overview.year
    if plan is None:
        todo = step(overview, _("Register the development plan"), url_for("registration.new"))
        return Section(Line(_("Indicators")), (), [todo], _("No development plan covers this year."))
    cycle, unit = plan.document.plan_key.split("/")
    url = url_for("plan_indicators.index", year_id=year.id) if year else url_for("plans.plan", cycle=cycle, unit=unit)
    if not plan.rows:
        return Section(Line(_("Indicators"), url), gap=_("The plan in force has no indicators in the system."))
    first = sorted(plan.rows, key=lambda one: (one.state != State.BEHIND, one.state != State.ON_TRACK))[:ROWS]
    rows = [
        _indicator(one, url_for("plan_indicators.show", year_id=year.id, uid=one.uid) if year else url) for one in first
    ]
    on_track, judged = overview.indicator_counts
    heading = _("Indicators on track: %(count)s of %(total)s", count=on_track, total=judged)
    notes = []
    if not judged:
        heading = _("Indicators")
        notes.append(step(overview, _("Enter the actual values"), url) if year else register_step(overview))
    elif missing := len(plan.rows) - judged:
        notes.append(Line(_("Lacking data: %(count)s", count=missing), f"{url}?show=gaps" if year else url))
    return Section(Line(heading, f"{url}?show=on_track" if year and on_track else url), rows, notes)


def _indicator(row: IndicatorStatus, url: str) -> Line:
    note = ""
    if (actual := row.actual) and (target := row.target):
        goal = _("target %(value)s", value=number(target.value))
        note = f"{to_buddhist_year(actual.year)}: {number(actual.value)} · {goal}"
        note += f" {row.body.unit}" if target.year == actual.year else f" ({to_buddhist_year(target.year)})"
    tone = {State.BEHIND: "late", State.ON_TRACK: "done"}.get(row.state, "")
    return Line(row.body.called, url, note, str(STATES[row.state]), tone)


def judged_promises(read: Reading, overview: Overview) -> list[tuple[Promise, Delivery]]:
    """Return the year's promises, the most worrying first."""
    found = promises_of_year(read.session, overview.year.id) if overview.year else []
    return sorted(((one, one.delivery(overview.funded)) for one in found), key=lambda one: list(Delivery).index(one[1]))


def promises(read: Reading, overview: Overview) -> Section:
    """List the accepted opinions that name a project."""
    heading = Line(_("Promises to citizens"))
    if overview.year is None or not overview.funded:
        return Section(heading, (), [register_step(overview)], _("No funded project is listed yet."))
    if not (found := judged_promises(read, overview)):
        todo = step(overview, _("Name the project when you accept an opinion"), url_for("opinions.index"))
        return Section(heading, (), [todo], _("No published answer names a project of this year."))
    year_id, rows = overview.year.id, []
    everything = url_for("monitoring.promises", year_id=year_id)
    for one, delivery in found[:ROWS]:
        url = url_for("budget.project", year_id=year_id, project_id=one.project.id) if one.project else everything
        text, note = one.group.topic or one.group.reason, one.project.name if one.project else ""
        rows.append(Line(text or note, url, note, str(DELIVERIES[delivery]), TONES.get(delivery, "")))
    kept = sum(delivery == Delivery.DELIVERED for _one, delivery in found)
    heading = Line(_("Promises kept: %(count)s of %(total)s", count=kept, total=len(found)), everything)
    return Section(heading, rows, [Line(_("Data as of %(date)s", date=short_date(overview.reported_on or read.now)))])

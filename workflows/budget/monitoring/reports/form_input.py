"""Reads and checks what an office enters in the progress report form.

For each project, the office answers "same as before" or enters new values. A problem blocks the report, whereas a
question only asks the user to confirm an unlikely amount.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.monitoring.reports.money_input import (
    input_name,
    money_inputs,
    read_money,
    repeated_spending,
)
from saanphaen.workflows.budget.monitoring.reports.periods import next_month
from saanphaen.workflows.budget.monitoring.reports.queries import ProjectProgress
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import COMPLETE, HALFWAY, ReportedStatus
from saanphaen.workflows.core.calendar.recorded_dates import start_of_fiscal_year, why_not_record_date
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import parse_percent
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rule_facts import Works

SAME = "same"
CHANGED = "changed"
TEXTS: Final = ("outputs", "obstacles", "risks", "note")
INPUTS: Final = ("answer", "milestone", "percent", "expected_end", "paid_on", *TEXTS)
MAX_LENGTH: Final = 1000
_MAX_YEARS: Final = 5
_MILESTONE_ORDER: Final[list[str]] = list(Milestone)
# The Thai words in a project's name that suggest its kind of work.
_KEYWORDS: Final = {
    Works.CONSTRUCTION: re.compile("ก่อสร้าง|ถนน|ขุด|สะพาน|ฝาย|อาคาร|เขื่อน"),
    Works.EQUIPMENT: re.compile("จัดซื้อ|ครุภัณฑ์"),
    Works.TRAINING: re.compile("อบรม|สัมมนา"),
}
_SKIPPED_MILESTONES: Final[dict[Works | None, tuple[Milestone, ...]]] = {
    Works.EQUIPMENT: (Milestone.PREPARED, Milestone.STARTED, Milestone.HALF),
    Works.TRAINING: (Milestone.PROCURING, Milestone.CONTRACTED),
}


@dataclass(slots=True)
class ReportFormReply:
    """The reports read from a form, with problem and question codes by project id and input name."""

    reports: list[NewReport] = field(default_factory=list)
    problems: dict[tuple[int, str], str] = field(default_factory=dict)
    questions: dict[tuple[int, str], str] = field(default_factory=dict)  # about amounts that may be typing errors


def kind_of_work(row: ProjectProgress) -> Works | None:
    """Return the kind of work that the proposal declares, or else the only kind that the name suggests."""
    brief = load_project_brief(row.project)
    item = brief.items.get(row.project.uid) if brief else None
    if item and isinstance(item.body, Project) and item.body.request and item.body.request.facts.works:
        return item.body.request.facts.works
    kinds = [kind for kind, pattern in _KEYWORDS.items() if pattern.search(row.project.name)]
    return kinds[0] if len(kinds) == 1 else None


def milestones_for(kind: Works | None, status: ReportedStatus | None) -> list[Milestone]:
    """Return the milestones to offer, which always include the one reported last."""
    return [
        milestone
        for milestone in Milestone
        if milestone not in _SKIPPED_MILESTONES.get(kind, ()) or (status and status.milestone == milestone)
    ]


def can_repeat(status: ReportedStatus | None, today: dt.date) -> bool:
    """Return whether "Same as before" is valid: the project has ended, or its expected end has not passed."""
    return status is not None and (status.closed or (status.expected_end or dt.date.min) >= today)


def read_report_form(
    rows: Sequence[ProjectProgress], answers: object, today: dt.date, *, require_all: bool
) -> ReportFormReply:
    """Read the form's answers by project id. With `require_all`, every project that owes a report needs one."""
    reply = ReportFormReply()
    for row in rows:
        project_id = row.project.id
        project_answers = mapping(mapping(answers).get(str(project_id)))
        values = {
            name: text(project_answers, name).replace("\r\n", "\n").strip() for name in (*INPUTS, *project_answers)
        }
        if values["answer"] == CHANGED:
            _read_update(reply, row, values, today)
        elif values["answer"] == SAME and can_repeat(row.status, today):
            reply.reports.append(
                NewReport(project_id, today, source=ReportSource.UNCHANGED, spending=repeated_spending(row.activities))
            )
        elif values["answer"] or (require_all and row.waiting):
            reply.problems[project_id, "answer"] = "unanswered" if can_repeat(row.status, today) else "needs_update"
    return reply


def _read_update(reply: ReportFormReply, row: ProjectProgress, values: Mapping[str, str], today: dt.date) -> None:
    """Validate the changed values of one project, and add its report, problems and questions to `reply`."""
    amounts_day = read_date(values["paid_on"][:100]) or today
    money = read_money(row.activities, values, is_expired=row.ledger.is_after_carry_over(amounts_day))
    percent = parse_percent(values["percent"])
    report = replace(_build_report(row.project.id, values, today), spending=money.spending)
    if percent is not None:
        report = _with_percent(report, int(percent), row.status)
    problems = find_report_problems(report, row.status) | money.problems
    if problems["expected_end"] and values["expected_end"] and report.expected_end is None:
        problems["expected_end"] = "invalid_date"
    if row.project.administration:  # The administration budget has payments, but no milestones or end date.
        problems |= {name: "" for name in ("milestone", "expected_end") if not values[name]}
    if values["percent"]:
        problems["percent"] = _percent_problem(report) if percent is not None and percent >= 0 else "no_percent"
    # A client that sends no amounts at all can still report the milestone.
    has_money_inputs = not values.keys().isdisjoint(money_inputs(row.activities))
    has_contract = row.money.committed or row.money.paid or any(map(any, money.spending.values()))
    if values["milestone"] == Milestone.CONTRACTED and has_money_inputs and not (has_contract or money.problems):
        problems[input_name(row.activities[0], "total")] = "no_contract"
    if _is_newly_finished_before_its_year(report, row):
        reply.questions[row.project.id, "expected_end"] = "end_before_year"
    reply.reports.append(_with_payment_date(reply, row, report, values["paid_on"]))
    reply.problems |= {(row.project.id, name): code for name, code in problems.items() if code}
    reply.questions |= {(row.project.id, name): code for name, code in money.questions.items()}


def _is_newly_finished_before_its_year(report: NewReport, row: ProjectProgress) -> bool:
    """Return whether a newly entered actual end precedes the fiscal year. Only continued work can have ended then."""
    end = report.expected_end
    is_new = row.status is None or row.status.expected_end != end
    is_early = end is not None and fiscal_year(end) < fiscal_year(min(row.ledger.last_day, report.as_of))
    return report.milestone == Milestone.FINISHED and is_new and is_early


def _with_payment_date(reply: ReportFormReply, row: ProjectProgress, report: NewReport, typed: str) -> NewReport:
    """Date the report's amounts, and ask for confirmation if newer ones will stay in force."""
    if not typed:
        return report
    day = read_date(typed[:100])
    year_start = start_of_fiscal_year(fiscal_year(row.ledger.last_day))
    if day is None or why_not_record_date(day, report.as_of, year_start, field="paid_on"):
        reply.problems[row.project.id, "paid_on"] = "no_payment_date"
        return report
    figures = (activity.figure for activity in row.activities if activity.id in report.spending)
    if any(figure and figure.as_of > day for figure in figures):
        reply.questions[row.project.id, "paid_on"] = "older_payment"
    return replace(report, paid_on=day)


def _with_percent(report: NewReport, percent: int, last: ReportedStatus | None) -> NewReport:
    """Add the percentage, unless it is only left over from the last report and no longer fits the milestone."""
    has_started = percent and report.milestone == Milestone.CONTRACTED
    with_percent = replace(report, percent=percent, milestone=Milestone.STARTED if has_started else report.milestone)
    return report if last and percent == last.percent and _percent_problem(with_percent) else with_percent


def _percent_problem(report: NewReport) -> str:
    if report.percent is None:
        return ""
    if report.percent > COMPLETE:
        return "no_percent"
    conflicts = (
        (report.percent == COMPLETE) != (report.milestone == Milestone.FINISHED),
        report.percent > 0 and report.milestone == Milestone.NOT_STARTED,
        report.percent < HALFWAY and report.milestone == Milestone.HALF,
    )
    return "percent_conflict" if any(conflicts) else ""


def _build_report(project_id: int, values: Mapping[str, str], today: dt.date) -> NewReport:
    """Build a report from the form. An end date without a day means the last day of that month."""
    end_text = values["expected_end"][:100]
    milestone = values["milestone"]
    end = read_date(end_text)
    if end is None and end_text and (first_of_month := read_date(f"1 {end_text}") or read_date(f"1/{end_text}")):
        end = next_month(first_of_month) - dt.timedelta(days=1)
        if milestone == Milestone.FINISHED and first_of_month <= today:
            end = min(end, today)
    return NewReport(
        project_id,
        today,
        milestone=milestone or None,
        expected_end=None if milestone == Milestone.STOPPED else end,
        outputs=values["outputs"] or None,
        obstacles=values["obstacles"],
        risks=values["risks"],
        note=values["note"],
        source=ReportSource.FORM,
    )


def find_report_problems(report: NewReport, last: ReportedStatus | None) -> dict[str, str]:
    """Return a problem code by field. An empty code means that the field is valid."""
    problems = {
        "milestone": "" if report.milestone in _MILESTONE_ORDER else "no_milestone",
        "expected_end": _end_problem(report),
    }
    if not report.note and not problems["milestone"] and _needs_reason(report.milestone or "", last):
        problems["note"] = "no_reason"
    if not report.note and not problems["expected_end"] and last and _ends_too_early(report, last):
        problems["expected_end"] = "early_end"
    return problems | {name: "too_long" for name in TEXTS if len(getattr(report, name) or "") > MAX_LENGTH}


def _ends_too_early(report: NewReport, last: ReportedStatus) -> bool:
    """Return whether a new end date is before a day on which the work was reported as unfinished."""
    end = report.expected_end
    return end is not None and end != last.finished_on and end < (last.unfinished_on or end)


def _needs_reason(milestone: str, last: ReportedStatus | None) -> bool:
    went_back = last is not None and (
        _MILESTONE_ORDER.index(milestone) < _MILESTONE_ORDER.index(last.milestone or Milestone.NOT_STARTED)
        or (bool(last.percent) and milestone == Milestone.NOT_STARTED)
    )
    return went_back or milestone == Milestone.STOPPED


def _end_problem(report: NewReport) -> str:
    end = report.expected_end
    today = report.as_of
    if end is None or abs(end.year - today.year) > _MAX_YEARS:
        return "" if report.milestone == Milestone.STOPPED else "no_date"
    if report.milestone == Milestone.FINISHED:
        return "future_end" if end > today else ""
    return "past_end" if end < today else ""

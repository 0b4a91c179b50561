"""The labels and sentences that an evaluation's pages and its report share."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.labels import EXCESSES, PARTS, STATUSES, amount
from saanphaen.web.budget.monitoring.indicators.labels import STATES
from saanphaen.web.budget.monitoring.visits.labels import VERDICTS
from saanphaen.web.core.text.formatting import number, short_date
from saanphaen.web.core.text.years import format_fiscal_year, format_year
from saanphaen.workflows.budget.evaluation.figures import (
    OVERALL,
    DeliveryResult,
    IndicatorResult,
    ProjectResult,
    ProjectYear,
    YearMeasurement,
    YearResult,
)
from saanphaen.workflows.budget.evaluation.models import EvaluationNote
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope

OUTCOMES: Final[Mapping[str, LazyString]] = {
    **STATUSES,
    DeliveryResult.NOT_DUE: _l("Planned for a later year"),
    DeliveryResult.NO_LEDGER: _l("No budget data"),
}
FILTERS: Final[Mapping[str, LazyString]] = {
    DeliveryResult.FINISHED: _l("Finished on schedule"),
    DeliveryResult.FINISHED_LATE: _l("Finished behind schedule"),
    "no_spending": _l("Spending not recorded"),
    "problems": _l("With obstacles or risks"),
    "checks": _l("With later checks"),
}
AMOUNTS: Final = {"planned": _l("Amount in the plan"), "budget": _l("Budget"), **PARTS, **EXCESSES}
_REMOVED: Final = _l("Removed by a revision of the plan")


def title(scope: EvaluationScope) -> str:
    """Return the title of an evaluation."""
    if scope.is_year:
        return str(_("Evaluation of fiscal year %(year)s", year=format_year(scope.first)))
    return str(
        _("Evaluation of the plan for %(first)s–%(last)s", first=format_year(scope.first), last=format_year(scope.last))
    )


def issue_name(name: str) -> str:
    """Return an issue's name, or the label for entries without an issue."""
    return name or _("Not under any development issue")


def year_note(year: YearResult) -> str:
    """Return a note with the dates of a year's figures and the carry-over that they already include."""
    days = {_("Budget as of"): year.budget_on, _("Spending as of"): year.paid_on}
    notes = [f"{label} {short_date(day)}" for label, day in days.items() if day]
    if carried := year.money.get("carried"):
        notes.append(_("These amounts include %(amount)s baht that were carried over", amount=amount(carried)))
    return " · ".join(notes)


def subject(note: EvaluationNote) -> str:
    """Return the subject of a lesson: the whole evaluation or one issue."""
    return _("The whole evaluation") if note.about == OVERALL else issue_name(note.about_name)


def origin(note: EvaluationNote) -> str:
    """Return the title of the evaluation in which a note was written."""
    return title(EvaluationScope(note.evaluation.unit, note.evaluation.first_year, note.evaluation.last_year))


def indicator_name(indicator: IndicatorResult) -> str:
    """Return an indicator's name with its unit."""
    return f"{indicator.name} ({indicator.unit})" if indicator.unit else indicator.name


def indicator_state(indicator: IndicatorResult) -> str:
    """Return an indicator's result or gap."""
    return f"{STATES[indicator.state]} · {_REMOVED}" if indicator.removed else str(STATES[indicator.state])


def measured(measurement: YearMeasurement) -> str:
    """Return a year's actual value and its target."""
    return " / ".join("–" if figure is None else number(figure) for figure in (measurement.actual, measurement.target))


def details(project: ProjectResult, scope: EvaluationScope) -> Iterator[str]:
    """Yield a project's owner, dates, outputs, obstacles, risks, later checks and own indicators."""
    if project.removed:
        yield str(_REMOVED)
    for project_year in project.years:
        year = "" if scope.is_year else f"{format_fiscal_year(project_year.fiscal_year)} · "
        if project_year.owner:
            yield f"{year}{_('Office in charge')}: {project_year.owner}"
        if dates := " · ".join(_dates(project_year)):
            yield year + dates
        if project_year.stop_reason:
            yield f"{year}{_('Reason for stopping')}: {project_year.stop_reason}"
        texts = (
            (_("Outputs"), [project_year.outputs]),
            (_("Obstacles"), project_year.obstacles),
            (_("Risks"), project_year.risks),
        )
        yield from (f"{year}{label}: {text}" for label, entries in texts for text in entries if text)
    for check in project.checks:
        name = _("Check in year %(number)s after completion", number=check.years)
        verdict = VERDICTS.get(check.verdict) or _("Due, but not done")
        yield f"{name} ({short_date(check.on)}): {verdict} {check.finding}".strip()
    for indicator in project.indicators:
        values = (
            f"{format_year(measurement.year)}: {measured(measurement)}"
            for measurement in indicator.values
            if (measurement.actual, measurement.target) != (None, None)
        )
        yield " · ".join((indicator_name(indicator), str(STATES[indicator.state]), *values))


def _dates(project_year: ProjectYear) -> Iterator[str]:
    original_end = (
        None
        if project_year.first_end in (project_year.expected_end, project_year.finished_on)
        else project_year.first_end
    )
    ends = {
        _("Original end date"): original_end,
        _("Expected end"): project_year.expected_end,
        _("Finished as of"): project_year.finished_on,
    }
    yield from (f"{label} {short_date(day)}" for label, day in ends.items() if day)
    if project_year.result == DeliveryResult.FINISHED_LATE:
        yield str(FILTERS[project_year.result])
    if project_year.reported_on:
        yield _("Last reported on %(date)s", date=short_date(project_year.reported_on))

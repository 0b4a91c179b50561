"""Loads an evaluation for its pages and its report.

An evaluation reviews one fiscal year or one plan period, and is interim until that has ended. Concluding it freezes its
figures. A judgement is the written assessment of one development issue, and a gap is missing data.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from flask import abort, url_for
from flask_babel import gettext as _

from saanphaen.web.budget.evaluation import labels
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.evaluation.figures import (
    OVERALL,
    EvaluationFigures,
    Money,
    amounts_to_breakdown,
    sum_money,
)
from saanphaen.workflows.budget.evaluation.models import Evaluation, EvaluationNote
from saanphaen.workflows.budget.evaluation.queries import (
    evaluation_figures,
    evaluation_notes,
    find_evaluation,
    judgements_by_issue,
)
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope, evaluation_scopes
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES, MAIN_PARTS, PARTS, BudgetBreakdown
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.charts.specs import Bar, BarChart
from saanphaen.workflows.core.fiscal_years import fiscal_year


@dataclass(frozen=True, slots=True)
class EvaluationView:
    """An evaluation with its figures and texts."""

    scope: EvaluationScope
    evaluation: Evaluation | None
    figures: EvaluationFigures
    notes: list[EvaluationNote]
    ignores_interim: bool  # Whether current figures replace the frozen figures of an interim evaluation.

    @property
    def concluded(self) -> bool:
        """Whether these figures are frozen."""
        day = self.evaluation.concluded_on if self.evaluation else None
        return day is not None and (self.scope.is_over(day) or not self.ignores_interim)

    @property
    def status(self) -> str:
        """A sentence that states the date of the figures and whether they are final."""
        day = long_date(self.figures.as_of)
        state = (
            _("Concluded, with the figures of %(date)s.", date=day)
            if self.concluded
            else _("These are the current figures of %(date)s.", date=day)
        )
        return state if self.scope.is_over(self.figures.as_of) else f"{_('Interim evaluation')}: {state}"

    @property
    def lessons(self) -> list[EvaluationNote]:
        """The lessons of the evaluation. A plan's evaluation includes the lessons of its years."""
        return [note for note in self.notes if note.is_lesson]

    @property
    def columns(self) -> list[str]:
        """The budget and each of its parts that any row has, so that every row adds up."""
        outside = amounts_to_breakdown(self.figures.outside_projects).excesses
        totals = sum_money([self.figures.money, outside, *(project.money for project in self.figures.projects)])
        return ["budget", *(name for name in (*PARTS, *EXCESSES) if name in MAIN_PARTS or name in totals)]

    @property
    def chart(self) -> BarChart:
        """The projects by result."""
        bars = (Bar(str(labels.OUTCOMES[key]), Decimal(count)) for key, count in self.figures.counts.items())
        return BarChart(_("Projects by result"), tuple(bars), unit=_("Projects"), heading=_("Project result"))

    def breakdown(self, money: Money) -> BudgetBreakdown:
        """Return a row's amounts in the form that the money bar takes."""
        return amounts_to_breakdown(money)

    def judgement(self, key: str) -> EvaluationNote | None:
        """Return this evaluation's own judgement of an issue."""
        return next((note for note in self.judgements(key) if note.evaluation is self.evaluation), None)

    def judgements(self, key: str) -> list[EvaluationNote]:
        """Return the judgements of an issue. A plan's evaluation includes the judgements of its years."""
        return judgements_by_issue(self.notes, self.figures).get(key, [])

    def url(self, endpoint: str = "show", **query: Any) -> str:
        """Return the URL of one of the evaluation's routes."""
        return scope_url(self.scope, endpoint, latest=1 if self.ignores_interim else None, **query)

    def gaps(self) -> Iterator[tuple[str, str]]:
        """Yield a description of each gap in the evaluation, with a URL for its rows or an empty string."""
        figures = self.figures
        if not figures.has_plan:
            yield _("No development plan with content is recorded, so targets and unfunded projects are unknown."), ""
        started_years = [year for year in figures.years if year.fiscal_year <= fiscal_year(figures.as_of)]
        if years := [format_year(year.fiscal_year) for year in started_years if "budget" not in year.money]:
            yield _("Years without budget data: %(years)s", years=", ".join(years)), ""
        if years := [
            format_year(year.fiscal_year)
            for year in started_years
            if "budget" in year.money and "paid" not in year.money
        ]:
            yield _("Years without spending data: %(years)s", years=", ".join(years)), ""
        missing = Counter((project.result, project.outcome) for project in figures.projects if project.result.is_gap)
        for (result, outcome), count in missing.items():
            text = _("Projects marked “%(gap)s”: %(count)s", gap=labels.OUTCOMES[outcome], count=count)
            yield text, self.url("projects", show=result, status=outcome)
        if count := sum(project.lacks_spending for project in figures.projects):
            text = _("Projects marked “%(gap)s”: %(count)s", gap=labels.FILTERS["no_spending"], count=count)
            yield text, self.url("projects", show="no_spending")
        if count := sum(indicator.is_gap for indicator in figures.indicators):
            yield _("Indicators that cannot be compared with a target: %(count)s", count=count), ""
        if count := sum(not check.verdict for project in figures.projects for check in project.checks):
            yield (
                _("Later checks that are due but not done: %(count)s", count=count),
                self.url("projects", show="checks"),
            )
        # The next plan also accepts the judgements of single years.
        find_judgement = self.judgements if self.ignores_interim else self.judgement
        if count := sum(not find_judgement(key) for key in (OVERALL, *(issue.key for issue in figures.issues))):
            yield _("Judgements not written: %(count)s", count=count), ""


def scope_url(scope: EvaluationScope, endpoint: str = "show", **query: Any) -> str:
    """Return the URL of an evaluation's route."""
    return url_for(f"evaluation.{endpoint}", scope=scope.key, **query)


def readable_scope(read: Reading, key: str) -> EvaluationScope:
    """Return the scope that a URL names. Abort with 404 if it is unknown or the user may not read it."""
    unit = key.partition("_")[0]
    for scope in evaluation_scopes(read.session, unit) if current_access(BudgetAccess).may_read(unit) else ():
        if scope.key == key:
            return scope
    return abort(404)


def load_evaluation(read: Reading, scope: EvaluationScope, *, ignore_interim: bool = False) -> EvaluationView:
    """Load an evaluation. `ignore_interim` replaces figures that were frozen early with the current ones."""
    figures = evaluation_figures(read.session, scope, day_of(read.now), ignore_interim=ignore_interim)
    notes = [note for note in evaluation_notes(read.session, scope) if note.text]
    return EvaluationView(scope, find_evaluation(read.session, scope), figures, notes, ignore_interim)

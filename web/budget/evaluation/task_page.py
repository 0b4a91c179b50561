"""Shows an evaluation on its own task and on the first tasks of the next plan."""

from __future__ import annotations

from typing import Final

from flask import url_for

from saanphaen.engine import Task
from saanphaen.web.budget.evaluation.page import load_evaluation
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.evaluation.next_plan import count_open_lessons
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope, previous_scope
from saanphaen.workflows.budget.ledger.follow_up import EVALUATE, requested_step
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.plans.editions.lifecycle import find_document

_FIRST_STEPS: Final = frozenset({"decide_review", "work_plan", "close_gathering", "consolidate"})


def install_panels(panels: Panels) -> None:
    """Register both contributions."""
    panels.contribute(_year_slots, order=10, details=[])
    panels.contribute(_plan_slots, order=10, details=[])


def _year_slots(read: Reading, task: Task) -> Contribution | None:
    """Show what the evaluation still lacks on the task that evaluates a budget year."""
    if (step := requested_step(read, task, [EVALUATE])) is None:
        return None
    year, _action = step
    if not current_access(BudgetAccess).may_read(year.unit):
        return None
    view = load_evaluation(read, EvaluationScope(year.unit, year.fiscal_year, year.fiscal_year), ignore_interim=True)
    context = {"url": url_for("evaluation.year", year_id=year.id), "gaps": [text for text, _url in view.gaps()]}
    return Contribution("evaluation/slots/year.html", context)


def _plan_slots(read: Reading, task: Task) -> Contribution | None:
    """Summarise the previous plan's results on the first tasks of a new plan."""
    is_first = task.element_id in _FIRST_STEPS and not task.ended_at
    document = find_document(read.session, task.business_key or "") if is_first else None
    if document is None or document.unit not in current_access(BudgetAccess).homes:
        return None
    if (scope := previous_scope(read.session, document)) is None:
        return None
    figures = load_evaluation(read, scope, ignore_interim=True).figures
    gaps = sum(indicator.is_gap for indicator in figures.indicators) + sum(
        project.result.is_gap for project in figures.projects
    )
    context = {
        "url": url_for("previous_plan.show", cycle=document.plan_key.partition("/")[0], unit=document.unit),
        "counts": {"indicators": len(figures.indicators), "projects": len(figures.projects), "gaps": gaps},
        "has_plan": figures.has_plan,
        "years": ", ".join(format_year(year.fiscal_year) for year in figures.years if year.year_id),
        "open": count_open_lessons(read.session, document.plan_key),
    }
    return Contribution("evaluation/slots/previous.html", context)

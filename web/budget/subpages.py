"""The pages about action plans and fiscal years that the search offers."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from web.core.search.sources import Search
from web.core.search.subpages import Subpage, Target, own_area, position_unit, subpages
from web.core.text.translated_names import translated
from web.plans.search import searched_plans
from web.plans.subpages import own_plans, reads_draft
from workflows.budget.ledger.lines import is_in_use
from workflows.budget.ledger.models import BudgetYear
from workflows.core.calendar import day_of
from workflows.core.fiscal_years import fiscal_year
from workflows.plans.states import is_action_key


def _current_year(search: Search) -> Target | None:
    """Return the running fiscal year of the user's unit, or else its latest one."""
    if own_area(search) is None:
        return None
    order = (BudgetYear.fiscal_year != fiscal_year(day_of(search.read.now)), BudgetYear.fiscal_year.desc())
    years = select(BudgetYear).where(BudgetYear.unit == position_unit(), is_in_use())
    year = search.read.session.scalar(years.order_by(*order).limit(1))
    return Target({"year_id": year.id}, _("Fiscal year %(year)s", year=year.fiscal_year)) if year else None


def _visible_action_plan(search: Search) -> Target | None:
    plan = next((plan for plan in searched_plans(search).values() if is_action_key(plan.key)), None)
    return Target({"document_id": plan.id}, translated(plan.title)) if plan else None


def _own_action_plan(search: Search) -> Target | None:
    plan = next((plan for plan in own_plans(search) if is_action_key(plan.key)), None)
    return Target({"document_id": plan.id}, translated(plan.title)) if plan and reads_draft(search, plan) else None


SUBPAGES: Final = (
    subpages(
        Subpage("action_plans.new"),
        Subpage("progress_sheet.register"),
        Subpage("spending.units", "disbursement ranking compare"),
        Subpage("spending.targets", "disbursement"),
        Subpage("spending.upload", "GFMIS"),
    ),
    subpages(
        Subpage("action_rules.tables", "policy rules and ceilings นโยบาย หลักเกณฑ์ เพดาน"),
        of=_visible_action_plan,
    ),
    subpages(
        Subpage("action_plans.envelope", "budget ceilings กรอบวงเงิน เพดานงบประมาณ"),
        Subpage("proposals.index", "annual action plan"),
        Subpage("ranking.show", "ranking priority budget ceilings envelope จัดลำดับ กรอบวงเงิน"),
        Subpage("action_rules.checks"),
        Subpage("screening.page"),
        Subpage("ministry_answers.page"),
        Subpage("objections.page"),
        of=_own_action_plan,
    ),
    subpages(
        Subpage("monitoring.summary", "fiscal year monitoring dashboard"),
        Subpage("budget.overview", "ledger statements allotments จัดสรร", title=_l("Budget")),
        Subpage("budget.projects", "late delayed status โครงการล่าช้า"),
        Subpage("budget.history", "budget"),
        Subpage("budget.entry", "budget"),
        Subpage("budget_statements.upload"),
        Subpage("budget_statements.comparison"),
        Subpage("spending.year", "disbursement payments เบิกจ่าย"),
        Subpage("progress.index", "reports obstacles ปัญหาอุปสรรค"),
        Subpage("progress.form", "report"),
        Subpage("progress_sheet.upload"),
        Subpage("signals.index", "risks ความเสี่ยง"),
        Subpage("project_changes.index"),
        Subpage("project_changes.new", "transfer cancel โอนเปลี่ยนแปลง"),
        Subpage("plan_indicators.index", "KPI targets"),
        Subpage("monitoring.promises"),
        Subpage("delivery_releases.show", "publish"),
        Subpage("year_end.show", "carry-over กันเงินเหลื่อมปี"),
        Subpage("evaluation.year"),
        of=_current_year,
    ),
)

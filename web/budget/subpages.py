"""The pages about action plans and fiscal years that the search offers.

Each `Subpage` has an endpoint and optional English and Thai keywords. A group's target function chooses the plan or
year to which its pages link, or returns None to hide them.
"""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.web.budget.layout import PAGES
from saanphaen.web.budget.ledger.project_actions import PROJECT_ACTIONS
from saanphaen.web.core.composition import current_access
from saanphaen.web.core.search.sources import SearchRequest
from saanphaen.web.core.search.subpages import (
    Subpage,
    SubpageTarget,
    named_area,
    own_area,
    position_unit,
    subpages,
    view,
)
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import format_year
from saanphaen.web.plans.search import searched_plans
from saanphaen.web.plans.subpages import own_plans, reads_draft
from saanphaen.workflows.budget.ledger.lines import year_is_in_use
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.plans.states import is_action_key


def _searched_unit(search: SearchRequest) -> str | None:
    """Return the user's own unit. National staff get the unit that their search names, if they may read its budget."""
    named = named_area(search)
    if named and current_access(BudgetAccess).may_read(named):
        return named
    return position_unit() if own_area(search) else None


def _current_year(search: SearchRequest) -> SubpageTarget | None:
    """Return the running fiscal year of the searched unit, or else its latest one."""
    unit = _searched_unit(search)
    if unit is None:
        return None
    order = (BudgetYear.fiscal_year != fiscal_year(day_of(search.read.now)), BudgetYear.fiscal_year.desc())
    years = select(BudgetYear).where(BudgetYear.unit == unit, year_is_in_use())
    year = search.read.session.scalar(years.order_by(*order).limit(1))
    if year is None:
        return None
    name = _("Fiscal year %(year)s", year=format_year(year.fiscal_year))
    return SubpageTarget({"year_id": year.id}, f"{name} · {area_name(unit)}")


def _all_units(_search: SearchRequest) -> SubpageTarget | None:
    """Return a target for national staff, who have no budget year and choose a unit from a list."""
    return SubpageTarget({}) if position_unit() == NATION else None


def _visible_action_plan(search: SearchRequest) -> SubpageTarget | None:
    plan = next((plan for plan in searched_plans(search).values() if is_action_key(plan.key)), None)
    return SubpageTarget({"document_id": plan.id}, translated(plan.title)) if plan else None


def _own_action_plan(search: SearchRequest) -> SubpageTarget | None:
    plan = next((plan for plan in own_plans(search) if is_action_key(plan.key)), None)
    return (
        SubpageTarget({"document_id": plan.id}, translated(plan.title)) if plan and reads_draft(search, plan) else None
    )


SUBPAGES: Final = (
    subpages(
        Subpage(
            "action_plans.new", "budget ceilings envelopes กรอบวงเงิน เพดานงบประมาณ", template="action_plans/new.html"
        ),
        Subpage("progress_sheet.register", "progress Excel รายงานความก้าวหน้า"),
        Subpage("spending.units", "disbursement ranking compare การเบิกจ่าย", template="monitoring/spending/units.html"),
        Subpage("spending.targets", "disbursement การเบิกจ่าย", template="monitoring/spending/targets.html"),
        Subpage("spending.upload", "GFMIS", template="monitoring/spending/upload.html"),
    ),
    subpages(
        Subpage(
            "action_rules.tables",
            "policy rules and ceilings นโยบาย หลักเกณฑ์ เพดาน",
            template="action_plans/rules/tables.html",
        ),
        locate=_visible_action_plan,
    ),
    subpages(
        Subpage(
            "action_plans.envelope", "budget ceilings กรอบวงเงิน เพดานงบประมาณ", template="action_plans/envelope.html"
        ),
        Subpage("proposals.index", "annual action plan", template="action_plans/proposals/index.html"),
        Subpage(
            "ranking.show",
            "ranking priority budget ceilings envelope จัดลำดับ กรอบวงเงิน",
            names=("action plan ranking", "ลำดับโครงการในแผนปฏิบัติราชการประจำปี"),
            template="action_plans/ranking/page.html",
        ),
        Subpage("action_rules.checks", "errors criteria ตรวจหลักเกณฑ์", template="action_plans/rules/checks.html"),
        Subpage(
            "screening.page", "standby reserve projects Y1 Y2 โครงการสำรอง", template="action_plans/screening/page.html"
        ),
        Subpage("ministry_answers.page", "replies คำตอบกระทรวง", template="action_plans/ministries/answers.html"),
        Subpage("objections.page", "object disagree ทักท้วง", template="action_plans/ministries/agency_plans.html"),
        view("ranking.show", _l("Ranked requests to ministries (จ.3)"), list="ministries"),
        locate=_own_action_plan,
    ),
    subpages(
        Subpage(
            "monitoring.summary",
            "fiscal year monitoring dashboard",
            names=("budget summary", "สรุปงบประมาณ"),
            template="monitoring/overview/summary.html",
        ),
        Subpage(
            "budget.overview",
            "ledger statements allotments จัดสรร",
            title=_l("Budget"),
            names=(_l("Requests and budget"),),
            template="budget/overview.html",
        ),
        Subpage(
            "budget.projects",
            "late delayed status standby reserve list Y2 โครงการล่าช้า โครงการสำรอง export Excel eMENSCR ส่งออก",
            template="budget/projects.html",
        ),
        Subpage("budget.history", "budget", template="budget/history.html"),
        Subpage("budget.entry", "budget allotment letter หนังสือแจ้งจัดสรร", template="budget/entry.html"),
        Subpage("budget_statements.upload", "import Excel นำเข้ายอดเบิกจ่าย", template="budget/statements/upload.html"),
        Subpage(
            "budget_statements.comparison",
            "reconcile differences กระทบยอด",
            template="budget/statements/comparison.html",
        ),
        Subpage(
            "budget_statements.matching", "budget codes จับคู่รหัสงบประมาณ", template="budget/statements/matching.html"
        ),
        Subpage(
            "spending.year",
            "disbursement payments เบิกจ่าย",
            names=(_l("Comptroller General's figures"),),
            template="monitoring/spending/year.html",
        ),
        Subpage(
            "progress.index",
            "reports obstacles ปัญหาอุปสรรค",
            names=(_l("Progress reports"),),
            template="monitoring/reports/index.html",
        ),
        Subpage("progress.form", "report", template="monitoring/reports/form.html"),
        Subpage(
            "progress_sheet.upload", "import Excel นำเข้าความก้าวหน้า", template="monitoring/progress_sheet/upload.html"
        ),
        Subpage("lapsing.index", "expire carry-over deadline งบพับ เงินกัน", template="monitoring/overview/lapsing.html"),
        Subpage(
            "signals.index",
            "risks alerts ความเสี่ยง สัญญาณเตือนภัย แจ้งเตือนล่วงหน้า คำเตือน",
            template="monitoring/signals/index.html",
        ),
        Subpage(
            "project_changes.index",
            "transfers amendments move money between projects โอนเงินระหว่างโครงการ โอนเปลี่ยนแปลง",
            template="project_changes/index.html",
        ),
        Subpage(
            "project_changes.new",
            "transfer cancel move money funds between projects ย้ายเงิน โอนเงินระหว่างโครงการ โอนเปลี่ยนแปลง",
            template="project_changes/form.html",
        ),
        view("evaluation.year", _l("Indicators"), "KPI targets missed behind", _anchor="indicators"),
        Subpage("monitoring.promises", "commitments คำมั่น", template="monitoring/overview/promises.html"),
        Subpage("delivery_releases.show", "publish", template="monitoring/releases/show.html"),
        Subpage("year_end.show", "carry-over กันเงินเหลื่อมปี", template="monitoring/year_end/show.html"),
        Subpage(
            "evaluation.year",
            "project results outcomes evaluation ผลโครงการ ผลสัมฤทธิ์ ประเมินผล",
            names=(_l("Results"),),
            template="evaluation/show.html",
        ),
        *(
            Subpage(
                "budget.projects", action.keywords, action.title, {"for": key}, is_view=True, leads_to=action.endpoint
            )
            for key, action in PROJECT_ACTIONS.items()
        ),
        locate=_current_year,
    ),
    subpages(
        Subpage(
            "monitoring.index",
            "standby record move money between projects โอนเงินระหว่างโครงการ โครงการสำรอง",
            names=(
                *(page.label for page in PAGES.values()),
                _l("Requests and budget"),
                _l("Indicators"),
                _l("Site visits"),
            ),
        ),
        Subpage(
            "plans.index",
            "action plan ranking screening proposals download book PDF จัดลำดับ กลั่นกรอง ข้อเสนอโครงการ",
            title=_l("Plans"),
        ),
        locate=_all_units,
    ),
)

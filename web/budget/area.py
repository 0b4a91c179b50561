"""Declares the budget, annual action plans, monitoring and evaluation to the web application.

The number in `Ordered` sorts an entry among those of all areas.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.action_plans.ministries import blueprint as ministries_blueprint
from saanphaen.web.budget.action_plans.ministries import install_panels as install_ministries_panels
from saanphaen.web.budget.action_plans.ministries.answers import blueprint as ministry_answers_blueprint
from saanphaen.web.budget.action_plans.overview import blueprint as action_plan_overview_blueprint
from saanphaen.web.budget.action_plans.overview import install_panels as install_action_plan_overview_panels
from saanphaen.web.budget.action_plans.proposals import blueprint as proposals_blueprint
from saanphaen.web.budget.action_plans.proposals import install_panels as install_proposals_panels
from saanphaen.web.budget.action_plans.ranking import blueprint as ranking_blueprint
from saanphaen.web.budget.action_plans.ranking import install_panels as install_ranking_panels
from saanphaen.web.budget.action_plans.rules.views import blueprint as action_plan_rules_blueprint
from saanphaen.web.budget.action_plans.rules.views import install_panels as install_action_plan_rules_panels
from saanphaen.web.budget.action_plans.screening import blueprint as screening_blueprint
from saanphaen.web.budget.action_plans.screening import install_panels as install_screening_panels
from saanphaen.web.budget.contracts.views import blueprint as contracts_blueprint
from saanphaen.web.budget.evaluation.next_plan import blueprint as next_plan_blueprint
from saanphaen.web.budget.evaluation.task_page import install_panels as install_evaluation_panels
from saanphaen.web.budget.evaluation.views import blueprint as evaluation_blueprint
from saanphaen.web.budget.ledger.views import blueprint as ledger_blueprint
from saanphaen.web.budget.ledger.views import install_panels as install_ledger_panels
from saanphaen.web.budget.monitoring.indicators.views import blueprint as indicators_blueprint
from saanphaen.web.budget.monitoring.overview.lapsing import blueprint as lapsing_blueprint
from saanphaen.web.budget.monitoring.overview.views import blueprint as monitoring_overview_blueprint
from saanphaen.web.budget.monitoring.progress_sheet.views import blueprint as progress_sheet_blueprint
from saanphaen.web.budget.monitoring.releases.views import blueprint as releases_blueprint
from saanphaen.web.budget.monitoring.reports.views import blueprint as progress_reports_blueprint
from saanphaen.web.budget.monitoring.reports.views import install_panels as install_progress_reports_panels
from saanphaen.web.budget.monitoring.signals.views import blueprint as signals_blueprint
from saanphaen.web.budget.monitoring.signals.views import install_panels as install_signals_panels
from saanphaen.web.budget.monitoring.spending.views import blueprint as spending_blueprint
from saanphaen.web.budget.monitoring.submissions import describe_submissions
from saanphaen.web.budget.monitoring.visits.views import blueprint as visits_blueprint
from saanphaen.web.budget.monitoring.visits.views import install_panels as install_visits_panels
from saanphaen.web.budget.monitoring.year_end.views import blueprint as year_end_blueprint
from saanphaen.web.budget.monitoring.year_end.views import install_panels as install_year_end_panels
from saanphaen.web.budget.project_changes import blueprint as project_changes_blueprint
from saanphaen.web.budget.project_changes import install_panels as install_project_changes_panels
from saanphaen.web.budget.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.budget.statements.views import blueprint as statements_blueprint
from saanphaen.web.budget.subpages import SUBPAGES
from saanphaen.web.budget.withdrawals.ledger import LEDGER_ENTRIES
from saanphaen.web.budget.withdrawals.monitoring import MONITORING_ENTRIES
from saanphaen.web.budget.withdrawals.proposals import PROPOSAL_ENTRIES
from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import FISCAL_YEAR, NavigationPage
from saanphaen.workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(
        ledger_blueprint,
        statements_blueprint,
        contracts_blueprint,
        proposals_blueprint,
        action_plan_rules_blueprint,
        ranking_blueprint,
        screening_blueprint,
        ministries_blueprint,
        ministry_answers_blueprint,
        action_plan_overview_blueprint,
        project_changes_blueprint,
        monitoring_overview_blueprint,
        lapsing_blueprint,
        spending_blueprint,
        progress_sheet_blueprint,
        progress_reports_blueprint,
        indicators_blueprint,
        signals_blueprint,
        visits_blueprint,
        year_end_blueprint,
        releases_blueprint,
        evaluation_blueprint,
        next_plan_blueprint,
    ),
    navigation=(
        NavigationPage(
            endpoint="monitoring.index",
            label=_l("Fiscal year"),
            icon="table",
            key="",
            about=_l("Spending, progress and results of the year"),
            section=FISCAL_YEAR,
            order=60,
            keywords="project results monitoring ผลโครงการ ผลการดำเนินงาน ติดตามประเมินผล",
            blueprints=(
                "budget",
                "budget_statements",
                "contracts",
                "delivery_releases",
                "evaluation",
                "lapsing",
                "plan_indicators",
                "progress",
                "progress_sheet",
                "project_changes",
                "signals",
                "spending",
                "visits",
                "year_end",
            ),
            template="monitoring/overview/units.html",
        ),
    ),
    task_panels=(
        Ordered(30, install_progress_reports_panels),
        Ordered(40, install_signals_panels),
        Ordered(50, install_visits_panels),
        Ordered(60, install_year_end_panels),
        Ordered(80, install_project_changes_panels),
        Ordered(90, install_ministries_panels),
        Ordered(100, install_screening_panels),
        Ordered(110, install_action_plan_rules_panels),
        Ordered(130, install_action_plan_overview_panels),
        Ordered(140, install_ranking_panels),
        Ordered(170, install_proposals_panels),
        Ordered(220, install_evaluation_panels),
        Ordered(230, install_ledger_panels),
    ),
    withdrawable=(*LEDGER_ENTRIES, *MONITORING_ENTRIES, *PROPOSAL_ENTRIES),
    set_up=(lambda _app: describe_submissions(),),
    search=(*SEARCH_SOURCES, *SUBPAGES),
)

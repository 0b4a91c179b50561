"""Declares the budget, annual action plans, monitoring and evaluation to the web application."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.action_plans.error_messages import MESSAGES as ACTION_PLANS_MESSAGES
from web.action_plans.ministries import blueprint as ministries_blueprint
from web.action_plans.ministries import install_panels as install_ministries_panels
from web.action_plans.ministries.access import ROUTES as MINISTRIES_ACCESS
from web.action_plans.ministries.answers import blueprint as ministry_answers_blueprint
from web.action_plans.overview import blueprint as action_plan_overview_blueprint
from web.action_plans.overview import install_panels as install_action_plan_overview_panels
from web.action_plans.overview.access import ROUTES as ACTION_PLAN_OVERVIEW_ACCESS
from web.action_plans.proposals import blueprint as proposals_blueprint
from web.action_plans.proposals import install_panels as install_proposals_panels
from web.action_plans.proposals.access import ROUTES as PROPOSALS_ACCESS
from web.action_plans.ranking import blueprint as ranking_blueprint
from web.action_plans.ranking import install_panels as install_ranking_panels
from web.action_plans.ranking.access import ROUTES as RANKING_ACCESS
from web.action_plans.rules.access import ROUTES as ACTION_PLAN_RULES_ACCESS
from web.action_plans.rules.views import blueprint as action_plan_rules_blueprint
from web.action_plans.rules.views import install_panels as install_action_plan_rules_panels
from web.action_plans.screening import blueprint as screening_blueprint
from web.action_plans.screening import install_panels as install_screening_panels
from web.action_plans.screening.access import ROUTES as SCREENING_ACCESS
from web.budget.ledger.access import ROUTES as LEDGER_ACCESS
from web.budget.ledger.error_messages import MESSAGES as LEDGER_MESSAGES
from web.budget.ledger.views import blueprint as ledger_blueprint
from web.budget.ledger.views import install_panels as install_ledger_panels
from web.budget.statements.access import ROUTES as STATEMENTS_ACCESS
from web.budget.statements.views import blueprint as statements_blueprint
from web.core.navigation import Place
from web.core.web_area import Ordered, WebArea
from web.evaluation.access import ROUTES as EVALUATION_ACCESS
from web.evaluation.error_messages import MESSAGES as EVALUATION_MESSAGES
from web.evaluation.next_plan import blueprint as next_plan_blueprint
from web.evaluation.task_page import install_panels as install_evaluation_panels
from web.evaluation.views import blueprint as evaluation_blueprint
from web.monitoring.error_messages import MESSAGES as MONITORING_MESSAGES
from web.monitoring.indicators.access import ROUTES as INDICATORS_ACCESS
from web.monitoring.indicators.views import blueprint as indicators_blueprint
from web.monitoring.overview.access import ROUTES as MONITORING_OVERVIEW_ACCESS
from web.monitoring.overview.views import blueprint as monitoring_overview_blueprint
from web.monitoring.progress_sheet.access import ROUTES as PROGRESS_SHEET_ACCESS
from web.monitoring.progress_sheet.views import blueprint as progress_sheet_blueprint
from web.monitoring.releases.access import ROUTES as RELEASES_ACCESS
from web.monitoring.releases.views import blueprint as releases_blueprint
from web.monitoring.reports.access import ROUTES as PROGRESS_REPORTS_ACCESS
from web.monitoring.reports.views import blueprint as progress_reports_blueprint
from web.monitoring.reports.views import install_panels as install_progress_reports_panels
from web.monitoring.signals.access import ROUTES as SIGNALS_ACCESS
from web.monitoring.signals.views import blueprint as signals_blueprint
from web.monitoring.signals.views import install_panels as install_signals_panels
from web.monitoring.spending.access import ROUTES as SPENDING_ACCESS
from web.monitoring.spending.views import blueprint as spending_blueprint
from web.monitoring.submissions import describe_submissions
from web.monitoring.visits.access import ROUTES as VISITS_ACCESS
from web.monitoring.visits.views import blueprint as visits_blueprint
from web.monitoring.visits.views import install_panels as install_visits_panels
from web.monitoring.year_end.access import ROUTES as YEAR_END_ACCESS
from web.monitoring.year_end.views import blueprint as year_end_blueprint
from web.monitoring.year_end.views import install_panels as install_year_end_panels
from web.project_changes import blueprint as project_changes_blueprint
from web.project_changes import install_panels as install_project_changes_panels
from web.project_changes.access import ROUTES as PROJECT_CHANGES_ACCESS
from web.project_changes.error_messages import MESSAGES as PROJECT_CHANGES_MESSAGES

AREA: Final = WebArea(
    blueprints=(
        ledger_blueprint,
        statements_blueprint,
        proposals_blueprint,
        action_plan_rules_blueprint,
        ranking_blueprint,
        screening_blueprint,
        ministries_blueprint,
        ministry_answers_blueprint,
        action_plan_overview_blueprint,
        project_changes_blueprint,
        monitoring_overview_blueprint,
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
    access=(
        Ordered(LEDGER_ACCESS, order=180),
        Ordered(PROGRESS_SHEET_ACCESS, order=190),
        Ordered(SPENDING_ACCESS, order=200),
        Ordered(INDICATORS_ACCESS, order=210),
        Ordered(RELEASES_ACCESS, order=220),
        Ordered(STATEMENTS_ACCESS, order=230),
        Ordered(MONITORING_OVERVIEW_ACCESS, order=240),
        Ordered(PROGRESS_REPORTS_ACCESS, order=250),
        Ordered(SIGNALS_ACCESS, order=260),
        Ordered(VISITS_ACCESS, order=270),
        Ordered(YEAR_END_ACCESS, order=280),
        Ordered(ACTION_PLAN_RULES_ACCESS, order=300),
        Ordered(PROJECT_CHANGES_ACCESS, order=350),
        Ordered(EVALUATION_ACCESS, order=380),
        Ordered(SCREENING_ACCESS, order=440),
        Ordered(MINISTRIES_ACCESS, order=450),
        Ordered(ACTION_PLAN_OVERVIEW_ACCESS, order=470),
        Ordered(RANKING_ACCESS, order=480),
        Ordered(PROPOSALS_ACCESS, order=490),
    ),
    navigation=(
        Place(
            endpoint="budget.index",
            label=_l("Budget"),
            icon="table",
            key="",
            about=_l("What each year's projects requested and received."),
            order=50,
        ),
        Place(
            endpoint="monitoring.index",
            label=_l("Monitoring"),
            icon="activity",
            key="",
            about=_l("Spending, progress and results of the year"),
            order=60,
        ),
    ),
    task_panels=(
        Ordered(install_progress_reports_panels, order=30),
        Ordered(install_signals_panels, order=40),
        Ordered(install_visits_panels, order=50),
        Ordered(install_year_end_panels, order=60),
        Ordered(install_project_changes_panels, order=80),
        Ordered(install_ministries_panels, order=90),
        Ordered(install_screening_panels, order=100),
        Ordered(install_action_plan_rules_panels, order=110),
        Ordered(install_action_plan_overview_panels, order=130),
        Ordered(install_ranking_panels, order=140),
        Ordered(install_proposals_panels, order=170),
        Ordered(install_evaluation_panels, order=220),
        Ordered(install_ledger_panels, order=230),
    ),
    error_messages=(
        ACTION_PLANS_MESSAGES,
        MONITORING_MESSAGES,
        EVALUATION_MESSAGES,
        LEDGER_MESSAGES,
        PROJECT_CHANGES_MESSAGES,
    ),
    set_up=(lambda _app: describe_submissions(),),
)

"""The web application: pages for people on the engine and the domain."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from flask import Flask

    from engine import ProcessEngine
    from web.core.config.settings import Settings
    from web.core.panels import Panels
    from web.core.users.directory_port import Directory


def create_app(settings: Settings, *, engine: ProcessEngine, people: Directory) -> Flask:
    """Make the application: the order of wiring, nothing else."""
    # Imported here, so that commands that serve nothing start without them.
    from web import (
        demo,
        notifications,
        refused,
    )
    from web.core import changes, confirm_effects, kept_pages
    from web.core.application import configured_application
    from web.core.assets import install_assets
    from web.core.charts import install_charts
    from web.core.composition import compose
    from web.core.display import signers
    from web.core.error_pages.error_handlers import install_errors
    from web.core.error_pages.other_positions import fitting_positions, refused_page
    from web.core.extensions import babel, csrf
    from web.core.forms import confirm_questions
    from web.core.http.cookies import install_cookie
    from web.core.http.request_limits import install_intake
    from web.core.http.security_headers import install_security_headers
    from web.core.http.submitted_forms import page_of_forms
    from web.core.logs import follow_requests
    from web.core.navigation import rail, rail_part
    from web.core.preferences import babel_locale, install_preferences, select_locale
    from web.core.route_guards import enforce_access, opens
    from web.text.formatting import install_formatting

    app = configured_application(settings)
    install_cookie(app, settings)
    follow_requests(app)
    install_security_headers(app)
    install_errors(app)
    babel.init_app(app, locale_selector=babel_locale)
    install_intake(app)
    csrf.init_app(app)
    install_assets(app)
    install_charts(app)
    install_formatting(app)
    parts = compose(app, settings, engine, people)
    app.jinja_env.globals.update(
        navigation=rail,
        rail_part=rail_part,
        opens=opens,
        demo_mode=settings.demo,
        fitting_positions=fitting_positions,
        refused_page=refused_page,
        page_of_forms=page_of_forms,
    )
    app.context_processor(lambda: {"locale": select_locale()})

    install_preferences(app)
    _register_pages(app, parts.panels)
    notifications.install_notifications(app)
    for part in (changes, signers, confirm_effects, confirm_questions, refused, demo):
        part.register(app)
    enforce_access(app)
    kept_pages.register(app)
    if settings.api or settings.demo:
        from web.api.mounting import mount_api

        mount_api(app, parts)
    return app


def _register_pages(app: Flask, panels: Panels) -> None:
    """Register each feature's routes and its parts of the task page."""
    from web import (
        accounts,
        analytics,
        approvals,
        audit,
        clocks,
        cycles,
        deadlines,
        enclosures,
        findings,
        first_steps,
        help,  # noqa: A004 (named after its URL)
        holidays,
        invitations,
        ladders,
        operations,
        opinions,
        paper_records,
        papers,
        plans,
        privacy,
        processes,
        project_changes,
        projects,
        public,
        references,
        registration,
        rights,
        staffing,
        substitutes,
        surveys,
        tasks,
        writing,
    )
    from web.action_plans import ministries, overview, proposals, ranking, screening
    from web.action_plans.rules import views as action_rules
    from web.budget.ledger import views as budget
    from web.budget.statements.views import blueprint as budget_statements
    from web.committees import page as meeting_tasks
    from web.committees.views import blueprint as committees
    from web.core import people_picker
    from web.core.navigation import blueprint as places
    from web.data.blueprints import BLUEPRINTS as DATA_BLUEPRINTS
    from web.data.requests import task_page as data_requests
    from web.evaluation import next_plan
    from web.evaluation import task_page as evaluation_tasks
    from web.evaluation import views as evaluation
    from web.imports import views as imports
    from web.monitoring.indicators.views import blueprint as plan_indicators
    from web.monitoring.overview.views import blueprint as monitoring
    from web.monitoring.progress_sheet.views import blueprint as progress_sheet
    from web.monitoring.releases.views import blueprint as delivery_releases
    from web.monitoring.reports import views as progress
    from web.monitoring.signals import views as signals
    from web.monitoring.spending.views import blueprint as spending
    from web.monitoring.submissions import describe_submissions
    from web.monitoring.visits import views as visits
    from web.monitoring.year_end import views as year_end
    from web.operations import healthz, metrics
    from web.partnerships import panels as partnership_panels
    from web.partnerships.views import blueprint as partnerships
    from web.service_accounts.views import blueprint as service_accounts
    from web.stakeholders import views as stakeholders

    for shared in (
        places,
        people_picker.blueprint,
        help.blueprint,
        registration.blueprint,
        ministries.answers.blueprint,
        approvals.blueprint,
        public.blueprint,
        projects.sealed,
        opinions.blueprint,
        budget.blueprint,
        committees,
        evaluation.blueprint,
        next_plan.blueprint,
        progress_sheet,
        spending,
        plan_indicators,
        delivery_releases,
        budget_statements,
        monitoring,
        partnerships,
        service_accounts,
        *DATA_BLUEPRINTS,
    ):
        app.register_blueprint(shared)
    accounts.install_accounts(app)
    of_content = (
        invitations,
        surveys,
        progress,
        signals,
        visits,
        year_end,
        stakeholders,
        project_changes,
        ministries,
        screening,
        action_rules,
        findings,
        overview,
        ranking,
        paper_records,
        papers,
        proposals,
        writing,
    )
    for room in (*of_content, projects, plans, data_requests, evaluation_tasks, budget, processes, opinions):
        room.install_panels(panels)
    partnership_panels.install_panels(panels)
    meeting_tasks.install_panels(panels)
    describe_submissions()
    for room in (
        tasks, plans, processes, operations, cycles, holidays, deadlines, clocks, ladders, enclosures, staffing,
        substitutes, audit, rights, privacy, first_steps, healthz, metrics, *of_content, projects, analytics,
        references, imports,
    ):  # fmt: skip
        app.register_blueprint(room.blueprint)

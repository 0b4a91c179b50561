"""Builds the Flask application from the declarations of its areas.

An area is a feature package. Its `WebArea` lists the routes, menu entries and other parts that it contributes.
"""

from __future__ import annotations

from collections.abc import Sequence

from flask import Flask

from saanphaen.engine import ProcessEngine
from saanphaen.web.core.composition import compose
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.declarations.web_area import WebArea, declared_navigation_pages, declared_task_panels
from saanphaen.web.core.display.charts import install_charts
from saanphaen.web.core.error_pages.error_handlers import install_errors
from saanphaen.web.core.error_pages.other_positions import fitting_positions, refused_page
from saanphaen.web.core.http.address_log import install_address_log
from saanphaen.web.core.http.assets import install_assets
from saanphaen.web.core.http.cookies import install_cookie
from saanphaen.web.core.http.extensions import babel, csrf
from saanphaen.web.core.http.post_redirect_get import register as install_kept_pages
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.http.request_limits import install_request_limits
from saanphaen.web.core.http.security_headers import install_security_headers
from saanphaen.web.core.http.submitted_forms import page_of_forms
from saanphaen.web.core.navigation import install_navigation
from saanphaen.web.core.permissions.access_expectations import install_access_expectations
from saanphaen.web.core.permissions.route_guards import enforce_access, opens
from saanphaen.web.core.repeated_forms.hooks import install_repeated_forms
from saanphaen.web.core.runtime.application import configured_application
from saanphaen.web.core.runtime.logs import install_request_logging
from saanphaen.web.core.search.results import install_search
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.text.formatting import install_formatting
from saanphaen.web.core.users.directory_port import Directory
from saanphaen.web.core.withdrawals.kinds import install_withdrawable_kinds


def assemble(areas: Sequence[WebArea], settings: Settings, *, engine: ProcessEngine, people: Directory) -> Flask:
    """Return the application. Flask runs the request hooks in the order in which these steps add them."""
    app = configured_application(settings)
    _install_request_handling(app, settings)
    parts = compose(app, settings, engine, people)
    _install_template_globals(app, settings)
    _install_areas(app, areas, parts.panels)
    enforce_access(app)
    install_kept_pages(app)
    install_repeated_forms(app)
    return app


def _install_request_handling(app: Flask, settings: Settings) -> None:
    install_cookie(app, settings)
    install_request_logging(app)
    install_address_log(app, settings)
    install_security_headers(app)
    install_errors(app)
    babel.init_app(app, locale_selector=select_locale)
    install_request_limits(app)
    csrf.init_app(app)
    install_assets(app)
    install_charts(app)
    install_formatting(app)


def _install_template_globals(app: Flask, settings: Settings) -> None:
    app.jinja_env.globals.update(
        opens=opens,
        demo_mode=settings.demo,
        fitting_positions=fitting_positions,
        refused_page=refused_page,
        page_of_forms=page_of_forms,
    )
    app.context_processor(lambda: {"locale": select_locale()})


def _install_areas(app: Flask, areas: Sequence[WebArea], panels: Panels) -> None:
    install_navigation(app, declared_navigation_pages(areas))
    install_search(app, (source for area in areas for source in area.search))
    install_withdrawable_kinds(app, (kind for area in areas for kind in area.withdrawable))
    for install_panels in declared_task_panels(areas):
        install_panels(panels)
    for area in areas:
        for blueprint in area.blueprints:
            app.register_blueprint(blueprint)
        for provider in area.provides:
            provider.hook.connect(provider.implementation)
    for area in areas:
        for set_up in area.set_up:
            set_up(app)
    install_access_expectations(app)

"""The web application, which is built from the declarations of its areas (feature packages).

Every command imports this package, so the functions below import the pages only when they are called.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from flask import Flask

    from saanphaen.engine import ProcessEngine
    from saanphaen.web.core.config.settings import Settings
    from saanphaen.web.core.declarations.web_area import WebArea
    from saanphaen.web.core.users.directory_port import Directory


def installed_areas() -> tuple[WebArea, ...]:
    """Return the declarations of all areas, from the lowest layer to the highest."""
    from saanphaen.web.administration.area import AREA as ADMINISTRATION
    from saanphaen.web.budget.area import AREA as BUDGET
    from saanphaen.web.core.area import AREA as CORE
    from saanphaen.web.data.area import AREA as DATA
    from saanphaen.web.deadlines.area import AREA as DEADLINES
    from saanphaen.web.imports.area import AREA as IMPORTS
    from saanphaen.web.notifications.area import AREA as NOTIFICATIONS
    from saanphaen.web.organization.area import AREA as ORGANIZATION
    from saanphaen.web.participation.area import AREA as PARTICIPATION
    from saanphaen.web.plans.area import AREA as PLANS
    from saanphaen.web.processes.area import AREA as PROCESSES
    from saanphaen.web.public.area import AREA as PUBLIC
    from saanphaen.web.simulation.area import AREA as SIMULATION

    return (
        CORE,
        IMPORTS,
        ORGANIZATION,
        NOTIFICATIONS,
        PROCESSES,
        DATA,
        PLANS,
        BUDGET,
        DEADLINES,
        PARTICIPATION,
        ADMINISTRATION,
        PUBLIC,
        SIMULATION,
    )


def create_app(settings: Settings, *, engine: ProcessEngine, people: Directory) -> Flask:
    """Create the application, with the API if the settings turn it on."""
    from saanphaen.web.administration.operations.metrics import install_metrics
    from saanphaen.web.core.composition import EXTENSION
    from saanphaen.web.core.declarations.assembly import assemble

    app = assemble(installed_areas(), settings, engine=engine, people=people)
    if settings.api or settings.demo:
        from saanphaen.web.api.mounting import mount_api

        mount_api(app, app.extensions[EXTENSION])
    install_metrics(app)
    if settings.demo and settings.demo_key:
        from saanphaen.web.simulation.demo.key_guard import behind_key

        app.wsgi_app = behind_key(app.wsgi_app, settings.demo_key)  # type: ignore[method-assign,assignment]
    return app

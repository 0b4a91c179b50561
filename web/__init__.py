"""The web application, which is built from the declarations of its areas (feature packages).

Every command imports this package, so the functions below import the pages only when they are called.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

import workflows  # noqa: F401 - it keeps the old module paths of this package working too

if TYPE_CHECKING:
    from flask import Flask

    from engine import ProcessEngine
    from web.core.config.settings import Settings
    from web.core.declarations.web_area import WebArea
    from web.core.users.directory_port import Directory


def installed_areas() -> tuple[WebArea, ...]:
    """Return the declarations of all areas, from the lowest layer to the highest."""
    from web.administration.area import AREA as ADMINISTRATION
    from web.budget.area import AREA as BUDGET
    from web.core.area import AREA as CORE
    from web.data.area import AREA as DATA
    from web.deadlines.area import AREA as DEADLINES
    from web.imports.area import AREA as IMPORTS
    from web.notifications.area import AREA as NOTIFICATIONS
    from web.organization.area import AREA as ORGANIZATION
    from web.participation.area import AREA as PARTICIPATION
    from web.plans.area import AREA as PLANS
    from web.processes.area import AREA as PROCESSES
    from web.public.area import AREA as PUBLIC
    from web.simulation.area import AREA as SIMULATION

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
    from web.administration.operations.metrics import install_metrics
    from web.core.composition import EXTENSION
    from web.core.declarations.assembly import assemble

    app = assemble(installed_areas(), settings, engine=engine, people=people)
    if settings.api or settings.demo:
        from web.api.mounting import mount_api

        mount_api(app, app.extensions[EXTENSION])
    install_metrics(app)
    if settings.demo and settings.demo_key:
        from web.simulation.demo.key_guard import behind_key

        app.wsgi_app = behind_key(app.wsgi_app, settings.demo_key)  # type: ignore[method-assign,assignment]
    return app

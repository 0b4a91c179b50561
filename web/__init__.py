"""The web application, which is built from the declarations of its areas.

Every command imports this package, so the functions below import the pages only when they are called.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from flask import Flask

    from engine import ProcessEngine
    from web.core.config.settings import Settings
    from web.core.users.directory_port import Directory
    from web.core.web_area import WebArea


def installed_areas() -> tuple[WebArea, ...]:
    """Return the declarations of all areas, from the lowest layer to the highest."""
    from web.areas.administration import AREA as ADMINISTRATION
    from web.areas.budget import AREA as BUDGET
    from web.areas.core import AREA as CORE
    from web.areas.data import AREA as DATA
    from web.areas.deadlines import AREA as DEADLINES
    from web.areas.imports import AREA as IMPORTS
    from web.areas.notifications import AREA as NOTIFICATIONS
    from web.areas.organization import AREA as ORGANIZATION
    from web.areas.participation import AREA as PARTICIPATION
    from web.areas.plans import AREA as PLANS
    from web.areas.processes import AREA as PROCESSES
    from web.areas.simulation import AREA as SIMULATION
    from web.public.area import AREA as PUBLIC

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


def load_error_messages() -> None:
    """Load the error messages of all areas. A command that has no application calls this before it shows an error."""
    from web.core.error_pages.error_messages import add_error_messages

    for area in installed_areas():
        for messages in area.error_messages:
            add_error_messages(messages)


def create_app(settings: Settings, *, engine: ProcessEngine, people: Directory) -> Flask:
    """Create the application, with the API if the settings turn it on."""
    from web.core.assembly import assemble
    from web.core.composition import EXTENSION

    load_error_messages()
    app = assemble(installed_areas(), settings, engine=engine, people=people)
    if settings.api or settings.demo:
        from web.api.mounting import mount_api

        mount_api(app, app.extensions[EXTENSION])
    return app

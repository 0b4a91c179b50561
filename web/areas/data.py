"""Declares the data catalogue to the web application."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.navigation import Place
from web.core.web_area import Ordered, WebArea
from web.data.editing.access import ROUTES as EDITING_ACCESS
from web.data.editing.views import blueprint as editing_blueprint
from web.data.error_messages import MESSAGES as DATA_MESSAGES
from web.data.imports import blueprint as imports_blueprint
from web.data.imports.access import ROUTES as IMPORTS_ACCESS
from web.data.pages import blueprint as pages_blueprint
from web.data.pages.access import ROUTES as PAGES_ACCESS
from web.data.releases.access import ROUTES as RELEASES_ACCESS
from web.data.releases.bulk import blueprint as bulk_releases_blueprint
from web.data.releases.views import blueprint as releases_blueprint
from web.data.subscriptions.access import ROUTES as SUBSCRIPTIONS_ACCESS
from web.data.subscriptions.views import blueprint as subscriptions_blueprint

AREA: Final = WebArea(
    blueprints=(
        pages_blueprint,
        editing_blueprint,
        imports_blueprint,
        releases_blueprint,
        bulk_releases_blueprint,
        subscriptions_blueprint,
    ),
    access=(
        Ordered(PAGES_ACCESS, order=120),
        Ordered(EDITING_ACCESS, order=140),
        Ordered(IMPORTS_ACCESS, order=150),
        Ordered(RELEASES_ACCESS, order=160),
        Ordered(SUBSCRIPTIONS_ACCESS, order=170),
    ),
    navigation=(
        Place(
            endpoint="data.index",
            label=_l("Data"),
            icon="graph-up",
            key="KeyK",
            about=_l("Statistics with their sources"),
            order=70,
        ),
    ),
    error_messages=(DATA_MESSAGES,),
)

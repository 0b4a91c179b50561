"""The blueprints of all pages under /data."""

from __future__ import annotations

from typing import Final

from web.data import imports, pages
from web.data.editing import views as editing
from web.data.releases import bulk
from web.data.releases import views as releases
from web.data.requests import views as requests
from web.data.subscriptions import views as subscriptions

BLUEPRINTS: Final = (
    pages.blueprint,
    requests.blueprint,
    editing.blueprint,
    imports.blueprint,
    releases.blueprint,
    bulk.blueprint,
    subscriptions.blueprint,
)  # fmt: skip

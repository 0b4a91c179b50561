"""Combines the access rules of all pages under /data."""

from __future__ import annotations

from typing import Final

from web.data.editing import access as editing
from web.data.imports import access as imports
from web.data.pages import access as pages
from web.data.releases import access as releases
from web.data.requests import access as requests
from web.data.subscriptions import access as subscriptions

ROUTES: Final = (
    *pages.ROUTES,
    *requests.ROUTES,
    *editing.ROUTES,
    *imports.ROUTES,
    *releases.ROUTES,
    *subscriptions.ROUTES,
)  # fmt: skip

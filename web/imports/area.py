"""Declares the shared import flow to the web application."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.imports.views import blueprint as imports_blueprint

AREA: Final = WebArea(
    blueprints=(imports_blueprint,),
)

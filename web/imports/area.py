"""Declares the shared import flow to the web application."""

from __future__ import annotations

from typing import Final

from web.core.declarations.web_area import WebArea
from web.imports.views import blueprint as imports_blueprint

AREA: Final = WebArea(
    blueprints=(imports_blueprint,),
)

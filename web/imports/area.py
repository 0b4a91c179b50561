"""Declares the shared import flow to the web application."""

from __future__ import annotations

from typing import Final

from web.core.declarations.web_area import WebArea
from web.imports.access import ROUTES as IMPORTS_ACCESS
from web.imports.error_messages import MESSAGES as IMPORTS_MESSAGES
from web.imports.views import blueprint as imports_blueprint
from workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(imports_blueprint,),
    access=(Ordered(530, IMPORTS_ACCESS),),
    error_messages=(IMPORTS_MESSAGES,),
)

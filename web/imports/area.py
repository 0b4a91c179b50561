"""Declares the shared import flow to the web application."""

from __future__ import annotations

from typing import Final

from flask import Flask

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.imports.views import blueprint as imports_blueprint
from saanphaen.workflows.core.richtext.word_diff import redline


def _add_template_globals(app: Flask) -> None:
    app.add_template_global(redline, "mark_differences")


AREA: Final = WebArea(
    blueprints=(imports_blueprint,),
    set_up=(_add_template_globals,),
)

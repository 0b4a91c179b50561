"""Declares the public site to the web application."""

from __future__ import annotations

from typing import Final

from web.core.declarations.web_area import WebArea
from web.public.action_plans import install_panels as install_announcement_panels
from web.public.blueprint import blueprint as public_blueprint
from workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(public_blueprint,),
    task_panels=(Ordered(280, install_announcement_panels),),
)

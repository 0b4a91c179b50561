"""Declares the public site to the web application."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.public.action_plans import install_panels as install_announcement_panels
from saanphaen.web.public.blueprint import blueprint as public_blueprint
from saanphaen.workflows.core.ordering import Ordered

AREA: Final = WebArea(
    blueprints=(public_blueprint,),
    task_panels=(Ordered(280, install_announcement_panels),),
)

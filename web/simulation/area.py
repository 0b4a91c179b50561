"""Declares the demo tools to the web application."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.simulation.demo import register as install_demo_tools

AREA: Final = WebArea(
    set_up=(install_demo_tools,),
)

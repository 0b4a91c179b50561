"""The demo's start page, toolbar, clock controls and mailbox. A real installation registers none of them."""

from __future__ import annotations

from flask import Flask

from saanphaen.web.core.composition import EXTENSION, Composition
from saanphaen.web.core.demo_clock import DemoClock


def register(app: Flask) -> None:
    """Register the demo tools if the engine runs on the demo clock, which only a demo database gets."""
    composition: Composition = app.extensions[EXTENSION]
    if composition.settings.demo and isinstance(composition.engine.clock, DemoClock):
        from saanphaen.web.simulation.demo.views import (
            install_demo,  # a real installation does not load the invented people
        )

        install_demo(app)

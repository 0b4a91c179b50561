"""The workspace in which a unit writes its plan: chapters, text and numbers, findings, parts given to offices."""

from __future__ import annotations

from web.core.panels import Panels
from web.writing import acts, baselines, changes, comments, editor, images, members, presence  # noqa: F401  # each adds its routes
from web.writing.live import views as live_views  # noqa: F401  # adds its routes
from web.writing.offices import open_parts_slots, part_slots
from web.writing.views import blueprint


def install_panels(panels: Panels) -> None:
    """Lead from the task of an office to its part, and tell the plan's writers which are still out."""
    panels.contribute(part_slots, order=2)
    panels.contribute(open_parts_slots, order=5)


__all__ = ["blueprint", "install_panels"]

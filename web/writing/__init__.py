"""The workspace in which a unit writes its plan: chapters, text and numbers, findings, parts given to offices."""

from __future__ import annotations

from web.core.panels import Panels
from web.writing import acts, changes, comments, members, presence  # noqa: F401  # each adds its addresses to the blueprint
from web.writing.offices import open_parts_panel, part_panel
from web.writing.views import blueprint


def install_panels(panels: Panels) -> None:
    """Lead from the task of an office to its part, and tell the plan's writers which are still out."""
    panels.add_panel(part_panel, order=2)
    panels.add_panel(open_parts_panel, order=5)


__all__ = ["blueprint", "install_panels"]

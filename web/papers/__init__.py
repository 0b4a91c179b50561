"""The official forms of a plan: beside its editions, the page that checks a paper, and their versions."""

from __future__ import annotations

from web.core.panels import Panels
from web.papers import check, forms  # noqa: F401  # they add their pages to the blueprint
from web.papers.page import waiting_panel
from web.papers.views import blueprint


def install_panels(panels: Panels) -> None:
    """Tell above the form of a decision that its papers are still to come."""
    panels.add_panel(waiting_panel, order=1)


__all__ = ["blueprint", "install_panels"]

"""The official forms of a plan: beside its editions, the page that checks a paper, its letters, and the versions."""

from __future__ import annotations

from web.core.panels import Panels
from web.papers import check, forms, letterhead, letters  # noqa: F401  # they add their pages to the blueprint
from web.papers.letter_page import letters_slots
from web.papers.page import waiting_slots
from web.papers.views import blueprint


def install_panels(panels: Panels) -> None:
    """Tell above the form of a decision that its papers are still to come, and offer the letters of a task."""
    panels.contribute(waiting_slots, order=1)
    panels.contribute(letters_slots, order=9)


__all__ = ["blueprint", "install_panels"]

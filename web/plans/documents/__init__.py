"""The pages for a plan's official forms and letters, their verification and their template versions."""

from __future__ import annotations

from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.plans.documents import (  # noqa: F401
    form_versions,
    letterhead,
    letters,
    verification,  # they add their pages to the blueprint
)
from saanphaen.web.plans.documents.letter_page import letters_slots
from saanphaen.web.plans.documents.page import pending_documents_panel
from saanphaen.web.plans.documents.views import blueprint


def install_panels(panels: Panels) -> None:
    """Register the panels that list a task's letters and report that its documents are still being generated."""
    panels.contribute(pending_documents_panel, order=1, details=[])
    panels.contribute(letters_slots, order=9, details=["documents"])


__all__ = ["blueprint", "install_panels"]

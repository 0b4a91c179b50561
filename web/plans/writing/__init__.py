"""The workspace in which a unit writes its plan, reviews findings and assigns parts to offices."""

from __future__ import annotations

from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.plans.writing import (  # noqa: F401
    actions,
    baselines,
    changes,
    comments,
    content_views,
    editor,
    images,
    member_projects,
    presence,
)
from saanphaen.web.plans.writing.live import views as live_views  # noqa: F401  # adds its routes
from saanphaen.web.plans.writing.offices import open_parts_slots, open_returns_slots, part_slots
from saanphaen.web.plans.writing.views import blueprint


def install_panels(panels: Panels) -> None:
    """Register the panels that link an office's task to its part and show planners the outstanding parts."""
    panels.contribute(part_slots, order=2, details=[])
    panels.contribute(open_parts_slots, order=5, details=[])
    panels.contribute(open_returns_slots, order=5, details=[])


__all__ = ["blueprint", "install_panels"]

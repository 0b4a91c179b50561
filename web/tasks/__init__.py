"""The inbox and the task page."""

from __future__ import annotations

from web.tasks import (  # noqa: F401 - they add their pages to the blueprint
    agenda,
    autosave,
    complete,
    correction,
    due,
    enclosure_view,
    hand_over,
    take_back,
)
from web.tasks.views import blueprint

__all__ = ["blueprint"]

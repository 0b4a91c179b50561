"""The inbox and the task page."""

from __future__ import annotations

from web.tasks import (  # they add their pages to the blueprint
    correcting,  # noqa: F401
    draft_view,  # noqa: F401
    due_sum,  # noqa: F401
    enclosure_view,  # noqa: F401
    handing_over,  # noqa: F401
    taking_back,  # noqa: F401
    uniting,  # noqa: F401
)
from web.tasks.views import blueprint

__all__ = ["blueprint"]

"""Pages on which administrators view and repair incidents, and check the health of the workers."""

from __future__ import annotations

from saanphaen.web.administration.operations import (
    approvals,  # noqa: F401  # they add their pages to the blueprint
    health_page,  # noqa: F401
    reassign_task,  # noqa: F401
)
from saanphaen.web.administration.operations.views import blueprint

__all__ = ["blueprint"]

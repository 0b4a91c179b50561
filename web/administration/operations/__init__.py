"""Pages on which administrators view and repair incidents, and check the health of the workers."""

from __future__ import annotations

from web.administration.operations import approvals  # noqa: F401  # they add their pages to the blueprint
from web.administration.operations import health_page as health  # noqa: F401
from web.administration.operations import reassign_task as give  # noqa: F401
from web.administration.operations.views import blueprint

__all__ = ["blueprint"]

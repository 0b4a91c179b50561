"""The "Slow steps" pages, which show where the time goes in a process."""

from __future__ import annotations

from saanphaen.web.deadlines.analytics import cases, exports  # noqa: F401  # They add their routes to the blueprint.
from saanphaen.web.deadlines.analytics.views import blueprint

__all__ = ["blueprint"]

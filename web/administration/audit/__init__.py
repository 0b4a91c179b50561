"""The auditor's own pages: all histories, who read which file, what was done with accounts; the proof of the trail."""

from __future__ import annotations

from web.administration.audit import plan_report as report  # noqa: F401
from web.administration.audit import verify_views as check  # noqa: F401  # they add their pages to the blueprint
from web.administration.audit.views import blueprint

__all__ = ["blueprint"]

"""The auditor's own pages: all histories, who read which file, what was done with accounts; the proof of the trail."""

from __future__ import annotations

from web.audit import check, report  # noqa: F401  # they add their pages to the blueprint
from web.audit.views import blueprint

__all__ = ["blueprint"]

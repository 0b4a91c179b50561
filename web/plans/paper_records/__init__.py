"""Pages on which an office records what happened on paper."""

from __future__ import annotations

from saanphaen.web.plans.paper_records.task_panel import install_panels
from saanphaen.web.plans.paper_records.views import blueprint

__all__ = ["blueprint", "install_panels"]

"""The pages that open an action plan and set its envelope, and the tabs of all action plan pages."""

from __future__ import annotations

from saanphaen.web.budget.action_plans.overview.task_page import install_panels
from saanphaen.web.budget.action_plans.overview.views import blueprint

__all__ = ["blueprint", "install_panels"]

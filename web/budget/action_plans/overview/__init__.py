"""Opening an action plan, its envelope, and the tabs that its pages share."""

from __future__ import annotations

from web.budget.action_plans.overview.task_page import install_panels
from web.budget.action_plans.overview.views import blueprint

__all__ = ["blueprint", "install_panels"]

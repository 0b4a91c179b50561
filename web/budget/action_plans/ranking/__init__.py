"""The ranked list of an action plan, and the submitted projects of a whole cycle."""

from __future__ import annotations

from saanphaen.web.budget.action_plans.ranking import cycle_projects  # noqa: F401 - importing it adds its route
from saanphaen.web.budget.action_plans.ranking.task_page import install_panels
from saanphaen.web.budget.action_plans.ranking.views import blueprint

__all__ = ["blueprint", "install_panels"]

"""The pages on which offices and planners propose projects for an action plan."""

from __future__ import annotations

from web.action_plans.proposals import evidence, picking, proposal, views  # noqa: F401  # each adds its pages
from web.action_plans.proposals.loading import blueprint
from web.action_plans.proposals.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

"""The pages on which offices and planners propose projects for an action plan."""

from __future__ import annotations

# importing them adds their routes
from saanphaen.web.budget.action_plans.proposals import (  # noqa: F401
    evidence,
    project_picker,
    proposal,
    views,
)
from saanphaen.web.budget.action_plans.proposals.loading import blueprint
from saanphaen.web.budget.action_plans.proposals.task_page import install_panels

__all__ = ["blueprint", "install_panels"]

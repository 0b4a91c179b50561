"""The pages for answers of ministries, and for objections to the annual plans of agencies."""

from saanphaen.web.budget.action_plans.ministries.objections import blueprint, install_panels

__all__ = ["blueprint", "install_panels"]

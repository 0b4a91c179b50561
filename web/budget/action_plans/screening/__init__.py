"""The grid and the import of screening results."""

from saanphaen.web.budget.action_plans.screening.views import blueprint, install_panels

__all__ = ["blueprint", "install_panels"]

"""The pages for answers of ministries, and for objections to the annual plans of agencies."""

from web.action_plans.ministries import answers
from web.action_plans.ministries.objections import blueprint, install_panels

__all__ = ["answers", "blueprint", "install_panels"]

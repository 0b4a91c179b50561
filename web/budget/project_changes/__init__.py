"""The pages that request and show project changes."""

from saanphaen.web.budget.project_changes.page import install_panels
from saanphaen.web.budget.project_changes.views import blueprint

__all__ = ["blueprint", "install_panels"]

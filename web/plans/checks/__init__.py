"""Shows a plan's content findings next to fields, before submission and to reviewers, who can pin remarks.

A finding is a problem that an automatic check found. The modules are imported because they register routes and template
helpers.
"""

from __future__ import annotations

from saanphaen.web.plans.checks import (
    blocking_rules,  # noqa: F401
    bulk_fixes,  # noqa: F401
    edition_context,  # noqa: F401
    edition_summary,  # noqa: F401
    funders,  # noqa: F401
    goal_alignment,  # noqa: F401  # add routes
    name_matching,  # noqa: F401
    pinned_remarks,  # noqa: F401
    views,  # noqa: F401
)
from saanphaen.web.plans.checks.comparison import views as comparison_views  # noqa: F401  # add routes
from saanphaen.web.plans.checks.task_panels import install_panels

__all__ = ["install_panels"]

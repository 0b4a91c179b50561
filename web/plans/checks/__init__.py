"""Shows a plan's content findings next to fields, before submission and to reviewers, who can pin remarks.

A finding is a problem that an automatic check found. The modules are imported because they register routes and template
helpers.
"""

from __future__ import annotations

from web.plans.checks import blocking_rules as rules  # noqa: F401
from web.plans.checks import bulk_fixes as fixes  # noqa: F401
from web.plans.checks import edition_context as around  # noqa: F401
from web.plans.checks import edition_summary as summary  # noqa: F401
from web.plans.checks import goal_alignment as above  # noqa: F401  # add routes
from web.plans.checks import name_matching as names  # noqa: F401
from web.plans.checks import pinned_remarks as pins  # noqa: F401
from web.plans.checks import views  # noqa: F401
from web.plans.checks.comparison import views as compare  # noqa: F401  # add routes
from web.plans.checks.task_panels import install_panels

__all__ = ["install_panels"]

"""The pages for a draft plan's projects, and the project search and map across submitted plans."""

from __future__ import annotations

from saanphaen.web.plans.projects import (  # noqa: F401 - Importing registers the routes.
    grid_views,
    project_views,
    saving,
    search,
    similar_names,
    tab_views,
    views,
)
from saanphaen.web.plans.projects.call import intake_routes  # noqa: F401
from saanphaen.web.plans.projects.call import views as call_views  # noqa: F401
from saanphaen.web.plans.projects.cluster_offers import views as cluster_offers_views  # noqa: F401 - Registers routes.
from saanphaen.web.plans.projects.cluster_offers.task_panels import install_panels
from saanphaen.web.plans.projects.importing import views as importing_views  # noqa: F401
from saanphaen.web.plans.projects.importing import (
    word_import,  # noqa: F401
)

__all__ = ["install_panels"]

"""The pages for a draft plan's projects, and the project search and map across submitted plans."""

from __future__ import annotations

from web.plans.projects import grid_views, saving, search, views  # noqa: F401 - Importing registers the routes.
from web.plans.projects import project_views as project  # noqa: F401
from web.plans.projects import similar_names as similar  # noqa: F401
from web.plans.projects.cluster_offers import views as offers  # noqa: F401 - Registers routes.
from web.plans.projects.cluster_offers.task_panels import install_panels
from web.plans.projects.importing import legacy_columns as columns  # noqa: F401 - Registers routes.
from web.plans.projects.importing import views as imports  # noqa: F401
from web.plans.projects.importing import word_import as text  # noqa: F401

__all__ = ["install_panels"]

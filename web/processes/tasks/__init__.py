"""The inbox and the task page."""

from __future__ import annotations

from saanphaen.web.processes.tasks import (  # noqa: F401 - they add their pages to the blueprint
    agenda,
    autosave,
    due_date_explanation,
    reassign,
    required_files_view,
    uploads,
)
from saanphaen.web.processes.tasks.completion import (  # noqa: F401 - they add their pages to the blueprint
    complete,
    correction,
    reopen,
)
from saanphaen.web.processes.tasks.views import blueprint

__all__ = ["blueprint"]

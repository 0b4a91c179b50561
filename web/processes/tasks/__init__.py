"""The inbox and the task page."""

from __future__ import annotations

from web.processes.tasks import (  # noqa: F401 - they add their pages to the blueprint
    agenda,
    autosave,
    due_date_explanation,
    reassign,
    required_files_view,
    uploads,
)
from web.processes.tasks.completion import (  # noqa: F401 - they add their pages to the blueprint
    complete,
    correction,
    reopen,
)
from web.processes.tasks.views import blueprint

__all__ = ["blueprint"]

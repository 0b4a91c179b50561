"""The inbox and the task page."""

from __future__ import annotations

from web.processes.tasks import agenda, autosave  # noqa: F401 - they add their pages to the blueprint
from web.processes.tasks import due_date_explanation as due  # noqa: F401
from web.processes.tasks import reassign as hand_over  # noqa: F401
from web.processes.tasks import required_files_view as enclosure_view  # noqa: F401
from web.processes.tasks.completion import complete, correction  # noqa: F401 - they add their pages to the blueprint
from web.processes.tasks.completion import reopen as take_back  # noqa: F401
from web.processes.tasks.views import blueprint

__all__ = ["blueprint"]

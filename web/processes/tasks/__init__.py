"""The inbox and the task page.

- `views.py`: the routes of the inbox and the task page, and claiming or releasing a task
- `inbox_page/`: the inbox's lists, their order and their rows
- `page.py`, `page_sections/`: assembling the task page, with earlier answers, history, required files and warnings
- `form_loading.py`, `submission.py`: filling a task's form, and reading what it sends
- `autosave.py`, `concurrent_edits.py`, `form_drafts/`: saving a draft, and merging it with a colleague's
- `completion/`: completing a task, checking the answers first, opening the next task, and correcting or reopening one
- `plan_turns.py`: letting the tasks of plans take turns in a web process
- `withdrawal_offer.py`: whether the user can withdraw a completed task, and what to do otherwise
- `reassign.py`, `forms.py`, `assignees.py`: reassigning a task, and describing who has it
- `uploads.py`, `required_files_view.py`: the files of a task's form, and those that an edition still lacks
- `agenda.py`: combining a body's agenda tasks into one
- `due_date_explanation.py`: how a task's due date was counted
- `waiting_block.py`: the block that says what a record waits for
- `return_url.py`: returning to the list from which a task was opened

Elsewhere:

- Features add their own content to the task page through `web/core/task_panels/`, and comments on a task are in
  `web/deadlines/conversation/`.
"""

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

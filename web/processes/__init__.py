"""The inbox and the task page, and the pages on which administrators edit, deploy, migrate and repair processes.

- `tasks/`: the inbox, the task page, and completing, reassigning or withdrawing a task
- `start.py`, `requests/`: starting a case of an office's own process, and the page of that request
- `instances/`: the page of a process instance, with its state, data and history
- `repairs/`: repairing a running instance, for example by skipping a step
- `versions/`: showing, comparing, uploading, exporting and restoring deployed versions
- `migrations/`: moving running plans to another version
- `drafts/`: creating, commenting on, proposing and approving a draft
- `editor/`: the editors of a draft's diagram, list of steps, forms and decision tables
- `test_runs/`: trying a draft in all roles, and saving scenarios
- `changes/`, `deadline_impact/`: how two versions differ, and what a draft does to the statutory deadlines
- `text/`: steps, conditions, decision tables and validation findings in plain language
- `roles.py`: adding and renaming roles
- `translations.py`: translating an office's own processes into English
- `blueprint.py`, `routes.py`, `inputs.py`: the blueprint and the inputs that these pages share
- `search.py`, `subpages.py`: the tasks, cases and pages that the global search offers

Elsewhere:

- The fields of a task's form are drawn by `web/core/task_forms/`, and the shipped forms are in
  `workflows/processes/definitions/`.
- The scripts of the diagram editor are in `web/frontend/src/modeler/`, and the page of incidents is in
  `web/administration/operations/`.
"""

PUBLIC_MODULES = (
    "repairs.values",
    "tasks.assignees",
    "tasks.form_loading",
    "tasks.waiting_block",
    "text.expressions.instance_data",
)

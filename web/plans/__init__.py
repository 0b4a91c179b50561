"""The pages for planning cycles, and for writing, checking and reading plans and their projects.

- `cycles/`: opening, rescheduling and cancelling a cycle, and its board and calendar
- `views.py`, `plan_page/`: the list of plans, and a plan's page with its status, next action, forecast and history
- `writing/`, `working_copy.py`: the editor of chapters and indicators, with comments and assigned parts
- `projects/`: the project form and grid, imports, the call for projects, offers to a cluster, and the national project
  search with its map and workbook (`projects/search_export.py`)
- `checks/`: the findings of the automatic checks, reviewers' pinned remarks, and comparing two editions
- `editions/`: reading an edition
- `attachments/`: uploading and downloading a plan's files, and releasing them to the public
- `required_files/`: which files each submission step requires
- `documents/`: official forms, letters, letterheads, and verifying a printed document
- `seals/`: the office seal and the certificates of other offices
- `panels/`: what plans add to task pages, such as files, remarks, agendas and letters
- `data_requests/`: asking offices for data, and the grid in which they answer
- `needs/`: the needs that agencies have stated
- `remarks.py`: closing a reviewing body's remark, or carrying it forward
- `paper_records/`: recording what happened on paper
- `exchange/`: sending and importing sealed files between installations
- `registration/`: registering the plan that is already in force
- `references/`: importing national and regional goals
- `correction_notes/`: notes that correct a signature, a sent letter or a paper record
- `due_date_explanation.py`: how a step's due date was counted
- `withdrawable.py`: withdrawing an assignment or a proposal
- `routes.py`: the blueprint of these pages
- `search.py`, `subpages.py`: the plans, projects, letters and pages that the global search offers

Elsewhere:

- The wording of the automatic checks is in `web/core/text/plan_content.py`, and the layouts of printed documents are in
  `workflows/plans/documents/rendering/`.
- The pages of annual action plans are in `web/budget/action_plans/`, and those that citizens see in `web/public/`.
"""

PUBLIC_MODULES = (
    "attachments.files",
    "attachments.read_permissions",
    "checks.display",
    "documents.printed_downloads",
    "documents.reports",
    "plan_page.next_action",
    "plan_page.page",
    "plan_page.shown_version",
    "working_copy",
)

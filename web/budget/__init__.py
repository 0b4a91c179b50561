"""The pages for action plans, the budget ledger, project changes, monitoring and evaluation.

- `action_plans/`: the annual action plan, with its envelope, proposals, rules, ranking, screening and ministries'
  answers
- `ledger/`: a budget year's overview, projects, allotment letters and history
- `statements/`: importing and comparing bills, acts and allotments, and matching their lines with activities
- `contracts/`: the form, list and export of contracts
- `project_changes/`: requesting and showing a change to a project
- `monitoring/`: the governor's overview, progress reports, spending, early warnings, indicators, site visits, the year
  end and public releases
- `evaluation/`: evaluations and lessons
- `withdrawals/`, `withdrawal_dependents.py`: withdrawing an entry, and what goes with it
- `layout.py`, `project_sections.py`: the tabs of a year, and the sections of a project's page
- `project_search.py`: the search in a form whose lists cannot offer all projects
- `labels.py`: the labels of the parts of a budget and of a project's status
- `search.py`, `subpages.py`: the projects and pages that the global search offers

Elsewhere:

- What citizens see of a year is in `web/public/delivery/`, and the wording of budget notifications in
  `web/notifications/messages/budget_texts.py`.
"""

PUBLIC_MODULES = ()

"""The budget years of a unit, each with its current projects and its append-only ledger.

- `models.py`, `states.py`: the tables of years, projects, statements and contracts, and their codes
- `permissions.py`: who may read and change a budget year
- `balances/`: how budget, committed, paid, available, returned and lapsed money are calculated
- `breakdown.py`: the parts of a budget that every page and file shows
- `years.py`, `projects_from_plan.py`: opening a year, and taking its projects from the submitted action plan
- `origins.py`, `plan_values.py`, `spans.py`, `owners.py`: a project's links to plans, to its other years and to its
  office
- `corrections.py`: correcting the details of a project that need no approval
- `statements.py`, `lines.py`: recording, reading and withdrawing a budget bill, act or allotment
- `imports.py`, `undo.py`: importing a statement from a file, and undoing that
- `typed/`: statements and allotment letters that planners type by hand
- `matching/`, `shares.py`: suggesting and confirming which activities a budget line pays for
- `funds.py`: reserving, freeing and moving money
- `contracts/`: reading contracts, and the money that they commit
- `reconciliation.py`: reconciling the figures of imported sheets with an office's reports
- `follow_up.py`, `notifications.py`: reminding planners of what the ledger lacks, and telling offices about their money
- `command_support.py`, `withdrawing.py`, `errors.py`: the locking, logging, withdrawal and errors that commands share

Elsewhere:

- The commands that change a contract are in `workflows/budget/contracts/`.
- The dates on which the tasks for the bill, the act and the allotment open are timers in
  `workflows/processes/definitions/parts/follow-up-year.bpmn`.
"""

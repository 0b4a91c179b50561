"""A year's money, from the request in an annual action plan to the evaluation of its results.

- `action_plans/`: the annual action plan, with its proposals, eligibility rules, envelope, ranking and screening
- `documents/`: the printed lists, project briefs and book of an action plan
- `ledger/`: budget years, their projects, statements and allotments, and all balances
- `contracts/`: recording, amending and cancelling a contract, whose fields are in `ledger/models.py` and
  `ledger/contracts/values.py`
- `project_changes/`: changes to projects, transfers of money, and which committee must approve them
- `monitoring/`: progress reports, spending, early warnings, site visits, the year end and public releases
- `evaluation/`: the evaluation of a year or a plan, and the lessons for the next plan
- `withdrawals/`, `report_withdrawal.py`: what becomes of a year when an entry or a progress report is withdrawn
- `search.py`: what the global search finds of a year's projects

Elsewhere:

- The readers of budget files, progress sheets and spending reports are in `workflows/imports/readers/kinds/budget/`.
- The projects of an action plan are plan content, in `workflows/plans/content/`. Its eligibility, readiness and
  envelope tables are the DMN files in `workflows/processes/definitions/`.
- When a year's tasks open, and who gets them, is drawn in `workflows/processes/definitions/parts/follow-up-year.bpmn`.
- Formatting baht is in `workflows/core/money.py`.
"""

PUBLIC_MODULES = (
    "ledger.command_support",
    "ledger.models",
    "ledger.permissions",
)

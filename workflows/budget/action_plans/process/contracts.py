"""The actions of the processes `action-plan` and `action-cycle`, and the requirements for their diagrams.

Administrators can edit the diagrams. A contract names the steps (actions) that the code relies on, and their order.
"""

from __future__ import annotations

from typing import Final

from workflows.organization import assignees
from workflows.plans.rules.process_contracts import (
    OPENS_PLAN_RECORD,
    RESOLVE,
    SIGN,
    SUBMISSION_ACTIONS,
    SUBMISSION_REQUIREMENTS,
)
from workflows.plans.schedule.contract import CYCLE_ACTIONS, CYCLE_REQUIREMENTS
from workflows.processes.contracts import Action, Contract, Required

OPEN: Final = Action("action.open", "open")
# The planner calls on the offices to propose projects.
CALL: Final = Action("action.call", "call")

ACTION_PLAN: Final = Contract(
    assignees.ACTION_PLAN,
    (OPEN, CALL, *SUBMISSION_ACTIONS),
    (Required(OPEN, OPENS_PLAN_RECORD, before=(CALL, RESOLVE, SIGN)), *SUBMISSION_REQUIREMENTS),
)
ACTION_CYCLE: Final = Contract(assignees.ACTION_CYCLE, CYCLE_ACTIONS, CYCLE_REQUIREMENTS)

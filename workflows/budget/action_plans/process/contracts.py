"""The actions of the processes `action-plan` and `action-cycle`, and the requirements for their diagrams."""

from __future__ import annotations

from typing import Final

from workflows.organization import assignees
from workflows.plans.rules.process_contracts import (
    OPENS_FILE,
    RESOLVE,
    SIGN,
    SUBMISSION_ACTIONS,
    SUBMISSION_REQUIREMENTS,
)
from workflows.plans.schedule.contract import CYCLE_ACTIONS, CYCLE_REQUIREMENTS
from workflows.processes.contracts import Action, Contract, Required

OPEN: Final = Action("action.open", "open")
CALL: Final = Action("action.call", "call")

ACTION_PLAN: Final = Contract(
    assignees.ACTION_PLAN,
    (OPEN, CALL, *SUBMISSION_ACTIONS),
    (Required(OPEN, OPENS_FILE, before=(CALL, RESOLVE, SIGN)), *SUBMISSION_REQUIREMENTS),
)
ACTION_CYCLE: Final = Contract(assignees.ACTION_CYCLE, CYCLE_ACTIONS, CYCLE_REQUIREMENTS)

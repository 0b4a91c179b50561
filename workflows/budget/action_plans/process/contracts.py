"""The actions of the processes `action-plan` and `action-cycle`, and the requirements for their diagrams.

Administrators can edit the diagrams. A contract names the steps (actions) that the code relies on, and their order.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.organization import assignees
from saanphaen.workflows.plans.rules.process_contracts import (
    OPENS_PLAN_RECORD,
    RESOLVE,
    SIGN,
    SUBMISSION_ACTIONS,
    SUBMISSION_REQUIREMENTS,
)
from saanphaen.workflows.plans.schedule.contract import CYCLE_ACTIONS, CYCLE_REQUIREMENTS
from saanphaen.workflows.processes.contracts import Action, Contract, Required

OPEN_ACTION_PLAN: Final = Action(name="action.open", step="open")
# The planner calls on the offices to propose projects.
CALL_FOR_PROPOSALS: Final = Action(name="action.call", step="call")

ACTION_PLAN: Final = Contract(
    process_id=assignees.ACTION_PLAN,
    actions=(OPEN_ACTION_PLAN, CALL_FOR_PROPOSALS, *SUBMISSION_ACTIONS),
    requirements=(
        Required(action=OPEN_ACTION_PLAN, reason=OPENS_PLAN_RECORD, before=(CALL_FOR_PROPOSALS, RESOLVE, SIGN)),
        *SUBMISSION_REQUIREMENTS,
    ),
)
ACTION_CYCLE: Final = Contract(
    process_id=assignees.ACTION_CYCLE, actions=CYCLE_ACTIONS, requirements=CYCLE_REQUIREMENTS
)

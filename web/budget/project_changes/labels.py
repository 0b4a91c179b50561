"""The labels of a project change's official cases, approval steps, states and fields."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.workflows.budget.project_changes.values import Case, ChangeState, ProjectChangeStep

CASES: Final = {
    Case.EDIT: _l("Case 1: edit a project"),
    Case.REPLACE: _l("Case 2: cancel a project, or add one outside the plan"),
    Case.EDIT_FLAGSHIP: _l("Case 3: edit a flagship project"),
    Case.REPLACE_FLAGSHIP: _l("Case 4: cancel a flagship project, or use its funds outside the plan"),
    Case.LEFTOVER: _l("Case 5: use leftover money"),
    Case.LAPSE: _l("Case 6: compensate a lapsed budget"),
}
STEPS: Final = {
    ProjectChangeStep.OPINION: _l("The Budget Bureau's opinion"),
    ProjectChangeStep.COMMITTEE: _l("Resolution of the provincial or cluster committee"),
    ProjectChangeStep.REGIONAL: _l("Resolution of the regional sub-committee"),
    ProjectChangeStep.NATIONAL: _l("Resolution of the policy committee"),
    ProjectChangeStep.TRANSFER: _l("Order for the transfer or change"),
}
# Each state's label and the CSS class of its badge.
STATES: Final = {
    ChangeState.PENDING: (_l("Awaiting a decision"), "due"),
    ChangeState.APPLIED: (_l("Change applied"), "done"),
    ChangeState.RETURNED: (_l("Request returned"), "late"),
    ChangeState.REJECTED: (_l("Request rejected"), "late"),
    ChangeState.WITHDRAWN: (_l("Request withdrawn"), "neutral"),
    ChangeState.STOPPED: (_l("Ended without a result"), "neutral"),
}
OUTCOMES: Final = {
    "approve": (_l("Step passed"), "done"),
    "return": STATES[ChangeState.RETURNED],
    "reject": STATES[ChangeState.REJECTED],
}
FIELDS: Final = {
    "name": _l("Project name"),
    "owner": _l("Responsible office"),
    "owner_name": _l("Responsible office"),
    "district": _l("District"),
    "place": _l("Project sites"),
    "reason": _l("Rationale"),
    "objectives": _l("Objectives"),
    "output": _l("Project output"),
    "outcome": _l("Project outcome"),
    "target_group": _l("Target group"),
}

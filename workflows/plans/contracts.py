"""The actions of the statutory processes, and what their diagrams must keep so that a plan can be recorded."""

from __future__ import annotations

from typing import Final

from workflows.process_contracts import Action, Contract

REQUEST_DATA: Final = Action("plan.request_data", "work_plan")
RETURN_DATA: Final = Action("plan.return_data", "return_data")
PROVINCIAL_PLAN: Final = Contract("provincial-plan", (REQUEST_DATA, RETURN_DATA))

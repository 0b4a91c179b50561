"""The steps that the diagram of a planning cycle must keep, so that the cycle can be recorded.

A contract limits how administrators may edit a diagram. An `Action` pairs a purpose with the ID of the built-in step
that serves it. `required_after(a, b, reason, c)` requires step a after step b and before step c, and a `Reason` is the
explanation that the editor shows in English and Thai.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.rules.process_contracts import GIVES_ANSWERS, STORES_ANSWERS, STORES_DECISION
from saanphaen.workflows.processes.contracts import (
    Action,
    Contract,
    Ground,
    NotFollowedBy,
    Reason,
    Required,
    required_after,
)

ADOPT_CRITERIA: Final = Action("cycle.adopt_criteria", "adopt_criteria")
KEEP_ADOPTED: Final = Action("cycle.set_calendar", "keep_announced")
DRAFT_CRITERIA: Final = Action("cycle.draft_criteria", "draft_criteria")
KEEP_DRAFTED: Final = Action("cycle.set_calendar", "keep_calendar")
POLICY_DECIDES: Final = Action("cycle.policy_decides", "criteria_resolution")
RECORD_POLICY: Final = Action("cycle.record_decision", "record_criteria")
CABINET_DECIDES: Final = Action("cycle.cabinet_decides", "cabinet_criteria")
RECORD_CABINET: Final = Action("cycle.record_decision", "record_cabinet")
ENTER_CIRCULAR: Final = Action("cycle.enter_circular", "circular")
ISSUE: Final = Action("cycle.issue", "issue")
RUN_PLANS: Final = Action("cycle.run_plans", "planning")
CLOSE: Final = Action("cycle.close", "close_cycle")

_OPENS_PLANS: Final = Reason(
    Ground.RECORD,
    "This step creates the plan of every unit in the cycle. Without it, there are no plans to work on.",
    "ขั้นตอนนี้เปิดแผนของทุกหน่วยงานในรอบ หากไม่มี จะไม่มีแผนให้จัดทำ",
)
_STORES_CIRCULAR: Final = Reason(
    Ground.RECORD,
    "The number and date of the circular are stored when the plans are opened. A later entry is lost.",
    "ระบบจัดเก็บเลขที่และวันที่ของหนังสือเวียนขณะเปิดแผน ข้อมูลที่กรอกหลังจากนั้นจะสูญหาย",
)
_CLOSES_CYCLE: Final = Reason(
    Ground.RECORD,
    "This step closes the cycle after all its plans have ended. Without it, the cycle stays open.",
    "ขั้นตอนนี้ปิดรอบเมื่อทุกแผนสิ้นสุดแล้ว หากไม่มี รอบจะยังเปิดค้างอยู่",
)

CYCLE_ACTIONS: Final = (ISSUE, RUN_PLANS, CLOSE)
"""The actions that every kind of cycle has."""
CYCLE_REQUIREMENTS: Final = (
    Required(ISSUE, _OPENS_PLANS, before=(RUN_PLANS,)),
    required_after(CLOSE, RUN_PLANS, _CLOSES_CYCLE),
)
PLANNING_CYCLE: Final = Contract(
    "planning-cycle",
    (
        ADOPT_CRITERIA,
        KEEP_ADOPTED,
        DRAFT_CRITERIA,
        KEEP_DRAFTED,
        POLICY_DECIDES,
        RECORD_POLICY,
        CABINET_DECIDES,
        RECORD_CABINET,
        ENTER_CIRCULAR,
        *CYCLE_ACTIONS,
    ),
    (
        Required(ADOPT_CRITERIA, GIVES_ANSWERS, before=(KEEP_ADOPTED,)),
        required_after(KEEP_ADOPTED, ADOPT_CRITERIA, STORES_ANSWERS),
        Required(DRAFT_CRITERIA, GIVES_ANSWERS, before=(KEEP_DRAFTED,)),
        required_after(KEEP_DRAFTED, DRAFT_CRITERIA, STORES_ANSWERS),
        Required(POLICY_DECIDES, GIVES_ANSWERS, before=(RECORD_POLICY,)),
        required_after(RECORD_POLICY, POLICY_DECIDES, STORES_DECISION),
        Required(CABINET_DECIDES, GIVES_ANSWERS, before=(RECORD_CABINET,)),
        required_after(RECORD_CABINET, CABINET_DECIDES, STORES_DECISION),
        NotFollowedBy(ISSUE, _STORES_CIRCULAR, (ENTER_CIRCULAR,)),
        *CYCLE_REQUIREMENTS,
    ),
)

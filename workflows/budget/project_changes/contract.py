"""Declares the actions of the process `project-change` and the rules that its diagram must satisfy.

The rules limit how the diagram can be edited, because the process moves money.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.organization.assignees import PROJECT_CHANGE
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, LETTER_NUMBER_FIELD
from saanphaen.workflows.processes.contracts import Action, Contract, FixedRole, Ground, NotFollowedBy, Reason, Required

_DECISION_FIELDS: Final = ("outcome", LETTER_NUMBER_FIELD, LETTER_DATE_FIELD, "comment")
AUTHORITY: Final = Action("change.find_authority", "find_authority")
OPINION: Final = Action("change.opinion", ProjectChangeStep.OPINION.value, _DECISION_FIELDS)
COMMITTEE: Final = Action("change.committee", ProjectChangeStep.COMMITTEE.value, _DECISION_FIELDS)
REGIONAL: Final = Action("change.regional", ProjectChangeStep.REGIONAL.value, _DECISION_FIELDS)
NATIONAL: Final = Action("change.national", ProjectChangeStep.NATIONAL.value, _DECISION_FIELDS)
TRANSFER: Final = Action("change.transfer", ProjectChangeStep.TRANSFER.value, (LETTER_NUMBER_FIELD, LETTER_DATE_FIELD))
REVISE: Final = Action("change.revise", "revise_request")
ACTIONS_BY_STEP: Final = {
    ProjectChangeStep(action.step): action for action in (OPINION, COMMITTEE, REGIONAL, NATIONAL, TRANSFER)
}
"""The actions that store a decision, by the step under which it is stored."""
# The outcomes that end a request without effect.
_REFUSALS: Final = ("return", "reject")
_DECISION_ACTIONS: Final = (OPINION, COMMITTEE, REGIONAL, NATIONAL)

_OPINION_REASON: Final = Reason(
    Ground.MONEY,
    "Money moves only after the Budget Bureau has given its opinion.",
    "จะโอนเงินได้เมื่อสำนักงบประมาณให้ความเห็นแล้วเท่านั้น",
)
_APPROVAL_ORDER_REASON: Final = Reason(
    Ground.MONEY,
    "Money moves only after each body that the decision table names has approved, in order. "
    "To change who decides, edit that table.",
    "จะโอนเงินได้เมื่อคณะกรรมการทุกระดับตามตารางตัดสินใจเห็นชอบตามลำดับแล้ว หากต้องการเปลี่ยนผู้พิจารณา ให้แก้ตารางนั้น",
)
_TRANSFER_REASON: Final = Reason(
    Ground.MONEY,
    "This step moves the reserved money and updates the projects of an approved change.",
    "ขั้นตอนนี้โอนเงินที่สำรองไว้และปรับโครงการตามคำขอที่ได้รับความเห็นชอบ",
)
_MONEY_MOVED_REASON: Final = Reason(
    Ground.MONEY,
    "The money has moved by then, so the change can be neither decided again nor returned.",
    "เงินโอนไปแล้ว จึงพิจารณาใหม่หรือส่งกลับไม่ได้",
)
_FUNDS_RELEASED_REASON: Final = Reason(
    Ground.MONEY,
    "A return or a rejection releases the reserved money. A corrected request starts a new case.",
    "เมื่อส่งกลับหรือไม่เห็นชอบ ระบบจะยกเลิกการสำรองเงิน คำขอที่แก้ไขจะเริ่มเป็นเรื่องใหม่",
)
_SECRETARY_ONLY_REASON: Final = Reason(
    Ground.SEPARATION,
    "Only this body's own secretary, or a confirmed record from paper, may record its resolution.",
    "มติของคณะกรรมการนี้บันทึกได้โดยฝ่ายเลขานุการของคณะนั้น หรือจากหนังสือที่มีผู้ยืนยันแล้วเท่านั้น",
)
_PLANNER_ONLY_REASON: Final = Reason(
    Ground.MONEY,
    "Only the planning office may move money in the budget ledger.",
    "เฉพาะหน่วยจัดทำแผนเท่านั้นที่โอนเงินในทะเบียนงบประมาณได้",
)
# The possible results of the decision table, which names the highest committee that must approve.
_CASES: Final = ({"authority": "committee"}, {"authority": "regional"}, {"authority": "national"})

CONTRACT: Final = Contract(
    PROJECT_CHANGE,
    (AUTHORITY, *ACTIONS_BY_STEP.values(), REVISE),
    (
        Required(OPINION, _OPINION_REASON, before=(TRANSFER,), approved=True),
        Required(COMMITTEE, _APPROVAL_ORDER_REASON, before=(REGIONAL, NATIONAL, TRANSFER), approved=True),
        Required(REGIONAL, _APPROVAL_ORDER_REASON, before=(NATIONAL, TRANSFER), approved=True, when=_CASES[1:]),
        Required(NATIONAL, _APPROVAL_ORDER_REASON, before=(TRANSFER,), approved=True, when=_CASES[2:]),
        Required(TRANSFER, _TRANSFER_REASON, to_finish=True),
        NotFollowedBy(TRANSFER, _MONEY_MOVED_REASON, (*ACTIONS_BY_STEP.values(), REVISE)),
        NotFollowedBy(REVISE, _FUNDS_RELEASED_REASON, tuple(ACTIONS_BY_STEP.values())),
        *(
            NotFollowedBy(action, _FUNDS_RELEASED_REASON, tuple(ACTIONS_BY_STEP.values()), _REFUSALS)
            for action in _DECISION_ACTIONS
        ),
        FixedRole(COMMITTEE, _SECRETARY_ONLY_REASON),
        FixedRole(REGIONAL, _SECRETARY_ONLY_REASON),
        FixedRole(NATIONAL, _SECRETARY_ONLY_REASON),
        FixedRole(TRANSFER, _PLANNER_ONLY_REASON),
    ),
    cases=_CASES,
)

"""Declares the actions of the process `project-change` and the rules that its diagram must satisfy.

The rules limit how the diagram can be edited, because the process moves money.
"""

from __future__ import annotations

from typing import Final

from workflows.budget.project_changes.values import Step
from workflows.organization.assignees import PROJECT_CHANGE
from workflows.plans.paper_records.recording import DATE, NUMBER
from workflows.processes.contracts import Action, Contract, FixedRole, Ground, NotFollowedBy, Reason, Required

_DECISION: Final = ("outcome", NUMBER, DATE, "comment")
AUTHORITY: Final = Action("change.find_authority", "find_authority")
OPINION: Final = Action("change.opinion", Step.OPINION.value, _DECISION)
COMMITTEE: Final = Action("change.committee", Step.COMMITTEE.value, _DECISION)
REGIONAL: Final = Action("change.regional", Step.REGIONAL.value, _DECISION)
NATIONAL: Final = Action("change.national", Step.NATIONAL.value, _DECISION)
TRANSFER: Final = Action("change.transfer", Step.TRANSFER.value, (NUMBER, DATE))
REVISE: Final = Action("change.revise", "revise_request")
RECORDED: Final = {Step(action.step): action for action in (OPINION, COMMITTEE, REGIONAL, NATIONAL, TRANSFER)}
"""The actions that store a decision, by the step under which it is stored."""
_REFUSALS: Final = ("return", "reject")
_DECIDING: Final = (OPINION, COMMITTEE, REGIONAL, NATIONAL)

_OPINION: Final = Reason(
    Ground.MONEY,
    "Money moves only after the Budget Bureau has given its opinion.",
    "จะโอนเงินได้เมื่อสำนักงบประมาณให้ความเห็นแล้วเท่านั้น",
)
_BODIES: Final = Reason(
    Ground.MONEY,
    "Money moves only after each body that the decision table names has approved, in order. "
    "To change who decides, edit that table.",
    "จะโอนเงินได้เมื่อคณะกรรมการทุกระดับตามตารางตัดสินใจเห็นชอบตามลำดับแล้ว หากต้องการเปลี่ยนผู้พิจารณา ให้แก้ตารางนั้น",
)
_TRANSFER: Final = Reason(
    Ground.MONEY,
    "This step moves the reserved money and updates the projects of an approved change.",
    "ขั้นตอนนี้โอนเงินที่สำรองไว้และปรับโครงการตามคำขอที่ได้รับความเห็นชอบ",
)
_MOVED: Final = Reason(
    Ground.MONEY,
    "The money has moved by then, so the change can be neither decided again nor returned.",
    "เงินโอนไปแล้ว จึงพิจารณาใหม่หรือส่งกลับไม่ได้",
)
_RELEASED: Final = Reason(
    Ground.MONEY,
    "A return or a rejection releases the reserved money. A corrected request starts a new case.",
    "เมื่อส่งกลับหรือไม่เห็นชอบ ระบบจะยกเลิกการสำรองเงิน คำขอที่แก้ไขจะเริ่มเป็นเรื่องใหม่",
)
_AUTHORITY: Final = Reason(
    Ground.SEPARATION,
    "Only this body's own secretary, or a confirmed record from paper, may record its resolution.",
    "มติของคณะกรรมการนี้บันทึกได้โดยฝ่ายเลขานุการของคณะนั้น หรือจากหนังสือที่มีผู้ยืนยันแล้วเท่านั้น",
)
_LEDGER: Final = Reason(
    Ground.MONEY,
    "Only the planning office may move money in the budget ledger.",
    "เฉพาะหน่วยจัดทำแผนเท่านั้นที่โอนเงินในทะเบียนงบประมาณได้",
)
_CASES: Final = ({"authority": "committee"}, {"authority": "regional"}, {"authority": "national"})

CONTRACT: Final = Contract(
    PROJECT_CHANGE,
    (AUTHORITY, *RECORDED.values(), REVISE),
    (
        Required(OPINION, _OPINION, before=(TRANSFER,), approved=True),
        Required(COMMITTEE, _BODIES, before=(REGIONAL, NATIONAL, TRANSFER), approved=True),
        Required(REGIONAL, _BODIES, before=(NATIONAL, TRANSFER), approved=True, when=_CASES[1:]),
        Required(NATIONAL, _BODIES, before=(TRANSFER,), approved=True, when=_CASES[2:]),
        Required(TRANSFER, _TRANSFER, to_finish=True),
        NotFollowedBy(TRANSFER, _MOVED, (*RECORDED.values(), REVISE)),
        NotFollowedBy(REVISE, _RELEASED, tuple(RECORDED.values())),
        *(NotFollowedBy(action, _RELEASED, tuple(RECORDED.values()), _REFUSALS) for action in _DECIDING),
        FixedRole(COMMITTEE, _AUTHORITY),
        FixedRole(REGIONAL, _AUTHORITY),
        FixedRole(NATIONAL, _AUTHORITY),
        FixedRole(TRANSFER, _LEDGER),
    ),
    cases=_CASES,
)

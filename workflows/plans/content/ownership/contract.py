"""Defines the rules that any diagram of the process `plan-part` must follow.

In that process, an office writes and submits a part of a plan. Each rule has a reason in English and Thai.
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.organization.assignees import PART_OF_A_PLAN
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

SUBMIT_PART: Final = Action("part.hand_in", "write_part")
_WRITING: Final = Reason(
    Ground.RECORD,
    "An office can write its part only while this step is open, and hands it in there.",
    "หน่วยงานเขียนส่วนของตนได้เฉพาะเมื่อขั้นตอนนี้เปิดอยู่ และส่งงานที่ขั้นตอนนี้",
)
_OFFICE: Final = Reason(
    Ground.PRIVACY,
    "Only the office that was given the part may read and write it in the unpublished draft.",
    "เฉพาะหน่วยงานที่ได้รับมอบหมายเท่านั้นที่อ่านและเขียนส่วนนั้นในร่างที่ยังไม่เผยแพร่ได้",
)
CONTRACT: Final = single_task_contract(PART_OF_A_PLAN, SUBMIT_PART, _WRITING, FixedRole(SUBMIT_PART, _OFFICE))

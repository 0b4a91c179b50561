"""Declares the inputs that the application gives each DMN decision table, and the outputs that it reads.

Administrators can edit the tables, which hold the rules for budget requests. Amounts are in satang (1/100 baht), and an
envelope is the amount that a unit can expect. Labels are Thai source texts.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

OutputRow = Mapping[str, Any]
ACTION_PLAN: Final = "action-plan"
UNANSWERED: Final = "unanswered"
_MAX_PERCENT: Final = 10_000


@dataclass(frozen=True, slots=True)
class Input:
    """An input of a table: a choice, a whole number, or a Boolean if it has neither choices nor numbers."""

    label: str
    choices: Mapping[str, str] = field(default_factory=dict)  # Labels by value.
    numbers: tuple[int, ...] = ()  # Typical values, used to test the table at deployment.

    @property
    def samples(self) -> tuple[object, ...]:
        """The values used to test a table."""
        return tuple(self.choices) or self.numbers or (False, True)

    @property
    def typical(self) -> object:
        """The value with which a test run begins."""
        return next(filter(None, self.numbers), self.samples[0])


@dataclass(frozen=True, slots=True)
class Contract:
    """The inputs and outputs that the application expects of a decision table."""

    process: str
    inputs: Mapping[str, Input]
    outputs: Mapping[str, str]  # FEEL types by name. Every rule must produce all of these outputs.
    is_list: bool = False  # Whether any number of rules may match, instead of exactly one.
    # An extra check of one result.
    accepts: Callable[[OutputRow], bool] = lambda _row: True
    optional_outputs: tuple[str, ...] = ()
    # Labels by input or output, then by code.
    meanings: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    # If no step calls the table, the variable under which a test run keeps a sample of what the table judges.
    subject: str = ""


# The main kind of work in a project.
WORK_KIND_LABELS: Final = {
    UNANSWERED: "ยังไม่ได้ตอบ",
    "construction": "ก่อสร้างหรือปรับปรุง",
    "equipment": "จัดซื้อครุภัณฑ์",
    "training": "ฝึกอบรมหรือดูงาน",
    "study": "ศึกษาวิจัย",
    "other": "งานอื่น",
}
_LEVEL: Final = Input("ระดับของแผน", {"province": "จังหวัด", "cluster": "กลุ่มจังหวัด"})
_AMOUNTS: Final = (100_000_00, 5_000_000_00, 300_000_000_00)
PROJECT_INPUTS: Final = {
    "works": Input("ลักษณะงานหลัก", WORK_KIND_LABELS),
    "handouts": Input("ซื้อของเพื่อแจกจ่าย"),
    "routine_equipment": Input("ซื้อครุภัณฑ์สำหรับงานประจำ"),
    "own_premises": Input("สร้างหรือซ่อมอาคารของหน่วยงาน"),
    "travel_abroad": Input("เดินทางไปต่างประเทศ"),
    "priority_purpose": Input("เพื่ออาชีพ ความมั่นคง หรือประเด็นสำคัญ"),
    "continues": Input("ต่อเนื่องจากปีก่อน"),
    "amount": Input("วงเงินที่ขอ (สตางค์)", numbers=(0, *_AMOUNTS)),
    "part": Input("ส่วนของคำขอ", numbers=(1, 2)),
    "flagship": Input("โครงการสำคัญ"),
    "from_plan": Input("อยู่ในแผนพัฒนา"),
    "level": _LEVEL,
}
# The kinds of change to an approved project: 1 edit an ordinary project, 2 cancel one or add one outside the plan, 3
# edit a flagship project, 4 cancel a flagship or spend its money outside the plan, 5 use leftover money, 6 replace a
# lapsed budget.
_CHANGE_CASES: Final = {
    "1": "แก้ไขโครงการที่ไม่ใช่โครงการสำคัญ",
    "2": "ยกเลิกโครงการ หรือเพิ่มโครงการนอกแผน",
    "3": "แก้ไขโครงการสำคัญ",
    "4": "ยกเลิกโครงการสำคัญ หรือนำเงินไปใช้นอกแผน",
    "5": "ใช้เงินเหลือจ่าย",
    "6": "ชดเชยงบประมาณที่พับไป",
}
# The bodies that can approve such a change.
_AUTHORITIES: Final = {"committee": "ก.บ.จ. หรือ ก.บ.ก.", "regional": "อ.ก.น.บ. ภาค", "national": "ก.น.บ."}
CONTRACTS: Final = {
    "saanphaen-eligibility": Contract(
        ACTION_PLAN,
        PROJECT_INPUTS,
        {"message": "string", "blocks": "boolean"},
        is_list=True,
        optional_outputs=("remedy",),
        subject="sample_project",
    ),
    "saanphaen-readiness": Contract(
        ACTION_PLAN,
        PROJECT_INPUTS,
        {"topic": "string", "message": "string", "blocks": "boolean"},
        is_list=True,
        subject="sample_project",
    ),
    "saanphaen-envelope": Contract(
        ACTION_PLAN,
        {"level": _LEVEL, "amount": Input("กรอบวงเงิน (สตางค์)", numbers=_AMOUNTS)},
        {"least_percent": "number", "most_percent": "number"},
        accepts=lambda row: 0 <= row["least_percent"] <= row["most_percent"] <= _MAX_PERCENT,
        subject="sample_envelope",
    ),
    "saanphaen-change-authority": Contract(
        "project-change",
        {
            "change_case": Input("กรณีที่", numbers=(1, 2, 3, 4, 5, 6)),
            "amount": Input("เงินที่โอน (สตางค์)", numbers=(0, *_AMOUNTS)),
            "level": _LEVEL,
        },
        {"authority": "string"},
        accepts=lambda row: row["authority"] in _AUTHORITIES,
        meanings={"change_case": _CHANGE_CASES, "authority": _AUTHORITIES},
    ),
}
"""The contracts by decision ID. Each table is in the file `<id>.dmn` of its process.

Decision ids are global, so the prefix keeps a shipped table from becoming the latest version of an office's own.
"""


def contracts_of(*process_ids: str) -> dict[str, Contract]:
    """Return the contracts of some processes by decision id."""
    return {key: contract for key, contract in CONTRACTS.items() if contract.process in process_ids}

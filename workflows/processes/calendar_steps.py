"""The steps of a planning cycle's calendar, which diagrams name in their due dates.

A cycle is one round of writing and approving plans. It begins with the circular, the official letter that announces the
planning criteria. A revision is the yearly update of a five-year plan.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final


@dataclass(frozen=True, slots=True)
class CalendarStep:
    """A step with a due date in a cycle's calendar. By default, it is due `days` days after the circular."""

    code: str
    name: str
    days: int
    after: str = ""  # The step that must come first, by law or because this step needs its result.
    revises: bool = False  # Whether the step applies only to revisions, and not to new plans.


CALENDAR: Final = (
    CalendarStep("review_decision", "พิจารณาว่าทบทวนแผนหรือไม่", 7, revises=True),
    CalendarStep("work_plan", "วางแผนงานและมอบหมาย", 7),
    CalendarStep("data_returns", "หน่วยงานส่งข้อมูล", 21),
    CalendarStep("analysis", "วิเคราะห์พื้นที่", 28),
    CalendarStep("survey", "สำรวจความคิดเห็นประชาชน", 30),
    CalendarStep("cluster_inputs", "ส่งข้อมูลให้กลุ่มจังหวัด (วันปิดรับ)", 30),
    CalendarStep("draft", "ยกร่างแผนจังหวัด", 40),
    CalendarStep("cluster_draft", "ยกร่างแผนกลุ่มจังหวัด", 45),
    CalendarStep("consultation", "ประชุมรับฟังความคิดเห็น", 55),
    CalendarStep("committee", "มติ ก.บ.จ. / ก.บ.ก.", 63, after="consultation"),
    CalendarStep("submission", "ส่งแผนถึง สศช.", 70, after="committee"),
    CalendarStep("central_screening", "ทีมบูรณาการกลางกลั่นกรอง", 90, after="submission"),
    CalendarStep("regional_review", "อ.ก.น.บ. ภาคพิจารณา", 120, after="central_screening"),
    CalendarStep("policy_committee", "ก.น.บ. พิจารณา", 150, after="regional_review"),
    CalendarStep("cabinet", "คณะรัฐมนตรีพิจารณา", 180, after="policy_committee"),
    CalendarStep("notification", "แจ้งมติเป็นหนังสือเวียน", 187, after="cabinet"),
    CalendarStep("announcement", "ประกาศและเผยแพร่แผน", 210, after="cabinet"),
)
# The calendar of annual action plans. From "submission" on, it has the same steps as that of development plans.
ACTION_CALENDAR: Final = (
    CalendarStep("proposals", "หน่วยงานเสนอโครงการ", 30),
    CalendarStep("ranking", "จัดลำดับโครงการ", 50, after="proposals"),
    CalendarStep("committee", "มติ ก.บ.จ. / ก.บ.ก.", 63, after="ranking"),
    *CALENDAR[10:],
)
EVERY_STEP: Final = (*ACTION_CALENDAR[:2], *CALENDAR)
CALENDAR_NAMES: Final = {step.code: step.name for step in EVERY_STEP}

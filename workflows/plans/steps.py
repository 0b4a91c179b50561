"""The calendar's steps and the stages of a plan's path: codes, order, Thai names, and usual distances in days."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from workflows.calendar import DaysOff
from workflows.plans.states import CycleKind, Level


@dataclass(frozen=True, slots=True)
class CalendarStep:
    """A step that has a due date in the calendar of a cycle; `days` from the circular when nobody says otherwise."""

    code: str
    name: str
    days: int
    after: str = ""  # the step without whose result this one cannot be: the law, or the matter, leaves no other order
    revises: bool = False  # only where an edition is revised, not where a new plan is made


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
ACTION_CALENDAR: Final = (
    CalendarStep("proposals", "หน่วยงานเสนอโครงการ", 30),
    CalendarStep("ranking", "จัดลำดับโครงการ", 50, after="proposals"),
    CalendarStep("committee", "มติ ก.บ.จ. / ก.บ.ก.", 63, after="ranking"),
    *CALENDAR[10:],
)
EVERY_STEP: Final = (*ACTION_CALENDAR[:2], *CALENDAR)
_WEEKENDS: Final = DaysOff()
CALENDAR_NAMES: Final = {step.code: step.name for step in EVERY_STEP}


@dataclass(frozen=True, slots=True)
class Stage:
    """A stage of a plan's path, as its page and the board show it."""

    code: str
    name: str
    due_step: str  # of the calendar; empty where the stage has no date of its own


_PROVINCE: Final = (
    Stage("review_decision", "พิจารณาทบทวนแผน", "review_decision"),
    Stage("work_plan", "วางแผนงาน", "work_plan"),
    Stage("data_returns", "รวบรวมข้อมูล", "data_returns"),
    Stage("analysis", "วิเคราะห์", "analysis"),
    Stage("survey", "สำรวจ", "survey"),
    Stage("cluster_inputs", "ส่งข้อมูลกลุ่มจังหวัด", "cluster_inputs"),
    Stage("draft", "ยกร่าง", "draft"),
    Stage("consultation", "รับฟังความคิดเห็น", "consultation"),
    Stage("committee", "มติ ก.บ.จ.", "committee"),
    Stage("submission", "ส่งแผน", "submission"),
    Stage("review", "ส่วนกลางพิจารณา", "cabinet"),
    Stage("announcement", "ประกาศ", "announcement"),
)
_CLUSTER: Final = (
    Stage("review_decision", "พิจารณาทบทวนแผน", "review_decision"),
    Stage("cluster_inputs", "รับข้อมูลจังหวัด", "cluster_inputs"),
    Stage("consolidate", "รวมโครงการ", "cluster_draft"),
    Stage("draft", "ยกร่าง", "cluster_draft"),
    Stage("consultation", "รับฟังความคิดเห็น", "consultation"),
    Stage("committee", "มติ ก.บ.ก.", "committee"),
    Stage("submission", "ส่งแผน", "submission"),
    Stage("review", "ส่วนกลางพิจารณา", "cabinet"),
    Stage("announcement", "ประกาศ", "announcement"),
)
_REQUEST: Final = (Stage("proposals", "รับข้อเสนอโครงการ", "proposals"), Stage("ranking", "จัดลำดับโครงการ", "ranking"))
STAGES: Final[Mapping[Level, tuple[Stage, ...]]] = {Level.PROVINCE: _PROVINCE, Level.CLUSTER: _CLUSTER}
BOARD_STAGES: Final = (*_PROVINCE[:6], _CLUSTER[2], *_PROVINCE[6:])
"""The columns of the board: every stage once, in the order of the path."""
CLOSING: Final = frozenset(
    {
        ("provincial-plan", "close_collection"),
        ("cluster-plan", "close_gathering"),
        ("national-review", "close_intake"),
        ("action-plan", "close_collection"),
    }
)
"""The tasks that close a collection, by process and element. They also end when the last reply arrives."""
ANSWERS_REJECTION: Final = "answer_rejection"
"""The task in which a unit revises a plan that was not approved, objects, or lets it end."""
CORRECTING: Final = "correct"
"""The task in which a unit corrects a plan that a national body has returned."""
ANSWERS_POSTPONEMENT: Final = "answer_postponement"
"""The task in which a unit answers what a body has asked with a postponement; its next meeting does not wait."""
STAGE_NAMES: Final[Mapping[str, str]] = {stage.code: stage.name for stage in (*BOARD_STAGES, *_REQUEST)}


def shown_in(stage: str, element_id: str) -> str:
    """Return the stage in which a task is shown: until a unit has answered a rejection, nothing is drafted again."""
    return "review" if element_id == ANSWERS_REJECTION else stage


def board_stages(kind: str) -> tuple[Stage, ...]:
    """Return the columns of the board of a cycle."""
    return stages_of(Level.PROVINCE, kind, feeds_cluster=False) if kind == CycleKind.ACTION_PLAN else BOARD_STAGES


def stages_of(level: Level, kind: str, *, feeds_cluster: bool) -> tuple[Stage, ...]:
    """Return the stages of a plan in a kind of cycle; `feeds_cluster` when its cluster is in the cycle."""
    if kind == CycleKind.ACTION_PLAN:
        return (*_REQUEST, *STAGES[level][-4:])
    left_out = set() if kind == CycleKind.REVISION else {"review_decision"}
    if level is Level.PROVINCE and not feeds_cluster:
        left_out.add("cluster_inputs")
    return tuple(stage for stage in STAGES[level] if stage.code not in left_out)


def steps_of(kind: str) -> tuple[CalendarStep, ...]:
    """Return the steps that have a date in a cycle of a kind."""
    if kind == CycleKind.ACTION_PLAN:
        return ACTION_CALENDAR
    return tuple(step for step in CALENDAR if kind == CycleKind.REVISION or not step.revises)


def usual_calendar(
    start: dt.date, days_off: DaysOff = _WEEKENDS, *, kind: str = CycleKind.REVISION
) -> list[dict[str, object]]:
    """Return the rows of a calendar that starts on a day, on working days, to be changed by whoever issues it."""
    dues = {step: days_off.next_working(start + dt.timedelta(days=step.days)) for step in steps_of(kind)}
    return [calendar_row(step, due) for step, due in dues.items()]


def calendar_row(step: CalendarStep, due: dt.date) -> dict[str, object]:
    """Return a row of a calendar as forms show it: the step, the one that comes before it in any case, and the date."""
    return {"step": step.code, "label": step.name, "after": CALENDAR_NAMES.get(step.after), "due": due}

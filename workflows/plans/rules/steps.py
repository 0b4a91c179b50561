"""The stages of a plan's path, and the calendar steps and usual dates of each kind of cycle."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from workflows.core.calendar import DaysOff
from workflows.plans.states import CycleKind, Level
from workflows.processes.calendar_steps import ACTION_CALENDAR, CALENDAR, CALENDAR_NAMES, CalendarStep

_WEEKENDS: Final = DaysOff()


@dataclass(frozen=True, slots=True)
class Stage:
    """A stage of a plan's path, as its page and the board show it."""

    code: str
    name: str
    due_step: str  # the calendar step; empty if the stage has no date of its own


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
"""The task in which a unit answers a body's postponement. The next meeting does not wait for it."""
STAGE_NAMES: Final[Mapping[str, str]] = {stage.code: stage.name for stage in (*BOARD_STAGES, *_REQUEST)}


def shown_in(stage: str, element_id: str) -> str:
    """Return the stage in which a task is shown.

    Answering a rejection belongs to the review stage, because redrafting starts only afterwards.
    """
    return "review" if element_id == ANSWERS_REJECTION else stage


def board_stages(kind: str) -> tuple[Stage, ...]:
    """Return the columns of the board of a cycle."""
    return stages_of(Level.PROVINCE, kind, feeds_cluster=False) if kind == CycleKind.ACTION_PLAN else BOARD_STAGES


def stages_of(level: Level, kind: str, *, feeds_cluster: bool) -> tuple[Stage, ...]:
    """Return a plan's stages in a kind of cycle. `feeds_cluster` means that its cluster is in the cycle."""
    if kind == CycleKind.ACTION_PLAN:
        return (*_REQUEST, *STAGES[level][-4:])
    omitted = set() if kind == CycleKind.REVISION else {"review_decision"}
    if level is Level.PROVINCE and not feeds_cluster:
        omitted.add("cluster_inputs")
    return tuple(stage for stage in STAGES[level] if stage.code not in omitted)


def steps_of(kind: str) -> tuple[CalendarStep, ...]:
    """Return the steps that have a date in a cycle of a kind."""
    if kind == CycleKind.ACTION_PLAN:
        return ACTION_CALENDAR
    return tuple(step for step in CALENDAR if kind == CycleKind.REVISION or not step.revises)


def usual_calendar(
    start: dt.date, days_off: DaysOff = _WEEKENDS, *, kind: str = CycleKind.REVISION
) -> list[dict[str, object]]:
    """Return a default calendar from a start date, with due dates on working days, for the issuer to edit."""
    dues = {step: days_off.next_working(start + dt.timedelta(days=step.days)) for step in steps_of(kind)}
    return [calendar_row(step, due) for step, due in dues.items()]


def calendar_row(step: CalendarStep, due: dt.date) -> dict[str, object]:
    """Return a calendar row for forms, with the step, its required predecessor and its due date."""
    return {"step": step.code, "label": step.name, "after": CALENDAR_NAMES.get(step.after), "due": due}

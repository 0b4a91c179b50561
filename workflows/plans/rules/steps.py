"""The stages of a plan's path, and the calendar steps and usual dates of each kind of cycle.

A cycle is one round of planning, in which each province or cluster (unit) writes a plan. Its board is the table of all
units' progress.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import DaysOff
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.plans.states import CycleKind, PlanLevel
from saanphaen.workflows.processes.calendar_steps import ACTION_CALENDAR, CALENDAR, CALENDAR_NAMES, CalendarStep

_WEEKENDS: Final = DaysOff()


@dataclass(frozen=True, slots=True)
class PlanStage:
    """A stage of a plan's path, as its page and the board show it."""

    code: str
    name: str
    due_step: str  # the calendar step; empty if the stage has no date of its own


_PROVINCE_STAGES: Final = (
    PlanStage("review_decision", "พิจารณาทบทวนแผน", "review_decision"),
    PlanStage("work_plan", "วางแผนงาน", "work_plan"),
    PlanStage("data_returns", "รวบรวมข้อมูล", "data_returns"),
    PlanStage("analysis", "วิเคราะห์", "analysis"),
    PlanStage("survey", "สำรวจ", "survey"),
    PlanStage("cluster_inputs", "ส่งข้อมูลกลุ่มจังหวัด", "cluster_inputs"),
    PlanStage("draft", "ยกร่าง", "draft"),
    PlanStage("consultation", "รับฟังความคิดเห็น", "consultation"),
    PlanStage("committee", "มติ ก.บ.จ.", "committee"),
    PlanStage("submission", "ส่งแผน", "submission"),
    PlanStage("review", "ส่วนกลางพิจารณา", "cabinet"),
    PlanStage("announcement", "ประกาศ", "announcement"),
)
_CLUSTER_STAGES: Final = (
    PlanStage("review_decision", "พิจารณาทบทวนแผน", "review_decision"),
    PlanStage("cluster_inputs", "รับข้อมูลจังหวัด", "cluster_inputs"),
    PlanStage("consolidate", "รวมโครงการ", "cluster_draft"),
    PlanStage("draft", "ยกร่าง", "cluster_draft"),
    PlanStage("consultation", "รับฟังความคิดเห็น", "consultation"),
    PlanStage("committee", "มติ ก.บ.ก.", "committee"),
    PlanStage("submission", "ส่งแผน", "submission"),
    PlanStage("review", "ส่วนกลางพิจารณา", "cabinet"),
    PlanStage("announcement", "ประกาศ", "announcement"),
)
_ACTION_PLAN_STAGES: Final = (
    PlanStage("proposals", "รับข้อเสนอโครงการ", "proposals"),
    PlanStage("ranking", "จัดลำดับโครงการ", "ranking"),
)
STAGES: Final[Mapping[PlanLevel, tuple[PlanStage, ...]]] = {
    PlanLevel.PROVINCE: _PROVINCE_STAGES,
    PlanLevel.CLUSTER: _CLUSTER_STAGES,
}
BOARD_STAGES: Final = (*_PROVINCE_STAGES[:6], _CLUSTER_STAGES[2], *_PROVINCE_STAGES[6:])
"""The columns of the board: every stage once, in the order of the path."""
COLLECTION_CLOSING_STEPS: Final = frozenset(
    {
        ("provincial-plan", "close_collection"),
        ("cluster-plan", "close_gathering"),
        CLOSE_INTAKE_STEP,
        ("action-plan", "close_collection"),
    }
)
"""The tasks that close a collection, by process and element. They also end when the last reply arrives."""
ANSWER_REJECTION_STEP: Final = "answer_rejection"
"""The task in which a unit revises a plan that was not approved, objects, or lets it end."""
CORRECT_PLAN_STEP: Final = "correct"
"""The task in which a unit corrects a plan that a national body has returned."""
ANSWER_POSTPONEMENT_STEP: Final = "answer_postponement"
"""The task in which a unit answers a body's postponement. The next meeting does not wait for it."""
STAGE_NAMES: Final[Mapping[str, str]] = {stage.code: stage.name for stage in (*BOARD_STAGES, *_ACTION_PLAN_STAGES)}


def display_stage_of(stage: str, element_id: str) -> str:
    """Return the stage in which a task is shown.

    Answering a rejection belongs to the review stage, because redrafting starts only afterwards.
    """
    return "review" if element_id == ANSWER_REJECTION_STEP else stage


def board_stages(kind: str) -> tuple[PlanStage, ...]:
    """Return the columns of the board of a cycle."""
    return stages_of(PlanLevel.PROVINCE, kind, feeds_cluster=False) if kind == CycleKind.ACTION_PLAN else BOARD_STAGES


def stages_of(level: PlanLevel, kind: str, *, feeds_cluster: bool) -> tuple[PlanStage, ...]:
    """Return a plan's stages in a kind of cycle. `feeds_cluster` means that its cluster is in the cycle."""
    if kind == CycleKind.ACTION_PLAN:
        # An annual action plan shares the last four stages, from the committee to the announcement.
        return (*_ACTION_PLAN_STAGES, *STAGES[level][-4:])
    omitted = set() if kind == CycleKind.REVISION else {"review_decision"}
    if level is PlanLevel.PROVINCE and not feeds_cluster:
        omitted.add("cluster_inputs")
    return tuple(stage for stage in STAGES[level] if stage.code not in omitted)


def calendar_steps_for(kind: str) -> tuple[CalendarStep, ...]:
    """Return the steps that have a date in a cycle of a kind."""
    if kind == CycleKind.ACTION_PLAN:
        return ACTION_CALENDAR
    return tuple(step for step in CALENDAR if kind == CycleKind.REVISION or not step.revises)


def usual_calendar(
    start: dt.date, days_off: DaysOff = _WEEKENDS, *, kind: str = CycleKind.REVISION
) -> list[dict[str, object]]:
    """Return a default calendar from a start date, with due dates on working days, for the issuer to edit."""
    dues = {step: days_off.next_working(start + dt.timedelta(days=step.days)) for step in calendar_steps_for(kind)}
    return [calendar_row(step, due) for step, due in dues.items()]


def calendar_row(step: CalendarStep, due: dt.date) -> dict[str, object]:
    """Return a calendar row for forms, with the step, its required predecessor and its due date."""
    return {"step": step.code, "label": step.name, "after": CALENDAR_NAMES.get(step.after), "due": due}

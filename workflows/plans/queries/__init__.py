"""Read-only queries for the pages: a plan, a cycle's board, the registers, and names for lists."""

from __future__ import annotations

from saanphaen.workflows.plans.queries.board import (
    ACTIVE,
    Board,
    BoardCell,
    BoardRow,
    CellState,
    UnitBoardStatus,
    board,
    count_by_status,
)
from saanphaen.workflows.plans.queries.consultation_opinions import OpinionView
from saanphaen.workflows.plans.queries.cycle import (
    CyclePage,
    CycleSummary,
    DueView,
    NextDue,
    ReschedulingView,
    UnitOfPage,
    any_cycle,
    cycle_page,
    cycles,
    next_dues,
)
from saanphaen.workflows.plans.queries.letters import PlanSubmission, list_plan_submissions
from saanphaen.workflows.plans.queries.listing import (
    PlanFilter,
    PlanFilterChoices,
    PlanList,
    PlanRow,
    choices,
    list_plans,
)
from saanphaen.workflows.plans.queries.names import SubjectName, edition_choices, file_choices, subjects
from saanphaen.workflows.plans.queries.path import StageView, StepView
from saanphaen.workflows.plans.queries.plan import PlanPage, PlanSummary, plan_page, plan_summaries
from saanphaen.workflows.plans.queries.registers import DecisionView, EditionView, FileView, InputView, OwedView
from saanphaen.workflows.plans.queries.remarks import RemarkView, remarks_of_unit
from saanphaen.workflows.plans.queries.rounds import ConsultationView, SectorCount
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView

__all__ = [
    "ACTIVE",
    "Board",
    "BoardCell",
    "BoardRow",
    "CellState",
    "ConsultationView",
    "CyclePage",
    "CycleSummary",
    "DecisionView",
    "DueView",
    "EditionView",
    "FileView",
    "InputView",
    "NextDue",
    "OpinionView",
    "OwedView",
    "PlanFilter",
    "PlanFilterChoices",
    "PlanList",
    "PlanPage",
    "PlanRow",
    "PlanSubmission",
    "PlanSummary",
    "RemarkView",
    "ReschedulingView",
    "SectorCount",
    "SkippedDecisionView",
    "StageView",
    "StepView",
    "SubjectName",
    "UnitBoardStatus",
    "UnitOfPage",
    "any_cycle",
    "board",
    "choices",
    "count_by_status",
    "cycle_page",
    "cycles",
    "edition_choices",
    "file_choices",
    "list_plan_submissions",
    "list_plans",
    "next_dues",
    "plan_page",
    "plan_summaries",
    "remarks_of_unit",
    "subjects",
]

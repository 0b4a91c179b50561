"""Read-only queries for the pages: a plan, a cycle's board, the registers, and names for lists."""

from __future__ import annotations

from workflows.plans.queries.board import ACTIVE, Board, BoardCell, BoardRow, CellState, Standing, board, tally
from workflows.plans.queries.consultation_opinions import OpinionView
from workflows.plans.queries.cycle import (
    CyclePage,
    CycleSummary,
    DueView,
    NextDue,
    ReissueView,
    UnitOfPage,
    any_cycle,
    cycle_page,
    cycles,
    next_dues,
)
from workflows.plans.queries.letters import HandedIn, handed_in
from workflows.plans.queries.listing import Choices, PlanFilter, PlanList, PlanRow, choices, list_plans
from workflows.plans.queries.names import SubjectName, edition_choices, file_choices, subjects
from workflows.plans.queries.path import StageView, StepView
from workflows.plans.queries.plan import PlanPage, PlanSummary, plan_page, plan_summaries
from workflows.plans.queries.registers import DecisionView, EditionView, FileView, InputView, OwedView
from workflows.plans.queries.remarks import ObservationView, observations
from workflows.plans.queries.rounds import ConsultationView, SectorCount
from workflows.plans.queries.skipped_decisions import LeftOutView

__all__ = [
    "ACTIVE",
    "Board",
    "BoardCell",
    "BoardRow",
    "CellState",
    "Choices",
    "ConsultationView",
    "CyclePage",
    "CycleSummary",
    "DecisionView",
    "DueView",
    "EditionView",
    "FileView",
    "HandedIn",
    "InputView",
    "LeftOutView",
    "NextDue",
    "ObservationView",
    "OpinionView",
    "OwedView",
    "PlanFilter",
    "PlanList",
    "PlanPage",
    "PlanRow",
    "PlanSummary",
    "ReissueView",
    "SectorCount",
    "StageView",
    "Standing",
    "StepView",
    "SubjectName",
    "UnitOfPage",
    "any_cycle",
    "board",
    "choices",
    "cycle_page",
    "cycles",
    "edition_choices",
    "file_choices",
    "handed_in",
    "list_plans",
    "next_dues",
    "observations",
    "plan_page",
    "plan_summaries",
    "subjects",
    "tally",
]

"""Overviews of the running deadlines that a user may see: which are late, why, and which will be late.

`find_visible_units` determines the visible units. `deadline_board`, `worklist`, `due_days`, `on_time_rates` and
`sums_by_cause` are queries. `forecast_steps` and `forecast_plan` make forecasts. `remind` and `record_cause` write in
the caller's transaction.
"""

from __future__ import annotations

from saanphaen.workflows.deadlines.overview.board import (
    DeadlineBoard,
    DeadlineBoardCell,
    DeadlineBoardRow,
    Lateness,
    deadline_board,
)
from saanphaen.workflows.deadlines.overview.board_stages import COLUMNS
from saanphaen.workflows.deadlines.overview.delay_causes import Cause, CauseSum, record_cause, sums_by_cause
from saanphaen.workflows.deadlines.overview.forecast_dates import Outlook
from saanphaen.workflows.deadlines.overview.forecasts import forecast_plan, forecast_steps
from saanphaen.workflows.deadlines.overview.manual_reminders import remind
from saanphaen.workflows.deadlines.overview.month import DueDay, DueStep, due_days, month_after, steps_due
from saanphaen.workflows.deadlines.overview.on_time_rates import Rate, UnitRates, months_until, on_time_rates
from saanphaen.workflows.deadlines.overview.visibility import (
    DeadlineBoardUnit,
    VisibleUnits,
    board_unit_of,
    find_visible_units,
)
from saanphaen.workflows.deadlines.overview.worklist import WorkItem, WorklistFilter, WorkPage, find_work_item, worklist

__all__ = [
    "COLUMNS",
    "Cause",
    "CauseSum",
    "DeadlineBoard",
    "DeadlineBoardCell",
    "DeadlineBoardRow",
    "DeadlineBoardUnit",
    "DueDay",
    "DueStep",
    "Lateness",
    "Outlook",
    "Rate",
    "UnitRates",
    "VisibleUnits",
    "WorkItem",
    "WorkPage",
    "WorklistFilter",
    "board_unit_of",
    "deadline_board",
    "due_days",
    "find_visible_units",
    "find_work_item",
    "forecast_plan",
    "forecast_steps",
    "month_after",
    "months_until",
    "on_time_rates",
    "record_cause",
    "remind",
    "steps_due",
    "sums_by_cause",
    "worklist",
]

"""Overviews of the running deadlines that a user may see: which are late, why, and which will be late.

`extent_of` determines the visible units. `deadline_board`, `worklist`, `due_days`, `on_time_rates` and `sums_by_cause`
are queries. `forecast_steps` and `forecast_plan` make forecasts. `remind` and `record_cause` write in the caller's
transaction.
"""

from __future__ import annotations

from workflows.deadlines.overview.board import (
    DeadlineBoard,
    DeadlineBoardCell,
    DeadlineBoardRow,
    Lateness,
    deadline_board,
)
from workflows.deadlines.overview.board_stages import COLUMNS
from workflows.deadlines.overview.delay_causes import Cause, CauseSum, record_cause, sums_by_cause
from workflows.deadlines.overview.forecast_dates import Outlook
from workflows.deadlines.overview.forecasts import forecast_plan, forecast_steps
from workflows.deadlines.overview.manual_reminders import remind
from workflows.deadlines.overview.month import DueDay, DueStep, due_days, month_after, steps_due
from workflows.deadlines.overview.on_time_rates import Rate, UnitRates, months_until, on_time_rates
from workflows.deadlines.overview.visibility import DeadlineBoardUnit, Extent, extent_of, home_of
from workflows.deadlines.overview.worklist import WorkItem, WorklistFilter, WorkPage, find_item, worklist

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
    "Extent",
    "Lateness",
    "Outlook",
    "Rate",
    "UnitRates",
    "WorkItem",
    "WorkPage",
    "WorklistFilter",
    "deadline_board",
    "due_days",
    "extent_of",
    "find_item",
    "forecast_plan",
    "forecast_steps",
    "home_of",
    "month_after",
    "months_until",
    "on_time_rates",
    "record_cause",
    "remind",
    "steps_due",
    "sums_by_cause",
    "worklist",
]

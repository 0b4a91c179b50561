"""The pages that open and reschedule planning cycles, and show their boards and calendars."""

from __future__ import annotations

from saanphaen.web.plans.cycles import (  # noqa: F401  # they add their pages
    add_units,
    decisions,
    open_cycle,
    reopen_intake,
    rescheduling,
    stage_board,
    undo_reschedule,
)
from saanphaen.web.plans.cycles.views import blueprint

__all__ = ["blueprint"]

"""Recalculates open due dates when the calendar changes.

`preview` reports which due dates a `Change` would move, and `announce` applies it. The scheduled job
`DueDateRecalculationJob` then moves the due dates and their timers in batches, records their history and notifies the
owners. It also extends the waits for statutory periods.
"""

from __future__ import annotations

from saanphaen.workflows.deadlines.recalculation.affected_due_dates import MovedDeadline
from saanphaen.workflows.deadlines.recalculation.commands import announce
from saanphaen.workflows.deadlines.recalculation.job import DueDateRecalculationJob
from saanphaen.workflows.deadlines.recalculation.preview import RecalculationPreview, preview

__all__ = ["DueDateRecalculationJob", "MovedDeadline", "RecalculationPreview", "announce", "preview"]

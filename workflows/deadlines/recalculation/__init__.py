"""Counts the open due dates again when the calendar changes: look first, then announce; batches do the rest.

`preview` tells what a `Change` of the calendar would move, `announce` makes it; `Recounting` is the duty of the engine
that moves due dates, their timers and their history, and tells the owners.
"""

from __future__ import annotations

from workflows.deadlines.recalculation.affected_due_dates import MovedClock
from workflows.deadlines.recalculation.commands import announce
from workflows.deadlines.recalculation.job import Recounting
from workflows.deadlines.recalculation.preview import Preview, preview

__all__ = ["MovedClock", "Preview", "Recounting", "announce", "preview"]

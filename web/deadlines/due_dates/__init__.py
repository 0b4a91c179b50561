"""The clock of a task: until when it is due and why, all that happened to it, who is told next, and orders on it."""

from __future__ import annotations

from web.deadlines.due_dates.views import blueprint

__all__ = ["blueprint"]

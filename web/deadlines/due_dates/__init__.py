"""The page of a task's deadline, with its calculation, history, upcoming reminders and orders."""

from __future__ import annotations

from saanphaen.web.deadlines.due_dates.views import blueprint

__all__ = ["blueprint"]

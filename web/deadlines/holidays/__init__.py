"""Days off and working hours: everybody looks them up, administrators keep them; due dates follow."""

from __future__ import annotations

from web.deadlines.holidays import change_history as changes  # noqa: F401 (their pages register themselves)
from web.deadlines.holidays import edit, imports  # noqa: F401
from web.deadlines.holidays import working_hours as hours  # noqa: F401
from web.deadlines.holidays.views import blueprint

__all__ = ["blueprint"]

"""The pages for holidays and working hours. All users can view holidays, and administrators edit both."""

from __future__ import annotations

from web.deadlines.holidays import change_history as changes  # noqa: F401 (their pages register themselves)
from web.deadlines.holidays import edit, imports  # noqa: F401
from web.deadlines.holidays import working_hours as hours  # noqa: F401
from web.deadlines.holidays.views import blueprint

__all__ = ["blueprint"]

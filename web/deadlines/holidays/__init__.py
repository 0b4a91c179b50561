"""The pages for holidays and working hours. All users can view holidays, and administrators edit both."""

from __future__ import annotations

from saanphaen.web.deadlines.holidays import (  # noqa: F401
    change_history,
    edit,
    imports,
    working_hours,
)
from saanphaen.web.deadlines.holidays.views import blueprint

__all__ = ["blueprint"]

"""Days off and working hours: everybody looks them up, administrators keep them; due dates follow."""

from __future__ import annotations

from web.holidays import changes, edit, hours, imports  # noqa: F401 (their pages register themselves)
from web.holidays.views import blueprint

__all__ = ["blueprint"]

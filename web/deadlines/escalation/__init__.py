"""Ladders of reminders and escalation: what they say, for whom they are, and who would be told on a day."""

from __future__ import annotations

from web.deadlines.escalation import dry_run as ahead  # noqa: F401  # it adds its page to the blueprint
from web.deadlines.escalation.views import blueprint

__all__ = ["blueprint"]

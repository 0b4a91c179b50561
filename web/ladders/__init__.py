"""Ladders of reminders and escalation: what they say, for whom they are, and who would be told on a day."""

from __future__ import annotations

from web.ladders import ahead  # noqa: F401  # it adds its page to the blueprint
from web.ladders.views import blueprint

__all__ = ["blueprint"]

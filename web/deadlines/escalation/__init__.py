"""The pages that edit and assign escalation policies, and preview who will be notified on a day."""

from __future__ import annotations

from saanphaen.web.deadlines.escalation import dry_run  # noqa: F401 - Importing it registers its route.
from saanphaen.web.deadlines.escalation.views import blueprint

__all__ = ["blueprint"]

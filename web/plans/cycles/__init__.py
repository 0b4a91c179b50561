"""The pages that list, open and reschedule planning cycles, and show their boards and calendars."""

from __future__ import annotations

from web.plans.cycles import add_units as units  # noqa: F401
from web.plans.cycles import decisions, remarks  # noqa: F401  # they add their pages
from web.plans.cycles import open_cycle as new  # noqa: F401
from web.plans.cycles import reopen_intake as intake  # noqa: F401
from web.plans.cycles import rescheduling as reissue  # noqa: F401
from web.plans.cycles import undo_reschedule as withdraw  # noqa: F401
from web.plans.cycles.views import blueprint

__all__ = ["blueprint"]

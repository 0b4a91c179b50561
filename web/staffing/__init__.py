"""Who holds which position, who acts in it by order, and who does the work of somebody who is away."""

from __future__ import annotations

from web.staffing import away, imports, new_member, offices, people, requests, search, successor, vacancies  # noqa: F401  # they add their pages to the blueprint
from web.staffing.views import blueprint

__all__ = ["blueprint"]

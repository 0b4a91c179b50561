"""The deadline overview pages, which show the user what is late, why, and what is likely to be late."""

from __future__ import annotations

from web.deadlines.overview import calendar, country_map, due_date, exports  # noqa: F401  # they add their pages to the blueprint
from web.deadlines.overview import on_time_rates as rates  # noqa: F401
from web.deadlines.overview.views import blueprint

__all__ = ["blueprint"]

"""The deadline overview pages, which show the user what is late, why, and what is likely to be late."""

from __future__ import annotations

from saanphaen.web.deadlines.overview import (  # noqa: F401  # they add their pages to the blueprint
    calendar,
    due_date,
    exports,
    on_time_rates,
)
from saanphaen.web.deadlines.overview.views import blueprint

__all__ = ["blueprint"]

"""Labels for the analytics pages."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from workflows.analytics import Subset

TABS: Final = {
    "heatmap": _l("Time per step"),
    "waiting": _l("Waiting and working"),
    "returns": _l("Returns and rework"),
    "paths": _l("Common paths"),
    "escalations": _l("Escalation levels"),
}
SUBSETS: Final = {
    Subset.MEASURED: _l("finished and unfinished"),
    Subset.COMPLETED: _l("finished"),
    Subset.OPEN: _l("unfinished"),
    Subset.CANCELLED: _l("cancelled"),
    Subset.PAPER: _l("recorded from paper"),
    Subset.RETURNS: _l("returned for changes"),
    Subset.REWORK: _l("done again"),
}


def days(value: float | None, *, at_least: bool = False) -> str:
    """Format a number of working days, which may be missing or only a lower bound."""
    return "–" if value is None else f"≥\N{NO-BREAK SPACE}{value:,}" if at_least else f"{value:,}"

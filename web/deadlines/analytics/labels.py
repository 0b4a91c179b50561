"""Labels for the analytics pages."""

from __future__ import annotations

import math
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from saanphaen.workflows.deadlines.analytics import Spread, Subset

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
    Subset.TIMED_OUT: _l("unfinished when time ran out"),
    Subset.CANCELLED: _l("cancelled"),
    Subset.PAPER: _l("recorded from paper"),
    Subset.RETURNS: _l("returned for changes"),
    Subset.REWORK: _l("done again"),
}


def slowest_task(name: str, time: Spread) -> str:
    """Name the slowest task. Its time is called typical only if there are enough cases."""
    if time.is_typical:
        return str(_("The slowest task is “%(step)s”, which typically takes %(time)s.", step=name, time=median(time)))
    return str(_("So far, the slowest task is “%(step)s”: %(time)s.", step=name, time=median(time)))


def median(time: Spread) -> str:
    """Put a median into words, with the number of cases if there are few."""
    text = ngettext(
        "%(days)s working day", "%(days)s working days", math.ceil(time.median or 0), days=days(time.median)
    )
    if time.median_at_least:
        text = _("at least %(time)s", time=text)
    if not time.is_typical:
        text = ngettext("%(time)s, from only %(num)d case", "%(time)s, from only %(num)d cases", time.count, time=text)
    return str(text)


def days(value: float | None, *, at_least: bool = False) -> str:
    """Format a number of working days, which may be missing or only a lower bound."""
    if value is None:
        return "–"
    return f"≥\N{NO-BREAK SPACE}{value:,}" if at_least else f"{value:,}"

"""The labels of deadline states and orders."""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.deadlines.due_dates import DeadlineState
from saanphaen.workflows.deadlines.due_dates.extensions import OrderKind

STATES: Final[dict[str, LazyString]] = {
    DeadlineState.RUNNING: _l("time is running"),
    DeadlineState.PAUSED: _l("paused by order"),
    DeadlineState.MET: _l("done in time"),
    DeadlineState.MISSED: _l("done late"),
    DeadlineState.CANCELLED: _l("no longer needed"),
}
ORDERS: Final[dict[str, LazyString]] = {
    OrderKind.EXTEND: _l("Extend the deadline"),
    OrderKind.PAUSE: _l("Pause from today"),
    OrderKind.RESUME: _l("Resume from today"),
}

"""The labels and messages of progress reports."""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from workflows.budget.monitoring.reports.states import Milestone

MILESTONES: Final[dict[str, LazyString]] = {
    Milestone.NOT_STARTED: _l("Work not started"),
    Milestone.PREPARED: _l("Site and preparations ready"),
    Milestone.PROCURING: _l("In procurement"),
    Milestone.CONTRACTED: _l("Contract signed"),
    Milestone.STARTED: _l("Work under way"),
    Milestone.HALF: _l("At least half done"),
    Milestone.FINISHED: _l("Work finished"),
    Milestone.STOPPED: _l("Stopped permanently"),
}
TEXTS: Final = {
    "outputs": _l("Outputs so far"),
    "obstacles": _l("Obstacles"),
    "risks": _l("Risks and countermeasures"),
    "note": _l("Reason or remark"),
}
PROBLEMS: Final = {
    "unanswered": _l("Say whether anything has changed."),
    "needs_update": _l("Update the milestone and the expected end."),
    "no_milestone": _l("Choose the milestone reached."),
    "no_reason": _l("Say why the work went back or stopped."),
    "too_long": _l("Use at most 1,000 characters."),
    "no_date": _l("Enter a day or month within five years, such as 31/8/2570 or 8/2570."),
    "future_end": _l("Enter the day on which the work was finished. It cannot be in the future."),
    "early_end": _l("A later report says that the work was unfinished. Enter the actual end, or give a reason below."),
    "past_end": _l("This date has passed. Enter a new one, or report the work as finished."),
}
FILTERS: Final = {
    "": _l("All projects"),
    "late": _l("Late projects"),
    "stale": _l("No report after the due date"),
    "waiting": _l("Report awaited"),
    "unreported": _l("Never reported"),
    "obstacles": _l("With obstacles or risks"),
    "finished": _l("Work finished"),
}

"""The fixed choices of a progress report."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class Milestone(StrEnum):
    """The stages of a project's work, in order."""

    NOT_STARTED = "not_started"
    PREPARED = "prepared"
    PROCURING = "procuring"
    CONTRACTED = "contracted"
    STARTED = "started"
    HALF = "half"
    STOPPED = "stopped"  # Stopped permanently without being finished.
    FINISHED = "finished"


class ReportSource(StrEnum):
    """How a report was made."""

    FORM = "form"
    UNCHANGED = "unchanged"
    SHEET = "sheet"
    API = "api"
    WITHDRAWAL = "withdrawal"
    PROGRESS_WITHDRAWAL = "progress_withdrawal"  # Withdraws only the milestone and percentage of a report.


BEFORE_CONTRACT: Final = (Milestone.NOT_STARTED, Milestone.PREPARED, Milestone.PROCURING)

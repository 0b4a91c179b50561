"""The result of a replay: each step's planned and actual dates, the instances' states and the audit check."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from saanphaen.workflows.core.calendar import BANGKOK


@dataclass(frozen=True, slots=True, kw_only=True)
class StepLine:
    """One finished step in the report of a replay."""

    unit: str
    process: str
    step: str
    name: str
    actor: str
    # the title of the position in which the actor worked
    capacity: str
    # the due date before any rescheduling
    due_original: dt.datetime | None
    due: dt.datetime | None
    done: dt.datetime
    working_days_late: int
    outcome: str | None
    # whether the date is invented instead of historical
    assumed: bool

    def as_json(self) -> dict[str, object]:
        """Return the step as JSON data. Times are in ISO 8601 with Thailand's offset."""
        return {
            "unit": self.unit,
            "process": self.process,
            "step": self.step,
            "actor": self.actor,
            "capacity": self.capacity,
            "due_original": _format_moment(self.due_original),
            "due": _format_moment(self.due),
            "done": _format_moment(self.done),
            "working_days_late": self.working_days_late,
            "outcome": self.outcome,
            "assumed": self.assumed,
        }


@dataclass(frozen=True, slots=True)
class ReplayResult:
    """All steps of a replay, the final state of each instance and the result of verifying the audit log."""

    steps: tuple[StepLine, ...]
    # each instance's final state
    instances: dict[str, str]
    # the number of audit entries that were checked
    entries: int
    verified: bool

    def as_json(self) -> dict[str, object]:
        """Return the result as JSON data."""
        return {
            "steps": [step.as_json() for step in self.steps],
            "instances": dict(self.instances),
            "audit": {"entries": self.entries, "verified": self.verified},
        }


def _format_moment(moment: dt.datetime | None) -> str | None:
    return moment.astimezone(BANGKOK).isoformat(timespec="seconds") if moment is not None else None

"""The rows of the list of running cases on a process version's page, beside the selected stage."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import Incident, WaitingInstance
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.instance_labels import describe_incident
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.text.instance_rows import InstanceRow, build_instance_rows
from saanphaen.workflows.core.calendar import late_from
from saanphaen.workflows.deadlines.due_dates.queries import task_arrival_times
from saanphaen.workflows.organization.roles import unit_of


@dataclass(frozen=True, slots=True)
class CaseRow:
    """A case with its most urgent step."""

    case: InstanceRow
    step: str
    incident: Incident | None = None
    holder: str = ""
    due_at: dt.datetime | None = None
    working_days: int | None = None
    received_at: dt.datetime | None = None

    @property
    def cause(self) -> str:
        """Why the case is stuck."""
        return describe_incident(self.incident) if self.incident else ""


def case_rows(read: Reading, cases: Sequence[WaitingInstance], step_names: Mapping[str, str]) -> list[CaseRow]:
    """Add the subject, assignee and due date to each case."""
    tasks = read.tasks.named([case.task_id for case in cases if case.task_id])
    holders = describe_task_holders(read, list(tasks.values()))
    received = task_arrival_times(read.session, list(tasks.values()))
    count_days = directory().day_counter(read.session, read.now)
    rows = []
    for case, instance_row in zip(cases, build_instance_rows(read, [case.instance for case in cases]), strict=True):
        task = tasks.get(case.task_id or "")
        if task is None:
            rows.append(CaseRow(instance_row, step_names.get(case.element_id or "", ""), case.incident))
            continue
        days = count_days(late_from(task.due_at, received[task.id]), unit_of(task.candidate_groups))
        rows.append(
            CaseRow(
                case=instance_row,
                step=translated(task.name),
                holder=holders[task.id],
                due_at=task.due_at,
                working_days=days,
                received_at=received[task.id],
            )
        )
    return rows

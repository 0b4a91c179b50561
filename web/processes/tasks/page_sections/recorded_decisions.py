"""Shows a body (a committee or other authority) the decisions that it recorded in a completed task.

Each correction adds a version of the decision.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.organization.authority import CORRECT_ACTION
from saanphaen.workflows.plans.queries.registers import DecisionView, decision_views
from saanphaen.workflows.plans.queries.review.meetings import decided_in_tasks
from saanphaen.workflows.plans.review.delivery import DeliveryProgress, delivery_progress
from saanphaen.workflows.plans.review.recorded_decisions import decisions_recorded_in_task


@dataclass(frozen=True, slots=True)
class RecordedDecisionRow:
    """The versions of a decision on one plan or on the criteria. The last version is the valid one."""

    title: str
    versions: tuple[DecisionView, ...]
    can_correct: bool


@dataclass(frozen=True, slots=True)
class RecordedInTask:
    """All decisions that a task has recorded. `names` has the authors of their versions.

    During a `delivery`, no decision can be corrected, and the task's own are not listed until all plans have them.
    """

    lines: list[RecordedDecisionRow]
    names: HistoricalNames
    delivery: DeliveryProgress | None


def decisions_recorded_by(read: Reading, user: SignedIn, task: Task) -> RecordedInTask | None:
    """Return the decisions of a task, or None if it is open or has recorded none."""
    if task.state is not TaskState.COMPLETED:
        return None
    delivery = delivery_progress(read, task)
    records = [] if delivery and delivery.total else decisions_recorded_in_task(read.session, task.id)
    if not records and not delivery:
        return None
    may_correct = not delivery and read.tasks.refusal(CORRECT_ACTION, task, user.actor) is None
    rows = [
        RecordedDecisionRow(
            translated(record.document.title) if record.document else "",
            decision_views(record.versions),
            may_correct and record.is_correctable,
        )
        for record in records
    ]
    people = sorted({version.actor for record in records for version in record.versions})
    return RecordedInTask(rows, directory().names_then(read.session, people), delivery)


def summarize_task_decisions(read: Reading, tasks: Sequence[Task]) -> dict[str, str]:
    """Summarise each task's decisions in one line: the meeting, and the number of plans per outcome."""
    decisions_by_task = decided_in_tasks(read.session, [task.id for task in tasks])
    return {task_id: _summarize_decisions(decisions) for task_id, decisions in decisions_by_task.items()}


def _summarize_decisions(decisions: Sequence[DecisionView]) -> str:
    last = decisions[-1]
    outcome_counts = Counter(map(labels.decision_word, decisions))
    meeting = [last.meeting_no and _("meeting %(number)s", number=last.meeting_no), short_date(last.meeting_date)]
    outcomes = [f"{label} {count}" if len(decisions) > 1 else label for label, count in outcome_counts.most_common()]
    return " · ".join([*(filter(None, meeting) if last.meeting_date else ()), *outcomes])

"""What a body sees in its finished task: what it has recorded on each plan, and what it can still correct."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from engine import Task, TaskState
from web.core.composition import Reading, directory
from web.core.text import labels
from web.core.text.formatting import short_date
from web.core.text.translated_names import translated
from web.core.users.current_user import SignedIn
from web.core.users.former_names import NamesThen
from workflows.organization.authority import CORRECTS
from workflows.plans.queries.registers import DecisionView, decision_views
from workflows.plans.queries.review.meetings import decided_in_tasks
from workflows.plans.review.recorded_decisions import recorded_in


@dataclass(frozen=True, slots=True)
class RecordedLine:
    """One plan, or the criteria; the last version stands."""

    title: str
    versions: tuple[DecisionView, ...]
    can_correct: bool


@dataclass(frozen=True, slots=True)
class RecordedInTask:
    """All that a task has recorded; `names` are those of who wrote its versions."""

    lines: list[RecordedLine]
    names: NamesThen


def recorded_of(read: Reading, user: SignedIn, task: Task) -> RecordedInTask | None:
    """Return what a task has recorded; None where it is open, or records no decision."""
    found = recorded_in(read.session, task.id) if task.state is TaskState.COMPLETED else []
    if not found:
        return None
    may = read.tasks.refusal(CORRECTS, task, user.actor) is None
    lines = [
        RecordedLine(
            translated(one.document.title) if one.document else "", decision_views(one.versions), may and one.is_open
        )
        for one in found
    ]
    people = sorted({version.actor for one in found for version in one.versions})
    return RecordedInTask(lines, directory().names_then(read.session, people))


def told_decided(read: Reading, tasks: Sequence[Task]) -> dict[str, str]:
    """Return in a line what each finished task has recorded: the meeting, and how many plans got which outcome."""
    return {task: _told(found) for task, found in decided_in_tasks(read.session, [one.id for one in tasks]).items()}


def _told(decisions: Sequence[DecisionView]) -> str:
    last, words = decisions[-1], Counter(map(labels.decision_word, decisions))
    meeting = [last.meeting_no and _("meeting %(number)s", number=last.meeting_no), short_date(last.meeting_date)]
    outcomes = [f"{word} {count}" if len(decisions) > 1 else word for word, count in words.most_common()]
    return " · ".join([*(filter(None, meeting) if last.meeting_date else ()), *outcomes])

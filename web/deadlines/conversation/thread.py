"""Assembles a task's thread for the signed-in user: the notes, the history and the available actions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import EngineError, InstanceNotActive, NotAuthorized, Task, TaskFollowed, TaskNotFound, TaskState
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, is_anothers_opinion, is_partner_by_key
from saanphaen.web.core.permissions.visibility import may_open_task, user_visibility
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.deadlines.conversation.entries import NoteEntry, describe_notes
from saanphaen.web.deadlines.conversation.forms import CommentForm
from saanphaen.web.deadlines.conversation.history import describe_deadline_history, with_withdrawal_reasons
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.tasks.page_sections.history_and_diagram import HistoryLine, RecentHistory, task_history
from saanphaen.web.processes.tasks.withdrawal_offer import describe_obstacle
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.deadlines.conversation import queries, time_rules
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind, is_unanswered
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE, Participant, participant_in
from saanphaen.workflows.deadlines.conversation.return_requests import find_unreturnable_task, why_not_give_back
from saanphaen.workflows.deadlines.conversation.time_rules import Extension, TimeRule
from saanphaen.workflows.deadlines.due_dates import DeadlineEventKind, DeadlineView, find_deadline
from saanphaen.workflows.deadlines.impact.results import SafeDate
from saanphaen.workflows.deadlines.overview import find_visible_units
from saanphaen.workflows.deadlines.overview.worklist import task_of_deadline
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory, filter_filled_positions, split_capacity
from saanphaen.workflows.organization.requests.readers import as_told_to, is_hidden_from, request_of_task
from saanphaen.workflows.organization.roles import unit_of

RECENT_ENTRIES: Final = 15
_POLICY: Final = Authority(Directory())
_EVENT_OF_NOTE: Final[dict[str, DeadlineEventKind]] = {
    NoteKind.REQUEST: DeadlineEventKind.EXPLAINED,
    NoteKind.GRANT: DeadlineEventKind.MOVED,
}
_IN_CASE_HISTORY: Final = frozenset(
    {
        DeadlineEventKind.OPENED,
        DeadlineEventKind.REOPENED,
        DeadlineEventKind.MET,
        DeadlineEventKind.MISSED,
        DeadlineEventKind.CANCELLED,
    }
)


class ThreadEntries(NamedTuple):
    """The folded and the visible part of a thread's notes or history, each oldest first."""

    earlier: Sequence[NoteEntry | HistoryLine]
    recent: Sequence[NoteEntry | HistoryLine]


class TaskThread:
    """Everything that the thread's templates show. Parts load lazily, so the read transaction must stay open."""

    def __init__(self, read: Reading, task: Task) -> None:
        self._read = read
        self._is_hidden = is_hidden_from(read.session, task, current_user.person_id, read.now)
        self._whole_task = task
        self.task = as_told_to(read.session, task, current_user.person_id, read.now)
        self.now = read.now
        self.is_open = task.ended_at is None

    @lazy_property
    def reader(self) -> Participant:
        """The user's place in the conversation."""
        return participant_in(self._read, self.task, current_user.person_id, current_user.actor.groups)

    @lazy_property
    def _stored_notes(self) -> list[CaseNote]:
        return queries.thread_notes(self._read.session, self.task)

    @lazy_property
    def notes(self) -> list[CaseNote]:
        """The notes that the user may read."""
        return [note for note in self._stored_notes if note.task_id == int(self.task.id) and self.reader.may_read(note)]

    @lazy_property
    def deadline(self) -> DeadlineView | None:
        """The task's deadline."""
        return find_deadline(self._read.session, self.task.id)

    @lazy_property
    def case_history(self) -> RecentHistory:
        """The history of the task's case, which only the task's own page shows."""
        return task_history(self._read, self.task)

    def note_entries(self) -> ThreadEntries:
        """Return what people wrote. An open request is never folded."""
        entries = describe_notes(self._read, self.task, self.notes)
        older = entries[:-RECENT_ENTRIES]
        pinned = [entry for entry in older if entry.note in (self.open_request, self.last_return_request)]
        return ThreadEntries([entry for entry in older if entry not in pinned], [*pinned, *entries[-RECENT_ENTRIES:]])

    def history_entries(self, *, with_case: bool) -> ThreadEntries:
        """Return the system's lines about the deadline, and optionally the case, unless a note says the same."""
        if self._is_hidden:
            return ThreadEntries([], [])
        entries = list(reversed(self.case_history.lines)) if with_case else []
        if self.deadline:
            told = {(_EVENT_OF_NOTE.get(note.kind), note.at, note.author) for note in self.notes}
            events = tuple(
                event
                for event in self.deadline.history
                if (event.kind, event.at, event.actor) not in told
                and not (with_case and event.kind in _IN_CASE_HISTORY)
            )
            events = with_withdrawal_reasons(self._read, self.task, events)
            entries += describe_deadline_history(self._read, replace(self.deadline, history=events))
        entries.sort(key=lambda entry: entry.at)
        return ThreadEntries(entries[:-RECENT_ENTRIES], entries[-RECENT_ENTRIES:])

    @lazy_property
    def earlier_tasks(self) -> list[tuple[Task, list[NoteEntry]]]:
        """The case's earlier tasks, with the notes that the user may read there."""
        notes = [note for note in self._stored_notes if note.task_id != int(self.task.id)]
        found = queries.readable_notes(self._read, notes, self.reader)
        entries = describe_notes(self._read, self.task, [note for _task, note in found])
        tasks = {note.task_id: task for task, note in found}
        return [(task, [entry for entry in entries if entry.note.task_id == key]) for key, task in tasks.items()]

    @lazy_property
    def open_request(self) -> CaseNote | None:
        """The request for time that has no answer yet."""
        requests = (note for note in reversed(self.notes) if self.is_open and note.kind == NoteKind.REQUEST)
        return next((note for note in requests if is_unanswered(note, self.task.due_at)), None)

    @lazy_property
    def last_return_request(self) -> CaseNote | None:
        """The latest request to have the work back, unless the task was cancelled, as giving it back does."""
        requests = (
            note for note in reversed(self.notes) if note.kind == NoteKind.RETURN_REQUEST and not note.is_withdrawn
        )
        return next(requests, None) if self.is_open or self.task.state is TaskState.COMPLETED else None

    @property
    def return_request(self) -> CaseNote | None:
        """The latest request to have the work back, while the task is open."""
        return self.last_return_request if self.is_open else None

    @lazy_property
    def return_request_entry(self) -> NoteEntry | None:
        """That request as the user reads it, which may be masked."""
        request = self.return_request
        return describe_notes(self._read, self.task, [request])[0] if request else None

    @lazy_property
    def unreturnable_task_id(self) -> str:
        """The task that was asked back, if it can only be corrected now."""
        asked = self.last_return_request
        return find_unreturnable_task(self._read, self.task, asked) if asked else ""

    @lazy_property
    def give_back_refusal(self) -> str:
        """Why the holder cannot give the work back as requested, or an empty string if they can."""
        asked = self.return_request
        error = why_not_give_back(self._read, self.task, asked, current_user.actor) if asked else None
        return describe_give_back_refusal(self._read, self.task, error) if error else ""

    @lazy_property
    def rule(self) -> TimeRule:
        """How the deadline can be extended."""
        if self.deadline is None:
            return TimeRule(Extension.FIXED)
        return time_rules.time_rule_for(self._read, self._whole_task, self.deadline)

    @lazy_property
    def may_decide(self) -> bool:
        """Whether the user decides about more time."""
        return not self.reader.is_holder and time_rules.may_decide(self._read, self.task, self.rule, self.reader)

    @lazy_property
    def safe_date(self) -> SafeDate | None:
        """The last day on which the task can end without making its plan late."""
        return time_rules.find_safe_date(self._read, self.task)

    def day_asked_for(self, request: CaseNote) -> dt.date:
        """Return the day until which a request would give time, which is never a day off."""
        assert request.until is not None
        assert self.deadline is not None
        return time_rules.applicable_day(self._read, self.deadline, request.until)

    def has_passed(self, day: dt.date) -> bool:
        """Return whether it is too late to give time until a day."""
        return end_of(day) < self.now

    def may_grant(self, day: dt.date) -> bool:
        """Return whether the user can give time until a day."""
        return not self.has_passed(day) and time_rules.may_grant_until(self.reader.positions, day, self.safe_date)

    def added_days(self, day: dt.date) -> int:
        """Return the working days that time until a day adds."""
        if self.task.due_at is None:
            return 0
        unit = unit_of(self.task.candidate_groups)
        return directory().working_days(self._read.session, self.task.due_at, end_of(day), unit)

    @lazy_property
    def deciders(self) -> str:
        """The titles of the positions that answer a request for time, without vacant ones unless all are."""
        positions = filter_filled_positions(self._read.session, self.rule.deciders, self.now) or self.rule.deciders
        return ", ".join(sorted(directory().group_titles(self._read.session, positions).values()))

    @lazy_property
    def readers(self) -> dict[str, str]:
        """Who reads a comment, for the user's own side and then for each side that they can address."""
        if not self.reader.sides:
            return {TASK_SIDE: self.task_side_readers}
        if not self.reader.is_on_task_side:
            return {
                self.reader.sides[0]: _("Only your own office reads this."),
                TASK_SIDE: _("Also the office that has the task, its superiors and the staff there who wait for it"),
            }
        sides = queries.addressable_sides(self.reader, self.notes)
        positions = {note.side: split_capacity(note.capacity)[0] for note in self.notes if note.side in sides}
        titles = directory().group_titles(self._read.session, set(positions.values())) if positions else {}
        others = {side: _("Also the office of: %(position)s", position=titles[positions[side]]) for side in sides}
        return {TASK_SIDE: self.task_side_readers, **others}

    @property
    def task_side_readers(self) -> str:
        """Who reads a note on the task's side."""
        if request_of_task(self._read.session, self.task):
            return str(
                _("Read by those who take part in this request, within the same province, cluster or organisation.")
            )
        readers = _(
            "Read by the office that has the task, its superiors and the planning staff who wait for it, within the "
            "same province, cluster or organisation."
        )
        return str(readers)

    @property
    def request_label(self) -> str:
        """The name of the action with which the holder asks for time or gives a cause."""
        if time_rules.may_be_statutory(self.task) and self.rule.extension is Extension.FIXED:
            return str(_("Record a cause of delay"))
        return str(_("Change the request for time") if self.open_request else _("Ask for more time"))

    @lazy_property
    def comment_form(self) -> CommentForm:
        """The form for a comment."""
        return CommentForm(self.task, self.readers)

    @lazy_property
    def is_vacant(self) -> bool:
        """Whether nobody holds any of the positions for which the open task waits."""
        groups = self.task.candidate_groups
        waits_for_position = self.is_open and bool(groups) and not self.task.candidate_users
        return waits_for_position and not filter_filled_positions(self._read.session, groups, self.now)

    @lazy_property
    def position_to_fill(self) -> str | None:
        """The task's vacant position, if the user may appoint somebody to it."""
        if not self.is_vacant:
            return None
        may_fill = _POLICY.staffing_predicate(self._read.session, current_user.actor, self.now)
        return next(filter(may_fill, self.task.candidate_groups), None)

    @lazy_property
    def holder(self) -> str:
        """Who has the task."""
        if self._is_hidden:
            return str(_("Private request"))
        return describe_task_holders(self._read, [self.task], reader=current_user)[self.task.id]

    @lazy_property
    def completed_by(self) -> str:
        """The name of the person who completed the task."""
        task = self.task
        if self._is_hidden:
            return "–"
        if is_anothers_opinion(task) and is_partner_by_key(task.business_key or ""):
            return hidden_office_label()
        return (
            directory().names_then(self._read.session, [task.completed_by or ""]).at(task.completed_by, task.ended_at)
        )

    @lazy_property
    def subject(self) -> TaskSubject | None:
        """The plan or case that the task is about."""
        key = self.task.business_key
        return composition().panels.subjects(self._read, [key]).get(key) if key else None

    @lazy_property
    def opens_task(self) -> bool:
        """Whether the user may open the task's own page."""
        return may_open_task(self._read, current_user, self.task.id)

    @lazy_property
    def opens_deadline(self) -> bool:
        """Whether the user may open the deadline's page."""
        session = self._read.session
        units = find_visible_units(session, user_visibility(), self.now)
        if self.deadline is None or self._is_hidden:
            return False
        return task_of_deadline(session, units, self.deadline.id) is not None

    @property
    def is_visible(self) -> bool:
        """Whether the user may know of the task. Having been asked a question is not enough."""
        if self._is_hidden:
            return any(map(self.reader.is_asked_to_decide, self.notes))
        # A person's new superiors learn nothing of the ended tasks that named that person.
        if self.reader.is_on_task_side and (self.is_open or self.task.candidate_groups):
            return True
        return self.opens_task or self.opens_deadline or any(map(self.reader.reads_on_task_side, self.notes))

    @property
    def url(self) -> str:
        """The page on which the user follows this thread."""
        if self.opens_task and (self.reader.is_holder or not self.reader.is_superior):
            return url_for("tasks.show", task_id=self.task.id, _anchor="detail-history")
        if self.deadline and self.opens_deadline:
            return url_for("deadlines.show", deadline_id=self.deadline.id)
        return url_for("conversation.show", task_id=self.task.id)


def visible_thread(read: Reading, task_id: int) -> TaskThread:
    """Return a task's thread.

    Raises:
        TaskNotFound: The task does not exist, or the user may not know of it.
    """
    thread = TaskThread(read, read.tasks.get(str(task_id)))
    if not thread.is_visible:
        raise TaskNotFound
    return thread


def describe_give_back_refusal(read: Reading, task: Task, error: EngineError | DomainError) -> str:
    """Say why the work of a task cannot be given back."""
    if isinstance(error, NotAuthorized) and error.facts.get("act") == "reopen":
        return str(_("The person who asked can no longer withdraw their task."))
    if isinstance(error, TaskFollowed | InstanceNotActive):
        return describe_obstacle(read, task, error)
    return describe_form_refusal(error, error.status)


def install_thread_panel(panels: Panels) -> None:
    """Show the thread on the task page."""
    panels.contribute(_thread_slots, order=900, details=["history"])


def _thread_slots(read: Reading, task: Task) -> Contribution:
    return Contribution("conversation/slots.html", {"thread": TaskThread(read, task)})

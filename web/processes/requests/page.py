"""Assembles what the page of a request shows. The task page draws it around any of the request's tasks."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.formatting import join_with_and, long_date
from saanphaen.web.core.text.labels import shown_reason
from saanphaen.web.core.text.request_results import (
    RequestStatus,
    describe_expiry,
    describe_skipped_approvals,
    request_status,
)
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.requests.answers import AnswerGroup, RequestAnswers
from saanphaen.web.processes.requests.record import MAX_ENTRIES, RequestRecord
from saanphaen.web.processes.requests.trail import TrailEntry, open_entries, past_entries
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, describe_task_holders
from saanphaen.web.processes.tasks.page_sections.timeouts import describe_timeout
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.organization.custom_cases import subject_and_unit
from saanphaen.workflows.organization.requests.readers import (
    Request,
    may_cancel_request,
    may_read_request,
    request_of_task,
    takes_part,
)
from saanphaen.workflows.processes.claiming import can_work_on
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.requests.results import Ending, request_states
from saanphaen.workflows.processes.tasks.timeouts import find_timeouts


class RequestView:
    """A request as one reader sees it. Parts load lazily, so the read transaction must stay open."""

    def __init__(self, read: Reading, request: Request, focus: Task | None = None) -> None:
        self._read = read
        self._request = request
        self._user = present_user()
        self._record = RequestRecord(read, request)
        self.focus = focus  # The task that the page shows in full.
        self.id = request.id
        self.now = read.now
        root = self._record.root
        self.process_name = translated(self._record.process_of(root.id).name)
        self.subject, unit = subject_and_unit(root.business_key, self.process_name or root.process_id)
        self.unit = translated(unit)
        self.is_cut = len(self._record.entries) >= MAX_ENTRIES
        self._state = request_states(read, [request.id])[request.id]

    @property
    def requester(self) -> str:
        """The requester's name and position."""
        name = self._record.names.at(self._request.requester, self._record.root.started_at)
        return ", ".join(filter(None, (name, self._record.position_titles.get(self._request.position))))

    @lazy_property
    def own_tasks(self) -> list[Task]:
        """The open tasks that the reader can do in their present position."""
        actor = self._user.actor
        offered = (
            task
            for task in self._record.open_tasks
            if task.assignee == actor.id or task.is_offered_to(actor.id, actor.groups)
        )
        return [task for task in offered if can_work_on(self._read, task, actor)]

    def is_returned_to(self, task_id: str) -> bool:
        """Return whether an open task has to answer a return."""
        return task_id in self._record.returns_to_correct

    @lazy_property
    def _holders(self) -> dict[str, str]:
        return describe_task_holders(self._read, self._record.open_tasks)

    @lazy_property
    def status(self) -> RequestStatus:
        """The result, or else who has the request."""
        status = request_status(self._state)
        if status.code != "running" or not self._record.open_tasks:
            return status
        if any(task.id in self._record.returns_to_correct for task in self.own_tasks):
            return RequestStatus("returned", _("Returned to you for correction"), "due", "arrow-return-left")
        if self.own_tasks and not self._record.completions and self._user.person_id == self._request.requester:
            return status._replace(label=_("Not sent yet"))
        if self.own_tasks:
            return status._replace(label=_("In progress, with you"))
        holders = list(dict.fromkeys(self._holders.values()))
        whom = join_with_and(holders) if len(holders) <= MAX_NAMED else f"{', '.join(holders[:MAX_NAMED])} …"
        return status._replace(label=_("In progress, with %(whom)s", whom=whom))

    @property
    def explanations(self) -> list[str]:
        """The sentences that say how the result came about, or what will happen next."""
        ending = self._state.ending
        return list(dict.fromkeys(self._explain_ending(ending) if ending else self._explain_progress()))

    def _explain_ending(self, ending: Ending) -> Iterator[str]:
        facts = {"date": long_date(ending.at), "step": translated(ending.step), "word": translated(ending.word)}
        people = directory().names_then(self._read.session, [ending.person_id] if ending.person_id else [])
        name = people.at(ending.person_id, ending.at)
        if ending.has_expired:
            yield describe_expiry(facts["step"])
        if name and ending.word:
            yield _("%(name)s chose “%(word)s” at “%(step)s”.", name=name, word=facts["word"], step=facts["step"])
        is_cancelled_by_person = bool(name) and not ending.word and ending.result is RequestResult.CANCELLED
        if is_cancelled_by_person:
            yield _("%(name)s cancelled it on %(date)s.", name=name, date=facts["date"])
        if ending.reason:
            yield _("The reason given: “%(reason)s”", reason=shown_reason(ending.reason))
        yield from describe_skipped_approvals(ending.skipped_steps)
        if not is_cancelled_by_person:
            yield _("The request ended on %(date)s.", date=facts["date"])

    def _explain_progress(self) -> Iterator[str]:
        if self._state.is_stuck:
            yield _("The request has stopped at an error. It continues when an administrator has fixed that.")
        if self._state.is_paused:
            yield _("Nobody can complete a task until the request is resumed.")
            return
        for task, entry in chain.from_iterable(self._record.returns_to_correct.values()):
            who = translated(self._record.names.at(entry.actor, entry.at))
            returned = _("%(who)s returned this for correction at “%(step)s”", who=who, step=translated(task.name))
            reason = shown_reason(entry.details.get("comment"))
            yield f"{returned}: “{reason}”" if reason else returned
        timeouts = find_timeouts(self._read, self._record.open_tasks, self._record.instances)
        yield from (
            describe_timeout(task, timeouts[task.id]) for task in self._record.open_tasks if task.id in timeouts
        )

    @property
    def may_cancel(self) -> bool:
        """Whether the reader can cancel the request now."""
        if self._state.ending or self._state.is_paused:
            return False
        user = self._user
        return may_cancel_request(self._read.session, self._request, user.person_id, user.actor.groups, self.now)

    @lazy_property
    def _answers(self) -> RequestAnswers:
        may_download = takes_part(self._read.session, self._request, self._user.person_id, self.now)
        return RequestAnswers(self._record, may_download=may_download)

    def answer_groups(self, editing: Task | None = None) -> list[AnswerGroup]:
        """Return the answers that hold now, except those that the form of the task `editing` shows."""
        in_form = self._record.round_key(editing) if editing else None
        return [group for group in self._answers.current(self.focus) if group.round_key != in_form]

    @property
    def trail(self) -> list[TrailEntry]:
        """What has happened, and what the request waits for."""
        own_ids = [task.id for task in self.own_tasks]
        return [
            *past_entries(self._record, self._answers),
            *open_entries(self._record.open_tasks, self._holders, own_ids),
        ]

    def likely_tasks(self) -> list[Task]:
        """Return the tasks that the reader may want to see in full: their own, the open ones, then the latest."""
        latest = sorted(self._record.tasks.values(), key=lambda task: -int(task.id))
        done = [task for task in latest if task.completed_by == self._user.person_id]
        return [*self.own_tasks, *self._record.open_tasks[:MAX_NAMED], *done[:1], *latest[:1]]


def request_slots(read: Reading, task: Task) -> Contribution | None:
    """Turn the page of a request's task into the page of that request."""
    request = request_of_task(read.session, task)
    if request is None or not may_read_request(read.session, request, present_user().person_id, read.now):
        return None
    return Contribution("requests/slots.html", {"view": RequestView(read, request, task)})

"""The forms of the conversation on a task."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.people_picker import People, people_in
from saanphaen.web.core.inputs import RecordId
from saanphaen.web.core.permissions.partner_masking import partner_mask_for
from saanphaen.web.core.record_forms import Choice, Form, LongText, PlannedDay, Search, Upload
from saanphaen.web.core.text import labels
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.deadlines.conversation.commands import MAX_TEXT_LENGTH, add_comment, ask_colleague
from saanphaen.workflows.deadlines.conversation.permissions import colleagues_of
from saanphaen.workflows.deadlines.conversation.time_requests import request_time
from saanphaen.workflows.deadlines.overview import Cause
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.supervision import is_outside_office
from saanphaen.workflows.processes.tasks.assignment import reassign_task

_NOT_MASKED: Final = _l("Personal data in this is not hidden from partners.")
_SHOWN_IN_FULL: Final = _l("Your colleague sees all of this, including any personal data.")


class TaskActionForm(Form):
    """A form that acts on one task."""

    def __init__(self, task: Task, initial: Mapping[str, object] | None = None) -> None:
        super().__init__(initial, instance=f"note-{task.id}")
        self.task = task

    def partner_warnings(self, read: Reading, text: str, *other_readers: str) -> list[str]:
        """Return a warning if a partner, who has the task or is among `other_readers`, will read the text masked."""
        for position in filter(is_outside_office, (*self.task.candidate_groups, *other_readers)):
            mask = partner_mask_for(read, self.task.business_key, position)
            if mask and (found := mask.find_personal_data(text)):
                warning = _(
                    "Partners will read this text without “%(found)s”. If the rest could still identify the person, "
                    "reword it.",
                    found="”, “".join(found),
                )
                return [warning]
        return []


class CommentForm(TaskActionForm):
    """Adds a comment. `readers` describes the writer's own side first, and then each side that can be addressed."""

    text = LongText(_l("Write a comment"), limit=MAX_TEXT_LENGTH, height=2)
    attachment = Upload(_l("File"), required=False, hint=_NOT_MASKED)
    readers: Choice[str] = Choice(_l("Who will read it"), radio=True)

    def __init__(self, task: Task, readers: Mapping[str, str]) -> None:
        self.own_side = next(iter(readers))
        super().__init__(task, {"readers": self.own_side})
        if len(readers) > 1:
            self.change("readers", choices=readers)
        else:
            self.omit("readers")

    @property
    def shared_with(self) -> str:
        """The other side that the writer chose, if any."""
        return self.readers if self.readers and self.readers != self.own_side else ""

    def write(self, uow: UnitOfWork) -> None:
        """Add the comment."""
        add_comment(uow, self.task.id, self.text, files=attached(self.attachment), shared_with=self.shared_with)

    @override
    def questions(self, read: Reading, /) -> list[str]:
        return self.partner_warnings(read, self.text, group("agency", self.shared_with))


class ReturnRequestForm(TaskActionForm):
    """Asks the holder of a task to give the work back."""

    text = LongText(_l("Reason (others read it)"), limit=MAX_REASON_LENGTH, height=2)

    @override
    def questions(self, read: Reading, /) -> list[str]:
        return self.partner_warnings(read, self.text)


class QuestionForm(TaskActionForm):
    """Asks one colleague a question."""

    colleague = Search(_l("Colleague"))
    text = LongText(_l("Question"), limit=MAX_TEXT_LENGTH, hint=_SHOWN_IN_FULL)
    attachment = Upload(_l("File"), required=False, hint=_SHOWN_IN_FULL)

    def write(self, uow: UnitOfWork) -> None:
        """Send the question."""
        ask_colleague(uow, self.task.id, self.colleague, self.text, files=attached(self.attachment))

    @override
    def people(self, read: Reading, /) -> People:
        return People(read, colleagues_of(current_user.person_id, min(current_user.actor.groups)))


class ColleagueAnswerForm(Form):
    """Answers a colleague's question."""

    text = LongText(_l("Your answer to the question"), limit=MAX_TEXT_LENGTH, hint=_SHOWN_IN_FULL)
    attachment = Upload(_l("File"), required=False, hint=_SHOWN_IN_FULL)


class TimeRequestForm(TaskActionForm):
    """Gives the cause of a delay, and may ask for a later due date."""

    until = PlannedDay(_l("New due date"), required=False, hint=_l("Leave it empty to give only the cause."))
    cause = Choice(_l("Cause"), labels.DELAY_CAUSES)
    text = LongText(_l("In your own words"), limit=MAX_TEXT_LENGTH, required=False, height=3)

    def write(self, uow: UnitOfWork) -> dt.date | None:
        """Send the request, and return the day that it asks for."""
        return request_time(uow, self.task.id, self.until, Cause(self.cause), self.text).until


class TimeAnswerForm(TaskActionForm):
    """Gives more time or, without its date, declines. `request_id` is the request that the page showed."""

    request_id = RecordId()
    until = PlannedDay(_l("New due date"))
    text = LongText(_l("Note"), limit=MAX_TEXT_LENGTH, required=False, height=2)

    @property
    @override
    def hidden_inputs(self) -> list[tuple[str, object]]:
        request_id = self.request_id if self.is_submitted else self.initial.get("request_id")
        return [("request_id", request_id)] if request_id else []

    @override
    def questions(self, read: Reading, /) -> list[str]:
        return self.partner_warnings(read, self.text) if self.text else []


class SuperiorReassignForm(TaskActionForm):
    """Gives a subordinate's task to another person who may do it."""

    colleague = Search(_l("Colleague"))
    reason = LongText(_l("Reason (others read it)"), limit=MAX_REASON_LENGTH, height=2)

    def write(self, uow: UnitOfWork) -> bool:
        """Reassign the task. Return false if the person already has it."""
        return reassign_task(uow, self.task.id, self.colleague, self.reason)

    @override
    def people(self, read: Reading, /) -> People:
        return people_in(read, self.task.candidate_groups, persons=self.task.candidate_users)


def attached(file: Attachment | None) -> list[Attachment]:
    """Return the value of an optional upload as a list."""
    return [file] if file else []

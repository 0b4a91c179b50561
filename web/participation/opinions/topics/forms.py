"""The forms for answering, assigning and changing a topic.

A topic is a group of opinions that share one answer.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import flash
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Action, Button, Code, Parameter
from saanphaen.web.core.record_forms import (
    Checklist,
    Choice,
    EditForm,
    Form,
    LongText,
    PlannedDay,
    Text,
    conflict_message,
)
from saanphaen.web.core.record_forms.field_set import declared_fields
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.text.labels import DISPOSITIONS
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.participation.opinions.current_round import RoundPage
from saanphaen.web.participation.opinions.inputs import number_or_zero
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.answers.group_commands import get_or_create_named_group
from saanphaen.workflows.participation.opinions.answers.groups import MAX_NAME_LENGTH, GroupAnswer, get_group
from saanphaen.workflows.participation.opinions.answers.office_phones import phones_in_answer
from saanphaen.workflows.participation.opinions.errors import NothingChosen
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round, lock_round_for_editing
from saanphaen.workflows.plans.content.assignments.assign_parts import assignable_offices
from saanphaen.workflows.plans.models import OpinionGroup
from saanphaen.workflows.plans.states import Disposition

MAX_CHOICES: Final = 300


class TopicAction(Action):
    """The topic as its page showed it, and the values of that page's buttons."""

    revision = Parameter(number_or_zero, default=0)
    size = Parameter(number_or_zero, default=0)
    newest = Parameter(number_or_zero, default=0)
    same = Parameter(clean_text, default="")  # the hash of a text
    position = Parameter(clean_text, default="")


class UnfinishedAnswer(Action):
    """The entries of an `AnswerForm` before they are validated."""

    topic = Parameter(clean_text, default="")
    disposition = Parameter(clean_text, default="")
    passed_to = Parameter(clean_text, default="")
    reason = Parameter(clean_text, default="")


class AnswerForm(Form):
    """The answer to a topic.

    Conflicts are detected by the topic's revision, because an added opinion also makes an answer outdated.
    """

    topic = Text(_l("Name of the topic"), limit=MAX_NAME_LENGTH)
    disposition = Choice(_l("Our answer"), DISPOSITIONS)
    passed_to = Text(
        _l("Office to refer it to"),
        limit=MAX_NAME_LENGTH,
        one_of=True,
        hint=_l(
            "The system does not contact that office, so send it a letter. "
            "To have it answer here, assign the topic to it instead."
        ),
        attributes={"list": "offices"},
    )
    reason = LongText(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        hint=_l("The topic's name and this reason become public. Write plainly, without names or numbers of persons."),
    )
    # an opening phrase to insert into the reason
    template = Parameter(clean_text)
    # the topic's name when the page was loaded
    shown_name = Parameter(clean_text, name="was")
    # the hash of that name
    name_version = Parameter(str, name="seen_name")
    # saves without going on to the next topic
    stay = Button()

    def __init__(self, initial: Mapping[str, str], *, is_new_topic: bool = False) -> None:
        super().__init__(initial)
        self.renames = self.shown_name not in {None, initial.get("topic")}
        self.seen_name = self.name_version
        self.revision: int | None = None  # set if the user's own action has just changed the topic
        self.change("topic", required=is_new_topic or self.renames)
        self.change("passed_to", required=initial.get("disposition") == Disposition.PASSED_ON)
        if self.template:
            self.change("reason", attributes={"autofocus": ""})
            if not (reason := initial.get("reason", "")).startswith(self.template):
                self.initial["reason"] = f"{self.template} {reason}"

    @classmethod
    def from_request(cls, *, is_new_topic: bool = False) -> AnswerForm:
        """Return a form filled with the submitted entries.

        The page's other buttons also submit the unfinished answer, so that it is not lost.
        """
        entries = UnfinishedAnswer()
        return cls({key: getattr(entries, key) for key in declared_fields(cls)}, is_new_topic=is_new_topic)

    def show_other_name(self, name: str) -> None:
        """Report that a colleague has renamed the topic. Submitting the form again replaces that name."""
        self.renames = True
        self.seen_name = None
        self.add_error("topic", conflict_message(name))

    def answer_keys(self) -> tuple[str, ...]:
        """Return the fields that are stored with the chosen answer."""
        is_passed_on = self.initial.get("disposition") == Disposition.PASSED_ON
        return ("topic", "disposition", "reason", *(["passed_to"] if is_passed_on else []))

    def answer(self) -> GroupAnswer:
        """Return the answer of a valid form."""
        return GroupAnswer(Disposition(self.disposition), self.reason, self.passed_to)


class TargetTopicForm(Form):
    """The topic into which opinions are moved."""

    into = Code()
    topic = Text(_l("Or enter a new or existing name"), limit=MAX_NAME_LENGTH, required=False, one_of=True)

    def __init__(self) -> None:
        super().__init__(instance="named")

    def group_in(self, uow: UnitOfWork, round_: Round) -> OpinionGroup:
        """Return the group whose name was typed, or else the selected one. Raises `NothingChosen`."""
        if self.topic:
            return get_or_create_named_group(uow, round_, self.topic)
        if not (group_id := number_or_zero(self.into)):
            raise NothingChosen(field="topic")
        return get_group(uow.session, round_, group_id)


class OfficeReplyForm(Form):
    """The reply of the office to which a topic was referred."""

    reply = LongText(
        _l("Reply of that office"),
        limit=MAX_OPINION_LENGTH,
        required=False,
        one_of=True,
        height=3,
        hint=_l("Record it when it comes, also after publication. It is public with the answer."),
    )


class OfficePhonesForm(EditForm[OpinionGroup]):
    """The phone numbers in an answer that belong to an office."""

    office_phones = Checklist[str](
        _l("Which numbers in this answer are an office's?"),
        required=False,
        one_of=True,
        hint=_l("Everybody can read the numbers that you tick. The others stay masked."),
    )

    def __init__(self, round_page: RoundPage, group: OpinionGroup) -> None:
        super().__init__(group)
        self.opened = round_page
        self.change("office_phones", choices={phone: phone for phone in phones_in_answer(group)})

    @override
    def values_of(self, group: OpinionGroup, /) -> Mapping[str, object]:
        return {"office_phones": [phone for phone in phones_in_answer(group) if phone in group.office_phones]}

    @override
    def lock(self, uow: UnitOfWork) -> OpinionGroup:
        round_ = self.opened.round_in(uow)
        lock_round(uow.session, round_)
        return get_group(uow.session, round_, self.record.id)


class RedactionForm(Form):
    """The words to remove from a topic and its answer."""

    words = Text(_l("Words in this topic or answer that the public must not read, such as a name"), limit=100)


def topic_choices(read: Reading, round_page: RoundPage) -> list[listing.TopicListRow]:
    """Return the topics for a drop-down list, sorted by name. Users select any others by typing their name."""
    return sorted(listing.list_topics(read.session, round_page.round, limit=MAX_CHOICES), key=lambda topic: topic.topic)


def flash_moved_opinions(moved: int, topic: str | None, *, is_answered: bool = False) -> None:
    """Report how many opinions were moved into a topic, or out of their topics."""
    if not moved:
        flash(_("No opinion was moved."), "due")
        return
    if topic is None:
        flash(_("Opinions that are without topic and answer again: %(count)s.", count=f"{moved:,}"), "done")
        return
    message = _("Opinions put into “%(topic)s”: %(count)s.", topic=topic, count=f"{moved:,}")
    flash(f"{message} {_('They now share the answer to this topic.')}" if is_answered else message, "done")


class AssignmentForm(EditForm[OpinionGroup]):
    """Asks which office answers a topic, and until when."""

    # the same prefix for input names as in task forms
    name_prefix = "v:"

    position = Choice[str](_l("Responding office"), stored=False)
    due = PlannedDay(
        _l("To be answered by"),
        hint=_l("This date applies to all topics assigned to this office."),
        within={"earliest": TODAY, "latest": limit_years_from_today(1)},
        stored=False,
    )
    note = LongText(_l("Instructions for the office"), limit=2000, required=False, stored=False)

    def __init__(self, read: Reading, round_page: RoundPage, group: OpinionGroup) -> None:
        super().__init__(group)
        self.opened = round_page
        self.change("position", choices=assignable_offices(read.session, round_page.round.document.unit, read.now))

    @override
    def state_of(self, group: OpinionGroup, /) -> object:
        """Return the assigned office, so that a colleague's concurrent assignment is detected as a conflict."""
        return group.owner

    @override
    def lock(self, uow: UnitOfWork) -> OpinionGroup:
        round_ = self.opened.round_in(uow)
        lock_round_for_editing(uow, round_)
        return get_group(uow.session, round_, self.record.id)

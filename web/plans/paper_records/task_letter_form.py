"""The form with which staff complete a task from a paper letter.

The letter is an agency's reply, a province's letter to its cluster, or a signature by hand. A second person must
confirm the record, and this module also describes the request to them.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import count
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, directory, evaluate
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.forms.form_dates import CASE_STARTED, task_reference_dates
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import FieldSet, FileField, LongText, PastDay, Text
from saanphaen.web.core.task_forms import BoundForm, Field, TaskForm, parse_form, told
from saanphaen.web.core.task_forms.schema import FormSchema, without_uploads
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.task_panels.briefing import Concern
from saanphaen.web.core.task_panels.slots import fill_slots
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.organization.approvals.forms import ApprovalForm, earlier_command
from saanphaen.web.plans.paper_records.letter_fields import (
    MAX_COPIED_TEXT_LENGTH,
    MAX_NUMBER_LENGTH,
    letter_from_form,
    plan_url,
    scan_field,
)
from saanphaen.web.processes.tasks.page_sections.older_forms import with_date_limits
from saanphaen.web.processes.tasks.page_sections.panel_answers import keys_answered_before
from saanphaen.workflows.plans.documents.official_letters.facts import code_on_letters
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP
from saanphaen.workflows.plans.handover.shown_content import ShownEdition, parse_shown_editions
from saanphaen.workflows.plans.paper_records.errors import PaperIncomplete
from saanphaen.workflows.plans.paper_records.exchange.issuing import RecordSentFile
from saanphaen.workflows.plans.paper_records.exchange.unsent import has_outdated_offers
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, LETTER_NUMBER_FIELD
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, RecordReply, TaskLetter
from saanphaen.workflows.plans.paper_records.wet_signatures import RecordSignature

_LONG_BEFORE_THE_CASE: Final = {"day": CASE_STARTED, "days": -60, "ask": True}


class LetterFields(FieldSet):
    """The number and date of a letter, for a task whose own form lacks them."""

    document_number = Text(_l("Letter number"), limit=MAX_NUMBER_LENGTH)
    document_date = PastDay(
        _l("Date of the letter"), within={"earliest": [limit_years_from_today(-5), _LONG_BEFORE_THE_CASE]}
    )


class ClusterLetterFields(LetterFields):
    """A province's letter to its cluster."""

    projects = LongText(_l("Projects in the letter, one per line"), limit=MAX_COPIED_TEXT_LENGTH)
    summary = LongText(_l("Shared benefit and other details"), limit=MAX_COPIED_TEXT_LENGTH, required=False)


class TaskLetterForm(ApprovalForm):
    """The scan of a letter, with the fields that the task's form in the diagram declares."""

    scan = scan_field()
    shown = Parameter(str)  # The editions that the page showed for a signature.

    def __init__(self, read: Reading, task: Task, kind: type[TaskLetter]) -> None:
        super().__init__()
        self.task = task
        self.kind = kind
        variables = composition().panels.variables(read, task)
        self._initial_variables = dict(task_form(read, task, kind).without_decision(variables))
        if earlier := earlier_command(read, kind):
            self._initial_variables |= earlier.variables
            self.initial["scan"] = earlier.letter.scan

    def command(self) -> TaskLetter:
        """Return the command of a valid form.

        Raises `PaperIncomplete` if the date is missing, which the task's own form may allow.
        """
        if not self.bound.values.get(LETTER_DATE_FIELD):
            raise PaperIncomplete(field=LETTER_DATE_FIELD)
        answers = {
            key: value
            for key, value in self.bound.values.items()
            if key not in {LETTER_NUMBER_FIELD, LETTER_DATE_FIELD}
        }
        if self.kind is not RecordSignature:
            return self.kind(self.task.id, letter_from_form(self), answers)
        outcome = str(self.bound.outcome.value) if self.bound.outcome else None
        return RecordSignature(self.task.id, letter_from_form(self), answers, outcome, self.shown or "")

    @cached_property
    @override
    def files(self) -> list[FileField]:
        return [TaskLetterForm.scan.file_field(LETTER_DATE_FIELD, self.initial.get("scan"))]

    @override
    def _task_form(self, read: Reading) -> TaskForm:
        return task_form(read, self.task, self.kind)

    @override
    def _variables(self) -> dict[str, object]:
        return self._initial_variables

    @override
    def _decorate(self, bound: BoundForm) -> BoundForm:
        """Mark the letter's number and date as needed, even if the task's form makes them optional."""
        for control in bound.walk():
            if control.field.key.endswith((LETTER_NUMBER_FIELD, LETTER_DATE_FIELD)):
                control.needed = True
                if self.task.element_id == SIGN_INVITATION_STEP:  # Its hints say that both may stay empty.
                    control.field = replace(control.field, hint="")
        return bound


def format_task_title(read: Reading, task: Task, kind: type[object]) -> str:
    """Return the name of a task, prefixed with the agency if the task is an agency's reply."""
    if kind is not RecordReply:
        return translated(task.name)
    return f"{directory().group_title(read.session, task.candidate_groups[0])}: {translated(task.name)}"


def edition_facts(read: Reading, shown: Sequence[ShownEdition]) -> Iterator[tuple[str, str]]:
    """Yield the signed edition with its hash, and the code to compare with the scan."""
    for signed in shown:
        edition = get_edition(read.session, get_document(read.session, signed.plan_key), signed.edition)
        yield _("Signed edition"), f"{signed.edition}\nSHA-256 {signed.hash}"
        yield _("Code that the printed letter shows"), code_on_letters(read.session, edition)


def signer_warnings(read: Reading, task: Task) -> list[Concern]:
    """Return the warnings that the signer of an open task would see online."""
    return (
        fill_slots(task, composition().panels.contributions_for(read, task)).concerns if task.ended_at is None else []
    )


def task_form(read: Reading, task: Task, kind: type[TaskLetter]) -> TaskForm:
    """Return the fields of a task together with those of a letter, whose scan replaces any upload fields."""
    own = FormSchema("letter", ())
    if task.form_id and kind is not RecordClusterLetter:
        own = with_date_limits(task.form_id, parse_form(read.deployments.form(task.definition_id, task.form_id)))
    own_keys = {field.key for field in own.walk()}
    letter = ClusterLetterFields() if kind is RecordClusterLetter else LetterFields()
    numbers = count(_last_index(own.fields) + 1)
    added = (field.schema_field(numbers, "v:") for key, field in letter.fields.items() if key not in own_keys)
    return TaskForm(
        translated_form(FormSchema("letter", (*added, *without_uploads(own.fields)))),
        evaluate=evaluate,
        today=bangkok_date(read.now),
        references=lambda reference: composition().panels.references(read, task, reference),
        widgets=lambda widget: composition().panels.widget(read, task, widget),
        days=task_reference_dates(read, task),
        answered_before=lambda: keys_answered_before(read, task),
    )


def _last_index(fields: Sequence[Field]) -> int:
    return max((max(field.index, _last_index(field.children)) for field in fields), default=0)


def _describe_task_letter(read: Reading, command: TaskLetter) -> CommandDescription:
    """Describe a recorded letter to the person who must confirm it."""
    task = read.tasks.get(command.task_id)
    kind = RecordClusterLetter if isinstance(command, RecordClusterLetter) else type(command)
    answered = task_form(read, task, kind).answered({**task.variables, **command.variables})
    # Add the form's answers as pairs of a label and a text.
    facts = [(_("Task"), format_task_title(read, task, kind)), *told(answered, recorded=True)]
    effect = _("When you confirm, the task is completed from this letter.")
    if kind is RecordClusterLetter and task.ended_at is None:
        plan = get_document(read.session, task.business_key or "")
        if has_outdated_offers(read.session, plan, command.letter.number):
            facts.insert(0, (_("Sealed PDF file"), _("outdated by later changes, so create a new file")))
    if isinstance(command, RecordSignature):
        facts += edition_facts(read, parse_shown_editions(command.shown))
        effect = _("When you confirm, the task is completed from this letter and the signer is notified.")
    return CommandDescription(
        facts,
        effect,
        result_url=plan_url("paper_records.index" if kind is RecordReply else "plans.plan", task.business_key),
        form_url=plan_url("paper_records.record", task.business_key, task.id),
        warnings=signer_warnings(read, task) if kind is RecordSignature else (),
    )


describes(RecordReply, _l("An agency's reply on paper"), _describe_task_letter)
describes(RecordClusterLetter, _l("A province's letter to its cluster"), _describe_task_letter)
describes(RecordSentFile, _l("A province's letter to its cluster"), _describe_task_letter)
describes(RecordSignature, _l("A signature on paper"), _describe_task_letter)

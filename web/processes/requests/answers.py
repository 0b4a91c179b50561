"""Labels the answers of a request as its forms did, and says what has changed in them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import evaluate
from saanphaen.web.core.task_forms import FormSchemaError, TaskForm, parse_form
from saanphaen.web.core.task_forms.bound_form import Control
from saanphaen.web.core.task_forms.descriptions import describe_with_unit
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.requests.record import REPAIRED, Completion, RequestRecord
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import answers_in_version
from saanphaen.workflows.core.form_values import mapping, rows
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.deadlines.conversation.form_files import files_of_request, is_file_answer
from saanphaen.workflows.deadlines.conversation.models import CaseFile
from saanphaen.workflows.processes.rounds import is_decision

_COMMENT: Final = "comment"  # The optional remarks that every form of the step dialog has.


@dataclass(frozen=True, slots=True)
class Answer:
    """One field's answer: a text, a file or a table. All are empty if the field was left blank."""

    key: str
    label: str
    text: str = ""
    url: str = ""
    headings: Sequence[str] = ()
    rows: Sequence[Sequence[str]] = ()
    before: Answer | None = None  # The earlier answer, if it was different.
    is_repaired: bool = False  # An administrator has set the value.


@dataclass(frozen=True, slots=True)
class AnswerGroup:
    """The answers that hold for one step."""

    task: Task
    title: str
    author: str
    answers: Sequence[Answer]
    round_key: tuple[object, ...]


class RequestAnswers:
    """Describes the answers in a request's record. Files get links only if the reader `may_download` them."""

    def __init__(self, record: RequestRecord, *, may_download: bool) -> None:
        self._record = record
        self._may_download = may_download

    def current(self, focus: Task | None) -> list[AnswerGroup]:
        """Return each step's latest answers, compared with those that the step of `focus` last decided on."""
        record = self._record
        order = {completion.task.id: index for index, completion in enumerate(record.completions)}
        seen = [order[done.task.id] for done in record.completions if focus and _is_earlier_decision(done, focus)]
        groups = []
        for *earlier, latest in record.rounds:
            if record.no_longer_counts(latest):
                continue
            answers = self.of(latest)
            if earlier and not record.is_verdict(latest.entry):
                known = [done for done in earlier if seen and order[done.task.id] < seen[-1]]
                answers = _compared(answers, self.of((known or earlier)[-1], version=latest.task.definition_id))
            if answers := self._with_repairs(latest, answers):
                author = record.names.at(latest.entry.actor, latest.entry.at)
                title = translated(latest.task.name)
                groups.append(AnswerGroup(latest.task, title, author, answers, record.round_key(latest.task)))
        return groups

    def of(
        self, completion: Completion, *, version: int | None = None, changes: Mapping[str, object] | None = None
    ) -> list[Answer]:
        """Return a completion's answers, without a decision and its reason. `version` chooses the keys and the form."""
        task, entry = completion
        read = self._record.read
        version = version or task.definition_id
        step = read.deployments.process(version).elements.get(task.element_id)
        form_id = step.user_task.form_id if step and step.user_task else None
        if not form_id:
            return []
        try:
            schema = translated_form(parse_form(read.deployments.form(version, form_id)))
        except FormSchemaError:  # The task's own page reports this.
            return []
        given = {**answers_in_version(read, task, entry.details.get("variables"), version), **(changes or {})}
        # A form can hide fields by the answers of earlier steps.
        blank = dict.fromkeys(field.key for field in schema.walk() if field.has_value and not field.shown)
        variables = {**self._answers_before(completion), **blank, **given}
        form = TaskForm(schema, evaluate=evaluate, today=bangkok_date(read.now)).answered(variables)
        answers = _describe_controls(form.controls, given)
        if is_decision(entry):
            lists_blanks = self._record.is_sending(entry)
            reason_key = schema.outcome.reason_key if schema.outcome else ""
            is_quoted = bool(entry.details.get(_COMMENT))
            quoted = {reason_key or _COMMENT} if is_quoted else set()
            answers = (
                answer for answer in answers if answer.key not in quoted and (lists_blanks or _is_filled(answer))
            )
        return [self._with_file(answer, given.get(answer.key)) for answer in answers]

    def _answers_before(self, completion: Completion) -> dict[str, object]:
        earlier = self._record.completions[: self._record.completions.index(completion)]
        return {key: value for done in earlier for key, value in mapping(done.entry.details.get("variables")).items()}

    @lazy_property
    def _files(self) -> Mapping[str, CaseFile]:
        return files_of_request(self._record.read, self._record.request.id)

    def _with_file(self, answer: Answer, value: object) -> Answer:
        file = self._files.get(str(value)) if is_file_answer(value) else None
        if file is None:
            return answer
        url = url_for("tasks.download_file", upload_id=file.id)
        return replace(answer, text=file.name, url=url if self._may_download else "")

    def _with_repairs(self, completion: Completion, answers: list[Answer]) -> list[Answer]:
        """Show the values that an administrator has set since a completion in place of those that were sent."""
        entry = completion.entry
        changes = {
            key: value
            for repair in self._record.entries
            if repair.kind == REPAIRED and repair.instance_id == entry.instance_id and repair.seq > entry.seq
            for step in rows(repair.details.get("steps"))
            for key, value in mapping(step.get("variables")).items()
            if any(answer.key == key for answer in answers)
        }
        if not changes:
            return answers
        sent = {answer.key: answer for answer in answers}
        repaired = _compared(self.of(completion, changes=changes), answers)
        return [
            replace(answer, is_repaired=True) if answer.before else sent.get(answer.key, answer) for answer in repaired
        ]


def _is_earlier_decision(completion: Completion, task: Task) -> bool:
    is_same_step = (completion.task.instance_id, completion.task.element_id) == (task.instance_id, task.element_id)
    is_same_role = completion.task.candidate_groups == task.candidate_groups
    return is_same_step and is_same_role and int(completion.task.id) < int(task.id) and is_decision(completion.entry)


def _describe_controls(controls: Sequence[Control], given: Mapping[str, object]) -> Iterator[Answer]:
    """Yield the answers in the order of their form. A blank is listed too, because an approver must notice it."""
    for control in controls:
        if control.field.type is FieldType.GROUP:
            answers = _describe_controls(control.children, given)
            yield from filter(_is_filled, answers) if control.hidden else answers
        elif answer := _describe_control(control, given.get(control.field.key)):
            yield answer


def _describe_control(control: Control, value: object) -> Answer | None:
    """Return a field's answer. There is none for a field that asks nothing, or for a blank that nobody would miss."""
    field = control.field
    is_question = field.has_value and not field.shown and not field.outcome
    is_given = value not in (None, "", [])
    if not is_question or (control.hidden and not is_given):
        return None
    label = field.label or field.key
    if field.type is FieldType.CHECKBOX:
        return Answer(field.key, label, _("Yes") if value else _("No"))
    if field.type is FieldType.LIST:
        return _describe_table(control) if is_given else Answer(field.key, label)
    if is_given:
        return Answer(field.key, label, _describe_value(control) or str(value))
    return None if field.key == _COMMENT else Answer(field.key, label)


def _is_filled(answer: Answer) -> bool:
    return bool(answer.text or answer.rows)


def _describe_table(control: Control) -> Answer:
    cells = [[cell for cell in row.walk() if not cell.row and cell.field.has_value] for row in control.children]
    texts = [[cell.text if cell.field.shown else _describe_value(cell) for cell in row] for row in cells]
    headings = [cell.field.label for cell in cells[0]] if cells else []
    label = control.field.label or control.field.key
    return Answer(control.field.key, label, headings=headings, rows=[row for row in texts if any(row)])


def _describe_value(control: Control) -> str:
    return describe_with_unit(control) or (str(_("No")) if control.field.type is FieldType.CHECKBOX else "")


def _compared(answers: Sequence[Answer], earlier: Sequence[Answer]) -> list[Answer]:
    """Attach to each answer the earlier one, if that differs. An answer that was removed stays in the list."""
    before = {answer.key: replace(answer, before=None) for answer in earlier}
    keys = {answer.key for answer in answers}
    removed = [Answer(old.key, old.label) for old in earlier if old.key not in keys and _is_filled(old)]
    compared = []
    for answer in (*answers, *removed):
        old = before.get(answer.key, Answer(answer.key, answer.label))
        has_changed = (old.text, old.url, old.rows) != (answer.text, answer.url, answer.rows)
        compared.append(replace(answer, before=old) if has_changed else answer)
    return compared

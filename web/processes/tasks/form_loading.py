"""Loads a task's form and fills it with the draft or the submitted answers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

import structlog

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, evaluate
from saanphaen.web.core.forms.form_dates import task_reference_dates
from saanphaen.web.core.task_forms import BoundForm, FormSchemaError, TaskForm, parse_form, told
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.tasks.form_drafts.others_drafts import (
    OthersDraft,
    describe_others_draft,
    read_drafts,
)
from saanphaen.web.processes.tasks.form_drafts.removed_answers import without_inputs
from saanphaen.web.processes.tasks.form_drafts.rows import (
    EarlierDraft,
    fixed_row_ids,
    inputs_of_removed_rows,
    restore_row_answers,
)
from saanphaen.web.processes.tasks.form_drafts.unsent_answers import describe_unsent_answers
from saanphaen.web.processes.tasks.page_sections.answers import Answers, describe_form_answers
from saanphaen.web.processes.tasks.page_sections.handover_forms import adapt_handover_form
from saanphaen.web.processes.tasks.page_sections.older_forms import upgraded_form_schema
from saanphaen.web.processes.tasks.page_sections.panel_answers import (
    keys_answered_before,
    with_own_last_answers,
    without_others_comments,
    without_parallel_answers,
)
from saanphaen.web.processes.tasks.page_sections.substance_question import with_substance_question
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.processes.tasks.answers import submitted_variables
from saanphaen.workflows.processes.tasks.draft_sharing import PersonsDrafts
from saanphaen.workflows.processes.tasks.drafts import Draft, task_drafts

log = structlog.get_logger(__name__)
FormInputs = Mapping[str, Sequence[str]]


def read_form(read: Reading, task: Task, *, for_page: bool = True) -> TaskForm | None:
    """Return the form of a task, or None if its step has none.

    The page asks whether the plan's substance has changed as an explicit yes or no. Without `for_page`, that question
    stays the checkbox that other clients submit.

    Raises:
        FormSchemaError: The stored form cannot be shown.
    """
    if not task.form_id:
        return None
    schema = translated_form(
        upgraded_form_schema(task.form_id, read.deployments.form(task.definition_id, task.form_id))
    )
    schema = adapt_handover_form(read, task, schema, for_page=for_page)
    panels = composition().panels
    return TaskForm(
        with_substance_question(schema) if for_page else schema,
        evaluate=evaluate,
        today=bangkok_date(read.now),
        references=lambda kind: panels.references(read, task, kind),
        widgets=lambda kind: panels.widget(read, task, kind),
        days=task_reference_dates(read, task),
        answered_before=lambda: keys_answered_before(read, task),
    )


def read_form_or_none(read: Reading, task: Task) -> TaskForm | None:
    """Return the form as `read_form` does, but log an unreadable one and return None."""
    try:
        return read_form(read, task)
    except FormSchemaError:
        log.exception("form_unreadable", form_id=task.form_id, definition_id=task.definition_id)
        return None


def open_form(
    read: Reading,
    task: Task,
    draft: Draft | None,
    chosen: Mapping[str, str] | None,
    earlier: EarlierDraft | None,
    *,
    masked: bool,
) -> BoundForm | None:
    """Bind a task's form to its draft, or else to an earlier task's rows."""
    form = read_form(read, task)
    if form is None:
        return _empty_form()
    proposed = composition().panels.proposed(read, task)
    variables = form.without_decision(without_parallel_answers(read, task, composition().panels.variables(read, task)))
    variables = without_others_comments(read, task, form.written_keys(), variables)
    variables = (
        masked_variables(task.process_id, variables) if masked else with_own_last_answers(read, task, form, variables)
    )
    inputs: FormInputs | None = draft.typed if draft else None
    if inputs is None and earlier is not None:
        fresh = form.open(variables, chosen=chosen, proposed=proposed)
        restored = restore_row_answers(fresh, earlier)
        inputs = {**fresh.controls[0].shown, **restored} if restored else None
    opened = form.open(variables, inputs, chosen=chosen, proposed=proposed)
    shown_inputs = inputs or (opened.controls[0].shown if opened.controls else {})
    # A feature may supply inputs from its own records, which take precedence.
    if not masked and (recorded := composition().panels.inputs(read, task, shown_inputs)):
        return form.open(variables, {**shown_inputs, **recorded}, chosen=chosen, proposed=proposed)
    return opened


def _empty_form() -> BoundForm:
    """Return the form of a step without fields, which has only the submit button."""
    return BoundForm(parse_form('{"id": "", "components": []}'), ())


def add_row_notes(read: Reading, task: Task, form: BoundForm) -> None:
    """Add the notes that features supply for each plan to that plan's row in the form."""
    rows = [control for control in form.walk() if control.row and control.base.get("plan_key")]
    notes = composition().panels.row_notes(read, task) if rows else {}
    for row in rows:
        row.note = notes.get(str(row.base["plan_key"]), "")


def load_drafts(read: Reading, task: Task, person_id: str) -> PersonsDrafts:
    """Return the drafts that concern a person. The form is read only if the task has any."""
    if not task_drafts(read.session, task.id):
        return PersonsDrafts()
    return read_drafts(read, task, read_form_or_none(read, task), person_id)


def load_offered_draft(read: Reading, task: Task, drafts: PersonsDrafts) -> OthersDraft | None:
    """Describe the colleague's draft that is offered beside the form."""
    offered = drafts.offered
    form = read_form_or_none(read, task) if offered else None
    return describe_others_draft(read, task, form, offered) if form and offered else None


def load_answers(read: Reading, task: Task, *, masked: bool) -> Answers | None:
    """Return the answers with which the task was completed, for display."""
    submitted = submitted_variables(read, task)
    form = read_form_or_none(read, task) if submitted is not None else None
    variables = {**task.variables, **(submitted or {})}
    if not form:
        return None
    return describe_form_answers(form.answered(masked_variables(task.process_id, variables) if masked else variables))


def unsent_answers(
    read: Reading, task: Task, drafts: PersonsDrafts, shown_form: BoundForm | None
) -> list[tuple[str, str]]:
    """Return the labels and texts of a person's answers that were not submitted, and that their form does not show."""
    in_form = drafts.in_form if shown_form else None
    outside_form = (*drafts.aside, drafts.own) if drafts.own and not shown_form else drafts.aside
    lost = inputs_of_removed_rows(shown_form.schema, in_form, fixed_row_ids(shown_form)) if shown_form else {}
    if in_form and lost:
        outside_form = (*outside_form, replace(in_form, typed=lost))
        in_form = replace(in_form, typed=without_inputs(in_form.typed, lost))
    if in_form is None and not outside_form:
        return []
    return describe_unsent_answers(read, task, read_form_or_none(read, task), outside_form, in_form)


def answers_left_behind(read: Reading, task: Task, person_id: str) -> list[tuple[str, str]]:
    """Return the unsent answers of a person who may no longer open their task, without any of the task's own data."""
    return unsent_answers(read, replace(task, variables={}), load_drafts(read, task, person_id), shown_form=None)


def describe_form_inputs(
    form: TaskForm, variables: Mapping[str, object], inputs: FormInputs | None
) -> list[tuple[str, str]]:
    """Return the input as pairs of label and text, for display and comparison."""
    return told(form.open(variables, inputs))

"""The page on which a form is edited. It shows the fields, the settings of one field, and a preview of the form.

The form is a task form in a process draft. A `part` is a component (a field or group) with its position in the form. A
field cannot be renamed while anything but a path's condition reads its answer.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import abort, render_template
from flask_babel import gettext as _

from saanphaen.engine import Draft, DraftState, Problem, form_ids
from saanphaen.web.core.composition import Reading, evaluate
from saanphaen.web.core.task_forms import (
    BoundForm,
    DifferentLine,
    FormSchemaError,
    Option,
    TaskForm,
    differing,
    parse_form,
    told,
)
from saanphaen.web.core.task_forms.schema import with_distinct_ids
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.drafts.file_pages import Files, read_origin_params
from saanphaen.web.processes.editor.concurrent_edits import (
    MergedInputs,
    baseline_for,
    compare_field_values,
    displayed_inputs,
    merge_inputs,
)
from saanphaen.web.processes.editor.forms.answer_references import (
    diagram_and_table_texts,
    is_answer_referenced,
    rename_in_conditions,
)
from saanphaen.web.processes.editor.forms.document import GROUP, LIST, FormDocument, PlacedComponent, component_hash
from saanphaen.web.processes.editor.forms.field_keys import CASE_VARIABLES, key_from_label
from saanphaen.web.processes.editor.forms.field_settings import open_settings, submit_settings
from saanphaen.web.processes.editor.forms.field_types import (
    KINDS,
    answer_key_of,
    component_kind,
    component_label,
    offered_kinds,
    repeating_list_ids,
)
from saanphaen.web.processes.editor.forms.form_properties import FormProperties
from saanphaen.web.processes.editor.views import last_editor_name
from saanphaen.web.processes.text.diagrams import step_names_by_setting
from saanphaen.web.processes.text.editor_forms import refuse_setting
from saanphaen.web.processes.text.findings import DescribedProblem, describe_problems
from saanphaen.web.processes.text.forms import form_title

_PROCESS_ID: Final = re.compile(r"""<(?:\w+:)?process\b[^>]*?\sid=["']([^"']+)""")

SubmittedInputs = Mapping[str, Sequence[str]]
_PLACEHOLDER: Final = re.compile(r"\{\{\s*([^\W\d]\w*)\s*\}\}")


@dataclass(frozen=True, slots=True)
class FieldListRow:
    """One component as the list shows it."""

    part: PlacedComponent
    label: str
    kind: str
    name: str
    problems: Sequence[DescribedProblem]


@dataclass(frozen=True, slots=True)
class FormPage:
    """A form of a draft with the component that is open in it, if any."""

    read: Reading
    draft: Draft
    name: str
    document: FormDocument
    files: Files  # All files of the draft.
    open_component: PlacedComponent | None
    steps: Sequence[str]  # The steps that use the form.
    lines: Sequence[FieldListRow]
    problems: Sequence[DescribedProblem]  # The problems that concern no particular field.

    @property
    def editable(self) -> bool:
        """Whether the draft can be changed."""
        return self.draft.state is DraftState.EDITING

    @property
    def title(self) -> str:
        """The display name of the form."""
        return form_title(self.name, self.steps)

    @property
    def content_hash(self) -> str:
        """A hash for detecting later whether the open component has changed."""
        return component_hash(self.open_component.component) if self.open_component is not None else ""

    @property
    def containers(self) -> list[FieldListRow]:
        """The groups and lists into which a new field can be put."""
        return [row for row in self.lines if row.part.component.get("type") in {GROUP, LIST}]

    @property
    def kinds(self) -> dict[str, str]:
        """The kinds of components that can be added."""
        process_ids = [match[1] for text in diagram_and_table_texts(self.files) for match in _PROCESS_ID.finditer(text)]
        return {code: str(KINDS[code].label) for code in offered_kinds(self.document, process_ids)}

    @property
    def can_undo(self) -> bool:
        """Whether the latest change to the draft can be undone."""
        return self.editable and self.read.drafts.can_undo(self.draft.id)

    def bind_submitted_settings(self, form_data: SubmittedInputs) -> BoundForm | None:
        """Return the open component's settings form with the submitted values and their errors."""
        if self.open_component is None:
            return None
        bound = submit_settings(self.read, self.document, self.open_component, form_data)
        current_name = answer_key_of(self.open_component.component)
        if not current_name or "name" not in bound.values:
            return bound
        name = bound.values["name"] or key_from_label(str(bound.values.get("label") or ""), ())
        if name == current_name:
            return bound
        is_column = self.open_component.inside in repeating_list_ids(self.document)
        stays_outside_lists = not is_column and bound.values.get("inside") not in repeating_list_ids(self.document)
        if name in CASE_VARIABLES and not is_column:
            refuse_setting(bound, "name", _("The process already uses this name. Enter another."))
        elif is_answer_referenced(self.files, current_name) and not (
            stays_outside_lists
            and bound.values["name"]
            and rename_in_conditions(self.files, self.name, current_name, str(name))
        ):
            message = _("Steps or tables refer to this answer as “%(name)s”, so the name is kept.", name=current_name)
            remedy = _("You can still change the label, which is what people see.")
            refuse_setting(bound, "name", f"{message} {remedy}")
        return bound

    def referenced_keys(self, part_id: str) -> list[str]:
        """Return the keys of a component and its descendants that diagrams or decision tables refer to."""
        part = self.document.part(part_id)
        subtree_ids = set() if part is None else self.document.subtree_ids(part)
        names = (answer_key_of(other.component) for other in self.document.parts() if other.id in subtree_ids)
        return [name for name in names if name and is_answer_referenced(self.files, name)]

    @property
    def inputs(self) -> SubmittedInputs:
        """The initial input values of the open component's settings form."""
        return (
            {}
            if self.open_component is None
            else displayed_inputs(open_settings(self.read, self.document, self.open_component))
        )

    @property
    def input_baseline(self) -> str:
        """The baseline for detecting later which of these inputs the user changed."""
        return baseline_for(self.inputs)

    def merge(self, baseline: str, form_data: SubmittedInputs) -> MergedInputs | None:
        """Merge the open component's submitted settings with the changes that others have made meanwhile."""
        return (
            merge_inputs(baseline, form_data, self.inputs)
            if self.open_component is not None and self.editable
            else None
        )

    def compare_settings(
        self, bound: BoundForm | None, field_keys: frozenset[str] | None = None
    ) -> list[DifferentLine]:
        """Compare the submitted settings with the stored ones. If the component was removed, all of them differ."""
        if bound is None:
            return []
        if field_keys is not None and self.open_component is not None:
            return compare_field_values(bound, open_settings(self.read, self.document, self.open_component), field_keys)
        stored = (
            [] if self.open_component is None else told(open_settings(self.read, self.document, self.open_component))
        )
        return differing(told(bound), stored)

    @property
    def changed_by(self) -> str:
        """The name of the person who last changed the draft."""
        return last_editor_name(self.read, self.draft)

    def preview(self, form_data: SubmittedInputs | None = None) -> BoundForm | None:
        """Return the form as users will see it, or None if it cannot be shown."""
        content = self.document.written()
        try:
            schema = with_distinct_ids(translated_form(parse_form(content)))
        except FormSchemaError:
            return None
        form = TaskForm(schema, evaluate=evaluate, today=bangkok_date(self.read.now), references=_example_options)
        field_keys = {answer_key_of(row.part.component) for row in self.lines}
        # Text placeholders for process variables show the variable's name as sample data.
        data = {name: f"‹{name}›" for name in _PLACEHOLDER.findall(content.decode()) if name not in field_keys}
        return form.open(data, None if form_data is None else form.keep_declared(form_data))

    def render(
        self, *, settings: BoundForm | None = None, about: FormProperties | None = None, **context: object
    ) -> str:
        """Render the page. After a failed save, `settings` or `about` has the input and `context` the reason."""
        if settings is None and self.open_component is not None:
            settings = open_settings(self.read, self.document, self.open_component)
        if about is None and self.open_component is None:
            about = FormProperties(self.draft.id, self.name, self.document)
        # `about` is the form for the name and submit texts. `came` identifies the step from which the user came.
        return render_template(
            "processes/form.html", page=self, settings=settings, about=about, came=read_origin_params(), **context
        )


def open_form_page(read: Reading, draft_id: int, form: str, field: str = "") -> FormPage:
    """Load a form of a draft, by default the first. Respond with 404 if there is no such form."""
    draft = read.drafts.get(draft_id)
    files = read.drafts.files(draft_id)
    names = form_ids(files)
    name = form or next(iter(sorted(names)), "")
    try:
        document = FormDocument(files[names[name]])
    except (KeyError, FormSchemaError):
        abort(404)
    parts = document.parts()
    field_keys = {answer_key_of(part.component) for part in parts}
    problems_by_key: dict[str, list[Problem]] = {}
    for problem in read.deployments.check_proposed(files):
        if problem.facts.get("form") == name or problem.file == names[name]:
            key = str(problem.facts.get("key") or "")
            problems_by_key.setdefault(key if key in field_keys else "", []).append(problem)
    described = {key: describe_problems(problems, files) for key, problems in problems_by_key.items()}
    return FormPage(
        read=read,
        draft=draft,
        name=name,
        document=document,
        files=files,
        open_component=document.part(field) if field else None,
        steps=step_names_by_setting(files, "form").get(name, ()),
        lines=[_build_field_row(part, described) for part in parts],
        problems=described.get("", ()),
    )


def _build_field_row(part: PlacedComponent, problems_by_key: Mapping[str, Sequence[DescribedProblem]]) -> FieldListRow:
    component = part.component
    kind = component_kind(component)
    name = answer_key_of(component)
    kind_label = str(KINDS[kind].label) if kind else _("kept as it is: %(kind)s", kind=component.get("type"))
    return FieldListRow(
        part,
        component_label(component) or kind_label,
        kind_label,
        name,
        problems_by_key.get(name, ()) if name else (),
    )


def _example_options(_kind: str) -> Sequence[Option]:
    """Return a sample option for the preview of a field that refers to a plan's file or edition."""
    return [Option(_("An example"), "example")]


def read_form_documents(files: Files) -> dict[str, FormDocument | None]:
    """Return the forms of a draft by name; None for one that cannot be read at all."""
    forms: dict[str, FormDocument | None] = {}
    for name, file in sorted(form_ids(files).items()):
        try:
            forms[name] = FormDocument(files[file])
        except FormSchemaError:
            forms[name] = None
    return forms

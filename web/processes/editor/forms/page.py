"""The page on which a form is edited. It shows the fields, the settings of one field, and a preview of the form.

The form is a task form in a process draft. A `part` is a component (a field or group) with its position in the form. A
field cannot be renamed while a diagram or a decision table reads its answer.
"""

from __future__ import annotations

import html
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import abort, render_template
from flask_babel import gettext as _

from engine import Draft, DraftState, Problem, form_ids
from web.core.composition import Reading, evaluate
from web.core.forms.page_forms import add_error
from web.core.task_forms import (
    BoundForm,
    DifferentLine,
    FormSchemaError,
    Option,
    TaskForm,
    differing,
    parse_form,
    told,
)
from web.core.task_forms.schema import with_distinct_ids
from web.core.task_forms.translation import translated_form
from web.core.text.formatting import bangkok_date
from web.processes.drafts.file_pages import Files, origin
from web.processes.editor.concurrent_edits import MergedInputs, baseline_for, both_values, inputs_of, merge_inputs
from web.processes.editor.forms.document import GROUP, LIST, FormDocument, PlacedComponent, component_hash
from web.processes.editor.forms.field_keys import feel_name, refers_to
from web.processes.editor.forms.field_settings import open_settings, submit_settings
from web.processes.editor.forms.field_types import KINDS, OUTCOME, kind_of, label_of, name_of
from web.processes.editor.forms.form_properties import FormProperties
from web.processes.editor.views import changed_by
from web.processes.text.diagrams import used_at
from web.processes.text.findings import DescribedProblem, describe_problems
from web.processes.text.forms import form_title

_EXPRESSIONS: Final = re.compile(r""""=([^"]*)"|'=([^']*)'|>\s*=([^<]*)<|<(?:\w+:)?text>([^<]*)<""")
"""Matches the expressions in BPMN and DMN: attributes and texts that begin with `=`, and table cells."""

SubmittedInputs = Mapping[str, Sequence[str]]
_PLACEHOLDER: Final = re.compile(r"\{\{\s*([^\W\d]\w*)\s*\}\}")


@dataclass(frozen=True, slots=True)
class FieldLine:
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
    chosen: PlacedComponent | None
    steps: Sequence[str]  # The steps that use the form.
    lines: Sequence[FieldLine]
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
    def mark(self) -> str:
        """A hash for detecting later whether the open component has changed."""
        return component_hash(self.chosen.component) if self.chosen is not None else ""

    @property
    def holders(self) -> list[FieldLine]:
        """The groups and lists into which a new field can be put."""
        return [row for row in self.lines if row.part.component.get("type") in {GROUP, LIST}]

    @property
    def kinds(self) -> dict[str, str]:
        """The kinds of components that can be added. A form can have only one outcome field."""
        present = {kind_of(row.part.component) for row in self.lines}
        return {code: str(kind.label) for code, kind in KINDS.items() if code != OUTCOME or code not in present}

    @property
    def can_undo(self) -> bool:
        """Whether the latest change to the draft can be undone."""
        return self.editable and self.read.drafts.can_undo(self.draft.id)

    def submitted(self, typed: SubmittedInputs) -> BoundForm | None:
        """Return the open component's settings form with the submitted values and their errors."""
        if self.chosen is None:
            return None
        bound = submit_settings(self.read, self.document, self.chosen, typed)
        current_name = name_of(self.chosen.component)
        name = bound.values.get("name") or ""
        if current_name and name not in ("", current_name) and is_answer_referenced(self.files, current_name):
            message = _("Steps or tables refer to this answer as “%(name)s”, so the name is kept.", name=current_name)
            add_error(bound, "name", message)
        return bound

    def still_asked_for(self, part_id: str) -> list[str]:
        """Return the keys of a component and its descendants that diagrams or decision tables refer to."""
        part = self.document.part(part_id)
        subtree_ids = set() if part is None else self.document.holds(part)
        names = (name_of(other.component) for other in self.document.parts() if other.id in subtree_ids)
        return [name for name in names if name and is_answer_referenced(self.files, name)]

    @property
    def inputs(self) -> SubmittedInputs:
        """The initial input values of the open component's settings form."""
        return {} if self.chosen is None else inputs_of(open_settings(self.read, self.document, self.chosen))

    @property
    def began(self) -> str:
        """The baseline for detecting later which of these inputs the user changed."""
        return baseline_for(self.inputs)

    def merge(self, baseline: str, typed: SubmittedInputs) -> MergedInputs | None:
        """Merge the open component's submitted settings with the changes that others have made meanwhile."""
        return merge_inputs(baseline, typed, self.inputs) if self.chosen is not None and self.editable else None

    def difference(self, bound: BoundForm | None, only: frozenset[str] | None = None) -> list[DifferentLine]:
        """Compare the submitted settings with the stored ones. If the component was removed, all of them differ."""
        if bound is None:
            return []
        if only is not None and self.chosen is not None:
            return both_values(bound, open_settings(self.read, self.document, self.chosen), only)
        stored = [] if self.chosen is None else told(open_settings(self.read, self.document, self.chosen))
        return differing(told(bound), stored)

    @property
    def changed_by(self) -> str:
        """The name of the person who last changed the draft."""
        return changed_by(self.read, self.draft)

    def preview(self, typed: SubmittedInputs | None = None) -> BoundForm | None:
        """Return the form as users will see it, or None if it cannot be shown."""
        content = self.document.written()
        try:
            schema = with_distinct_ids(translated_form(parse_form(content)))
        except FormSchemaError:
            return None
        form = TaskForm(schema, evaluate=evaluate, today=bangkok_date(self.read.now), references=_example)
        field_keys = {name_of(row.part.component) for row in self.lines}
        # Text placeholders for process variables show the variable's name as sample data.
        data = {name: f"‹{name}›" for name in _PLACEHOLDER.findall(content.decode()) if name not in field_keys}
        return form.open(data, None if typed is None else form.keep_declared(typed))

    def render(
        self, *, settings: BoundForm | None = None, about: FormProperties | None = None, **context: object
    ) -> str:
        """Render the page. After a failed save, `settings` or `about` has the input and `context` the reason."""
        if settings is None and self.chosen is not None:
            settings = open_settings(self.read, self.document, self.chosen)
        if about is None and self.chosen is None:
            about = FormProperties(self.draft.id, self.name, self.document)
        # `about` is the form for the name and submit texts. `came` identifies the step from which the user came.
        return render_template(
            "processes/form.html", page=self, settings=settings, about=about, came=origin(), **context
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
    field_keys = {name_of(part.component) for part in parts}
    problems_by_key: dict[str, list[Problem]] = {}
    for problem in read.deployments.check(files):
        if problem.facts.get("form") == name or problem.file == names[name]:
            key = str(problem.facts.get("key") or "")
            problems_by_key.setdefault(key if key in field_keys else "", []).append(problem)
    form_problems = describe_problems(problems_by_key.pop("", ()))
    return FormPage(
        read=read,
        draft=draft,
        name=name,
        document=document,
        files=files,
        chosen=document.part(field) if field else None,
        steps=used_at(files, "form").get(name, ()),
        lines=[_field_line(part, problems_by_key) for part in parts],
        problems=form_problems,
    )


def _field_line(part: PlacedComponent, problems_by_key: Mapping[str, Sequence[Problem]]) -> FieldLine:
    component = part.component
    kind = kind_of(component)
    name = name_of(component)
    kind_label = str(KINDS[kind].label) if kind else _("kept as it is: %(kind)s", kind=component.get("type"))
    return FieldLine(
        part,
        label_of(component) or kind_label,
        kind_label,
        name,
        describe_problems(problems_by_key.get(name, ()) if name else ()),
    )


def _example(_kind: str) -> Sequence[Option]:
    """Return a sample option for the preview of a field that refers to a plan's file or edition."""
    return [Option(_("An example"), "example")]


def forms_of(files: Files) -> dict[str, FormDocument | None]:
    """Return the forms of a draft by name; None for one that cannot be read at all."""
    forms: dict[str, FormDocument | None] = {}
    for name, file in sorted(form_ids(files).items()):
        try:
            forms[name] = FormDocument(files[file])
        except FormSchemaError:
            forms[name] = None
    return forms


def is_answer_referenced(files: Files, name: str) -> bool:
    """Return whether a diagram or table refers to an answer. An output that only passes it on does not count."""
    answer = feel_name(name)
    pass_through = re.compile(rf'<[^<>]*output\s+source="={re.escape(answer)}"\s+target="{re.escape(answer)}"[^<>]*>')
    return any(
        refers_to(expression, name)
        for text in _texts(files)
        for expression in _expressions_in(pass_through.sub("", text))
    )


def _texts(files: Files) -> Iterator[str]:
    return (data.decode("utf-8", "replace") for name, data in files.items() if name.lower().endswith((".bpmn", ".dmn")))


def _expressions_in(text: str) -> Iterator[str]:
    return (html.unescape("".join(part or "" for part in groups)) for groups in _EXPRESSIONS.findall(text))

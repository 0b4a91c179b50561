"""Parts of a form whose inputs depend on stored records, such as the grid of a data request.

A `text` component with `saanphaen.widget` marks the place. The feature renders and validates the inputs, and the form
gives them its drafts, error summary and confirmation page.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Protocol

from saanphaen.web.core.task_forms.checks import AnswerIssue, create_issue
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.task_forms.values import RawInputs


@dataclass(slots=True)
class WidgetState:
    """The inputs of a widget and, after a submission, its result."""

    widget: Widget
    inputs: dict[str, list[str]]
    value: object = None  # None adds no variable
    error: str = ""
    # A warning that the user must confirm before the answer is accepted.
    question: str = ""
    notice: str = ""  # the submission only filled in inputs, and must not complete the task
    remarks: Sequence[str] = ()  # messages about inputs that were not filled in
    notes: dict[str, str] = field(default_factory=dict)  # errors and questions by input name
    entries: Sequence[tuple[str, str]] = ()  # HTML ids and messages that replace its one line in the error summary

    def text(self, name: str) -> str:
        """Return the text of the named input."""
        return texts[0] if (texts := self.inputs.get(name)) else ""

    @property
    def doubt(self) -> AnswerIssue | None:
        """The error, or else the question, as an issue that the form can display."""
        message = self.error or self.question
        return create_issue(self.widget.key, self.value, message, refuses=bool(self.error)) if message else None


class Widget(Protocol):
    """One widget of one task.

    The names of its inputs begin with `v:KEY:`, where `v:` is the prefix of all inputs of a task form.
    """

    key: str  # the variable that it submits
    template: str  # gets `control`, `state`, `widget` and the rendered error as `messages`
    makes_optional: Collection[str]  # the keys of fields that it can replace

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show a submitted value."""
        ...

    def defaults(self) -> dict[str, list[str]]:
        """Return the inputs before anything is typed."""
        ...

    def submit(self, state: WidgetState, form_data: RawInputs) -> None:
        """Validate the inputs and put the result into the state. `form_data` is the whole submission."""
        ...

    def lines(self, state: WidgetState) -> Iterable[tuple[str, str]]:
        """Return the answers as labels and texts."""
        ...


WidgetFinder = Callable[[str], Widget | None]


class Widgets:
    """The widgets of one form, by the HTML id of their component."""

    def __init__(self, schema: FormSchema, find: WidgetFinder | None) -> None:
        candidates = (
            (component.html_id, find(component.widget)) for component in schema.walk() if component.widget and find
        )
        self._widgets = {html_id: widget for html_id, widget in candidates if widget is not None}
        self.prefixes = tuple(f"v:{widget.key}:" for widget in self._widgets.values())

    def adapt(self, schema: FormSchema) -> FormSchema:
        """Return the form with the fields that widgets can replace made optional."""
        keys = {key for widget in self._widgets.values() for key in widget.makes_optional}
        fields = (
            replace(component, required=False) if component.key in keys else component for component in schema.fields
        )
        return replace(schema, fields=tuple(fields)) if keys else schema

    def states(self, typed: RawInputs | None, answers: Mapping[str, object] | None) -> dict[str, WidgetState]:
        """Return each widget's state from the user's input, else a finished task's answers, else its defaults."""
        states = {}
        for (html_id, widget), prefix in zip(self._widgets.items(), self.prefixes, strict=True):
            inputs = {name: list(texts) for name, texts in (typed or {}).items() if name.startswith(prefix)}
            if answers is None:
                inputs = inputs or widget.defaults()
            elif typed is None:
                inputs = widget.inputs_of(answers.get(widget.key))
            states[html_id] = WidgetState(widget, inputs)
        return states

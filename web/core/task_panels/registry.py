"""The registry through which features contribute to the task page, its form and its inbox row.

Features register functions at start-up, and the task page calls them with `reading`, its read-only transaction. A
"detail" is a section of the page that loads on demand, such as the history. A business key identifies the subject of a
task, such as a plan.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Protocol

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.task_forms import Option
from saanphaen.web.core.task_forms.checks import QUESTIONS
from saanphaen.web.core.task_forms.widgets import Widget
from saanphaen.web.core.task_panels.slots import DETAILS, Contribution
from saanphaen.workflows.core.form_values import rows


@dataclass(frozen=True, slots=True)
class TaskSubject:
    """The subject of a task as its inbox row shows it, such as "แผนพัฒนาจังหวัดลำปาง" of "จังหวัดลำปาง"."""

    title: str
    unit: str = ""
    url: str = ""
    history_url: str = ""  # Set if the subject's history spans more than one process instance.


Contributor = Callable[[Any, Task], Contribution | None]
"""Takes the read context (services and session) and the task, and returns a contribution or None."""


class SubjectFinder(Protocol):
    """Looks up the subjects of the business keys that a feature recognises."""

    def __call__(self, reading: Any, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, TaskSubject]:
        """Return the subjects by key, with URLs only if `linked` is true."""
        ...


ReferenceFinder = Callable[[Any, Task], Sequence[Option]]
"""Takes the read context and the task, and returns the records to choose from."""

Proposal = Callable[[Any, Task], str | None]
"""Returns the record to propose for a task, "" to propose no record, or None if it does not apply."""


LiveVariablesFinder = Callable[[Any, Task], Mapping[str, object]]
"""Returns the current values of form variables that may have changed since the task was created."""


InputsFinder = Callable[[Any, Task, Mapping[str, Sequence[str]]], Mapping[str, Sequence[str]]]
"""Takes the read context, the task and its draft's inputs, and returns inputs filled from stored records."""


RowNotes = Callable[[Any, Task], Mapping[str, str]]
"""Returns markup for the rows of a task's form, keyed by each row's `plan_key`."""


class Registration(NamedTuple):
    """A contributor with its sort order and the details to which it adds content."""

    order: int
    contributor: Contributor
    details: frozenset[str]


@dataclass(slots=True)
class Panels:
    """The registrations of one application."""

    contributors: list[Registration] = field(default_factory=list)
    _subjects: list[SubjectFinder] = field(default_factory=list)
    _references: dict[str, ReferenceFinder] = field(default_factory=dict)
    _proposals: dict[str, Proposal] = field(default_factory=dict)
    _live_variables: dict[tuple[str, str], list[LiveVariablesFinder]] = field(default_factory=dict)
    _inputs: dict[tuple[str, str], InputsFinder] = field(default_factory=dict)
    _widgets: dict[str, Callable[[Any, Task], Widget | None]] = field(default_factory=dict)
    _follow_ups: dict[tuple[str, str], Callable[[Task], None]] = field(default_factory=dict)
    _row_notes: list[RowNotes] = field(default_factory=list)
    _fallbacks: dict[str, Callable[[Any, Task], str | None]] = field(default_factory=dict)

    def contribute(self, contributor: Contributor, *, order: int, details: Collection[str] = tuple(DETAILS)) -> None:
        """Let a feature fill slots of the task page (`web.core.task_panels.slots`); lower orders come first.

        A request for one detail runs only the contributors that name it in `details`.
        """
        self.contributors.append(Registration(order, contributor, frozenset(details)))
        self.contributors.sort(key=lambda registration: registration.order)

    def add_subjects(self, finder: SubjectFinder) -> None:
        """Register a function that finds the subjects of business keys."""
        self._subjects.append(finder)

    def add_reference(self, kind: str, finder: ReferenceFinder) -> None:
        """Offer records to form fields with `saanphaen.reference` of this kind."""
        self._references[kind] = finder

    def add_widget(self, kind: str, maker: Callable[[Any, Task], Widget | None]) -> None:
        """Supply the inputs of form components with `saanphaen.widget` of this kind."""
        self._widgets[kind] = maker

    def widget(self, reading: Any, task: Task, kind: str) -> Widget | None:
        """Return a task's widget of a kind, or None if the task has no use for one."""
        return maker(reading, task) if (maker := self._widgets.get(kind)) else None

    def add_fallback(self, process_id: str, finder: Callable[[Any, Task], str | None]) -> None:
        """Register a finder for the URL that accepts a task's form after the task was cancelled."""
        self._fallbacks[process_id] = finder

    def fallback(self, reading: Any, task: Task) -> str | None:
        """Return the fallback URL of a cancelled task, if it has one."""
        finder = self._fallbacks.get(task.process_id)
        return finder(reading, task) if finder and task.state == TaskState.CANCELLED else None

    def add_proposal(self, kind: str, finder: Proposal) -> None:
        """Register a function that proposes a record of this kind until the user chooses one."""
        self._proposals[kind] = finder

    def add_live_variables(self, process_id: str, element_id: str, finder: LiveVariablesFinder) -> None:
        """Let the form of a step show what has changed since its task opened."""
        self._live_variables.setdefault((process_id, element_id), []).append(finder)

    def add_inputs(self, process_id: str, element_id: str, finder: InputsFinder) -> None:
        """Fill inputs of a step's form from stored records each time it opens, even if it has a draft."""
        self._inputs[process_id, element_id] = finder

    def inputs(self, reading: Any, task: Task, typed: Mapping[str, Sequence[str]]) -> Mapping[str, Sequence[str]]:
        """Return the inputs that stored records add to those that were typed."""
        finder = self._inputs.get((task.process_id, task.element_id))
        return finder(reading, task, typed) if finder else {}

    def add_follow_up(self, process_id: str, element_id: str, action: Callable[[Task], None]) -> None:
        """Run an action after a step was completed on its page. The action reports its own failures."""
        self._follow_ups[process_id, element_id] = action

    def follow_up(self, task: Task, *, is_repeated: bool) -> None:
        """Run a completed task's follow-up after the commit. A form that was sent again runs nothing."""
        if not is_repeated and (action := self._follow_ups.get((task.process_id, task.element_id))):
            action(task)

    def add_row_notes(self, finder: RowNotes) -> None:
        """Register a function that describes the subject of each row of a form."""
        self._row_notes.append(finder)

    def row_notes(self, reading: Any, task: Task) -> dict[str, str]:
        """Return the notes for the rows of a task's form, by plan key."""
        return {key: note for finder in self._row_notes for key, note in finder(reading, task).items()}

    def variables(self, reading: Any, task: Task) -> Mapping[str, object]:
        """Return the task's variables, updated with the current values that features supply."""
        finders = self._live_variables.get((task.process_id, task.element_id), ())
        updates = [finder(reading, task) for finder in finders]
        live_variables = {name: value for update in updates for name, value in update.items()}
        if QUESTIONS in live_variables:  # Several features may add warnings, so merge them.
            live_variables[QUESTIONS] = [question for update in updates for question in rows(update.get(QUESTIONS))]
        return {**task.variables, **live_variables} if live_variables else task.variables

    def proposed(self, reading: Any, task: Task) -> dict[str, str]:
        """Return the proposed records of a task by kind. An empty string means that no record is proposed."""
        proposals = {kind: finder(reading, task) for kind, finder in self._proposals.items()}
        return {kind: record for kind, record in proposals.items() if record is not None}

    def contributions_for(self, reading: Any, task: Task, detail: str | None = None) -> list[Contribution]:
        """Return what the features contribute to the page of a task, or to one of its details."""
        registrations = (
            registration for registration in self.contributors if detail is None or detail in registration.details
        )
        return [
            contribution
            for registration in registrations
            if (contribution := registration.contributor(reading, task)) is not None
        ]

    def subjects(self, reading: Any, keys: Sequence[str], *, linked: bool = True) -> dict[str, TaskSubject]:
        """Return the subjects of the known business keys, with URLs if `linked` is true."""
        subjects: dict[str, TaskSubject] = {}
        for finder in self._subjects:
            subjects.update(finder(reading, [key for key in keys if key not in subjects], linked=linked))
        return subjects

    def references(self, reading: Any, task: Task, kind: str) -> Sequence[Option]:
        """Return the records of a kind that a field of this task may name."""
        finder = self._references.get(kind)
        return finder(reading, task) if finder else ()

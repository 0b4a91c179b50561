"""Adds data requests to the pages of tasks, including the planner's choice of the measures for each office.

A measure is a statistic in a province's data catalogue. A data request asks one office for the values of some measures,
either for a plan or, in an expiry task, because an update is overdue. A task form's inputs are named "v:" followed by
their variable.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access, present_user
from saanphaen.web.core.task_forms.values import RawInputs
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.task_panels.registry import Panels, TaskSubject
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.data_requests.grid_widget import GridWidget
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.plans.data_requests.agency_files import files_of, find_data_return
from saanphaen.workflows.plans.data_requests.expiry_tasks import SUBJECT, UPDATE_REQUEST
from saanphaen.workflows.plans.data_requests.process import PLAN_REQUESTS
from saanphaen.workflows.plans.data_requests.queries import request_of_task, requests_of_plan
from saanphaen.workflows.plans.data_requests.selection import VARIABLE, Suggestion, asked_offices, suggest_measures
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.rules.process_contracts import REQUEST_DATA

_WIDGET_MARKER_FIELD: Final = f"v:{VARIABLE}:all:shown"  # distinguishes an empty choice from a form without the widget

_STEPS_USING_ANSWERS: Final = {("provincial-plan", "close_collection"), ("provincial-plan", "analysis")}


class ChoiceWidget:
    """The widget `measure_choice`. The input of a measure holds the code or the name of an office."""

    key: str = VARIABLE
    template = "data/requests/_choice.html"
    makes_optional: Collection[str] = ()

    def __init__(self, read: Reading, catalogue: str) -> None:
        self.catalogue = catalogue
        self.offices = asked_offices(read.session, catalogue, read.now)
        self.suggestions = suggest_measures(read.session, catalogue, self.offices)
        self._codes = {canonical(name): code for code, name in self.offices.items()}
        self.by_office: dict[str, list[Suggestion]] = defaultdict(list)
        for suggestion in self.suggestions:
            self.by_office[suggestion.office].append(suggestion)
        # The measures for which no office is suggested.
        self.others = self.by_office.pop("", [])

    @staticmethod
    def name(measure_id: object) -> str:
        """Return the name of a measure's input."""
        return f"v:{VARIABLE}:{measure_id}:office"

    def defaults(self) -> dict[str, list[str]]:
        """Return the proposed choice."""
        return {
            self.name(suggestion.measure.id): [suggestion.office]
            for suggestion in self.suggestions
            if suggestion.is_chosen
        }

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show a submitted choice."""
        return {self.name(measure): [str(office)] for measure, office in mapping(value).items()}

    def submit(self, state: WidgetState, form_data: RawInputs) -> None:
        """Read the choice. An API client that omits the widget's inputs requests no measures."""
        if _WIDGET_MARKER_FIELD not in form_data:
            return
        choice = {}
        for suggestion, office in self._chosen(state):
            choice[str(suggestion.measure.id)] = office
            if office not in self.offices:
                note = state.notes[self.name(suggestion.measure.id)] = _(
                    "Choose an office from the list, or leave it empty."
                )
                state.error = f"{suggestion.measure.name}: {note}"
        state.value = choice

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Yield each office with its measures."""
        names: dict[str, list[str]] = defaultdict(list)
        for suggestion, office in self._chosen(state):
            names[self.offices.get(office, office)].append(suggestion.measure.name)
        yield from ((office, "\n".join(sorted(measures))) for office, measures in names.items())

    def _chosen(self, state: WidgetState) -> Iterator[tuple[Suggestion, str]]:
        for suggestion in self.suggestions:
            if office := canonical(state.text(self.name(suggestion.measure.id))):
                yield suggestion, self._codes.get(office, office)


def install_panels(panels: Panels) -> None:
    """Register the two widgets and the summary of the answers."""
    panels.add_widget("measure_choice", _measure_choice_widget)
    panels.add_widget("data_grid", grid_widget_for_task)
    panels.contribute(_answers_panel, order=10, details=["documents"])
    panels.contribute(_added_step_slots, order=10, details=[])
    panels.add_subjects(_subjects)


def _added_step_slots(read: Reading, task: Task) -> Contribution | None:
    """Return a link to the data request, for a custom step of the update process."""
    request = UPDATE_REQUEST.record_of_task(read.session, task)
    if (
        request is None
        or UPDATE_REQUEST.action_of(read, task)
        or not current_access(DataAccess).may_read(request.catalogue)
    ):
        return None
    url = url_for("data_requests.show", request_id=request.id)
    return Contribution("tasks/slots/record.html", {"label": _("Open the data request"), "url": url})


def _subjects(_read: Reading, keys: Sequence[str], /, *, linked: bool) -> Mapping[str, TaskSubject]:  # noqa: ARG001
    """Translate the subject of expiry tasks. Other cases have a subject typed by a user, which is left as it is."""
    return {
        key: TaskSubject(*map(translated, key_parts))
        for key in keys
        if (key_parts := parse_case_key(key)) and key_parts[0] == SUBJECT
    }


def _measure_choice_widget(read: Reading, task: Task) -> ChoiceWidget | None:
    is_planning = PLAN_REQUESTS.action_of(read, task) == REQUEST_DATA
    document = find_document(read.session, task.business_key or "") if is_planning else None
    return (
        ChoiceWidget(read, document.unit) if document and current_access(DataAccess).may_read(document.unit) else None
    )


def grid_widget_for_task(read: Reading, task: Task) -> GridWidget | None:
    """Return the grid of a task. Only the asked office gets its attachments, which are private until sent."""
    request = request_of_task(read.session, task.id)
    user = present_user()
    if request is None:
        return None
    if task.is_offered_to(user.person_id, user.actor.groups):
        data_return = find_data_return(read.session, task)
        return GridWidget(read, request, files_of(read.session, data_return) if data_return else ())
    return GridWidget(read, request) if current_access(DataAccess).may_read(request.catalogue) else None


def _answers_panel(read: Reading, task: Task) -> Contribution | None:
    if (task.process_id, task.element_id) not in _STEPS_USING_ANSWERS:
        return None
    requests = requests_of_plan(read.session, task.business_key or "")
    if not requests or not current_access(DataAccess).may_read(requests[0][0].catalogue):
        return None
    return Contribution("data/requests/slots/answers.html", {"requests": requests})

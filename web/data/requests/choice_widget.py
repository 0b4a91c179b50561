"""The planner's choice of the measures that each office is asked for."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading
from web.task_forms.values import Raw
from web.task_forms.widgets import WidgetState
from workflows.data_requests.selection import VARIABLE, Suggestion, asked_offices, suggestions
from workflows.plans.values import mapping
from workflows.thai import canonical

_SHOWN: Final = f"v:{VARIABLE}:all:shown"  # tells an empty choice from a form without the widget


class ChoiceWidget:
    """The widget `measure_choice`. The input of a measure holds the code or the name of an office."""

    key: str = VARIABLE
    template = "data/requests/_choice.html"
    makes_optional: Collection[str] = ()

    def __init__(self, read: Reading, catalogue: str) -> None:
        self.catalogue = catalogue
        self.offices = asked_offices(read.session, catalogue, read.now)
        self.suggestions = suggestions(read.session, catalogue, self.offices)
        self._codes = {canonical(name): code for code, name in self.offices.items()}
        self.by_office: dict[str, list[Suggestion]] = defaultdict(list)
        for one in self.suggestions:
            self.by_office[one.office].append(one)
        self.others = self.by_office.pop("", [])

    @staticmethod
    def name(measure_id: object) -> str:
        """Return the name of a measure's input."""
        return f"v:{VARIABLE}:{measure_id}:office"

    def defaults(self) -> dict[str, list[str]]:
        """Return the proposed choice."""
        return {self.name(one.measure.id): [one.office] for one in self.suggestions if one.is_chosen}

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show a submitted choice."""
        return {self.name(measure): [str(office)] for measure, office in mapping(value).items()}

    def submit(self, state: WidgetState, typed: Raw) -> None:
        """Read the choice. A program that does not send the widget's inputs requests no measures."""
        if _SHOWN not in typed:
            return
        choice = {}
        for one, office in self._chosen(state):
            choice[str(one.measure.id)] = office
            if office not in self.offices:
                note = state.notes[self.name(one.measure.id)] = _("Choose an office from the list, or leave it empty.")
                state.error = f"{one.measure.name}: {note}"
        state.value = choice

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Yield each office with its measures."""
        names: dict[str, list[str]] = defaultdict(list)
        for one, office in self._chosen(state):
            names[self.offices.get(office, office)].append(one.measure.name)
        yield from ((office, "\n".join(sorted(measures))) for office, measures in names.items())

    def _chosen(self, state: WidgetState) -> Iterator[tuple[Suggestion, str]]:
        for one in self.suggestions:
            if said := canonical(state.text(self.name(one.measure.id))):
                yield one, self._codes.get(said, said)

"""The interface through which pages look up people, their positions and working days.

A candidate group is the code of a position, such as `governor@TH-52`. A capacity is a position in which a person acts,
as its holder or as a substitute. `Among` restricts who can be selected in a search.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Protocol

from sqlalchemy.orm import Session

from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.organization.people_search import Among
from saanphaen.workflows.organization.positions.corrections import NameHistory


class DayCounter(Protocol):
    """Counts working days between today and a due date."""

    def __call__(self, due: dt.datetime | None, unit: str = "") -> int | None:
        """Count by the calendar of the unit that owes the work, or by the reader's calendar if no unit is given."""
        ...


"""The counter returns an absolute number of working days, or None if there is no due date."""


@dataclass(frozen=True, slots=True)
class Colleague:
    """A person who can also do a task or can be selected in a form. `title` gives their position and office."""

    id: str
    name: str
    title: str


@dataclass(frozen=True, slots=True)
class PeopleSearchResults:
    """The results of a people search, the likeliest first. `more` is true if there are further matches."""

    people: tuple[Colleague, ...]
    more: bool = False


@dataclass(frozen=True, slots=True)
class DemoPerson:
    """A person of the demo in one capacity."""

    id: str
    name: str
    title: str
    capacity: str


@dataclass(frozen=True, slots=True)
class DemoUnit:
    """The demo people of a unit."""

    name: str
    people: tuple[DemoPerson, ...]


class Directory(Protocol):
    """Looks up people and their positions. The organisation area implements it, and tests supply stubs."""

    def capacities_of(self, session: Session, person_id: str, at: dt.datetime) -> Sequence[Capacity]:
        """Return the positions in which a person may act at a moment, their own before those held as a substitute."""
        ...

    def capacities_of_each(
        self, session: Session, person_ids: Collection[str], at: dt.datetime
    ) -> dict[str, Sequence[Capacity]]:
        """Return `capacities_of` for each of these people."""
        return {person: self.capacities_of(session, person, at) for person in person_ids}

    def names_of(self, session: Session, person_ids: Collection[str]) -> dict[str, str]:
        """Return people's names by ID, omitting unknown IDs."""
        ...

    def names_then(self, session: Session, person_ids: Collection[str]) -> HistoricalNames:
        """Return the names to show for past actions. An implementation that stores former names includes them."""
        return HistoricalNames(
            {person: NameHistory(name) for person, name in self.names_of(session, person_ids).items()}
        )

    def find_people(self, session: Session, text: str, among: Among, at: dt.datetime) -> PeopleSearchResults:
        """Return the selectable people whose name, position, office or email address contains the text."""
        ...

    def find_choosable(self, session: Session, person_id: str, among: Among, at: dt.datetime) -> Colleague | None:
        """Return the selected person, or None if that person cannot be selected."""
        ...

    def group_title(self, session: Session, group: str) -> str:
        """Return the title of a candidate group, such as "ผู้ว่าราชการจังหวัดลำปาง" (governor of Lampang)."""
        ...

    def group_titles(self, session: Session, groups: Collection[str]) -> dict[str, str]:
        """Return the titles of several candidate groups."""
        ...

    def capacity_title(self, session: Session, capacity: str) -> str:
        """Return the title of the capacity in which an action was taken, or "" if there was none."""
        ...

    def day_counter(self, session: Session, now: dt.datetime) -> DayCounter:
        """Return a counter of working days from today."""
        ...

    def working_days(self, session: Session, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        """Count a unit's working days after the day of `start`, up to the day of `end`.

        Return 0 if `end` is not later.
        """
        ...

    def demo_people(self, session: Session, at: dt.datetime) -> Sequence[DemoUnit]:
        """Return the people whom the sign-in page of the demo offers."""
        ...

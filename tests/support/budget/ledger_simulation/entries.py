"""What documents and people say. Activities and projects go by their names, which are unique across the years."""

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

LEFTOVER = "leftover"  # The holder of the money that activities have given up.
UNASSIGNED = "unassigned"  # The holder of the act's money that belongs to no activity.
SAME_UID = {"next bridge": "bridge"}  # The action plan itself says that this project continues the other.
LINKABLE = {"highway": "next highway"}  # These are one work only while a planner links them.


@dataclass(frozen=True, eq=False)
class Entry:
    """Something that is entered in a fiscal year. Two entries with the same content stay two entries."""

    year: int


@dataclass(frozen=True, eq=False)
class Document(Entry):
    """A dated paper, which may be entered at any time from its day on."""

    day: dt.date

    @property
    def series(self):
        """Documents of one series correct each other, so only they need to keep their order."""
        return type(self), self.year, self.day


@dataclass(frozen=True, eq=False)
class Projects(Entry):
    """The activities by project. A project's only activity has the project's name."""

    activities: Mapping[str, Sequence[str]]


@dataclass(frozen=True, eq=False)
class Act(Entry):
    """The budget act, or its correction. With `unassigned` money, all activities share two lines."""

    amounts: Mapping[str, int]
    unassigned: int = 0


class Line(NamedTuple):
    """A line of a letter: new money, a recall or its reversal, or the allotment of a recorded movement."""

    activity: str
    amount: int
    meaning: Literal["new", "activity", "leftover", "follows"]


@dataclass(frozen=True, eq=False)
class Letter(Document):
    number: str
    lines: Sequence[Line]

    @property
    def series(self):
        return self.number


@dataclass(frozen=True, eq=False)
class AllotmentFile(Document):
    totals: Mapping[str, int]


class Row(NamedTuple):
    """What a sheet or a report states of an activity or a whole project. `total` is paid plus unpaid, or None."""

    subject: str
    paid: int | None  # None once it is withdrawn as a repeat.
    total: int | None
    percent: int | None = None


@dataclass(frozen=True, eq=False)
class Sheet(Document):
    rows: Sequence[Row]


@dataclass(frozen=True, eq=False)
class Report(Document):
    project: str
    rows: Sequence[Row]
    percent: int | None = None
    milestone: str | None = None
    expected_end: dt.date | None = None

    @property
    def can_be_typed(self):
        return all(row.paid is not None for row in self.rows)

    @property
    def series(self):
        return Report, self.day  # Linked years share their progress.


@dataclass(frozen=True, eq=False)
class Signature(Document):
    """A contract. Its shares are keyed by the fiscal year and by the activity that the contract names for it."""

    activity: str
    number: str
    shares: Mapping[tuple[int, str], int]
    ends_on: dt.date | None = None
    is_company: bool = False

    @property
    def series(self):
        return self.number


@dataclass(frozen=True, eq=False)
class Amendment(Document):
    """New shares from a day on. A correction replaces the version of that day."""

    contract: Signature
    shares: Mapping[tuple[int, str], int]
    is_correction: bool = False

    @property
    def series(self):
        return self.contract.series


@dataclass(frozen=True, eq=False)
class Cancellation(Document):
    """The end of a contract. The product divides what is `owed`, and `shares` holds that division afterwards."""

    contract: Signature
    owed: int
    shares: dict[tuple[int, str], int] = field(default_factory=dict)

    @property
    def series(self):
        return self.contract.series


@dataclass(frozen=True, eq=False)
class Link(Entry):
    is_linked: bool


@dataclass(frozen=True, eq=False)
class Release(Entry):
    activity: str
    total: int


@dataclass(frozen=True, eq=False)
class Request(Entry):
    """A project change. An unknown target is a new project. What is taken and not given becomes free money."""

    source: str
    taken: int
    target: str
    given: int
    compensates: str = ""
    cancels_source: bool = False


@dataclass(frozen=True, eq=False)
class Approval(Entry):
    """The approval of all steps before the transfer."""

    request: Request


@dataclass(frozen=True, eq=False)
class Transfer(Entry):
    """A transfer order. One that is already signed on paper is recorded even if its money is gone."""

    request: Request
    day: dt.date
    is_signed: bool = False


class CarryException(NamedTuple):
    """A planner's choice to keep some unpaid money, with the payments that the planner saw."""

    carry: int
    paid: int


@dataclass(frozen=True, eq=False)
class YearEnd(Entry):
    """The year-end list, with further returns and the carry-overs that differ from the suggestion.

    `exceptions` holds all that are in force afterwards. None stands for one that was decided while figures disagreed.
    """

    day: dt.date
    returns: Mapping[str, int]
    carries: Mapping[str, int]
    exceptions: Mapping[str, CarryException | None]
    reason: str
    is_decision: bool = True  # False if the product found nothing to carry over or to let lapse anew.


@dataclass(frozen=True, eq=False)
class Reversal(Entry):
    """The withdrawal of a year end whose returns stay."""


@dataclass(frozen=True, eq=False)
class Extension(Entry):
    until: dt.date


@dataclass(frozen=True, eq=False)
class NewDay(Entry):
    day: dt.date

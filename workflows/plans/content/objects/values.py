"""The values that objects of a plan carry: text, figures, money, places, parties, links and codes.

Years are fiscal years of the common era, named by the year in which they end; money is in satang.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Annotated, Final

from saanphaen.workflows.core.richtext.blocks import Block as Block  # noqa: PLC0414 - re-exported
from saanphaen.workflows.core.richtext.blocks import BlockKind as BlockKind  # noqa: PLC0414 - re-exported
from saanphaen.workflows.core.richtext.blocks import Run as Run  # noqa: PLC0414 - re-exported
from saanphaen.workflows.core.typed_values.funding_sources import Funder

YEARS: Final = range(1900, 2200)
AMOUNTS: Final = range(10**15)
"""A spreadsheet keeps 15 digits. Stored plans may hold any such amount, so this limit is above `MAX_SATANG`."""

Year = Annotated[int, YEARS]
Satang = Annotated[int, AMOUNTS]


class Kind(StrEnum):
    """The kind of a content object. Siblings are sorted in this order."""

    SECTION = "section"
    NEED = "need"
    TARGET = "target"
    INDICATOR = "indicator"
    ISSUE = "issue"
    GUIDELINE = "guideline"
    PROGRAMME = "programme"
    PROJECT_SET = "project_set"
    PROJECT = "project"
    ACTIVITY = "activity"
    ANNUAL_BASIS = "annual_basis"


class Horizon(StrEnum):
    """The period that a development goal covers."""

    TWENTY_YEARS = "twenty_years"
    FIVE_YEARS = "five_years"


class Direction(StrEnum):
    """The direction in which an indicator improves."""

    UP = "up"
    DOWN = "down"


class NeedSource(StrEnum):
    """The source that reported a need."""

    VILLAGE = "village"
    SURVEY = "survey"
    OPINION = "opinion"
    AGENCY = "agency"


class Stage(StrEnum):
    """The stage of the budget process that an amount belongs to."""

    ASKED = "asked"
    # recommended in the national screening
    SUPPORTED = "supported"
    # in the budget bill
    BILL = "bill"
    # in the enacted budget
    ACT = "act"
    ALLOTTED = "allotted"
    SPENT = "spent"


class Part(StrEnum):
    """The role of an office in a project or activity."""

    LEADS = "leads"
    TAKES_PART = "takes_part"


class Likeness(StrEnum):
    """How two similar projects are related."""

    SAME = "same"
    SERIES = "series"  # sections of the same works, which belong in one project set
    NEIGHBOURS = "neighbours"
    DIFFERENT = "different"


@dataclass(frozen=True, slots=True, kw_only=True)
class MeasureLink:
    """The series in a data catalogue that an indicator follows."""

    catalogue: str
    id: int  # the measure's id
    series: int
    name: str  # includes the dimensions, and the area unless the indicator states it
    unit: str = ""
    area: str = ""  # the indicator's area when it was linked
    calculation: str = ""  # the code of a `Formula`, if the indicator follows figures calculated from the series


@dataclass(frozen=True, slots=True, kw_only=True)
class Citation:
    """A copy of one version of a catalogue value, so that an edition can be read without the catalogue."""

    series: int
    period: str
    period_kind: str
    version: int
    value: Decimal
    provisional: bool = False
    source: str = ""
    calculation: str = ""  # as in `MeasureLink`


@dataclass(frozen=True, slots=True, kw_only=True)
class Baseline:
    """The value from which an indicator starts."""

    value: Decimal
    year: Year | None = None
    provisional: bool = False
    citation: Citation | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class YearValue:
    """An indicator's target and actual value for one year."""

    year: Year
    target: Decimal | None = None
    actual: Decimal | None = None
    provisional: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Money:
    """One amount of an activity; sums are always computed."""

    year: Year
    satang: Satang
    stage: Stage = Stage.ASKED
    source: str = ""
    expense: str = ""  # the kind of expense
    funder: Funder | None = None  # stored only if `source` alone reads as another one; read it with `funder_of`


@dataclass(frozen=True, slots=True, kw_only=True)
class Place:
    """A location. If `area` is None, the text has not been matched to an area yet."""

    text: str = ""
    area: str | None = None  # `TH-52`, or the digits of a district or tambon
    latitude: Decimal | None = None
    longitude: Decimal | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Party:
    """An office. `unit` is its code in the register, or None if the name has not been matched yet."""

    name: str = ""
    unit: str | None = None
    part: Part = Part.LEADS


@dataclass(frozen=True, slots=True, kw_only=True)
class Link:
    """A link to another object of the same plan. If `uid` is None, the typed name has not been matched yet."""

    kind: Kind
    uid: str | None = None
    typed: str = ""
    reason: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Alignment:
    """A link to a goal of a higher-level plan, such as a regional target, which is a node in a tree of codes."""

    tree: str
    node: str
    reason: str = ""
    judgement: str = ""  # how well the object serves the goal, as a term from `judgements.csv`
    name: str = ""  # the node's name when it was chosen, because a later version may reuse its code


@dataclass(frozen=True, slots=True, kw_only=True)
class Code:
    """An object's identifier in another system, such as eMENSCR, e-Budgeting, e-GP or GFMIS."""

    scheme: str
    value: str
    since: dt.date | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Typed:
    """Text that was typed into a field that cannot hold it, such as `money.2028`. It is kept until it is fixed."""

    field: str
    text: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Answer:
    """A user's answer to a finding, which says why it is dismissed or how two similar projects are related."""

    # the kind of finding, which is a problem that an automatic check found
    code: str
    field: str = ""
    # the other project, the difference or the text; a different value makes it a different finding
    about: str = ""
    likeness: Likeness | None = None
    reason: str = ""
    # the user's ID
    by: str
    # the position in which the user was working
    capacity: str = ""
    on: dt.date

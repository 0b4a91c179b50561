"""The values that objects of a plan carry: text, figures, money, places, parties, links and codes.

Years are fiscal years of the common era, named by the year in which they end; money is in satang.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Annotated, Final

from workflows.core.richtext.blocks import Block as Block  # noqa: PLC0414 - re-exported
from workflows.core.richtext.blocks import BlockKind as BlockKind  # noqa: PLC0414 - re-exported
from workflows.core.richtext.blocks import Run as Run  # noqa: PLC0414 - re-exported

YEARS: Final = range(1900, 2200)
AMOUNTS: Final = range(10**15)
"""A spreadsheet keeps 15 digits. Stored plans may hold any such amount, so this limit is above `MAX_SATANG`."""

Year = Annotated[int, YEARS]
Satang = Annotated[int, AMOUNTS]


class Kind(StrEnum):
    """What an object is; those below one parent stand in this order."""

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
    """How far a target looks."""

    TWENTY_YEARS = "twenty_years"
    FIVE_YEARS = "five_years"


class Direction(StrEnum):
    """Which way an indicator gets better."""

    UP = "up"
    DOWN = "down"


class NeedSource(StrEnum):
    """Where a need was heard."""

    VILLAGE = "village"
    SURVEY = "survey"
    OPINION = "opinion"
    AGENCY = "agency"


class Stage(StrEnum):
    """How far money has come."""

    ASKED = "asked"
    SUPPORTED = "supported"
    BILL = "bill"
    ACT = "act"
    ALLOTTED = "allotted"
    SPENT = "spent"


class Part(StrEnum):
    """What a party does."""

    LEADS = "leads"
    TAKES_PART = "takes_part"


class Likeness(StrEnum):
    """What two projects that resemble one another are."""

    SAME = "same"
    SERIES = "series"  # stretches of the same works, for one set
    NEIGHBOURS = "neighbours"
    DIFFERENT = "different"


@dataclass(frozen=True, slots=True, kw_only=True)
class MeasureLink:
    """The series in a data catalogue that an indicator follows."""

    catalogue: str
    id: int  # of the measure
    series: int
    name: str  # with the dimensions, and the area unless the indicator states it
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
    """What an indicator is to be in a year, and what it was."""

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


@dataclass(frozen=True, slots=True, kw_only=True)
class Place:
    """Where something is done; without `area` the text is still to be matched."""

    text: str = ""
    area: str | None = None  # `TH-52`, or the digits of a district or tambon
    latitude: Decimal | None = None
    longitude: Decimal | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Party:
    """An office; without `unit`, its code in the register, the name is still to be matched."""

    name: str = ""
    unit: str | None = None
    part: Part = Part.LEADS


@dataclass(frozen=True, slots=True, kw_only=True)
class Link:
    """What an object serves in its own plan; without `uid` the name is still to be matched."""

    kind: Kind
    uid: str | None = None
    typed: str = ""
    reason: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Alignment:
    """What an object serves above its plan: a node of a tree of codes, such as a regional target."""

    tree: str
    node: str
    reason: str = ""
    judgement: str = ""  # how well it does so, in the words of `judgements.csv`
    name: str = ""  # of the node when it was chosen, because a later version may reuse its code


@dataclass(frozen=True, slots=True, kw_only=True)
class Code:
    """What another system calls an object: eMENSCR, e-Budgeting, e-GP, GFMIS."""

    scheme: str
    value: str
    since: dt.date | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Typed:
    """What was typed into a field that cannot hold it, such as `money.2028`; kept until somebody mends it."""

    field: str
    text: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Answer:
    """What somebody has said to a finding of an object: why it is set aside, or what a pair of projects is."""

    code: str
    field: str = ""
    about: str = ""  # the other project, the difference or the text: with another one it is another finding
    likeness: Likeness | None = None
    reason: str = ""
    by: str
    capacity: str = ""
    on: dt.date

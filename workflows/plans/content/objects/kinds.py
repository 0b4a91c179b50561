"""Defines the fields of each kind of content object, and the kinds that may be its parent."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import ClassVar, Final, Self

from typing_extensions import override

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.richtext.walk import has_content
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.values import (
    Alignment,
    Answer,
    Baseline,
    Block,
    Citation,
    Code,
    Direction,
    Horizon,
    Kind,
    Link,
    MeasureLink,
    Money,
    NeedSource,
    Party,
    Place,
    Satang,
    Typed,
    Year,
    YearValue,
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Body:
    """The fields of a content object. Any of them may be empty, which causes a finding but never an error."""

    kind: ClassVar[Kind]
    below: ClassVar[tuple[Kind | None, ...]] = (None,)
    """The kinds that may be the parent. None means the top level of the plan."""

    name: str = ""
    # to other objects of the plan
    links: tuple[Link, ...] = ()
    # to goals of higher-level plans
    alignments: tuple[Alignment, ...] = ()
    # identifiers in other systems
    codes: tuple[Code, ...] = ()
    # input that could not be parsed, kept as it was typed
    typed: tuple[Typed, ...] = ()
    answers: tuple[Answer, ...] = ()  # the writers' answers to findings

    @property
    def display_name(self) -> str:
        """The name that readers see."""
        return self.name

    def with_typed_text(self, field: str, text: str) -> Self:
        """Return a copy that keeps a typed text that `field` cannot hold. An empty text clears the kept one."""
        new_entries = (Typed(field=field, text=text),) if text else ()
        return replace(self, typed=(*(entry for entry in self.typed if entry.field != field), *new_entries))


@dataclass(frozen=True, slots=True, kw_only=True)
class Section(Body):
    """A chapter or subchapter. Its name is its title."""

    kind = Kind.SECTION
    below = (None, Kind.SECTION)

    blocks: tuple[Block, ...] = ()
    writer: str = ""  # the group that writes the chapter

    @property
    def is_written(self) -> bool:
        """Whether the chapter has any content below its title."""
        return any(map(has_content, self.blocks))


@dataclass(frozen=True, slots=True, kw_only=True)
class Need(Body):
    """A problem or need of an area (ปัญหาและความต้องการ)."""

    kind = Kind.NEED

    place: Place | None = None
    urgency: int | None = None  # 1 is the most urgent
    who_can_act: str = ""
    source: NeedSource | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Target(Body):
    """A development goal of the plan (เป้าหมายการพัฒนา)."""

    kind = Kind.TARGET

    horizon: Horizon = Horizon.FIVE_YEARS


@dataclass(frozen=True, slots=True, kw_only=True)
class Issue(Body):
    """A development issue (ประเด็นการพัฒนา)."""

    kind = Kind.ISSUE

    objectives: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Guideline(Body):
    """An approach to a development issue (แนวทางการพัฒนา)."""

    kind = Kind.GUIDELINE
    below = (Kind.ISSUE,)


@dataclass(frozen=True, slots=True, kw_only=True)
class Programme(Body):
    """A programme (แผนงาน), usually of the twenty-year goal. Below another programme it is a sub-programme."""

    kind = Kind.PROGRAMME
    below = (None, Kind.TARGET, Kind.PROGRAMME)


@dataclass(frozen=True, slots=True, kw_only=True)
class Indicator(Body):
    """An indicator that measures its parent object. At the top level it is one of the plan's statistics."""

    kind = Kind.INDICATOR
    below = (None, Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROJECT, Kind.ACTIVITY)

    unit: str = ""  # the unit of measurement
    place: Place | None = None  # None means the plan's whole area
    direction: Direction | None = None
    formula: str = ""
    source: str = ""
    owner: Party | None = None
    baseline: Baseline | None = None
    values: tuple[YearValue, ...] = ()
    # the statistic in the data catalogue that the indicator follows
    measure: MeasureLink | None = None

    @property
    def citation(self) -> Citation | None:
        """The catalogue value from which its baseline was taken."""
        return self.baseline.citation if self.baseline else None

    @property
    def area(self) -> str:
        """The code of its area, or else the typed name. It is empty for the plan's whole area."""
        return (self.place.area or self.place.text) if self.place else ""

    @property
    @override
    def display_name(self) -> str:
        """The name with the area, which distinguishes the same indicator in different districts."""
        area = self.place and (self.place.text.strip() or thai_area_name(self.place.area or ""))
        return f"{self.name.strip()} ({area})" if area and self.name.strip() else self.name


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectSet(Body):
    """A flagship project on the official form จ.1, which groups several projects."""

    kind = Kind.PROJECT_SET


@dataclass(frozen=True, slots=True, kw_only=True)
class Project(Body):
    """A project brief (official form จ.1-1). The project's money is stored in its activities."""

    kind = Kind.PROJECT
    below = (None, Kind.PROJECT_SET)

    reason: str = ""
    objectives: str = ""
    output: str = ""
    outcome: str = ""
    target_group: str = ""
    first_year: Year | None = None
    last_year: Year | None = None
    places: tuple[Place, ...] = ()
    # the responsible offices
    parties: tuple[Party, ...] = ()
    stated_total: Satang | None = None  # the total in an imported list, if it differs from the sum of the years
    funder: Funder | None = None  # of `stated_total` while there are no yearly amounts, as in `Money`
    # the provinces that a cluster's project serves, besides those of its places
    provinces: tuple[str, ...] = ()
    request: Request | None = None  # only in an annual action plan


@dataclass(frozen=True, slots=True, kw_only=True)
class Activity(Body):
    """A main activity of a project (กิจกรรมหลัก)."""

    kind = Kind.ACTIVITY
    below = (Kind.PROJECT,)

    places: tuple[Place, ...] = ()
    parties: tuple[Party, ...] = ()
    money: tuple[Money, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class AnnualBasis(Body):
    """The source plan and envelope of an annual action plan. Each action plan has one, with the uid `BASIS_UID`."""

    kind = Kind.ANNUAL_BASIS

    source_plan: str = ""  # the development plan's key
    source_edition: int | None = None
    source_sha256: str = ""  # the hash of that edition's content
    # the budget that the province or cluster can expect
    envelope: Satang | None = None
    envelope_provisional: bool = False


BODIES: Final[Mapping[Kind, type[Body]]] = {
    body.kind: body
    for body in (Section, Need, Target, Issue, Guideline, Programme, Indicator, ProjectSet, Project, Activity)
} | {Kind.ANNUAL_BASIS: AnnualBasis}

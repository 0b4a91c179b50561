"""What each kind of object says, and below which others it may stand."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import ClassVar, Final, Self

from typing_extensions import override

from workflows.core.richtext.walk import has_content
from workflows.imports.readers.values.areas import full_name
from workflows.plans.content.objects.annual_values import Request
from workflows.plans.content.objects.values import (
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
    """What an object says. All of it may be empty: what lacks is a finding, never a refusal."""

    kind: ClassVar[Kind]
    below: ClassVar[tuple[Kind | None, ...]] = (None,)
    """None: directly in the plan."""

    name: str = ""
    links: tuple[Link, ...] = ()
    alignments: tuple[Alignment, ...] = ()
    codes: tuple[Code, ...] = ()
    typed: tuple[Typed, ...] = ()
    answers: tuple[Answer, ...] = ()  # to its findings

    @property
    def called(self) -> str:
        """Its name as readers get it."""
        return self.name

    def keeping(self, field: str, text: str) -> Self:
        """Return it with a text that a field cannot hold; without one, nothing is kept for that field."""
        own = (Typed(field=field, text=text),) if text else ()
        return replace(self, typed=(*(one for one in self.typed if one.field != field), *own))


@dataclass(frozen=True, slots=True, kw_only=True)
class Section(Body):
    """A chapter, or a part of one; its name is its title."""

    kind = Kind.SECTION
    below = (None, Kind.SECTION)

    blocks: tuple[Block, ...] = ()
    writer: str = ""  # the group that writes it

    @property
    def is_written(self) -> bool:
        """Whether it has any content below its title."""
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
    """What the plan is to reach (เป้าหมายการพัฒนา)."""

    kind = Kind.TARGET

    horizon: Horizon = Horizon.FIVE_YEARS


@dataclass(frozen=True, slots=True, kw_only=True)
class Issue(Body):
    """A development issue (ประเด็นการพัฒนา)."""

    kind = Kind.ISSUE

    objectives: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Guideline(Body):
    """A way in which an issue is taken on (แนวทางการพัฒนา)."""

    kind = Kind.GUIDELINE
    below = (Kind.ISSUE,)


@dataclass(frozen=True, slots=True, kw_only=True)
class Programme(Body):
    """A programme (แผนงาน), usually of the target for twenty years; below another it is a sub-programme."""

    kind = Kind.PROGRAMME
    below = (None, Kind.TARGET, Kind.PROGRAMME)


@dataclass(frozen=True, slots=True, kw_only=True)
class Indicator(Body):
    """A measure of the object above it; directly in the plan it is one of the data for development."""

    kind = Kind.INDICATOR
    below = (None, Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROJECT, Kind.ACTIVITY)

    unit: str = ""  # what its values are in
    place: Place | None = None  # None: all of the plan's area
    direction: Direction | None = None
    formula: str = ""
    source: str = ""
    owner: Party | None = None
    baseline: Baseline | None = None
    values: tuple[YearValue, ...] = ()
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
    def called(self) -> str:
        """Its name with its area, which alone tells the same measure of several districts apart."""
        area = self.place and (self.place.text.strip() or full_name(self.place.area or ""))
        return f"{self.name.strip()} ({area})" if area and self.name.strip() else self.name


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectSet(Body):
    """A flagship project of the form จ.1, which gathers projects."""

    kind = Kind.PROJECT_SET


@dataclass(frozen=True, slots=True, kw_only=True)
class Project(Body):
    """The brief จ.1-1; its money is that of its activities."""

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
    parties: tuple[Party, ...] = ()
    stated_total: Satang | None = None  # what a list wrote, where its years came to something else
    provinces: tuple[str, ...] = ()  # that a cluster's project serves, beside those of its places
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
    """What an annual action plan as a whole rests on. Each has one, with the uid `BASIS_UID`."""

    kind = Kind.ANNUAL_BASIS

    source_plan: str = ""  # the development plan's key
    source_edition: int | None = None
    source_sha256: str = ""  # of that edition's content
    envelope: Satang | None = None
    envelope_provisional: bool = False


BODIES: Final[Mapping[Kind, type[Body]]] = {
    body.kind: body
    for body in (Section, Need, Target, Issue, Guideline, Programme, Indicator, ProjectSet, Project, Activity)
} | {Kind.ANNUAL_BASIS: AnnualBasis}

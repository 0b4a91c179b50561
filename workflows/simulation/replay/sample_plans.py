"""Builds plan content from the invented plans in `plans/*.toml`.

Each file has one table for each round of writing. A key identifies the same object in every round. Its first letter
gives the object's kind, and a numeric key is a chapter. A later round adds objects or overrides some of their fields. A
list of five values has one value for each year of the plan, and money is in millions of baht. A project takes its
objective, outcome and target group from the guideline that it serves.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterator, Mapping
from decimal import Decimal
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import Any, Final

from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.core.places.geography import provinces, provinces_overlapping
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Body,
    Guideline,
    Indicator,
    Issue,
    Need,
    Project,
    ProjectSet,
    Section,
    Target,
)
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import (
    Alignment,
    Baseline,
    Block,
    Direction,
    Kind,
    Link,
    Money,
    NeedSource,
    Party,
    Place,
    Run,
    YearValue,
)
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid

SAMPLE_PLANS_FOLDER: Final = Path(__file__).with_name("plans")
# the code of the hierarchy of regional targets with which plans align
REGIONAL_TARGETS_TREE: Final = "region"
_FIRST_MEASURED: Final = 2023  # the year of the first value in an indicator's `reached` list
_LINK_KIND_BY_PREFIX: Final = {"n": Kind.NEED, "g": Kind.GUIDELINE, "k": Kind.INDICATOR}

SampleSpec = Mapping[str, Any]


class Round(StrEnum):
    """The rounds in which a sample plan is written, in chronological order."""

    DRAFT = "draft"  # the draft of the revised plan of 2570
    AMENDED = "amended"  # the changes after that draft's consultation
    NEXT = "next"  # the plan for 2571-2575


@cache
def load_sample(name: str) -> SampleSpec:
    """Return the parsed content of `plans/<name>.toml`."""
    return tomllib.loads((SAMPLE_PLANS_FOLDER / f"{name}.toml").read_text("utf-8"), parse_float=Decimal)


def offices_of(province: str) -> dict[str, str]:
    """Return the names of the offices that lead a province's projects, by unit code."""
    name = provinces()[province].name_th
    return {f"{province}-{code}": f"{prefix}{name}" for code, prefix in load_sample("offices").items()}


class SamplePlan:
    """A unit's invented plan after a given round of writing.

    In an object's specification, `in` names its parent and `serves` the objects that it links to. `do` lists a
    project's activities with their amounts, and `at` lists its places. The `frame` gives the plan's unit and years.
    """

    def __init__(self, frame: PlanFrame, until: Round, uids: Mapping[str, str]) -> None:
        """Merge the rounds up to `until`. `uids` maps chapter numbers to the uids of the plan's chapters."""
        self._frame = frame
        self._uids = uids
        self._areas = AreaLookup(frame.unit, provinces_overlapping(frame.unit))
        self.specs: dict[str, SampleSpec] = {}
        rounds = list(Round)
        for round_ in rounds[: rounds.index(until) + 1]:
            for key, fields in load_sample(frame.unit).get(round_, {}).items():
                self.specs[key] = {**self.specs.get(key, {}), **fields}

    def items(self, key: str, title: str = "") -> Iterator[Item[Body]]:
        """Yield the content object for a key, followed by its activities if it is a project.

        `title` is used only for a chapter, whose title comes from the plan.
        """
        spec = self.specs[key]
        uid = self._uid(key)
        yield Item(uid=uid, body=self._body(key, spec, title), parent=self._uid(spec["in"]) if "in" in spec else None)
        for number, (name, amounts) in enumerate(spec.get("do", {}).items()):
            money = tuple(
                Money(year=year, satang=int(amount * MILLION_BAHT), source=load_sample(self._frame.unit)["budget"])
                for year, amount in zip(self._frame.years, amounts, strict=False)
                if amount
            )
            yield Item(uid=self._uid(f"{key}.{number}"), body=Activity(name=name, money=money), parent=uid)

    def _uid(self, key: str) -> str:
        return self._uids.get(key) or invented_uid(self._frame.unit, key)

    def _body(self, key: str, spec: SampleSpec, title: str) -> Body:
        if key[0].isdecimal():
            paragraphs = enumerate(spec["text"])
            return Section(
                name=title, blocks=tuple(Block(id=f"p{index}", runs=(Run(text=text),)) for index, text in paragraphs)
            )
        links = tuple(
            Link(kind=_LINK_KIND_BY_PREFIX[linked_key[0]], uid=self._uid(linked_key))
            for linked_key in spec.get("serves", "").split()
        )
        name = spec["name"]
        match key[0]:
            case "n":
                place = next(self._places(spec), None)
                source = NeedSource(spec["heard"])
                return Need(name=name, place=place, urgency=spec["urgency"], who_can_act=spec["who"], source=source)
            case "i":
                alignments = tuple(
                    Alignment(tree=tree, node=spec[tree]) for tree in (REGIONAL_TARGETS_TREE, "master") if tree in spec
                )
                return Issue(name=name, links=links, objectives=spec["aim"], alignments=alignments)
            case "k":
                return self._indicator(spec)
            case "p":
                return self._project(spec, links)
            case kind:
                body_types: Mapping[str, type[Body]] = {"t": Target, "g": Guideline, "s": ProjectSet}
                return body_types[kind](name=name, links=links)

    def _indicator(self, spec: SampleSpec) -> Indicator:
        targets = [Decimal(target) for target in spec["targets"]]
        target_by_year = dict(zip(self._frame.years, targets, strict=False))
        actual_by_year = dict(enumerate(map(Decimal, spec.get("reached", ())), _FIRST_MEASURED))
        (owner,) = self._parties(spec)
        return Indicator(
            name=spec["name"],
            unit=spec["unit"],
            owner=owner,
            source=f"{owner.name} (ข้อมูลสมมติ)",
            direction=Direction.DOWN if targets[-1] < targets[0] else Direction.UP,
            baseline=Baseline(value=Decimal(spec["base"]), year=self._frame.first_year - 2) if "base" in spec else None,
            values=tuple(
                YearValue(year=year, target=target_by_year.get(year), actual=actual_by_year.get(year))
                for year in actual_by_year | target_by_year
            ),
        )

    def _project(self, spec: SampleSpec, links: tuple[Link, ...]) -> Project:
        guideline = self.specs[spec["serves"].split()[0]]
        years = [
            year
            for amounts in spec["do"].values()
            for year, amount in zip(self._frame.years, amounts, strict=False)
            if amount
        ]
        return Project(
            name=spec["name"],
            links=links,
            reason=spec["why"],
            objectives=f"เพื่อ{guideline['name']}",
            output=spec["output"],
            outcome=guideline["outcome"],
            target_group=guideline["for"],
            first_year=min(years),
            last_year=max(years),
            places=tuple(self._places(spec)),
            parties=self._parties(spec),
        )

    def _places(self, spec: SampleSpec) -> Iterator[Place]:
        for text, *point in spec.get("at", ()):
            latitude, longitude = point or (None, None)
            yield Place(text=text, area=self._areas.in_text(text).area, latitude=latitude, longitude=longitude)

    def _parties(self, spec: SampleSpec) -> tuple[Party, ...]:
        if "office" not in spec:
            return ()
        # A cluster uses the offices of the province in which it has its seat.
        province = load_sample(self._frame.unit).get("seat", self._frame.unit)
        code = f"{province}-{spec['office']}"
        return (Party(name=offices_of(province)[code], unit=code),)


def invented_uid(unit: str, key: str) -> str:
    """Return the uid of an invented object, which is the same in all editions and years of a unit."""
    return derive_uid("invented", unit, key)

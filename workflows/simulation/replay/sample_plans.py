"""The invented plans of `plans/*.toml` as objects of a plan.

A file has a table for each round of writing. A key names an object for life, its first letter the kind (a number is a
chapter); a later round adds objects, or says some fields anew. Lists of five are the plan's years, money is in
millions of baht, and a project takes its objective, outcome and target group from the guideline that it serves.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterator, Mapping
from decimal import Decimal
from enum import StrEnum
from functools import cache
from pathlib import Path
from typing import Any, Final

from workflows.core.money import MILLION_BAHT
from workflows.imports.readers.values.areas import Areas
from workflows.organization.geography import provinces, provinces_around
from workflows.plans.content.objects.kinds import (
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
from workflows.plans.content.objects.tree import Frame, Item
from workflows.plans.content.objects.values import (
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
from workflows.plans.content.storage.working_copy import uid_of

FOLDER: Final = Path(__file__).with_name("plans")
TREE: Final = "region"
_FIRST_MEASURED: Final = 2023  # the year of the first value that was `reached`
_SERVED: Final = {"n": Kind.NEED, "g": Kind.GUIDELINE, "k": Kind.INDICATOR}

Said = Mapping[str, Any]


class Round(StrEnum):
    """When something is written, in this order."""

    DRAFT = "draft"  # of the revised plan of 2570
    AMENDED = "amended"  # after its consultation
    NEXT = "next"  # for the plan of 2571-2575


@cache
def said_in(name: str) -> Said:
    """Return what a file says."""
    return tomllib.loads((FOLDER / f"{name}.toml").read_text("utf-8"), parse_float=Decimal)


def offices_of(province: str) -> dict[str, str]:
    """Return by their codes the names of the offices that lead the projects of a province."""
    name = provinces()[province].name_th
    return {f"{province}-{code}": f"{begins}{name}" for code, begins in said_in("offices").items()}


class Invented:
    """The plan of a unit as it stands after a round."""

    def __init__(self, frame: Frame, until: Round, uids: Mapping[str, str]) -> None:
        """Read it; `uids` are those of its chapters, by their numbers."""
        self._frame, self._uids = frame, uids
        self._areas = Areas(frame.unit, provinces_around(frame.unit))
        self.said: dict[str, Said] = {}
        rounds = list(Round)
        for one in rounds[: rounds.index(until) + 1]:
            for key, fields in said_in(frame.unit).get(one, {}).items():
                self.said[key] = {**self.said.get(key, {}), **fields}

    def items(self, key: str, title: str = "") -> Iterator[Item[Body]]:
        """Yield an object, a project with its activities; a chapter has its `title` from the plan."""
        said, uid = self.said[key], self._uid(key)
        yield Item(uid=uid, body=self._body(key, said, title), parent=self._uid(said["in"]) if "in" in said else None)
        for number, (name, amounts) in enumerate(said.get("do", {}).items()):
            money = tuple(
                Money(year=year, satang=int(amount * MILLION_BAHT), source=said_in(self._frame.unit)["budget"])
                for year, amount in zip(self._frame.years, amounts, strict=False)
                if amount
            )
            yield Item(uid=self._uid(f"{key}.{number}"), body=Activity(name=name, money=money), parent=uid)

    def _uid(self, key: str) -> str:
        return self._uids.get(key) or invented_uid(self._frame.unit, key)

    def _body(self, key: str, said: Said, title: str) -> Body:
        if key[0].isdecimal():
            lines = enumerate(said["text"])
            return Section(name=title, blocks=tuple(Block(id=f"p{n}", runs=(Run(text=one),)) for n, one in lines))
        links = tuple(Link(kind=_SERVED[one[0]], uid=self._uid(one)) for one in said.get("serves", "").split())
        name = said["name"]
        match key[0]:
            case "n":
                place, source = next(self._places(said), None), NeedSource(said["heard"])
                return Need(name=name, place=place, urgency=said["urgency"], who_can_act=said["who"], source=source)
            case "i":
                above = tuple(Alignment(tree=tree, node=said[tree]) for tree in (TREE, "master") if tree in said)
                return Issue(name=name, links=links, objectives=said["aim"], alignments=above)
            case "k":
                return self._indicator(said)
            case "p":
                return self._project(said, links)
            case kind:
                plain: Mapping[str, type[Body]] = {"t": Target, "g": Guideline, "s": ProjectSet}
                return plain[kind](name=name, links=links)

    def _indicator(self, said: Said) -> Indicator:
        targets = [Decimal(one) for one in said["targets"]]
        aimed = dict(zip(self._frame.years, targets, strict=False))
        reached = dict(enumerate(map(Decimal, said.get("reached", ())), _FIRST_MEASURED))
        (owner,) = self._parties(said)
        return Indicator(
            name=said["name"], unit=said["unit"], owner=owner, source=f"{owner.name} (ข้อมูลสมมติ)",
            direction=Direction.DOWN if targets[-1] < targets[0] else Direction.UP,
            baseline=Baseline(value=Decimal(said["base"]), year=self._frame.first_year - 2) if "base" in said else None,
            values=tuple(YearValue(year=y, target=aimed.get(y), actual=reached.get(y)) for y in reached | aimed),
        )  # fmt: skip

    def _project(self, said: Said, links: tuple[Link, ...]) -> Project:
        guideline = self.said[said["serves"].split()[0]]
        years = [y for each in said["do"].values() for y, one in zip(self._frame.years, each, strict=False) if one]
        return Project(
            name=said["name"], links=links, reason=said["why"], objectives=f"เพื่อ{guideline['name']}",
            output=said["output"], outcome=guideline["outcome"], target_group=guideline["for"],
            first_year=min(years), last_year=max(years), places=tuple(self._places(said)), parties=self._parties(said),
        )  # fmt: skip

    def _places(self, said: Said) -> Iterator[Place]:
        for text, *point in said.get("at", ()):
            latitude, longitude = point or (None, None)
            yield Place(text=text, area=self._areas.in_text(text).area, latitude=latitude, longitude=longitude)

    def _parties(self, said: Said) -> tuple[Party, ...]:
        if "office" not in said:
            return ()
        province = said_in(self._frame.unit).get("seat", self._frame.unit)
        code = f"{province}-{said['office']}"
        return (Party(name=offices_of(province)[code], unit=code),)


def invented_uid(unit: str, key: str) -> str:
    """Return the id of an object in all editions and years of a unit."""
    return uid_of("invented", unit, key)

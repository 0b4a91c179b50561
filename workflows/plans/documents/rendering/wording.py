"""What both forms say of the objects of a plan, in words; where there is nothing to say, the text is empty."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import Final

from workflows.core.thai import MONTHS
from workflows.data.periods import is_fiscal
from workflows.imports.readers.values.areas import PROVINCE, full_name
from workflows.plans.content.checks.findings import Gap, gap_of
from workflows.plans.content.objects.issue_numbers import without_number
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Programme, Project, Target
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Alignment, Baseline, Horizon, Kind, Part, Place, Stage, Typed
from workflows.plans.content.projects.project_issues import issues_of
from workflows.plans.content.projects.served_provinces import offered_by
from workflows.plans.documents.rendering.filled_forms import NOTHING
from workflows.plans.documents.rendering.style import Style
from workflows.plans.references.names import ReferenceNames
from workflows.plans.states import Level

_SPELT_OUT: Final = {"ต": "ตำบล", "อ": "อำเภอ", "จ": "จังหวัด"}
_TREES: Final = ("nesd", "region")
_CALLED: Final = {"strategy": "ยุทธศาสตร์ชาติ", "master": "แผนแม่บทฯ"}
"""The trees that share a column; their ประเด็นที่ 3 is not that of the plan."""
_COUNTED: Final = re.compile(r"[ก-๎]+ที่ \d+")
_THIRTEENTH_BEGINS: Final = 2023
"""The fiscal year; each national plan lasts five."""


def joined(texts: Iterable[str], between: str = "\n") -> str:
    """Return each text once."""
    return between.join(dict.fromkeys(filter(None, map(str.strip, texts))))


@dataclass(frozen=True)
class Wording:
    """The content of a plan as a version of the forms words it."""

    content: Content
    style: Style
    unit: str
    references: ReferenceNames = field(default_factory=ReferenceNames)
    _asked: dict[str, Mapping[int, int]] = field(default_factory=dict)
    _served: dict[tuple[str, Kind], list[Item[Body] | str]] = field(default_factory=dict)

    @property
    def area(self) -> str:
        """What the plan is of."""
        return "กลุ่มจังหวัด" if self.content.frame.level == Level.CLUSTER else "จังหวัด"

    @property
    def letter(self) -> str:
        """What the names of its forms begin with."""
        return "กจ" if self.content.frame.level == Level.CLUSTER else "จ"

    @property
    def span(self) -> str:
        """The years of the plan."""
        return f"{self.style.year(self.content.frame.first_year)}–{self.style.year(self.content.frame.last_year)}"

    @property
    def national_plan(self) -> str:
        """The number of the national economic and social development plan of its years."""
        return self.style.number(13 + (self.content.frame.first_year - _THIRTEENTH_BEGINS) // 5)

    @cached_property
    def targets(self) -> list[Item[Target]]:
        """Those for its five years, else all."""
        every = self.content.every(Target)
        return [one for one in every if one.body.horizon is Horizon.FIVE_YEARS] or every

    @cached_property
    def has_money_outside(self) -> bool:
        """Whether money is asked for a year that is none of the plan."""
        return any(year not in self.content.frame.years for year in self.content.money())

    def asked(self, uid: str) -> Mapping[int, int]:
        """Return the satang that an object asks for, by year."""
        if uid not in self._asked:
            self._asked[uid] = self.content.money(uid)
        return self._asked[uid]

    def served(self, project: Item[Project], kind: Kind) -> list[Item[Body] | str]:
        """Return the objects of a kind that a project's links lead to or into; as typed where they are not matched."""
        if kind is Kind.ISSUE:
            return issues_of(self.content, project)
        if (project.uid, kind) not in self._served:
            found = self._served[project.uid, kind] = []
            for link in (link for item in self.content.around(project) for link in item.body.links):
                item = self.content.linked(link)
                if item is None and link.kind is kind:
                    found.append(link.typed)
                while item is not None and item.body.kind is not kind:
                    item = self.content.above(item)
                found += [item] if item is not None else []
        return self._served[project.uid, kind]

    def programmes(self, project: Item[Project]) -> Iterator[tuple[str, str]]:
        """Yield the main programmes that it serves, each with the one below it, if any."""
        for one in self.served(project, Kind.PROGRAMME):
            above = None if isinstance(one, str) else self.content.above(one)
            yield (above.body.name, name_of(one)) if above and isinstance(above.body, Programme) else (name_of(one), "")

    def long_targets(self, project: Item[Project]) -> Iterator[str]:
        """Yield the targets for twenty years below which its programmes stand."""
        for one in self.served(project, Kind.PROGRAMME):
            above = None if isinstance(one, str) else one
            while above is not None and not isinstance(above.body, Target):
                above = self.content.above(above)
            if above is not None and isinstance(above.body, Target) and above.body.horizon is Horizon.TWENTY_YEARS:
                yield above.body.name

    def aligned(self, project: Item[Project], word: str) -> str:
        """Return what it serves above its plan, in the trees with this word in their code; without one, in the rest."""
        nodes = (
            one for item in (*self.content.around(project), *self._issues(project)) for one in item.body.alignments
        )
        return joined(self._node(one) for one in nodes if next((it for it in _TREES if it in one.tree), "") == word)

    def offices(self, item: Item[Body], part: Part) -> Iterator[str]:
        """Yield who leads, or takes part in, a project with its activities, or one activity."""
        for one in self.content.within(item.uid):
            if isinstance(one.body, Project | Activity):
                yield from (party.name or party.unit or "" for party in one.body.parties if party.part is part)

    def places(self, project: Item[Project]) -> Iterator[str]:
        """Yield where a project and its activities are."""
        for one in self.content.within(project.uid):
            if isinstance(one.body, Project | Activity):
                yield from map(place_of, one.body.places)

    def sources(self, project: Item[Project]) -> Iterator[str]:
        """Yield whom its money is asked of."""
        for one in self.content.parts(project.uid, Activity):
            yield from (amount.source for amount in one.body.money if amount.stage is Stage.ASKED)

    def budgets(self, project: Item[Project]) -> str:
        """Return under whose budgets it stands; that of the plan's unit where it names none."""
        own = f"งบประมาณของ{self.area}"
        its = {f"{word}{self.area}" for word in ("", "งบ", "งบประมาณ")}
        sources = filter(None, map(str.strip, self.sources(project)))
        named = (own if one in its else one if one.startswith("งบ") else f"งบประมาณจาก {one}" for one in sources)
        return joined(named, " และ") or own

    def activities(self, project: Item[Project]) -> Iterator[str]:
        """Yield the lines of its activities; one that names no office has those of its project."""
        whose = offered_by(self.content, project.uid)
        for place, one in enumerate(self.content.parts(project.uid, Activity), 1):
            years = self.asked(one.uid)
            yield f"{self.style.number(f'กิจกรรมที่ {place}')}: {without_number(one.body.name).strip() or NOTHING}"
            if one.uid in whose:
                yield f"\tเสนอโดย: {full_name(whose[one.uid])}"
            yield f"\tงบประมาณ: {self._amount(sum(years.values())) if years else NOTHING}"
            for title, part in (("หน่วยงานผู้รับผิดชอบ", Part.LEADS), ("หน่วยงานที่เกี่ยวข้อง", Part.TAKES_PART)):
                offices = [*self.offices(one, part)] or [it.name for it in project.body.parties if it.part is part]
                yield f"\t{title}: {joined(offices, ', ') or NOTHING}"

    def period(self, project: Item[Project]) -> str:
        """Return its years, else those of its money."""
        body, paid, style = project.body, self.asked(project.uid), self.style
        years = [*filter(None, (body.first_year or min(paid, default=0), body.last_year or max(paid, default=0)))]
        if not years:
            return ""
        count = f" (รวม {style.number(years[-1] - years[0] + 1)} ปี)" if years[-1] > years[0] else ""
        return f"ปีงบประมาณ พ.ศ. {joined(map(style.year, years), '–')}{count}"

    def by_year(self, uid: str) -> str:
        """Return what an object asks for, year by year."""
        return "\n".join(f"พ.ศ. {self.style.year(year)}: {self._amount(it)}" for year, it in self.asked(uid).items())

    def measures(self, project: Item[Project]) -> str:
        """Return its own indicators and those that it serves, with their targets."""
        own = (one for one in self.content.within(project.uid) if isinstance(one.body, Indicator))
        return joined(map(self._measure, (*own, *self.served(project, Kind.INDICATOR))))

    def measures_of_issues(self, project: Item[Project]) -> str:
        """Return those of the issues that it serves."""
        found = (one for issue in self._issues(project) for one in self.content.parts(issue.uid, Indicator))
        return joined(map(self._measure, found))

    def baseline(self, indicator: Indicator) -> str | Decimal | None:
        """Return its baseline: a number, or a text where it has a year or is provisional."""
        if (base := indicator.baseline) is None:
            return _unread(indicator, "baseline")
        note = joined((self.baseline_period(base), "เบื้องต้น" * base.provisional), " ")
        return f"{self.style.number(base.value)}\n({note})" if note else base.value

    def baseline_period(self, base: Baseline) -> str:
        """Return the year of a baseline, or the exact period of one from the data catalogue."""
        if base.year is None:
            return ""
        cited, year = base.citation, self.style.year(base.year)
        part, day = (cited.period[5:7], cited.period[8:].lstrip("0")) if cited else ("", "")
        if part.isdecimal():
            return joined((self.style.number(day), MONTHS[int(part) - 1], year), " ")
        quarter = f"ไตรมาส {self.style.number(part[1])} " if part else ""
        return f"{quarter}{'ปีงบประมาณ' if cited and is_fiscal(cited.period_kind) else 'ปี'} {year}"

    def _node(self, one: Alignment) -> str:
        """Return a node with its tree; one that is counted gets the digits of the form, a code stays."""
        node = self.style.number(one.node).replace(" ", "\u00a0") if _COUNTED.fullmatch(one.node) else one.node
        return f"{_CALLED.get(one.tree, '')} {node}"

    def _issues(self, project: Item[Project]) -> list[Item[Body]]:
        return [one for one in self.served(project, Kind.ISSUE) if not isinstance(one, str)]

    def _measure(self, one: Item[Body] | str) -> str:
        if isinstance(one, str) or not isinstance(body := one.body, Indicator):
            return name_of(one)
        style = self.style
        years = sorted({*self.content.frame.years, *(aim.year for aim in body.values)})
        aims = ((year, aim) for year in years if (aim := target_of(body, year)) is not None)
        said = ", ".join(
            f"ปี\u00a0{style.year(year)}:\u00a0{aim if isinstance(aim, str) else style.number(aim)}"
            for year, aim in aims
        )
        return " ".join(filter(None, (body.called, body.unit and f"({body.unit})", said)))

    def _amount(self, satang: int) -> str:
        return f"{self.style.number(self.style.amount(satang))} {self.style.money_word}"


def name_of(one: Item[Body] | str) -> str:
    """Return what an object is called, or what was typed instead of choosing one."""
    return one if isinstance(one, str) else one.body.called


def target_of(indicator: Indicator, year: int) -> Decimal | str | None:
    """Return the target of a year; one that could not be read as it was typed, and marked."""
    target = next((one.target for one in indicator.values if one.year == year), None)
    return _unread(indicator, f"targets.{year}") if target is None else target


def _unread(body: Body, name: str) -> str | None:
    return next((f"“{one.text}” ({_why_unread(one)})" for one in body.typed if one.field == name), None)


def _why_unread(typed: Typed) -> str:
    return "ไม่ระบุหน่วยนับ" if gap_of(typed) is Gap.SMALL_AMOUNT else "อ่านเป็นตัวเลขไม่ได้"


def place_of(place: Place) -> str:
    """Return a place as it was typed, with what of its tambon, district and province the text leaves out."""
    code = (place.area or "").removeprefix("TH-")
    parts = dict.fromkeys(f"{full_name(code)} {full_name(code[:PROVINCE])}".split())
    more = (
        _SPELT_OUT.get(short, "") + name
        for short, _dot, name in (part.rpartition(".") for part in parts)
        if name not in place.text.replace(f"เมือง{name}", "")  # the capital district does not name its province
    )
    return " ".join([place.text, *more]).strip()

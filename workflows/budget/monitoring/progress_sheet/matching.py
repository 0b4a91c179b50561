"""Finds the activities that a row of a sheet is about."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.balances import YearPosition, position_of
from workflows.budget.ledger.models import YearActivity, YearProject
from workflows.budget.ledger.states import State
from workflows.budget.ledger.years import activities_of
from workflows.budget.readers.progress.records import ProgressLine
from workflows.imports.readers.tables import plain_heading
from workflows.plans.content.objects.name_matching import key_of


@dataclass(frozen=True, slots=True, eq=False)
class Target:
    """A whole project, or one of its activities."""

    key: str
    project: YearProject
    activities: tuple[YearActivity, ...]
    name: str


def keyed(lines: Iterable[ProgressLine]) -> dict[str, ProgressLine]:
    """Return rows by a key that they keep in later sheets."""
    seen, found = Counter[str](), {}
    for line in lines:
        identity = line.identity + line.mark
        seen[identity] += 1
        found[f"{digest(identity)}-{seen[identity]}"] = line
    return found


def digest(text: str) -> str:
    """Return a short hash."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]


class Targets:
    """A year's projects and money. A year that is not open has none."""

    def __init__(self, session: Session, year_id: int | None) -> None:
        self.position = position_of(session, year_id) if year_id else YearPosition({}, {})
        self.by_key: dict[str, Target] = {}
        self._codes: defaultdict[str, set[Target]] = defaultdict(set)
        self._names: defaultdict[str, set[Target]] = defaultdict(set)
        self._earlier: dict[str, Target] = {}
        wanted = select(YearProject).where(YearProject.year_id == year_id, YearProject.state != State.DROPPED)
        self.projects = session.scalars(wanted.order_by(YearProject.id)).all()
        parts = defaultdict(list)
        for activity in activities_of(session, year_id or 0).values():
            parts[activity.project_id, activity.state].append(activity)
        for project in self.projects:
            self._add(project, tuple(parts[project.id, project.state]))
        self._add_ledger_lines()

    def _add(self, project: YearProject, activities: tuple[YearActivity, ...]) -> None:
        whole = Target(f"P{project.id}", project, activities, project.name)
        parts = [Target(f"A{one.id}", project, (one,), f"{project.name} / {one.name}") for one in activities]
        self.by_key |= {one.key: one for one in (whole, *(parts if parts[1:] else ()))}
        for code in filter(None, map(plain_heading, (project.code, *project.codes.values()))):
            self._codes[code].add(whole)
        self._names[key_of(project.name)].add(whole)
        self._earlier |= {one.activities[0].uid: one if parts[1:] else whole for one in parts}
        for part in parts:
            if (name := key_of(part.activities[0].name)) != key_of(project.name):
                self._names[name].add(part if parts[1:] else whole)

    def _add_ledger_lines(self) -> None:
        """Learn from the lines that are already assigned, so that nobody matches a row twice."""
        by_ids = {frozenset(one.id for one in target.activities): target for target in self.by_key.values()}
        codes, names = set(self._codes), set(self._names)
        for one in (one for _kind, lines in sorted(self.position.lines.items()) for one in lines):
            if not one.remainder and (target := by_ids.get(frozenset(one.portions))):
                self._earlier[one.line.key] = target
                if (code := plain_heading(one.line.code)) and code not in codes:
                    self._codes[code].add(target)
                if (name := key_of(one.line.text)) not in names:
                    self._names[name].add(target)

    def budget(self, target: Target) -> Mapping[int, int]:
        """Return the current budget of a target's activities by id."""
        return {one.id: self.position.of(one.id).budget or 0 for one in target.activities}

    def find(self, key: str, line: ProgressLine) -> Target | None:
        """Match by code and then by name. Anything ambiguous is left to a person."""
        coded, named = self._codes.get(plain_heading(line.code), set()), self._names.get(key_of(line.name), set())
        projects = {one.project for one in coded}
        agreed = {one for one in named if one.project in projects}
        found = {self._part(one, line) for one in agreed or coded or named}
        if (marked := self.by_key.get(line.mark)) and marked.project in {one.project for one in found}:
            return marked
        for fits in (
            lambda one: key_of(one.project.owner_name) == key_of(line.unit),
            lambda one: sum(self.budget(one).values()) == line.allotted,
        ):
            found = set(filter(fits, found)) or found
        earlier = self._earlier.get(key)
        is_twin = f"{key.partition('-')[0]}-2" in self._earlier  # Their order can change between sheets.
        if earlier and not (is_twin and len(found) == 1):
            return earlier
        if len(found) != 1 or (coded and named and not agreed):
            return None
        target = found.pop()
        is_other_code = not coded and line.code and len(line.code) == len(target.project.code)
        return None if is_other_code else target

    def _part(self, target: Target, line: ProgressLine) -> Target:
        parts = [one for one in target.activities if line.activity and key_of(one.name) == key_of(line.activity)]
        return self.by_key.get(f"A{parts[0].id}", target) if len(parts) == 1 else target

"""Matches the rows of a progress sheet with the projects and activities of a budget year.

A progress sheet is an office's spreadsheet of spending and progress. In a row, `unit` is the responsible office, and
`mark` is the target's key if the sheet was prefilled by this application.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.models import YearActivity, YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.plans.content.objects.name_matching import matching_key


@dataclass(frozen=True, slots=True, eq=False)
class RowTarget:
    """The project or single activity that a row can refer to. `key` is `P` or `A`, followed by its id."""

    key: str
    project: YearProject
    activities: tuple[YearActivity, ...]
    name: str


def index_rows_by_key(lines: Iterable[ProgressLine]) -> dict[str, ProgressLine]:
    """Return the rows by a key that stays the same in later versions of the sheet.

    A row key is a hash of the identifying cells and a counter for identical rows, as in `<hash>-1`. An import stores it
    as the key of the row's ledger line, and as the uid of an activity that it creates from the row.
    """
    seen = Counter[str]()
    lines_by_key = {}
    for line in lines:
        identity = line.identity + line.mark
        seen[identity] += 1
        lines_by_key[f"{digest(identity)}-{seen[identity]}"] = line
    return lines_by_key


def digest(text: str) -> str:
    """Return a short hash."""
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]


class RowTargets:
    """An index of a year's projects and activities, with their money. It is empty if the year is not open."""

    def __init__(self, session: Session, year_id: int | None) -> None:
        self.balances = load_year_position(session, year_id) if year_id else YearPosition({}, {})
        self.by_key: dict[str, RowTarget] = {}
        self._codes: defaultdict[str, set[RowTarget]] = defaultdict(set)
        self._names: defaultdict[str, set[RowTarget]] = defaultdict(set)
        self._earlier_matches: dict[str, RowTarget] = {}  # by row key
        query = select(YearProject).where(YearProject.year_id == year_id, YearProject.state != ProjectState.DROPPED)
        self.projects = session.scalars(query.order_by(YearProject.id)).all()
        parts = defaultdict(list)
        for activity in activities_of(session, year_id or 0).values():
            parts[activity.project_id, activity.state].append(activity)
        for project in self.projects:
            self._index_project(project, tuple(parts[project.id, project.state]))
        self._add_ledger_lines()

    def _index_project(self, project: YearProject, activities: tuple[YearActivity, ...]) -> None:
        project_target = RowTarget(f"P{project.id}", project, activities, project.name)
        activity_targets = [
            RowTarget(f"A{activity.id}", project, (activity,), f"{project.name} / {activity.name}")
            for activity in activities
        ]
        # A project's only activity is not a target of its own.
        self.by_key |= {
            target.key: target for target in (project_target, *(activity_targets if activity_targets[1:] else ()))
        }
        for code in filter(None, map(plain_heading, (project.code, *project.codes.values()))):
            self._codes[code].add(project_target)
        self._names[matching_key(project.name)].add(project_target)
        self._earlier_matches |= {
            target.activities[0].uid: target if activity_targets[1:] else project_target for target in activity_targets
        }
        for part in activity_targets:
            if (name := matching_key(part.activities[0].name)) != matching_key(project.name):
                self._names[name].add(part if activity_targets[1:] else project_target)

    def _add_ledger_lines(self) -> None:
        """Index the ledger lines that are already assigned, so that users need not match the same row again."""
        by_ids = {frozenset(activity.id for activity in target.activities): target for target in self.by_key.values()}
        codes = set(self._codes)
        names = set(self._names)
        for assigned in (assigned for _kind, lines in sorted(self.balances.lines.items()) for assigned in lines):
            # `remainder` is the money not yet assigned to an activity, and `portions` is keyed by activity id.
            if not assigned.remainder and (target := by_ids.get(frozenset(assigned.portions))):
                self._earlier_matches[assigned.line.key] = target
                if (code := plain_heading(assigned.line.code)) and code not in codes:
                    self._codes[code].add(target)
                if (name := matching_key(assigned.line.text)) not in names:
                    self._names[name].add(target)

    def budget(self, target: RowTarget) -> Mapping[int, int]:
        """Return the current budget of a target's activities by id."""
        return {activity.id: self.balances.activity_or_pool(activity.id).budget or 0 for activity in target.activities}

    def find(self, key: str, line: ProgressLine) -> RowTarget | None:
        """Match a row by its code and then by its name. Return None if there is no unambiguous match."""
        code_matches = self._codes.get(plain_heading(line.code), set())
        name_matches = self._names.get(matching_key(line.name), set())
        projects = {candidate.project for candidate in code_matches}
        code_and_name_matches = {candidate for candidate in name_matches if candidate.project in projects}
        candidates = {
            self._narrow_to_activity(candidate, line)
            for candidate in code_and_name_matches or code_matches or name_matches
        }
        if (marked := self.by_key.get(line.mark)) and marked.project in {candidate.project for candidate in candidates}:
            return marked
        # The office and then the budget narrow the candidates, unless that would leave none.
        for fits in (
            lambda candidate: (
                matching_key(line.unit)
                in map(matching_key, (candidate.project.owner_name, candidate.project.typed_owner))
            ),
            lambda candidate: sum(self.budget(candidate).values()) == line.allotted,
        ):
            candidates = set(filter(fits, candidates)) or candidates
        earlier = self._earlier_matches.get(key)
        # Identical rows can change order between sheets. The second of them has a key that ends in "-2".
        has_duplicate = f"{key.partition('-')[0]}-2" in self._earlier_matches
        if earlier and not (has_duplicate and len(candidates) == 1):
            return earlier
        if len(candidates) != 1 or (code_matches and name_matches and not code_and_name_matches):
            return None
        target = candidates.pop()
        # An unknown code of the same length as the project's code indicates another project with the same name.
        is_other_code = not code_matches and line.code and len(line.code) == len(target.project.code)
        return None if is_other_code else target

    def _narrow_to_activity(self, target: RowTarget, line: ProgressLine) -> RowTarget:
        parts = [
            activity
            for activity in target.activities
            if line.activity and matching_key(activity.name) == matching_key(line.activity)
        ]
        return self.by_key.get(f"A{parts[0].id}", target) if len(parts) == 1 else target

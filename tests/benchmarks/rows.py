"""Benchmark results, and the performance targets with which they are compared."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Final


@dataclass(frozen=True, slots=True)
class Measurement:
    """One measured value on one kind of database.

    `floor` is the baseline's value in the same run, and `ratio` is `value` divided by `floor`.
    """

    name: str
    store: str
    value: float
    unit: str
    floor: float | None = None
    ratio: float | None = None

    def as_json(self) -> dict[str, object]:
        """Return all fields, with numbers rounded to four significant digits."""
        return {name: _rounded(value) if isinstance(value, float) else value for name, value in asdict(self).items()}


@dataclass(frozen=True, slots=True)
class Target:
    """A performance target with a required level (`must`) and a desired level (`goal`).

    The levels apply to the ratio to the baseline if `of_ratio` is set, and otherwise to the measured value.
    """

    must: float
    goal: float
    of_ratio: bool = True
    higher_is_better: bool = False

    def measured(self, row: Measurement) -> float | None:
        """Return the ratio or the value, whichever this target applies to."""
        return row.ratio if self.of_ratio else row.value

    def level_reached(self, number: float) -> str:
        """Return the best level that the number meets, `goal` or `must`, or `short` if it meets neither."""
        for level, limit in (("goal", self.goal), ("must", self.must)):
            is_met = number >= limit if self.higher_is_better else number <= limit
            if is_met:
                return level
        return "short"

    def share(self, number: float) -> float:
        """Return the number relative to the required level. A result above 1 misses the target."""
        if self.higher_is_better:
            return self.must / number if number else float("inf")
        if self.must:
            return number / self.must
        return float("inf") if number else 0


def find_target(row: Measurement) -> Target | None:
    """Return the target for a measurement, or None if it is reported without one."""
    if row.name.endswith(("/cpu", "/quiet")):
        return None
    family = row.name.partition("/")[0] + "/*"
    group = row.name.rpartition("/")[0] + "/*"
    keys = ((row.name, row.store), (row.name, ""), (group, ""), (family, ""))
    return next((_TARGETS[key] for key in keys if key in _TARGETS), None)


_SCENARIO_TARGETS: Final = {
    "check-in": 100,
    "data-pages/indicator": 50,
    "data-pages/indicator-in-plan": 50,
    "data-pages/map-provinces": 100,
    "data-pages/map-districts": 100,
    "data-pages/profile": 200,
    "data-pages/catalogue": 200,
    "data-pages/import": 5,
    "draft-checks/check": 1_000,
    "draft-checks/impact": 3_000,
    "global-search": 100,
    "monitoring-pages/governor": 200,
    "monitoring-pages/national": 500,
    "monitoring-pages/public": 200,
    "national-totals": 10,
    "national-totals/memory": 500,
    "plan-book": 30,
    "plan-tasks/draft/open-after-edit": 100,
    "ranking/move": 100,
    "ranking/national-list": 300,
    "signals": 30,
    "surveys/results": 300,
    "surveys/groups": 300,
    **{
        f"api-jobs/{page}/{polls}-polls": limit
        for page, limit in (("inbox", 40), ("open-task", 100), ("complete-task", 200))
        for polls in (0, 60)
    },
    **{
        f"insight/{page}{caches}": limit
        for page, limit in (("heatmap", 300), ("heatmap-cycle", 300), ("deadline-impact", 2_000))
        for caches in ("", "/empty-caches")
    },
    **{
        f"plan-tasks/{step}/{request}": limit
        for step in ("draft", "plan_meeting", "sign_invitation", "committee_resolution", "sign_submission")
        for request, limit in (("open", 100), ("check", 200), ("complete", 200))
    },
}
"""The upper limits of the scenarios' rows, in each row's own unit."""

# Keyed by measurement and database. An empty database name applies to both, and `name/*` covers a whole benchmark.
_TARGETS: Final = {
    ("multi-instance", "sqlite"): Target(8, 3),
    ("multi-instance", "postgresql"): Target(4, 2),
    ("multi-instance/760-to-76", ""): Target(1.5, 1.1, of_ratio=False),
    ("growth/1000-to-1", ""): Target(1.2, 1.05, of_ratio=False),
    ("growth/ended/*", ""): Target(1.5, 1.2),
    ("timers", ""): Target(4, 2),
    ("timers/idle-10000", ""): Target(5, 2, of_ratio=False),
    ("timers/idle-1000000", ""): Target(10, 3, of_ratio=False),
    ("inbox", ""): Target(40, 20, of_ratio=False),
    ("search", ""): Target(50, 15, of_ratio=False),
    ("inbox/*", ""): Target(40, 20, of_ratio=False),
    ("search/*", ""): Target(50, 15, of_ratio=False),
    ("people", ""): Target(50, 15, of_ratio=False),
    ("people/*", ""): Target(50, 15, of_ratio=False),
    ("public/first-view", ""): Target(60, 50, of_ratio=False),
    ("public/first-view/readable", ""): Target(2_500, 1_500, of_ratio=False),
    ("public/send", ""): Target(150, 50, of_ratio=False),
    ("public/send/inbox", ""): Target(1.2, 1.1),
    **{
        (f"public/{name}", ""): Target(0, 0, of_ratio=False)
        for name in ("send/lost", "hostile", "hostile/public", "hostile/not-held", "hostile/real-kept-out")
    },
    ("storage", ""): Target(8_000, 5_000, of_ratio=False),
    ("memory/growth", ""): Target(10, 3, of_ratio=False),
    ("project-grid", ""): Target(500, 250, of_ratio=False),
    ("project-grid/cut", ""): Target(3_000, 1_000, of_ratio=False),
    ("progress-report", ""): Target(300, 150, of_ratio=False),
    ("data-grid", ""): Target(300, 150, of_ratio=False),
    ("data-grid/save", ""): Target(200, 100, of_ratio=False),
    ("opinions", ""): Target(200, 100, of_ratio=False),
    ("opinions/list", ""): Target(200, 100, of_ratio=False),
    **{
        (f"opinions/page/{page}", ""): Target(200, 100, of_ratio=False)
        for page in ("sort", "copies", "release", "held")
    },
    ("opinions/report", ""): Target(200, 100, of_ratio=False),
    ("opinions/answer", ""): Target(1_000, 300, of_ratio=False),
    ("opinions/state", ""): Target(1.05, 1.02),
    ("opinions/day", ""): Target(420, 300, of_ratio=False),  # one action a minute for seven hours
    ("opinions/gate", ""): Target(0, 0, of_ratio=False),
    ("opinions/gate/miscounted", ""): Target(0, 0, of_ratio=False),
    ("content", ""): Target(100, 50, of_ratio=False),
    ("content/save", ""): Target(100, 50, of_ratio=False),
    ("content/save-table", ""): Target(100, 50, of_ratio=False),
    ("content/save-project", ""): Target(100, 50, of_ratio=False),
    ("content/redline", ""): Target(100, 50, of_ratio=False),
    ("content/similar-unit", ""): Target(20, 10, of_ratio=False),
    ("content/similar-nation", ""): Target(100, 50, of_ratio=False),
    ("content/carry-over", ""): Target(2_000, 500, of_ratio=False),
    ("content/bulk-fix", ""): Target(2_000, 500, of_ratio=False),
    ("content/seal", ""): Target(500, 200, of_ratio=False),
    ("content/compare", ""): Target(150, 75, of_ratio=False),
    ("content/section-redline", ""): Target(100, 50, of_ratio=False),
    ("eligibility", ""): Target(500, 250, of_ratio=False),
    ("content/findings", ""): Target(500, 250, of_ratio=False),
    ("content/pairs-2000", ""): Target(2_000, 300, of_ratio=False),
    ("content/pairs-10000", ""): Target(30_000, 3_000, of_ratio=False),
    ("content/duplicates", ""): Target(2_000, 1_000, of_ratio=False),
    ("content/pdf", ""): Target(5_000, 2_000, of_ratio=False),
    ("content/book", ""): Target(15_000, 7_500, of_ratio=False),
    **{
        (f"content/{page}{when}/1000-to-100", ""): Target(1.5, 1.1, of_ratio=False)
        for page in ("list", "project", "workspace", "chapter")
        for when in ("", "-changed")
    },
    **{(name, ""): Target(limit, limit, of_ratio=False) for name, limit in _SCENARIO_TARGETS.items()},
}


def _rounded(value: float) -> float:
    return float(f"{value:.4g}")

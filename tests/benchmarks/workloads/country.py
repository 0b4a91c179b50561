"""Provides the country-sized database for read-only benchmarks. It is filled once per store and then reused."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.install import open_engine
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.big_country import Country, fill
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.country_scale import RecordCounts

FULL: Final = RecordCounts(history=False, messages=100_000)
QUICK: Final = RecordCounts(plans=200, open_tasks=2_000, done_tasks=8_000, history=False, messages=2_000)
ROLES: Final = {
    "planner": "province_strategy@TH-52",
    "governor": "governor@TH-52",
    "agency": "agency@TH-52-A1",
    "ministry": "nesdc@TH",  # the office that receives every plan in the country
}
"""The positions of the users who request pages, by role."""

QUICK_ROLES: Final = ("planner", "ministry")


@dataclass(frozen=True, slots=True)
class CountryDatabase:
    """The URL of a filled database, and the people in it."""

    url: str
    country: Country

    def person(self, role: str) -> str:
        """Return the ID of a person who holds the role's position."""
        return self.country.people[ROLES[role]][0]

    def logins(self, run: BenchmarkRun) -> dict[str, str]:
        """Return the login to use for each role. A quick run has fewer roles."""
        return {role: self.person(role) for role in run.full_or_quick(tuple(ROLES), QUICK_ROLES)}


def get_country_database(run: BenchmarkRun) -> CountryDatabase:
    """Return a database with 100,000 open and 400,000 completed tasks, or a fiftieth of that in a quick run."""
    database = run.store.shared_cache.get("country")
    if not isinstance(database, CountryDatabase):
        url = run.store.database()
        engine = open_engine(url, deploy=True)
        try:
            database = CountryDatabase(url, fill(engine, run.full_or_quick(FULL, QUICK)))
        finally:
            engine.close()
        run_maintenance(url)
        run.store.shared_cache["country"] = database
    return database

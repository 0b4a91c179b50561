"""The measures by name, and one run over some of them on some stores."""

from __future__ import annotations

import cProfile
import importlib
import logging
import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Final, Self

from web.cli.bench.rows import Row
from web.cli.bench.run import Run, told
from web.cli.bench.stores import Store, postgres_store, sqlite_store

MEASURES: Final = {
    "completion": "time to complete one task among 200 waiting process instances",
    "peer": "the completion workload on plain SpiffWorkflow with an ORM, for comparison",
    "multi-instance": "time to complete one of 76 or 760 parallel tasks",
    "growth": "time to complete a task after 1 to 5,000 earlier steps of the same instance",
    "timers": "time to fire 500 due timers among 10,000; cost of an idle poll with 10,000 and 1,000,000 timers",
    "ladders": "reminders per minute when 5,000 of 100,000 open deadlines need one",
    "recounts": "time to recalculate 10,000 due dates after a holiday is added",
    "inbox": "p95 response time of task lists and filters with 100,000 open and 400,000 completed tasks",
    "search": "p95 response time of a search for Thai words among 500,000 tasks",
    "people": "p95 response time of the person picker with 50,000 people",
    "http": "task completions per second over HTTP, with 2 web processes and 4 clients",
    "sign-ins": "time to the first page when 60 people sign in at once",
    "start": "start-up time of the command and the web server, and the first use of a diagram",
    "storage": "database bytes per completed and per waiting process instance",
    "memory": "resident memory of a web process and a worker; growth over 20,000 completions",
    "instances": "fully automatic process instances per second, with and without a database",
    "validation": "reading and checking a diagram of 50, 500 and 5,000 elements",
    "feel": "FEEL conditions evaluated per second",
    "decision": "evaluations per second of a decision table with 20 rules and three inputs",
    "eligibility": "checking 2,000 projects against the eligibility and readiness tables",
    "public": "public site: page size with 1,000 projects, 50 opinions per second for 10 minutes, and a spam flood",
    "lists": "reading workbooks of staff, projects and indicators: 1,000 and 10,000 rows",
    "opinions": "pages, bulk answers and concurrent submissions in a consultation round with 5,000 opinions",
    "project-grid": "a plan with 500 projects: opening its grid, saving a column, and cutting every budget",
    "progress-report": "opening and sending a report task with 100 projects, and the Progress tab",
    "data-grid": "opening, saving and sending a task with a grid of 60 series and 25 months",
    "content": "saving, copying, sealing, comparing, checking and printing the content of a plan",
}
"""What is measured, in the order of a whole run; a row that bears the name alone is the figure that it is about."""

STORES: Final = ("sqlite", "postgresql")


@dataclass(frozen=True, slots=True)
class Wish:
    """What is asked for."""

    names: Sequence[str]
    stores: Sequence[str] = STORES
    postgres: str | None = None
    quick: bool = False
    profile: bool = False


class Bench:
    """One run: the stores that there are, opened; then the measures one by one."""

    def __init__(self, wish: Wish) -> None:
        self._wish = wish
        self._open = ExitStack()
        self.stores: list[Store] = []
        self.profiles: list[tuple[str, str]] = []
        self.notes: list[str] = []

    def __enter__(self) -> Self:
        with ExitStack() as opened:
            if "sqlite" in self._wish.stores:
                self.stores.append(opened.enter_context(sqlite_store()))
            if "postgresql" in self._wish.stores:
                server = opened.enter_context(postgres_store(self._wish.postgres))
                if server is not None:
                    self.stores.append(server)
            # A line of the log for each run would be measured too.
            told_by = logging.getLogger("engine")
            opened.callback(told_by.setLevel, told_by.level)
            told_by.setLevel(logging.ERROR)
            self._open = opened.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._open.close()

    @property
    def lacks_postgres(self) -> bool:
        """Tell whether PostgreSQL was asked for and this machine has none."""
        return "postgresql" in self._wish.stores and all(store.name != "postgresql" for store in self.stores)

    @property
    def steps(self) -> int:
        """How many measures on stores there are."""
        return len(self._wish.names) * len(self.stores)

    def rows(self, tell: Callable[[str], None]) -> Iterator[Row]:
        """Measure; `tell` hears which measure on which store begins."""
        for name in self._wish.names:
            measure = importlib.import_module(f"web.cli.bench.{name.replace('-', '_')}").measure
            for store in self.stores:
                tell(f"{name} · {store.name}")
                profile = cProfile.Profile() if self._wish.profile else None
                run = Run(store, quick=self._wish.quick, profile=profile)
                os.sync()  # what servers and data of others still owe the disk is no cost of this one's commits
                yield from measure(run)
                self.notes += [note for note in run.notes if note not in self.notes]
                if profile is not None:
                    self.profiles.append((f"{name} · {store.name}", told(profile)))

"""The names of all benchmarks, what each measures, and where its code is."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from tests.benchmarks.rows import Measurement
    from tests.benchmarks.run import BenchmarkRun

BENCHMARKS: Final = {
    "completion": "time to complete one task among 200 waiting process instances",
    "peer": "the completion workload on plain SpiffWorkflow with an ORM, for comparison",
    "multi-instance": "time to complete one of 76 or 760 parallel tasks",
    "growth": "a completion after 1 to 5,000 earlier steps; commands and lists beside 100,000 ended instances",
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
"""The basic benchmarks, in the order of a run. A row with the bare name is the main figure."""

SCENARIOS: Final = {
    "adoption": "registering plans of 100 and 1,000 projects, and recording work done on paper",
    "first-visit": "the start of the demo, its usual pages, and the memory of the process that served them",
    "task-pages": "page heights, controls and clicks of the statutory path in a browser",
    "plan-tasks": "opening and completing the tasks of 20 plans with 150 projects",
    "shared-rules": "two-person approval and masking",
    "insight": "the heatmap and the deadline impact with five years of 94 units",
    "data-pages": "the data pages with 1.1 million values, and an import of 5,000 rows",
    "monitoring-pages": "the monitoring pages with five years of 94 units",
    "global-search": "the search of all records with five years of 94 units",
    "national-totals": "the totals and the workbook of 47,000 projects, checked against an independent sum",
    "plan-book": "printing a book of 300 pages as a sealed PDF and as Word",
    "ranking": "the ranked list of 500 projects and the national list of 2,200",
    "evaluation": "the evaluation of a plan with 500 projects",
    "check-in": "checking in 300 invitees, and printing their letters",
    "stakeholders": "importing and listing 1,000 stakeholders",
    "surveys": "the results and the import of 20,000 survey replies",
    "committees": "a meeting with 60 seats and 30 items",
    "signals": "recomputing the warnings of five years of 94 units",
    "partnerships": "the pages of 200 agreements with 1,000 commitments",
    "api-jobs": "jobs per second through /v2, and task pages beside 60 open polls",
    "api-planning": "lists of 100 projects through /api/v1",
    "draft-checks": "checking the largest shipped diagram, and a draft's deadline impact for 94 units",
    "purge": "instances purged per second among 500 and 5,000, and the bytes that each leaves behind",
    "stuck-paths": "the search for stuck paths, with faults injected into the shipped diagrams",
}
"""The benchmarks of whole features. They run only by name or with `--scenarios`."""

_PACKAGE: Final = Path(__file__).parent
_ROOT: Final = _PACKAGE.parents[1]


def load(name: str) -> Callable[[BenchmarkRun], Iterator[Measurement]]:
    """Return the `measure` function of the module that is named after a benchmark, in any subpackage."""
    (path,) = _PACKAGE.rglob(f"{name.replace('-', '_')}.py")
    module = ".".join(path.relative_to(_ROOT).with_suffix("").parts)
    measure: Callable[[BenchmarkRun], Iterator[Measurement]] = importlib.import_module(module).measure
    return measure

"""Benchmarks plan content: saving, carrying over, sealing, comparing, finding similar names and opening pages.

Requests go over HTTP to one process, as `saanphaen serve` runs it. Each row reports the 95th percentile. The row
`content` is the slower of the two saves. The typical plan has 60 chapters, 150 projects and 450 activities.

Carrying over copies last year's plan, sealing freezes a version of a plan, and a redline shows changed words. Each
action is compared with a minimal baseline implementation.

`content/save-table` saves a chapter with a table of 200 rows and 10 columns, and `content/merge-table` does so after a
colleague has changed another cell. The redlines cover five changed paragraphs of 25, and a tenth of the projects differ
in `content/compare`. Similar names are sought among 2,000 projects of a draft and among 30,000 submitted ones. Carrying
over evaluates every announced revision of the previous period, so it slows down as the run adds up to 20 of them.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import replace
from functools import partial
from typing import Final

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.values import Kind
from tests.benchmarks.application.content_jobs import measure_duplicate_search, measure_jobs
from tests.benchmarks.application.content_writer import ContentEditor
from tests.benchmarks.application.inbox import signed_in
from tests.benchmarks.baselines.content_rows import ContentBaseline
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import CpuClock, TimedAction, Timings
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.bulk import run_maintenance
from tests.benchmarks.workloads.content_office import REVISED, ContentOffice
from tests.benchmarks.workloads.country import ROLES

_PAGE_KINDS: Final = {
    "list": Kind.PROJECT,
    "project": Kind.ACTIVITY,
    "workspace": Kind.SECTION,
    "chapter": Kind.SECTION,
}
"""The pages that are opened in plans of both sizes, each with the kind of rows that its baseline reads."""
_FEW = "100"
_MANY = "1000"


class _Timings:
    """The measured times of the product and of its baseline, by the name of the result row."""

    def __init__(self, run: BenchmarkRun, clock: CpuClock) -> None:
        self._run = run
        self.product: defaultdict[str, Timings] = defaultdict(lambda: Timings(clock=clock))
        self.baseline: defaultdict[str, Timings] = defaultdict(Timings)

    def take(self, name: str, product: TimedAction, baseline: TimedAction) -> None:
        """Time the product's action and then the baseline's."""
        with self._run.profiled():
            self.product[name].time_call(product)
        self.baseline[name].time_call(baseline)

    def rows(self) -> Iterator[Measurement]:
        """Yield the result rows. For pages, also yield the ratio of the medians for the large and the small plan."""
        for name, product in self.product.items():
            baseline = self.baseline[name]
            if not name.endswith(f"/{_FEW}"):
                yield self._run.row(f"content/{name}", product.p95, baseline.p95)
                yield self._run.row(f"content/{name}/cpu", product.median_cpu, baseline.median_cpu)
            if name.endswith(f"/{_MANY}"):
                small_name = name.removesuffix(_MANY) + _FEW
                small_product = self.product[small_name]
                small_baseline = self.baseline[small_name]
                ratio_name = f"content/{name}-to-{_FEW}"
                yield self._run.row(
                    ratio_name, product.median / small_product.median, baseline.median / small_baseline.median, "x"
                )
                yield self._run.row(f"{ratio_name}/cpu", product.median_cpu / small_product.median_cpu, None, "x")


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Fill a database, serve it, and time each action alternately with its baseline."""
    # Each size is a number of projects.
    typical_size, small_size, large_size, largest_size, national_size = run.full_or_quick(
        (150, 100, 1_000, 2_000, 30_000), (3, 2, 5, 5, 20)
    )
    content = partial(content_plans.objects, chapters=run.full_or_quick(60, 1))
    with run.database() as url, ExitStack() as stack:
        engine = stack.enter_context(closing(open_engine(url)))
        office = ContentOffice(engine)
        last_year = office.create_plan(content(typical_size))
        office.announce(last_year)
        office.add_national_projects(
            [code for code in provinces() if code != content_plans.UNIT][: run.full_or_quick(None, 2)], national_size
        )
        plans_by_size = {_FEW: office.create_plan(content(small_size)), _MANY: office.create_plan(content(large_size))}
        edited_plan, largest = (
            plans_by_size.values()
            if run.quick
            else (office.create_plan(content(size)) for size in (typical_size, largest_size))
        )
        run_maintenance(url)
        baseline = stack.enter_context(closing(ContentBaseline(url)))
        logins = {role: office.people[ROLES[role]][0] for role in ("planner", "ministry")}
        browsers, clock = stack.enter_context(signed_in(run, url, logins))
        timings = _Timings(run, clock)
        planner = ContentEditor(browsers["planner"])
        _measure_opening(run, timings, baseline, planner, plans_by_size)
        _measure_saving(run, timings, baseline, planner, edited_plan)
        _measure_saving_table(run, timings, baseline, planner, office.create_plan(content(typical_size)))
        _measure_similar_names(run, timings, baseline, planner, largest)
        _measure_similar_names(run, timings, baseline, ContentEditor(browsers["ministry"]), None)
        baseline.seal(last_year)
        # Sealing runs in this process, so it does not use the server's CPU clock.
        timings.product["seal"] = Timings()
        for _ in range(run.full_or_quick(20, 1)):
            uncached_plan = office.create_plan(content(typical_size))
            plan = office.create_plan(year_offset=5)
            timings.take("carry-over", partial(planner.begin, plan), partial(baseline.copy, last_year, plan))
            office.revise(plan, typical_size)
            timings.take("seal", partial(office.seal, plan), partial(baseline.seal, plan))
            office.announce(uncached_plan)  # the same content, in a file that the server has not cached
            page = f"/plans/{plan}/files/{office.content_file_id(plan)}/content"
            baseline_action = partial(baseline.compare, last_year, plan)
            timings.take("summary", partial(planner.open, f"{page}/summary", REVISED), baseline_action)
            office.revise(plan, typical_size, first=1)
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.content_file_id(plan)}/content"
            timings.take("compare", partial(planner.open, f"{page}/compare", REVISED, since="1"), baseline_action)
            chapter = content_plans.uid(Kind.SECTION, 0)
            office.rewrite(plan, chapter)
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.content_file_id(plan)}/content/compare"
            timings.take(
                "section-redline", partial(planner.open, page, "<ins>", since="2", about=chapter), baseline_action
            )
        _measure_bulk_fix(run, timings, baseline, planner, office)
        duplicate_rows = list(measure_duplicate_search(run, engine, largest))
    rows = [*timings.rows(), *duplicate_rows]
    slower = max(
        (row for row in rows if row.name in {"content/save", "content/save-project"}), key=lambda row: row.value
    )
    yield run.row("content", slower.value, slower.floor)
    yield from rows
    if run.store.name == "sqlite":  # These jobs use no database, so they are measured for only one kind.
        yield from measure_jobs(run)


def _measure_opening(
    run: BenchmarkRun,
    timings: _Timings,
    baseline: ContentBaseline,
    planner: ContentEditor,
    plans_by_size: dict[str, str],
) -> None:
    """Open each page directly after a project was changed, and once more."""
    for iteration in range(run.full_or_quick(16, 1)):
        for name, kind in _PAGE_KINDS.items():
            for size, plan in plans_by_size.items():
                open_page = partial(planner.open, _page_path(plan, name), "</html>")
                baseline_action = partial(baseline.page, plan, kind)
                if not iteration and not run.quick:  # Warm up: compile the templates and load the whole plan.
                    open_page()
                    continue
                if name == "list" or not run.quick:
                    planner.rename(_page_path(plan, "project"))()
                timings.take(f"{name}-changed/{size}", open_page, baseline_action)
                timings.take(f"{name}/{size}", open_page, baseline_action)


def _measure_saving(
    run: BenchmarkRun, timings: _Timings, baseline: ContentBaseline, planner: ContentEditor, plan: str
) -> None:
    chapter = _page_path(plan, "chapter")
    project = _page_path(plan, "project")
    chapter_baseline, project_baseline = (
        partial(baseline.save, plan, path.rpartition("/")[2]) for path in (chapter, project)
    )
    if not run.quick:
        planner.write_conflicting(chapter, 1)()  # Warm up: the first comparison loads the word list.
    for _ in range(run.full_or_quick(40, 1)):
        timings.take("save", planner.write(chapter), chapter_baseline)
        timings.take("save-project", planner.rename(project), project_baseline)
        timings.take("redline", planner.write_conflicting(chapter, 5), chapter_baseline)


def _measure_saving_table(
    run: BenchmarkRun, timings: _Timings, baseline: ContentBaseline, planner: ContentEditor, plan: str
) -> None:
    """Change one cell of a table with 200 rows and 10 columns, alone and after another window has changed one."""
    chapter = _page_path(plan, "chapter")
    baseline_action = partial(baseline.save, plan, chapter.rpartition("/")[2])
    planner.add_table(chapter, run.full_or_quick(200, 2), 10)
    for _ in range(run.full_or_quick(40, 1)):
        first, second = planner.write_cells(chapter)
        timings.take("save-table", first, baseline_action)
        timings.take("merge-table", second, baseline_action)


def _measure_bulk_fix(
    run: BenchmarkRun, timings: _Timings, baseline: ContentBaseline, planner: ContentEditor, office: ContentOffice
) -> None:
    """Give a location to every project of a plan in which none has one."""
    content_objects = [
        replace(node, body=replace(node.body, places=())) if isinstance(node.body, Project) else node
        for node in content_plans.objects(*run.full_or_quick((150, 60), (3, 1)))
    ]
    for _ in range(run.full_or_quick(20, 1)):
        plan = office.create_plan(content_objects)
        timings.take(
            "bulk-fix", planner.fix_all(plan, "no_place", "place", "5206"), partial(baseline.rewrite_projects, plan)
        )


def _measure_similar_names(
    run: BenchmarkRun, timings: _Timings, baseline: ContentBaseline, person: ContentEditor, plan: str | None
) -> None:
    """Search for similar projects by full and partial names, in a plan that is saved occasionally.

    Without a plan, search the projects of the whole country.
    """
    if plan:
        name = "similar-unit"
        path = f"/plans/{plan}/similar-projects"
    else:
        name = "similar-nation"
        path = "/projects/similar"
    for iteration in range(run.full_or_quick(61, 2)):
        project_name = content_plans.random_project_name(person.rng)[: None if iteration % 2 else 30]
        if plan and iteration % 10 == 9:
            person.rename(_page_path(plan, "project"))()
        search = partial(person.open, path, run.full_or_quick("data-similar", ""), name=project_name)
        timings.take(
            name if iteration else f"{name}/first", search, partial(baseline.search_projects, plan, project_name)
        )


def _page_path(plan: str, page: str) -> str:
    project = content_plans.uid(Kind.PROJECT, 0)
    chapter = content_plans.uid(Kind.SECTION, 0)
    suffixes = {"list": "projects", "project": f"projects/{project}", "workspace": "content"}
    return f"/plans/{plan}/{suffixes.get(page, f'content/{chapter}')}"

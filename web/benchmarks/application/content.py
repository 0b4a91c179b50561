"""Benchmarks plan content: saving, carrying over, sealing, comparing, finding similar names and opening pages.

Requests go over HTTP to one process, as `saanphaen serve` runs it. Each row reports the 95th percentile. The row
`content` is the slower of the two saves. The typical plan has 60 chapters, 150 projects and 450 activities.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import replace
from functools import partial
from typing import Final

from web.benchmarks.application.content_jobs import duplicates, jobs
from web.benchmarks.application.content_writer import Writer
from web.benchmarks.application.inbox import signed_in
from web.benchmarks.baselines.content_rows import ContentFloor
from web.benchmarks.rows import Row
from web.benchmarks.run import Run
from web.benchmarks.timing import Act, Clock, Times
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.bulk import settle
from web.benchmarks.workloads.content_office import REVISED, Office
from web.benchmarks.workloads.country import ROLES
from workflows.install import open_engine
from workflows.organization.geography import provinces
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.values import Kind

_SHOWN: Final = {"list": Kind.PROJECT, "project": Kind.ACTIVITY, "workspace": Kind.SECTION, "chapter": Kind.SECTION}
"""The pages that are opened in plans of both sizes, each with the kind of rows that its baseline reads."""
_FEW = "100"
_MANY = "1000"


class _Watch:
    """The measured times of the product and of its baseline, by the name of the result row."""

    def __init__(self, run: Run, clock: Clock) -> None:
        self._run = run
        self.own: defaultdict[str, Times] = defaultdict(lambda: Times(clock=clock))
        self.floor: defaultdict[str, Times] = defaultdict(Times)

    def take(self, name: str, product: Act, floor: Act) -> None:
        """Time the product's action and then the baseline's."""
        with self._run.profiled():
            self.own[name].take(product)
        self.floor[name].take(floor)

    def rows(self) -> Iterator[Row]:
        """Yield the result rows. For pages, also yield the ratio of the medians for the large and the small plan."""
        for name, product in self.own.items():
            baseline = self.floor[name]
            if not name.endswith(f"/{_FEW}"):
                yield self._run.row(f"content/{name}", product.p95, baseline.p95)
                yield self._run.row(f"content/{name}/cpu", product.median_cpu, baseline.median_cpu)
            if name.endswith(f"/{_MANY}"):
                small_name = name.removesuffix(_MANY) + _FEW
                small_product = self.own[small_name]
                small_baseline = self.floor[small_name]
                ratio_name = f"content/{name}-to-{_FEW}"
                yield self._run.row(
                    ratio_name, product.median / small_product.median, baseline.median / small_baseline.median, "x"
                )
                yield self._run.row(f"{ratio_name}/cpu", product.median_cpu / small_product.median_cpu, None, "x")


def measure(run: Run) -> Iterator[Row]:
    """Fill a database, serve it, and time each action alternately with its baseline."""
    usual, few, many, most, nation = run.size((150, 100, 1_000, 2_000, 30_000), (3, 2, 5, 5, 20))
    content = partial(plans.objects, chapters=run.size(60, 1))
    with run.database() as url, ExitStack() as stack:
        engine = stack.enter_context(closing(open_engine(url)))
        office = Office(engine)
        last_year = office.plan(content(usual))
        office.announce(last_year)
        office.nation([code for code in provinces() if code != plans.UNIT][: run.size(None, 2)], nation)
        plans_by_size = {_FEW: office.plan(content(few)), _MANY: office.plan(content(many))}
        edited_plan, largest = (
            plans_by_size.values() if run.quick else (office.plan(content(size)) for size in (usual, most))
        )
        settle(url)
        baseline = stack.enter_context(closing(ContentFloor(url)))
        logins = {role: office.people[ROLES[role]][0] for role in ("planner", "ministry")}
        browsers, clock = stack.enter_context(signed_in(run, url, logins))
        timings = _Watch(run, clock)
        planner = Writer(browsers["planner"])
        _opening(run, timings, baseline, planner, plans_by_size)
        _saving(run, timings, baseline, planner, edited_plan)
        _saving_table(run, timings, baseline, planner, office.plan(content(usual)))
        _typing(run, timings, baseline, planner, largest)
        _typing(run, timings, baseline, Writer(browsers["ministry"]), None)
        baseline.seal(last_year)
        # Sealing runs in this process, so it does not use the server's CPU clock.
        timings.own["seal"] = Times()
        for _ in range(run.size(20, 1)):
            unread = office.plan(content(usual))
            plan = office.plan(later=5)
            timings.take("carry-over", partial(planner.begin, plan), partial(baseline.copy, last_year, plan))
            office.revise(plan, usual)
            timings.take("seal", partial(office.seal, plan), partial(baseline.seal, plan))
            office.announce(unread)  # the same content, in a file that the server has not cached
            page = f"/plans/{plan}/files/{office.file_of(plan)}/content"
            baseline_action = partial(baseline.compare, last_year, plan)
            timings.take("summary", partial(planner.open, f"{page}/summary", REVISED), baseline_action)
            office.revise(plan, usual, first=1)
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.file_of(plan)}/content"
            timings.take("compare", partial(planner.open, f"{page}/compare", REVISED, since="1"), baseline_action)
            chapter = plans.uid(Kind.SECTION, 0)
            office.rewrite(plan, chapter)
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.file_of(plan)}/content/compare"
            timings.take(
                "section-redline", partial(planner.open, page, "<ins>", since="2", about=chapter), baseline_action
            )
        _fixing(run, timings, baseline, planner, office)
        duplicate_rows = list(duplicates(run, engine, largest))
    rows = [*timings.rows(), *duplicate_rows]
    slower = max(
        (row for row in rows if row.name in {"content/save", "content/save-project"}), key=lambda row: row.value
    )
    yield run.row("content", slower.value, slower.floor)
    yield from rows
    if run.store.name == "sqlite":  # These jobs use no database, so they are measured for only one kind.
        yield from jobs(run)


def _opening(run: Run, timings: _Watch, baseline: ContentFloor, planner: Writer, plans_by_size: dict[str, str]) -> None:
    """Open each page directly after a project was changed, and once more."""
    for iteration in range(run.size(16, 1)):
        for name, kind in _SHOWN.items():
            for size, plan in plans_by_size.items():
                open_page = partial(planner.open, _address(plan, name), "</html>")
                baseline_action = partial(baseline.page, plan, kind)
                if not iteration and not run.quick:  # Warm up: compile the templates and load the whole plan.
                    open_page()
                    continue
                if name == "list" or not run.quick:
                    planner.rename(_address(plan, "project"))()
                timings.take(f"{name}-changed/{size}", open_page, baseline_action)
                timings.take(f"{name}/{size}", open_page, baseline_action)


def _saving(run: Run, timings: _Watch, baseline: ContentFloor, planner: Writer, plan: str) -> None:
    chapter = _address(plan, "chapter")
    project = _address(plan, "project")
    chapter_baseline, project_baseline = (
        partial(baseline.save, plan, path.rpartition("/")[2]) for path in (chapter, project)
    )
    if not run.quick:
        planner.write_late(chapter, 1)()  # Warm up: the first comparison loads the word list.
    for _ in range(run.size(40, 1)):
        timings.take("save", planner.write(chapter), chapter_baseline)
        timings.take("save-project", planner.rename(project), project_baseline)
        timings.take("redline", planner.write_late(chapter, 5), chapter_baseline)


def _saving_table(run: Run, timings: _Watch, baseline: ContentFloor, planner: Writer, plan: str) -> None:
    """Change one cell of a table with 200 rows and 10 columns, alone and after another window has changed one."""
    chapter = _address(plan, "chapter")
    baseline_action = partial(baseline.save, plan, chapter.rpartition("/")[2])
    planner.add_table(chapter, run.size(200, 2), 10)
    for _ in range(run.size(40, 1)):
        first, second = planner.write_cells(chapter)
        timings.take("save-table", first, baseline_action)
        timings.take("merge-table", second, baseline_action)


def _fixing(run: Run, timings: _Watch, baseline: ContentFloor, planner: Writer, office: Office) -> None:
    """Give a location to every project of a plan in which none has one."""
    content_objects = [
        replace(node, body=replace(node.body, places=())) if isinstance(node.body, Project) else node
        for node in plans.objects(*run.size((150, 60), (3, 1)))
    ]
    for _ in range(run.size(20, 1)):
        plan = office.plan(content_objects)
        timings.take("bulk-fix", planner.fix_all(plan, "no_place", "place", "5206"), partial(baseline.fix, plan))


def _typing(run: Run, timings: _Watch, baseline: ContentFloor, person: Writer, plan: str | None) -> None:
    """Search for similar projects by full and partial names, in a plan that is saved occasionally.

    Without a plan, search the projects of the whole country.
    """
    if plan:
        name = "similar-unit"
        path = f"/plans/{plan}/similar-projects"
    else:
        name = "similar-nation"
        path = "/projects/similar"
    for iteration in range(run.size(61, 2)):
        project_name = plans.name(person.dice)[: None if iteration % 2 else 30]
        if plan and iteration % 10 == 9:  # noqa: PLR2004
            person.rename(_address(plan, "project"))()
        search = partial(person.open, path, run.size("data-similar", ""), name=project_name)
        timings.take(name if iteration else f"{name}/first", search, partial(baseline.like, plan, project_name))


def _address(plan: str, page: str) -> str:
    project = plans.uid(Kind.PROJECT, 0)
    chapter = plans.uid(Kind.SECTION, 0)
    suffixes = {"list": "projects", "project": f"projects/{project}", "workspace": "content"}
    return f"/plans/{plan}/{suffixes.get(page, f'content/{chapter}')}"

"""The content of a plan: saving, last year's plan, sealing, comparing, similar names, and pages of large plans.

What a person waits for is asked over HTTP, of one process as `saanphaen serve` runs it; a row is what 95 of 100 answers
stay below. `content` is the slower of the two saves. The usual plan has 60 chapters, 150 projects and 450 activities.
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
"""The pages that are opened in plans of both sizes, with the kind of rows that their floor reads."""
_FEW, _MANY = "100", "1000"


class _Watch:
    """The times of product and floor, by the name of a row."""

    def __init__(self, run: Run, clock: Clock) -> None:
        self._run = run
        self.own: defaultdict[str, Times] = defaultdict(lambda: Times(clock=clock))
        self.floor: defaultdict[str, Times] = defaultdict(Times)

    def take(self, name: str, product: Act, floor: Act) -> None:
        """Do both, one after the other."""
        with self._run.profiled():
            self.own[name].take(product)
        self.floor[name].take(floor)

    def rows(self) -> Iterator[Row]:
        """Yield each figure; a page of a large plan also against that of a small one, by their medians."""
        for name, own in self.own.items():
            floor = self.floor[name]
            if not name.endswith(f"/{_FEW}"):
                yield self._run.row(f"content/{name}", own.p95, floor.p95)
                yield self._run.row(f"content/{name}/cpu", own.median_cpu, floor.median_cpu)
            if name.endswith(f"/{_MANY}"):
                small = name.removesuffix(_MANY) + _FEW
                few, its_floor, grown = self.own[small], self.floor[small], f"content/{name}-to-{_FEW}"
                yield self._run.row(grown, own.median / few.median, floor.median / its_floor.median, "x")
                yield self._run.row(f"{grown}/cpu", own.median_cpu / few.median_cpu, None, "x")


def measure(run: Run) -> Iterator[Row]:
    """Fill a database, serve it, and do each act in turns with its floor."""
    usual, few, many, most, nation = run.size((150, 100, 1_000, 2_000, 30_000), (3, 2, 5, 5, 20))
    content = partial(plans.objects, chapters=run.size(60, 1))
    with run.database() as url, ExitStack() as opened:
        office = Office(engine := opened.enter_context(closing(open_engine(url))))
        office.announce(last_year := office.plan(content(usual)))
        office.nation([code for code in provinces() if code != plans.UNIT][: run.size(None, 2)], nation)
        sized = {_FEW: office.plan(content(few)), _MANY: office.plan(content(many))}
        written, largest = sized.values() if run.quick else (office.plan(content(n)) for n in (usual, most))
        settle(url)
        floor = opened.enter_context(closing(ContentFloor(url)))
        logins = {role: office.people[ROLES[role]][0] for role in ("planner", "ministry")}
        browsers, clock = opened.enter_context(signed_in(run, url, logins))
        watch, planner = _Watch(run, clock), Writer(browsers["planner"])
        _opening(run, watch, floor, planner, sized)
        _saving(run, watch, floor, planner, written)
        _saving_table(run, watch, floor, planner, office.plan(content(usual)))
        _typing(run, watch, floor, planner, largest)
        _typing(run, watch, floor, Writer(browsers["ministry"]), None)
        floor.seal(last_year)
        watch.own["seal"] = Times()  # in this process
        for _ in range(run.size(20, 1)):
            unread, plan = office.plan(content(usual)), office.plan(later=5)
            watch.take("carry-over", partial(planner.begin, plan), partial(floor.copy, last_year, plan))
            office.revise(plan, usual)
            watch.take("seal", partial(office.seal, plan), partial(floor.seal, plan))
            office.announce(unread)  # the same again, in a file that the server has not read
            page, bare = f"/plans/{plan}/files/{office.file_of(plan)}/content", partial(floor.compare, last_year, plan)
            watch.take("summary", partial(planner.open, f"{page}/summary", REVISED), bare)
            office.revise(plan, usual, first=1)
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.file_of(plan)}/content"
            watch.take("compare", partial(planner.open, f"{page}/compare", REVISED, since="1"), bare)
            office.rewrite(plan, chapter := plans.uid(Kind.SECTION, 0))
            office.seal(plan)
            page = f"/plans/{plan}/files/{office.file_of(plan)}/content/compare"
            watch.take("section-redline", partial(planner.open, page, "<ins>", since="2", about=chapter), bare)
        _fixing(run, watch, floor, planner, office)
        sought = list(duplicates(run, engine, largest))
    rows = [*watch.rows(), *sought]
    slower = max((row for row in rows if row.name in {"content/save", "content/save-project"}), key=lambda r: r.value)
    yield run.row("content", slower.value, slower.floor)
    yield from rows
    if run.store.name == "sqlite":  # no store is asked, so that one of them tells it
        yield from jobs(run)


def _opening(run: Run, watch: _Watch, floor: ContentFloor, planner: Writer, sized: dict[str, str]) -> None:
    """Open each page directly after a project was changed, and once more."""
    for turn in range(run.size(16, 1)):
        for name, kind in _SHOWN.items():
            for size, plan in sized.items():
                page, bare = partial(planner.open, _address(plan, name), "</html>"), partial(floor.page, plan, kind)
                if not turn and not run.quick:  # the first time, templates are made and all of the plan is read
                    page()
                    continue
                if name == "list" or not run.quick:
                    planner.rename(_address(plan, "project"))()
                watch.take(f"{name}-changed/{size}", page, bare)
                watch.take(f"{name}/{size}", page, bare)


def _saving(run: Run, watch: _Watch, floor: ContentFloor, planner: Writer, plan: str) -> None:
    chapter, project = _address(plan, "chapter"), _address(plan, "project")
    of_chapter, of_project = (partial(floor.save, plan, path.rpartition("/")[2]) for path in (chapter, project))
    if not run.quick:
        planner.write_late(chapter, 1)()  # the first time, the list of words is read
    for _ in range(run.size(40, 1)):
        watch.take("save", planner.write(chapter), of_chapter)
        watch.take("save-project", planner.rename(project), of_project)
        watch.take("redline", planner.write_late(chapter, 5), of_chapter)


def _saving_table(run: Run, watch: _Watch, floor: ContentFloor, planner: Writer, plan: str) -> None:
    """Change one cell of a table with 200 rows and 10 columns, alone and after another window has changed one."""
    chapter = _address(plan, "chapter")
    bare = partial(floor.save, plan, chapter.rpartition("/")[2])
    planner.add_table(chapter, run.size(200, 2), 10)
    for _ in range(run.size(40, 1)):
        first, second = planner.write_cells(chapter)
        watch.take("save-table", first, bare)
        watch.take("merge-table", second, bare)


def _fixing(run: Run, watch: _Watch, floor: ContentFloor, planner: Writer, office: Office) -> None:
    """Give a location to every project of a plan in which none has one."""
    items = [
        replace(one, body=replace(one.body, places=())) if isinstance(one.body, Project) else one
        for one in plans.objects(*run.size((150, 60), (3, 1)))
    ]
    for _ in range(run.size(20, 1)):
        plan = office.plan(items)
        watch.take("bulk-fix", planner.fix_all(plan, "no_place", "place", "5206"), partial(floor.fix, plan))


def _typing(run: Run, watch: _Watch, floor: ContentFloor, person: Writer, plan: str | None) -> None:
    """Type names, whole and half, into a plan that is saved now and then; without a plan, among the nation's."""
    name, path = (
        ("similar-unit", f"/plans/{plan}/similar-projects") if plan else ("similar-nation", "/projects/similar")
    )
    for turn in range(run.size(61, 2)):
        typed = plans.name(person.dice)[: None if turn % 2 else 30]
        if plan and turn % 10 == 9:  # noqa: PLR2004
            person.rename(_address(plan, "project"))()
        ask = partial(person.open, path, run.size("data-similar", ""), name=typed)
        watch.take(name if turn else f"{name}/first", ask, partial(floor.like, plan, typed))


def _address(plan: str, page: str) -> str:
    project, chapter = plans.uid(Kind.PROJECT, 0), plans.uid(Kind.SECTION, 0)
    ends = {"list": "projects", "project": f"projects/{project}", "workspace": "content"}
    return f"/plans/{plan}/{ends.get(page, f'content/{chapter}')}"

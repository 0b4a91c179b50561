"""Measures the national totals and their workbook with 500 projects in each of 94 plans.

A project has one or two activities, which ask for money in one to five years. Each cluster copies a tenth of its
provinces' projects. The expected totals follow from these choices, without the product's rules, and the scenario fails
if the page or the workbook differs. The memory is the peak of a new process that serves the workbook.
"""

from __future__ import annotations

import io
import multiprocessing
import random
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor, wait
from contextlib import closing, redirect_stdout
from dataclasses import replace
from decimal import Decimal
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import psutil
from lxml import etree, html

from saanphaen.web.cli.serve.processes import tune_collector
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Item, ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import Alignment, Kind, Link, Money, Party, Place
from saanphaen.workflows.plans.references.shipped import shipped_trees
from tests.benchmarks.measuring import as_in_production, database_and_folder
from tests.benchmarks.monitoring_data import ALL_UNITS
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.workloads.content_plans import random_project_name
from tests.support.plans.submitted_content import submit_content
from tests.support.product import NESDC, Product

_FUNDERS = {"งบจังหวัด": "Province", "งบกลุ่มจังหวัด": "Cluster", "กรมชลประทาน": "Ministries", "อบจ.": "Other funders"}
_STRATEGIES = list(shipped_trees()["strategy"].nodes.values())
_COUNTED = "Counted, each request once"
_LISTED = "Listed in the plans"
_COPIED = "Left out: Counted in the cluster's plan"
_OTHER_PLAN = "Left out: A province lists it as the cluster's money, or the reverse"
_SEVERAL = "Several goals"


class _Country:
    """Invents the plans, and adds each amount to the lines on which it must appear."""

    def __init__(self, cycle: str) -> None:
        self._cycle = cycle
        self._rng = random.Random(2571)
        self._copies: defaultdict[str | None, list[list[Item[Body]]]] = defaultdict(list)
        self.expected: Counter[str] = Counter()

    def plan(self, unit: str, projects: int) -> Iterator[Item[Body]]:
        """Yield a plan's objects. A cluster's plan must come after those of its provinces."""
        for number, node in enumerate(_STRATEGIES):
            goals = (Alignment(tree="strategy", node=node.code), Alignment(tree="master", node=f"ประเด็นที่ {number + 1}"))
            yield Item(uid=f"issue{number}", body=Issue(name=f"การพัฒนาด้าน{node.name}", alignments=goals))
        for items in self._copies[unit]:
            yield from items
        for number in range(projects - len(self._copies[unit])):
            yield from self._project(unit, f"{self._rng.getrandbits(128):032x}", is_copied=number % 10 == 0)

    def _project(self, unit: str, uid: str, *, is_copied: bool) -> list[Item[Body]]:
        rng = self._rng
        own, other = ("Cluster", "Province") if cluster_of(unit) == unit else ("Province", "Cluster")
        is_copied = is_copied and own == "Province"
        issue = rng.randrange(len(_STRATEGIES))
        nodes = rng.sample(_STRATEGIES, rng.choice((0, 0, 0, 1, 2)))
        node = nodes[0] if nodes else _STRATEGIES[issue]
        goal = _SEVERAL if nodes[1:] else f"{node.code} {node.name}"
        project = Project(
            name=f"{random_project_name(rng)} {uid[:6]}",
            links=(Link(kind=Kind.ISSUE, uid=f"issue{issue}"),),
            alignments=tuple(Alignment(tree="strategy", node=node.code, name=node.name) for node in nodes),
            parties=(Party(name=f"สำนักงานที่ {rng.randrange(40)}"),),
            places=(Place(area=f"{unit[3:]}0{rng.randint(1, 3)}"),) if own == "Province" else (),
        )
        items: list[Item[Body]] = [Item(uid=uid, body=project)]
        years = range(2028, 2028 + rng.randint(1, 5))
        for number in range(rng.randint(1, 2)):
            source = rng.choice(("", "", "", *_FUNDERS))
            funder = _FUNDERS.get(source, own)
            money = tuple(Money(year=year, satang=rng.randrange(10**7, 10**9), source=source) for year in years)
            items.append(Item(uid=f"{uid}{number}", parent=uid, body=Activity(money=money)))
            if is_copied:
                lines = [_LISTED, _COPIED, _LISTED, _COUNTED, goal, "Cluster" if funder == own else funder]
            else:
                lines = [_LISTED, _OTHER_PLAN] if funder == other else [_LISTED, _COUNTED, goal, funder]
            for line in lines:
                self.expected[line] += sum(amount.satang for amount in money)
        if is_copied:
            self._copies[cluster_of(unit)].append([self._copy(item, unit) for item in items])
        return items

    def _copy(self, item: Item[Body], unit: str) -> Item[Body]:
        origin = ObjectOrigin(plan=f"{self._cycle}/{unit}", edition=1, uid=item.uid)
        return replace(item, uid=f"c{item.uid}", parent=item.parent and f"c{item.parent}", derived_from=origin)


def build(product: Product, units: Sequence[str], projects: int) -> Counter[str]:
    """Submit a plan for each unit, and return the expected satang by the labels of the page's totals."""
    cycle = product.open_cycle(units)
    country = _Country(cycle)
    for unit in sorted(units, key=lambda unit: cluster_of(unit) == unit):
        with product.engine.unit_of_work() as uow:
            submit_content(uow, f"{cycle}/{unit}", country.plan(unit, projects))
    return country.expected


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Yield the time, memory and rows of the workbook, and then the time of the page."""
    with database_and_folder(run) as (database, folder), closing(Product(database, folder)) as product:
        expected = build(product, run.full_or_quick(ALL_UNITS, ("TH-52", "NU1")), run.full_or_quick(500, 50))
        browser = _english_browser(product)
        with as_in_production(run, database):
            browser.get("/projects")
            began, cpu_began = time.perf_counter(), time.process_time()
            page = browser.get("/projects").text
            page_seconds, page_cpu_seconds = time.perf_counter() - began, time.process_time() - cpu_began
        rows = html.fromstring(page).xpath("//*[@class='project-totals']//tbody/tr")
        shown = {row.xpath("string(th//text()[normalize-space()])").strip(): _satang(row[1].text) for row in rows}
        assert shown == expected, (shown, expected)
        with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
            process = psutil.Process(pool.submit(_process_id).result())
            serving = pool.submit(_serve_workbook, database, folder)
            peak = 0
            while wait([serving], timeout=0.02).not_done:
                peak = max(peak, process.memory_info().rss)
        workbook, seconds, cpu_seconds = serving.result()
    exported, row_count = _sum_workbook(workbook)
    assert exported == expected, (exported, expected)
    yield run.row("national-totals", seconds, unit="s")
    yield run.row("national-totals/cpu", cpu_seconds, unit="s")
    yield run.row("national-totals/memory", peak / 1e6, unit="MB")
    yield run.row("national-totals/rows", row_count, unit="rows")
    yield run.row("national-totals/page", page_seconds, unit="s")
    yield run.row("national-totals/page/cpu", page_cpu_seconds, unit="s")


def _english_browser(product: Product) -> Any:
    browser = product.browser(product.holder(NESDC).actor.id)
    browser.post("/preferences/language", {"language": "en"})
    return browser


def _process_id() -> int:
    return psutil.Process().pid


def _serve_workbook(database: str, folder: Path) -> tuple[bytes, float, float]:
    with redirect_stdout(io.StringIO()), closing(Product(database, folder, prepared=True)) as product:
        browser = _english_browser(product)
        tune_collector()
        began, cpu_began = time.perf_counter(), time.process_time()
        workbook = browser.get("/projects?format=xlsx").data
        return workbook, time.perf_counter() - began, time.process_time() - cpu_began


def _sum_workbook(workbook: bytes) -> tuple[Counter[str], int]:
    """Add up the workbook's rows as a pivot table would, and count them."""
    rows = _read_rows(workbook)
    headings = next(rows)
    sums: Counter[str] = Counter()
    row_count = 0
    for values in rows:
        row = {heading: values.get(letter, "") for letter, heading in headings.items()}
        listed, counted = _satang(row["Listed (baht)"]), _satang(row["Counted (baht)"])
        goal = row[shipped_trees()["strategy"].version.title]
        sums.update(dict.fromkeys((_COUNTED, row["Funder"], _SEVERAL if "\n" in goal else goal), counted))
        sums.update({_LISTED: listed, f"Left out: {row['Why it is not counted']}": listed - counted})
        row_count += 1
    return +sums, row_count


def _read_rows(workbook: bytes) -> Iterator[dict[str, str]]:
    """Yield each row's texts by column letter. A spreadsheet library would take minutes."""
    with ZipFile(io.BytesIO(workbook)) as package:
        for _event, row in etree.iterparse(
            package.open("xl/worksheets/sheet1.xml"), tag="{*}row", resolve_entities=False
        ):
            yield {cell.get("r", "")[0]: "".join(cell.itertext()) for cell in row}
            row.clear()


def _satang(baht: str) -> int:
    return int(Decimal(baht.replace(",", "")) * 100)

"""Benchmarks checking 2,000 projects against the decision tables for funding eligibility and readiness."""

from __future__ import annotations

import random
from collections.abc import Iterator
from functools import partial
from typing import Final

from saanphaen.workflows.budget.action_plans.rules.checks import check_projects
from saanphaen.workflows.budget.action_plans.rules.versions import RuleTables
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS, Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.decision_tables.contracts import ACTION_PLAN
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import alternate

_YEAR: Final = 2028
_FRAME: Final = PlanFrame(
    plan="FY2571-ACT/TH-55", unit="TH-55", level="province", first_year=_YEAR, last_year=_YEAR, fiscal_year=_YEAR
)


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Compile the tables again for each pass, which bypasses the cache. No database is used."""
    if run.store.name != "sqlite":
        return
    content = Content(_FRAME, _projects(run.full_or_quick(2_000, 20)))
    files = definitions.bundle(ACTION_PLAN)
    keys = definitions.TABLES[ACTION_PLAN]
    versions = [
        RuleTables(1, *(CompiledDecisionTable(key, files[f"{key}.dmn"]) for key in keys))
        for _ in range(run.full_or_quick(8, 2))
    ]
    passes = (partial(check_projects, tables, content) for tables in versions)
    times = alternate({"product": passes}, slice_size=1, warm_up=1, around={"product": run.profiled})
    yield run.row("eligibility", times["product"].median)


def _projects(count: int) -> Iterator[Item[Body]]:
    rng = random.Random(0)
    for number in range(count):
        facts = Facts(works=rng.choice(list(Works)), **{name: rng.randrange(6) == 0 for name in FLAGS})
        money = Money(year=_YEAR, satang=100_000_00 + number * 10_000_01)
        yield Item(uid=f"p{number}", body=Project(name=f"โครงการ {number}", request=Request(facts=facts)))
        yield Item(uid=f"a{number}", parent=f"p{number}", body=Activity(name="กิจกรรม", money=(money,)))

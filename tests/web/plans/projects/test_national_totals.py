"""The project search counts each request once, totals by funder and goal, and exports the same figures."""

import io
import runpy
from collections import Counter
from contextlib import closing
from pathlib import Path

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from lxml import html
from openpyxl import load_workbook

from saanphaen import migrations
from saanphaen.workflows.plans.access.visibility import NATION, Visibility
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Item, ObjectOrigin
from saanphaen.workflows.plans.content.objects.values import Alignment, Kind, Link, Money
from saanphaen.workflows.plans.content.projects.project_search import get_search_scope, money_by_unit
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.pages.page_text import texts_at
from tests.support.plans.submitted_content import submit_content
from tests.support.product import NESDC, Product

COPIED = "Counted in the cluster's plan"
OTHER_PLAN = "A province lists it as the cluster's money, or the reverse"
COMPETITION = "ด้านที่ 2 การสร้างความสามารถในการแข่งขัน"


def goals(*numbers):
    return tuple(Alignment(tree="strategy", node=f"ด้านที่ {number}") for number in numbers)


def project(name, *amounts, copies="", unit="TH-52", **fields):
    """Return a project with one activity. An amount is a year, baht and source. Copies are from an earlier cycle."""
    origin = ObjectOrigin(plan=f"FY2570/{unit}", edition=1, uid=f"{copies}1") if copies else None
    money = tuple(Money(year=year, satang=100 * baht, source=source) for year, baht, source in amounts)
    return (
        Item(uid=name, body=Project(name=name, **fields)),
        Item(uid=f"{name}1", parent=name, body=Activity(money=money), derived_from=origin),
    )


SERVES = (Link(kind=Kind.ISSUE, uid="issue"),)
PLANS = {
    "TH-52": [
        Item(uid="issue", body=Issue(name="ท่องเที่ยว", alignments=goals(2))),
        *project("fire", (2028, 8, "งบจังหวัด"), (2029, 1, ""), links=SERVES),  # The cluster has removed 2029.
        *project("route", (2028, 30, "งบกลุ่มจังหวัด")),
        *project("dam", (2028, 200, "กรมชลประทาน"), links=SERVES, alignments=goals(2, 5)),
        *project("hope", (2028, 50, "งบกลุ่มจังหวัด")),
        *project("=1+1", stated_total=400),
    ],
    "TH-51": [
        *project("fire", (2028, 998, "")),  # has the uids of Lampang's project
        *project("weir", (2028, 3, "งบกลุ่มจังหวัด"), (2028, 2, "งบจังหวัด")),
    ],
    "NU1": [
        *project("fires", (2028, 6, "งบจังหวัด"), copies="fire", alignments=goals(5)),
        *project("routes", (2028, 30, "อบจ."), copies="route"),  # The cluster has relabelled it.
        *project("weirs", (2028, 3, ""), copies="weir", unit="TH-51"),
        *project("fair", (2028, 7, "งบจังหวัด")),
    ],
}


@pytest.mark.both_databases
def test_each_request_counts_once_on_the_page_in_the_workbook_and_after_the_upgrade(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        cycle = product.open_cycle([*PLANS, "TH-55"])  # With two clusters, the board folds them.
        with product.engine.unit_of_work() as uow:
            for unit, items in PLANS.items():
                submit_content(uow, f"{cycle}/{unit}", items)
        nation = product.browser(product.holder(NESDC).actor.id)
        nation.post("/preferences/language", {"language": "en"})

        def totals(query="", by="funder"):
            return texts_at(nation.get(f"/projects?{query}"), f"//*[@data-by-{by}]//tbody/tr")

        def exported(query=""):
            book = load_workbook(io.BytesIO(nation.get(f"/projects?format=xlsx&{query}").data))
            return list(book.active.values)[1:]

        assert totals() == [
            *("Province 1,001", "Cluster 9", "Ministries 200", "Other funders 30", "Counted, each request once 1,240"),
            *(f"Left out: {COPIED} 41", f"Left out: {OTHER_PLAN} 57", "Listed in the plans 1,338"),
            "Without a year, and in no total 4",
        ]
        with product.engine.reading() as read:
            scope = get_search_scope(read.session, Visibility(NATION), NESDC, cycle=cycle)
            by_funder = sum(money_by_unit(read.session, scope.sources).values(), Counter())
        assert by_funder == {"province": 100_100, "cluster": 900, "ministry": 20_000, "other": 3_000}
        board = nation.get(f"/cycles/{cycle}?funder=ministry")
        assert texts_at(board, "//main//nav/a[@aria-current='true']") == ["Ministries 0.0"]
        (cluster_link,) = html.fromstring(board.text).xpath("//a[@id='cluster-NU1']/@href")
        assert texts_at(nation.get(cluster_link), "//main//nav/a[@aria-current='true']") == ["Ministries 0.0"]
        assert [line.rpartition(" ")[2] for line in totals(by="goal")] == ["1", "6", "200", "1,033"]
        assert totals("unit=TH-52&q=fire")[:3] == [
            "Province 1",
            "Counted, each request once 1",
            f"Left out: {COPIED} 8",
        ]
        rows = exported()
        assert [sum(row[column] or 0 for row in rows) for column in (-4, -3, -1)] == [1338, 1240, 4]
        assert ("=1+1", None) in [(row[4], row[6]) for row in rows]
        served = exported("goal=strategy:ด้านที่ 2")
        assert [(row[4], *row[6:10], *row[-4:-1]) for row in served] == [
            ("fire", 2571, "Province", "งบจังหวัด", "1. ท่องเที่ยว", 8, 0, COPIED),
            ("fire", 2572, "Province", None, "1. ท่องเที่ยว", 1, 1, None),
            ("dam", 2571, "Ministries", "กรมชลประทาน", "1. ท่องเที่ยว", 200, 200, None),
        ]
        assert [row[10].split("\n")[0] for row in served] == [COMPETITION] * 3
        assert (exported("goal=%22"), totals("goal=:&tree=x&format=pdf")) == ([], totals())

        migration = runpy.run_path(str(next(Path(migrations.__file__).parent.glob("versions/*_project_amounts.py"))))
        with (
            product.engine.unit_of_work() as uow,
            Operations.context(MigrationContext.configure(uow.session.connection())),
        ):
            migration["downgrade"]()
            migration["upgrade"]()
        assert exported() == rows

        with product.engine.unit_of_work() as uow:
            get_document(uow.session, f"{cycle}/NU1").submitted_at = None
        hidden = [(row[4], *row[-3:-1]) for row in exported("unit=TH-52") if row[6] == 2571]
        assert hidden == [("fire", 8, None), ("route", 0, OTHER_PLAN), ("dam", 200, None), ("hope", 0, OTHER_PLAN)]
        assert exported("unit=NU1") == []

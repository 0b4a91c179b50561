"""Plan findings: similar projects, answers to findings, links to higher-level plans, and content comparison."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.workflows.plans.content.checks.blocking_rules import filter_blocking
from saanphaen.workflows.plans.content.checks.findings import Gap, all_findings, list_open_findings
from saanphaen.workflows.plans.content.diff.comparison import changes_between
from saanphaen.workflows.plans.content.new_plan.copying import shift_years
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Answer, Likeness, Money, Place
from saanphaen.workflows.plans.editions.required_files import Demand, FileRequirement
from saanphaen.workflows.plans.references.importing import TreeRefused, read_nodes
from saanphaen.workflows.plans.references.trees import Trees
from tests.unit.plans.content.plans import FRAME, plan

WEIR = "ก่อสร้างฝายน้ำล้น"
SAID = {"by": "p", "on": dt.date(2026, 3, 11)}


def project(uid: str, name: str, area: str | None, *, year: int = 2028, north: str = "", **more) -> list[Item]:
    point = {"latitude": Decimal(north), "longitude": Decimal("99.5")} if north else {}
    body = Project(name=name, places=(Place(area=area, **point),), **more)
    return [
        Item(uid=uid, body=body),
        Item(uid=f"{uid}.", parent=uid, body=Activity(money=(Money(year=year, satang=1),))),
    ]


def pairs(*items: Item) -> list[str]:
    content = Content(FRAME, items)
    found = [one for one in list_open_findings(content) if one.other]
    for uid in {uid for one in found for uid in (one.uid, one.other)}:  # as a page of the list asks for them
        own = [one for one in found if uid in (one.uid, one.other)]
        assert [one for one in all_findings(content, Trees(), project_uids=[uid]) if one in own] == own
    return [f"{one.code}:{one.likely}" for one in found]


@pytest.mark.parametrize(
    ("other", "found"),
    [
        (project("b", f"โครงการ{WEIR} ม.1", "520601"), ["duplicate:same"]),
        (project("b", f"{WEIR} หมู่ที่ 1", "520601", year=2029), ["alike:series"]),
        (project("b", f"{WEIR} หมู่ที่ 2", "520601"), ["alike:series"]),
        (project("b", f"{WEIR} ระยะที่ 2 หมู่ที่ 1", "520601", year=2029), ["alike:series"]),
        (project("b", f"{WEIR} หมู่ที่ 1 (ระยะที่ ๑)", "520601"), ["duplicate:same"]),
        (project("b", f"{WEIR} หมู่ที่ 2 (ระยะที่ 1)", "520601"), ["alike:series"]),
        (project("b", f"{WEIR} บ้านทุ่งฮ้าง", "520601"), ["alike:series"]),
        (project("b", f"{WEIR} หมู่ที่ 1", "520602"), ["alike:neighbours"]),
        (project("b", f"{WEIR} หมู่ที่ 1", "520701", north="18.705"), ["alike:neighbours"]),
        (project("b", f"{WEIR} หมู่ที่ 1", "520701", north="18.9"), ["alike:series"]),
        (project("b", f"{WEIR} หมู่ที่ 2", "520701", north="18.9"), []),
        (project("b", "ขุดลอกลำห้วย หมู่ที่ 1", "520601"), []),
    ],
    ids=range(12),
)
def test_a_pair_has_its_likely_kind(other: list[Item], found: list[str]) -> None:
    assert pairs(*project("a", f"{WEIR} หมู่ที่ 1", "520601", north="18.7"), *other) == found


def test_what_a_pair_is_holds_in_either_order_and_the_same_stays_open() -> None:
    def answered(likeness: Likeness) -> list[Item]:
        return project("b", WEIR, "5206", answers=(Answer(code="duplicate", about="a", likeness=likeness, **SAID),))

    first, two = project("a", WEIR, "5206"), answered(Likeness.DIFFERENT)

    assert (pairs(*first, *two), pairs(*two, *first)) == ([], [])
    assert pairs(*first, *answered(Likeness.SAME)) == ["duplicate:same"]
    one, other = (project(f"p{number}", f"{WEIR} ระยะที่ {number}", "5206") for number in (1, 2))
    assert (pairs(*one, *first), pairs(*one, *other)) == (["duplicate:same"], ["alike:series"])


def test_a_finding_is_set_aside_only_while_it_stays_the_same_and_only_where_the_table_allows() -> None:
    def blocked(stated: int, demand: Demand) -> int:
        said = Answer(code="sum_mismatch", field="total", about="-50", reason="ปัดเศษ", **SAID)
        found = all_findings(plan(project={"stated_total": stated, "answers": (said,)}), Trees())
        return len(filter_blocking(found, dict.fromkeys(Gap, FileRequirement(demand))))

    assert [blocked(100_000_000, demand) for demand in Demand] == [1, 0, 0]
    assert [blocked(5, demand) for demand in Demand] == [1, 1, 0]


def test_changes_are_told_by_project_and_an_answer_is_none() -> None:
    said = (Answer(code="no_source", reason="ก", **SAID),)
    new = plan(*project("b", WEIR, None), without="chapter", issue={"answers": said}, activity={"money": ()})

    found = [(one.item.uid, one.act, one.satang) for one in changes_between(plan(), new)]

    assert found == [("project", "changed", -100_000_050), ("b", "added", 1), ("chapter", "removed", 0)]
    assert changes_between(plan(), plan(frame=replace(FRAME, fiscal_year=2029))) == []
    old = plan()
    later = replace(FRAME, first_year=FRAME.first_year + 5, last_year=FRAME.last_year + 5)
    carried = Content(later, [replace(one, body=shift_years(one.body, 5)) for one in old.items.values()])
    assert changes_between(old, carried) == [], "years that moved with the carry-over"


@pytest.mark.parametrize(
    ("file", "told"),
    [
        (b"\xff", "UTF-8"),
        (b"[]", "from 1 to"),
        (b"[1]", "objects at the top"),
        (b"[" * 5000, "Expected JSON"),
        (b'{"id": 1, "name": "a", "children": [{"id": 2}]}', "below '1'"),
        (b'{"id": 1, "name": "a", "children": [{"id": "1", "name": "b"}]}', "'1' appears twice"),
        (b'{"id": 1, "name": "a", "children": "b"}', "list of children"),
    ],
    ids=range(7),
)
def test_what_is_no_tree_is_refused_with_its_place(file: bytes, told: str) -> None:
    with pytest.raises(TreeRefused, match=told):
        read_nodes(file)

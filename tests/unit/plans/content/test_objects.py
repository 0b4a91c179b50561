"""Plan content objects: JSON round trips, validation and findings about missing data."""

from __future__ import annotations

import json
from dataclasses import replace
from decimal import Decimal

import pytest

from saanphaen.web.core.text.plan_content import GAPS, KINDS
from saanphaen.workflows.plans.content.checks.findings import Gap, list_open_findings
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.objects.codec import dumps, from_plain, to_plain, validated_body
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    AnnualBasis,
    Indicator,
    Project,
    ProjectSet,
    Section,
)
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import (
    Baseline,
    Block,
    Direction,
    Kind,
    Link,
    Money,
    Party,
    Place,
    Stage,
    Typed,
    YearValue,
)
from tests.unit.plans.content.plans import FRAME, WHOLE, plan


def test_every_kind_comes_back_from_its_json_and_has_words() -> None:
    bodies = [*(one.body for one in WHOLE), AnnualBasis(source_edition=1, envelope=0)]
    assert {one.kind for one in bodies} == set(Kind) == set(KINDS)
    assert set(GAPS) == set(Gap)
    assert [from_plain(type(one), json.loads(dumps(to_plain(one)))) for one in bodies] == bodies


def test_the_same_content_is_the_same_text() -> None:
    years = (YearValue(year=2029, actual=Decimal("-0.0")), YearValue(year=2028, target=Decimal("1.50E+3")))

    said = dumps(to_plain(validated_body(Indicator(name="ก\x00\ud800\r\nข", values=years))))

    assert said == '{"name":"ก\\nข","values":[{"target":"1500","year":2028},{"actual":"0","year":2029}]}'


@pytest.mark.parametrize(
    ("body", "field"),
    [
        (Activity(money=(Money(year=2571, satang=1),)), "money.0.year"),
        (Activity(money=(Money(year=2028, satang=-1),)), "money.0.satang"),
        (Activity(money=(Money(year=2028, satang=1.5),)), "money.0.satang"),
        (Activity(money=(Money(year=2028, satang=1, stage="wished"),)), "money.0.stage"),
        (Indicator(baseline=Baseline(value=Decimal("NaN"))), "baseline.value"),
        (Indicator(values=(YearValue(year=2028), YearValue(year=2028))), "values"),
        (Section(blocks=(Block(id="a"), Block(id="a"))), "blocks"),
        (Project(name=7), "name"),
        (Project(reason="ก" * 700_000), ""),
    ],
    ids=range(9),
)
def test_what_a_field_cannot_hold_is_refused_with_its_name(body, field: str) -> None:
    with pytest.raises(ContentRefused) as refused:
        validated_body(body)

    assert refused.value.facts["field"] == field


def test_sums_are_computed_by_stage_and_a_whole_plan_has_no_finding() -> None:
    assert (plan().money("set"), plan().money(stage=Stage.SPENT)) == ({2028: 100_000_050}, {2028: 7})
    assert list_open_findings(plan()) == []


@pytest.mark.parametrize(
    ("content", "found"),
    [
        (plan(need={"links": ()}), "need:need_without_issue issue:issue_without_need"),
        (
            plan(need={"links": ()}, issue={"links": (Link(kind=Kind.NEED, uid="need"),), "alignments": ()}),
            "issue:issue_not_aligned",
        ),
        (
            plan(without="project activity"),
            "guideline:guideline_without_project indicator:indicator_without_project set:set_without_project",
        ),
        (
            plan(without="guideline indicator"),
            "issue:issue_without_guideline issue:issue_without_indicator project:link_broken project:project_without_issue project:project_without_guideline project:project_without_indicator",
        ),
        (
            plan(
                indicator={
                    "baseline": None,
                    "source": "",
                    "values": (YearValue(year=2028, target=Decimal(0)), YearValue(year=2031, target=Decimal(1))),
                }
            ),
            "indicator:year_outside indicator:no_baseline indicator:no_source indicator:no_target",
        ),
        (
            plan(without="activity", project={"places": (), "parties": ()}),
            "project:project_without_activity project:no_office project:no_place project:no_money",
        ),
        (
            plan(
                activity={"money": (Money(year=2030, satang=5),)},
                project={"stated_total": 9, "first_year": 2029, "last_year": 2028},
            ),
            "project:period_reversed project:sum_mismatch project:year_outside activity:small_amount",
        ),
        (
            plan(project={"places": (Place(area="5206", latitude=Decimal("99.5"), longitude=Decimal("18.7")),)}),
            "project:point_swapped",
        ),
        (
            plan(
                activity={
                    "name": " ",
                    "parties": (Party(name="ใคร"),),
                    "places": (Place(text="ที่ใด"),),
                    "typed": (Typed(field="total", text="?"),),
                }
            ),
            "activity:no_name activity:unreadable activity:unmatched activity:unmatched",
        ),
        (plan(indicator={"direction": Direction.UP}), ""),
        (plan(indicator={"direction": Direction.DOWN}), "indicator:target_goes_back indicator:target_surpassed"),
        (plan(frame=replace(FRAME, unit="NU1", level="cluster")), "project:one_province"),
        (plan(frame=replace(FRAME, unit="NU1", level="cluster"), activity={"places": (Place(area="TH-50"),)}), ""),
        (
            plan(Item(uid="data", body=Indicator(name="ประชากร")), Item(uid="empty", body=ProjectSet(name="ว่าง"))),
            "empty:set_without_project",
        ),
        (
            plan(chapter={"blocks": ()}, project={"reason": " ", "outcome": ""}),
            "chapter:empty_chapter project:brief_incomplete",
        ),
        (
            plan(indicator={"baseline": None, "typed": (Typed(field="baseline_year", text="2568"),)}),
            "indicator:no_baseline",
        ),
        (plan(without="target programme"), "issue:plan_without_target"),
        (plan(without="need issue guideline indicator set project activity"), "target:plan_without_issue"),
        (
            plan(without="need target programme issue guideline indicator", project={"links": ()}),
            "project:plan_only_projects project:project_without_guideline project:project_without_indicator",
        ),
    ],
    ids=range(19),
)
def test_a_finding_names_the_missing_link_in_both_directions(content, found: str) -> None:
    assert [f"{one.uid}:{one.code}" for one in list_open_findings(content)] == found.split()


def test_a_sum_names_its_difference_and_a_double_its_other() -> None:
    first = plan().items["project"]
    again = replace(first, uid="again", body=replace(first.body, name="โครงการปลูกข้าวอินทรีย์"))

    found = {one.code: one for one in list_open_findings(plan(again, project={"stated_total": 100_000_000}))}

    assert (found[Gap.SUM_MISMATCH].difference, found[Gap.DUPLICATE].other) == (-50, "project")

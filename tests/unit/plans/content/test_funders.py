"""An amount's funding source says who pays."""

from dataclasses import replace

import orjson
import pytest

from saanphaen.workflows.budget.action_plans.proposals.copy_projects import _build_proposal, list_candidate_projects
from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.annual.requests import requested_amount
from saanphaen.workflows.plans.content.objects.funder_proposals import (
    needs_answer,
    proposed_funder,
    with_chosen_funders,
    with_funders,
)
from saanphaen.workflows.plans.content.objects.funders import paid_by, totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items, read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item, ObjectOrigin, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.projects.budget_totals import money_by_source


def plan(level, amounts, origin=None, total=None):
    frame = PlanFrame(plan="FY/X", unit="X", level=level, first_year=2028, last_year=2032, fiscal_year=2028)
    money = tuple(Money(year=2028, satang=satang, source=source) for source, satang in amounts.items())
    return Content(
        frame,
        [
            Item(uid="road", body=Project(name="ถนน"), derived_from=origin),
            Item(uid="work", parent="road", body=Activity(name="งาน", money=money), derived_from=origin),
            Item(uid="weir", body=Project(name="ฝาย", stated_total=total)),
        ],
    )


@pytest.mark.parametrize(
    ("source", "in_province", "in_cluster"),
    [
        ("", "province", "cluster"),
        ("งบพัฒนาจังหวัด", "province", "province"),
        ("งบกลุ่ม จังหวัด", "cluster", "cluster"),
        ("จังหวัด/กลุ่มจังหวัด", "province", "cluster"),
        ("องค์การบริหารส่วนจังหวัด", "other", "other"),
        ("งบ Function", "ministry", "ministry"),
        ("ขอประสาน สำนักงานเกษตรจังหวัด", "ministry", "ministry"),
    ],
)
def test_a_source_names_its_funder(source, in_province, in_cluster):
    assert (funder_of(source, "province"), funder_of(source, "cluster")) == (in_province, in_cluster)


@pytest.mark.parametrize(
    ("source", "proposed"),
    [
        *((source, "no question") for source in ("", " - ", "งบ จังหวัด", "งบประมาณของจังหวัดน่าน ปี 2571")),
        *((source, None) for source in ("งบจังหวัดแพร่", "JICA", "สำนักงานจังหวัด", "จังหวัด/กลุ่มจังหวัด")),
        ("งบกลุ่มจังหวัด", "cluster"),
        ("งบกระทรวงคมนาคม (สำนักงานขนส่งจังหวัด)", "ministry"),
        ("งบปกติของสำนักงานเกษตรจังหวัด", "ministry"),
        ("สำนักนายกรัฐมนตรี", "ministry"),
        ("เทศบาลเมืองน่าน จังหวัดน่าน", "other"),
        ("การไฟฟ้าส่วนภูมิภาค", "other"),
    ],
)
def test_only_a_blank_source_or_the_plain_own_budget_needs_no_answer(source, proposed):
    nan = replace(plan("province", {}).frame, unit="TH-55")
    assert (proposed_funder(source, "province") if needs_answer(source, nan) else "no question") == proposed


def test_a_cluster_is_asked_about_a_provinces_budget_unless_it_has_copied_the_amount():
    frame = replace(plan("cluster", {}).frame, unit="NU1")
    assert [needs_answer(source, frame) for source in ("งบกลุ่มจังหวัดภาคเหนือตอนบน 1", "งบจังหวัด")] == [False, True]
    assert not needs_answer("งบจังหวัดลำปาง", frame, is_copied=True)


@pytest.mark.parametrize(("level", "unit"), [("province", "TH-55"), ("cluster", "NU1")])
def test_another_provinces_budget_needs_an_answer_in_a_copy_too(level, unit):
    assert needs_answer("งบจังหวัดแพร่", replace(plan(level, {}).frame, unit=unit), is_copied=True)


def test_a_retyped_source_loses_its_funder_and_a_total_without_years_gets_one():
    frame = plan("province", {}).frame
    earlier = Activity(money=(Money(year=2028, satang=9, source="สสส.", funder=Funder.OTHER),))
    retyped = Activity(money=(replace(earlier.money[0], source="งบจังหวัด"),))
    assert with_funders(frame, Item(uid="a", body=retyped), earlier, {}.get).money[0].funder is None
    total = Item(uid="p", body=Project(stated_total=9).with_typed_text("source", "JICA"))
    assert with_funders(frame, total, None, {}.get).funder is Funder.OTHER
    assert with_funders(frame, total, None, {"JICA": Funder.PROVINCE}.get).funder is None


@pytest.mark.parametrize(("source", "funder"), [("งบจังหวัด", None), ("JICA", Funder.OTHER)])
def test_an_amount_that_gets_its_neighbours_source_gets_its_funder(source, funder):
    first = Money(year=2028, satang=9, source="สสส.", funder=Funder.MINISTRY)
    second = Money(year=2028, satang=1, source=source, funder=funder)
    retyped = Item(uid="a", body=Activity(money=(replace(first, source=source), second)))
    saved = with_funders(plan("province", {}).frame, retyped, Activity(money=(first, second)), {}.get)
    assert [amount.funder for amount in saved.money] == [funder, funder]


def test_a_clusters_answer_about_a_provinces_budget_leaves_its_copies_alone():
    cluster = plan("cluster", {"งบจังหวัด": 400}, ObjectOrigin(plan="FY/TH-54", edition=1, uid="road"))
    copied = cluster.items["work"]
    assert with_chosen_funders(cluster.frame, copied, {"งบจังหวัด": Funder.PROVINCE}.get) == copied.body


def test_totals_are_split_by_funder_and_a_total_without_years_stands_apart():
    totals = totals_by_funder(plan("province", {"กรมทางหลวง": 200, "งบกลุ่มจังหวัด": 40, "": 20}, total=7))
    assert list(totals.by_funder.items()) == [("province", 20), ("cluster", 40), ("ministry", 200)]
    assert (totals.total, totals.without_year) == (260, 7)


def test_a_stored_funder_overrides_the_text_and_alone_needs_schema_3():
    frame = plan("province", {}).frame
    for funder, schema, totals in ((None, 1, {"province": 9}), (Funder.OTHER, 3, {"province": 0, "other": 9})):
        work = Activity(money=(Money(year=2028, satang=9, source="สสส.", funder=funder),))
        file = file_of_items(frame, [Item(uid="road", body=Project()), Item(uid="work", parent="road", body=work)])
        content = read_file(file)
        assert (orjson.loads(file)["schema"], totals_by_funder(content).by_funder) == (schema, totals)
    assert paid_by(content.subtree("road"), Funder.CLUSTER) == content.subtree("road")


def test_marking_leaves_the_money_of_third_parties_alone():
    content = plan("province", {"อบจ.": 5, "": 20})
    marked = Content(content.frame, paid_by(content.subtree("road"), Funder.CLUSTER))
    assert totals_by_funder(marked).by_funder == {"province": 0, "cluster": 20, "other": 5}


def test_a_stored_copy_that_names_the_province_reaches_the_clusters_action_plan_with_its_amount():
    origin = ObjectOrigin(plan="FY/TH-54", edition=1, uid="road")
    cluster = plan("cluster", {"งบจังหวัด": 400, "กรมทางหลวง": 50}, origin)
    action_plan = Content(cluster.frame, ())
    candidate = list_candidate_projects(cluster, action_plan)[0]
    picked = Content(cluster.frame, _build_proposal(candidate, action_plan, None))
    assert (candidate.satang, requested_amount(picked, picked.items["road"])) == (400, 400)
    assert money_by_source(cluster) == [("งบกลุ่มจังหวัด", 400), ("กรมทางหลวง", 50)]
    assert totals_by_funder(plan("cluster", {"งบจังหวัด": 400})).by_funder == {"cluster": 0, "province": 400}

"""An action plan is prepared while its development plan is still being drafted and negotiated."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.checks.funding_findings import funding_findings
from saanphaen.workflows.plans.content.linking.planned_projects import match_proposals
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Party, Place
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.simulation.replay.fy2570 import NESDC
from tests.support.budget.action_plans import add_project
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.offers import CLUSTER, FIRE, LAMPANG, ROAD, PlanDrafters
from tests.support.plans.proposals import propose_for_office
from tests.support.product import Product

OFFICE = "TH-52-AGRI"
CONFLICTS = "//*[@data-funding-conflict]"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        product.open_cycle(["NU1", "TH-51", "TH-52"])
        yield product


@pytest.fixture
def lampang(product):
    return PlanDrafters(product, LAMPANG, "province_strategy")


@pytest.fixture
def annual(product):
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        key = open_action_plans(uow, 2571, units_for_cycle(uow.session, ["TH-52"], uow.now), envelopes={}) + "/TH-52"
        document_id = get_document(uow.session, key).id
    drafters = PlanDrafters(product, key, "province_strategy")
    drafters.url = f"/action-plans/{document_id}"
    return drafters


def task_url(plan, element):
    (task,) = plan.product.engine.tasks(business_key=plan.key, element_id=element)
    return f"/tasks/{task.id}"


def test_an_office_gets_only_its_own_projects_from_the_draft(product, lampang, annual):
    actor = product.holder(f"agency@{OFFICE}").actor
    with product.engine.unit_of_work(actor) as uow:
        (offer,) = propose_for_office(uow, LAMPANG, OFFICE, [FIRE], 562_700)
    lampang.answer(offer, "taken")
    (fire,) = lampang.content().every(Project)
    lampang.ask_for(fire.uid, 500_000)
    road = lampang.write(ROAD, "5208", 777_000)
    with product.engine.unit_of_work(lampang.actor) as uow, edit_working_copy(uow, LAMPANG) as copy:
        copy.add(Item(uid="issue", body=Issue(name="ป่าไม้")))
        copy.add(Item(uid="guideline", parent="issue", body=Guideline(name="ป้องกันไฟ")))
        links = (Link(kind=Kind.GUIDELINE, uid="guideline"),)
        for uid in (fire.uid, road):
            copy.change(uid, replace(copy.find(uid).body, links=links, parties=(Party(name="เกษตร", unit=OFFICE),)))
    product.act(annual.key, "call", {"asks_agencies": True})
    agency = product.browser(actor.id)
    picker = f"{annual.url}/pick"

    assert fetch_texts(annual.browser, picker, "//@data-candidate") == [fire.uid, road]
    assert fetch_texts(agency, picker, "//@data-candidate") == [fire.uid]
    assert [agency.post(picker, {"uid": uid}).status_code for uid in (road, fire.uid)] == [404, 303]
    agency.post(f"/plans/{annual.key}/projects", {"name": ROAD})
    picked, typed = annual.content().every(Project)
    assert [link.typed for link in picked.body.links] == ["ป้องกันไฟ", "ป่าไม้"]
    assert (annual.content().money(), typed.body.places) == ({2028: 500_000_00}, ())

    lampang.ask_for(fire.uid, 450_000)
    for page in ("proposals", f"proposals/{fire.uid}"):
        (warning,) = fetch_texts(agency, f"{annual.url}/{page}", CONFLICTS)
        assert "450,000" in warning


@pytest.mark.both_databases
def test_the_planner_and_the_signer_see_requests_that_conflict_with_other_plans(product, lampang, annual, monkeypatch):
    fire = lampang.write(FIRE, "5208", 40_000_000)
    lampang.write(ROAD, "5208", 500_000)
    cluster = PlanDrafters(product, CLUSTER, "cluster_office")
    for uid in (fire, lampang.write("โครงการตลาดกลาง", "5201", 900_000)):
        cluster.answer(lampang.offer(uid), "taken")
    product.act(annual.key, "call", {"asks_agencies": False})
    with product.engine.unit_of_work(annual.actor) as uow:
        add_project(uow, annual.key, FIRE, 40_000_000_00)
        add_project(uow, annual.key, ROAD, 562_700_00)

    assert fetch_texts(annual.browser, task_url(annual, "rank"), f"{CONFLICTS}//a") == [FIRE, ROAD]
    assert len(fetch_texts(annual.browser, f"{annual.url}/ranking", CONFLICTS)) == 2
    product.act(annual.key, "rank", {})
    monkeypatch.setattr(
        "saanphaen.web.budget.action_plans.ranking.task_page.added_steps", lambda _: {"committee_resolution"}
    )
    assert fetch_texts(annual.browser, task_url(annual, "committee_resolution"), f"{CONFLICTS}//a") == [FIRE, ROAD]
    meeting = {"meeting_no": "3/2569", "meeting_date": product.day(0), "comment": "ตามที่เสนอ"}
    product.act(annual.key, "committee_resolution", meeting, "approve")
    assert len(fetch_texts(annual.browser, f"{annual.url}/ranking/sealed", CONFLICTS)) == 2
    governor = product.holder("governor@TH-52").actor
    browser = product.browser(governor.id, governor.capacity)
    signature = task_url(annual, "sign_submission")
    assert fetch_texts(browser, signature, "//main//a[contains(@href, '/offers/')]") == [FIRE]
    assert "สูงกว่าวงเงิน" in browser.get(signature).text

    content = annual.content()
    with product.engine.unit_of_work(lampang.actor) as uow:
        with edit_working_copy(uow, LAMPANG) as copy:
            copy.remove(fire)
        assert [finding.code for finding in funding_findings(uow.session, content)] == ["in_cluster_plan", "above_plan"]


def test_a_typed_name_brings_the_planned_amount_once(product, lampang, annual):
    lampang.write(FIRE, "5208", 500_000)
    with product.engine.unit_of_work(annual.actor) as uow:
        first, second = (commands.add(uow, annual.key, Project(name=FIRE)).item.body for _twice in range(2))
    assert (first.request.from_plan, second.request, annual.content().money()) == (True, None, {2028: 500_000_00})


@pytest.mark.parametrize(("area", "match"), [("520801", "5208"), ("5203", None), (None, None)])
def test_projects_of_one_name_are_matched_by_area(area, match):
    frame = PlanFrame(plan="", unit="TH-52", level="province", first_year=2028, last_year=2032, fiscal_year=2028)
    proposal, *planned = (
        Item(uid=str(code), body=Project(name=ROAD, places=(Place(area=code),))) for code in (area, "5201", "5208")
    )
    assert match_proposals(Content(frame, [proposal]), Content(frame, planned)).get(proposal.uid) == match

"""Proposals go back and forth: returns, withdrawals, changed answers, and the tasks that follow from them."""

from __future__ import annotations

from contextlib import closing

import pytest
from sqlalchemy import update

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.checks.funding_findings import requested_by_partner
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.offers.record import open_disagreements
from saanphaen.workflows.plans.content.offers.sending import propose_to_province, withdraw
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from tests.support.core.task_forms import date_fields
from tests.support.pages.crawl import Visitor, traced_statements
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.offers import CLUSTER, FIRE, LAMPANG, ROAD, PlanDrafters
from tests.support.plans.proposals import propose_for_office
from tests.support.plans.submitted_content import submit_content
from tests.support.product import Product
from tests.support.speedups.sampling import rounds

AGENCY, LOCAL = "agency@TH-52-AGRI", "local_government@TH-52-PAO"
PROPOSALS = f"/plans/{LAMPANG}/proposals"
PROVINCE = ["province_strategy"]


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        product.open_cycle(["NU1", "TH-51", "TH-52"])
        yield product


@pytest.fixture
def cluster(product):
    return PlanDrafters(product, CLUSTER, "cluster_office")


@pytest.fixture
def lampang(product):
    return PlanDrafters(product, LAMPANG, "province_strategy")


def tasks(product):
    return product.engine.tasks(process_id="proposal-follow-up")


def roles_with_tasks(product):
    return sorted(task.candidate_groups[0].partition("@")[0] for task in tasks(product))


def disagreements(side):
    with side.product.engine.reading() as read:
        return [found.kind for found in open_disagreements(read.session, get_document(read.session, side.key))]


def remove(side, uid):
    revision = side.content().items[uid].revision
    with side.product.engine.unit_of_work(side.actor) as uow:
        commands.remove(uow, side.key, uid, revision=revision, with_parts=True)


def propose(product, position, names, baht=1_000):
    with product.engine.unit_of_work(product.holder(position).actor) as uow:
        return propose_for_office(uow, LAMPANG, position.partition("@")[2], names, baht)


@pytest.mark.both_databases
def test_a_return_and_each_disagreement_give_tasks_that_end_with_their_cause(product, cluster, lampang):
    uid = lampang.write(FIRE, "5208", 65)
    first = lampang.offer(uid)
    assert cluster.answer(first, "returned")[0] == 422
    returned = {"outcome": "returned", "reason": "ลดวงเงิน", **date_fields("due", product.day(7), prefix="")}
    assert cluster.send(f"{cluster.offers}/{first}", returned)[0] == 303
    (task,) = tasks(product)
    assert "ลดวงเงิน" in lampang.browser.get(f"/tasks/{task.id}").text
    lampang.ask_for(uid, 30)
    second = lampang.offer(uid, note="")
    assert tasks(product) == []

    cluster.answer(second, "taken")
    assert (disagreements(lampang), roles_with_tasks(product)) == (["funded_twice"], PROVINCE)
    assert lampang.reads("//@data-mark") == ["cluster"]
    marking = f"{lampang.offers}/{second}/funder?funder=cluster"
    assert [tone(lampang.browser, lampang.browser.post(marking)) for _click in range(2)] == DONE_THEN_NOT
    assert (tasks(product), lampang.reads("//@data-mark | //@data-changed")) == ([], [])
    assert lampang.send(f"{lampang.offers}/{second}/funder?funder=province", {})[0] == 409

    lampang.ask_for(uid, 40, source="งบกลุ่มจังหวัด")
    assert (disagreements(cluster), roles_with_tasks(product)) == (["funded_by_nobody"], PROVINCE)
    third = lampang.offer(uid)
    assert (tasks(product), cluster.reads("//@data-group")) == ([], ["waiting"])
    cluster.answer(third, "taken")
    assert (tasks(product), cluster.content().money()) == ([], {2028: 4_000})

    assert lampang.withdraw(third, "ส่งผิด")[0] == 303
    assert (tasks(product), cluster.reads("//@data-group | //@data-position")) == ([], ["waiting", "withdrawn"])
    assert "ส่งผิด" in cluster.told()
    controls = "//@data-ticks | //@data-tick-all | //*[@data-decline]/@href"
    assert cluster.reads(controls) == [f"{cluster.offers}/{third}#answer"]
    assert [cluster.answer(third, outcome)[0] for outcome in ("taken", "declined")] == [409, 303]
    assert (disagreements(lampang), cluster.content().money()) == (["funded_by_nobody"], {})
    assert cluster.reads(controls) == []
    assert lampang.send(f"{lampang.offers}/{third}/funder?funder=province", {})[0] == 303
    assert (tasks(product), lampang.reads("//@data-funding")) == ([], ["sender"])


def test_accepting_again_keeps_a_cut_unless_the_cluster_gives_it_up(product, cluster, lampang):
    uid = lampang.write(FIRE, "5208", 8, "งบกลุ่มจังหวัด")
    cluster.answer(lampang.offer(uid), "taken")
    cluster.ask_for(cluster.content().every(Project)[0].uid, 6)
    assert disagreements(lampang) == ["funded_by_nobody"]

    again = lampang.offer(uid)
    assert (disagreements(lampang), cluster.answer(again, "declined")[0]) == ([], 303)
    assert (disagreements(lampang), cluster.content().money()) == (["funded_by_nobody"], {2028: 600})
    cluster.answer(lampang.offer(uid), "taken")
    assert (disagreements(lampang), cluster.content().money()) == (["funded_by_nobody"], {2028: 600})
    again = lampang.offer(uid)
    (checkbox,) = cluster.reads("//*[@data-cut]//@name", again)
    cluster.answer(again, "taken", **{checkbox: "1"})
    assert (tasks(product), cluster.content().money()) == ([], {2028: 800})


def test_after_the_provinces_signature_the_cluster_gets_the_task(product, cluster, lampang):
    offer = lampang.offer(lampang.write(FIRE, "5208", 8))
    cluster.answer(offer, "taken")
    with product.engine.unit_of_work() as uow:
        submit_content(uow, LAMPANG, lampang.content().items.values())
        get_document(uow.session, LAMPANG).state = "submitted"

    assert lampang.send(f"{lampang.offers}/{offer}/funder?funder=cluster", {})[0] == 303
    assert (disagreements(lampang), roles_with_tasks(product)) == (["funded_twice"], ["cluster_office"])
    assert lampang.reads("//@data-needed-step", offer) == ["return"]
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Document).filter_by(plan_key=LAMPANG).values(state="announced"))
    product.engine.run_due()
    assert lampang.reads("//@data-needed-step | //@data-mark", offer) == ["revision"]
    (button,) = cluster.reads("//form[.//@data-mark]/@action", offer)
    assert cluster.send(button, {})[0] == 303
    assert (tasks(product), disagreements(lampang), cluster.content().money()) == ([], [], {})


def test_the_action_plan_that_must_not_request_a_shared_project_is_warned(product, cluster, lampang):
    def warned():
        with product.engine.reading() as read:
            found = (requested_by_partner(read.session, side.content().frame) for side in (lampang, cluster))
            return [dict(requests.values()) for requests in found]

    fire = lampang.offer(lampang.write(FIRE, "5208", 8))
    road = lampang.offer(lampang.write(ROAD, "5208", 60, "กรมทางหลวง"))
    for offer in (fire, road):
        cluster.answer(offer, "taken")
    assert warned() == [{FIRE: ("province",), ROAD: ("province", "ministry")}, {}]

    lampang.withdraw(fire, "ทำเอง")
    assert warned() == [{ROAD: ("province", "ministry")}, {FIRE: ("cluster",)}]


def test_an_explanation_holds_for_one_side_until_the_facts_change(product, cluster, lampang):
    offer = lampang.offer(lampang.write(FIRE, "5208", 65))
    cluster.answer(offer, "taken")
    url = f"{lampang.offers}/{offer}/explain"
    governor = product.holder("governor@TH-52").actor
    assert product.browser(governor.id, governor.capacity).post(url, {"explanation": "ก"}).status_code == 403
    assert lampang.browser.post(url, {"explanation": "ก", "basis": "older"}).status_code == 409
    assert lampang.browser.post(url, {"explanation": "คนละพื้นที่"}).status_code == 303
    assert (tasks(product), disagreements(lampang), disagreements(cluster)) == ([], [], ["funded_twice"])
    assert cluster.browser.post(f"{cluster.offers}/{offer}/explain", {"explanation": "คนละพื้นที่"}).status_code == 303
    assert disagreements(cluster) == []

    cluster.answer(offer, "declined")
    cluster.answer(offer, "taken")
    with product.engine.unit_of_work() as uow:
        uow.instances.cancel(tasks(product)[0].instance_id, reason="ยกเลิก")
    product.engine.run_due()
    assert roles_with_tasks(product) == PROVINCE

    cluster.ask_for(cluster.content().every(Project)[0].uid, 40)
    assert cluster.answer(offer, "declined")[0] == 422, "an edited copy is not removed"
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Document).filter_by(plan_key=CLUSTER).values(state="rejected"))
    product.engine.run_due()
    assert tasks(product) == []


def test_a_province_answers_offices_together_and_each_sees_only_its_own(product, cluster, lampang):
    fire, road = propose(product, AGENCY, [FIRE, ROAD])
    (market,) = propose(product, LOCAL, ["โครงการตลาด"])
    agency = product.browser(product.holder(AGENCY).actor.id)
    assert fetch_texts(agency, PROPOSALS, "//@data-proposal") == [str(fire), str(road)]
    assert PROPOSALS in fetch_texts(agency, "/tasks", "//*[@data-own-projects]/a/@href")
    assert agency.get(f"{lampang.offers}/{market}").status_code == 404

    answer = {"outcome": "taken", "reason": "สอดคล้องกับแผน"}
    assert lampang.send(PROPOSALS, answer)[0] == 422
    assert lampang.send(PROPOSALS, answer | {"uid": [f"{fire}:0", f"{road}:9"]})[0] == 409
    assert lampang.content().money() == {}
    assert lampang.send(PROPOSALS, answer | {"uid": [f"{fire}:0", f"{road}:0"]})[0] == 303
    assert (lampang.content().money(), tasks(product)) == ({2028: 200_000}, [])
    assert "จังหวัดรับ" in agency.get("/notifications").text

    lampang.answer(market, "referred", funder="สำนักงานพาณิชย์จังหวัด")
    funding = [lampang.reads("//@data-funding", proposal) for proposal in (fire, road, market)]
    assert funding == [["receiver"], ["receiver"], ["third_party"]]
    lampang.answer(market, "referred", to_cluster="1")
    assert cluster.reads("//@data-position") == ["proposed"]
    lampang.answer(market, "declined")
    assert (cluster.reads("//@data-position"), lampang.content().money()) == (["withdrawn"], {2028: 200_000})

    (url,) = fetch_texts(agency, f"{lampang.offers}/{fire}", "//a/@href[contains(., 'cluster_offer')]")
    assert lampang.browser.post(url, {"reason": "ถอนแทน"}).status_code == 403
    assert agency.post(url.removesuffix(str(fire)) + str(market), {"reason": "ถอนแทน"}).status_code == 404
    assert agency.post(url, {"reason": "ได้งบกรมแล้ว"}).status_code == 303
    assert fetch_texts(lampang.browser, PROPOSALS, "//*[@data-group='waiting']//@data-proposal") == [str(fire)]
    assert fetch_texts(lampang.browser, PROPOSALS, "//@data-tick-all") == []
    assert len(fetch_texts(lampang.browser, PROPOSALS, "//*[@data-ticks]//input[@name='uid']")) == 2


def test_declining_keeps_an_accepted_version_and_is_final_for_an_office(product, lampang):
    (first,) = propose(product, AGENCY, [FIRE], baht=768)
    lampang.answer(first, "taken")
    (revision,) = propose(product, AGENCY, [FIRE], baht=7_680)

    assert lampang.answer(revision, "declined")[0] == 303
    assert (lampang.content().money(), tasks(product)) == ({2028: 76_800}, [])
    (row,) = fetch_texts(lampang.browser, PROPOSALS, "//tr[@data-proposal]")
    assert ("ไม่รับฉบับแก้ไข" in row, "รับไว้ 768" in row) == (True, True)
    assert "ฉบับที่รับไว้เดิมยังอยู่" in product.browser(product.holder(AGENCY).actor.id).get("/notifications").text

    lampang.answer(revision, "taken")
    assert lampang.answer(revision, "declined")[0] == 303
    assert (lampang.content().money(), disagreements(lampang), tasks(product)) == ({}, [], [])


def test_a_referred_total_counts_once_and_follows_the_answer_and_the_withdrawal(product, cluster, lampang):
    agency = product.holder(AGENCY).actor
    source = Content(lampang.content().frame, [Item(uid="road", body=Project(name=ROAD, stated_total=500))])
    with product.engine.unit_of_work(agency) as uow:
        offer = propose_to_province(uow, LAMPANG, source, {"TH-52-AGRI": ["road"]})[0].id
    lampang.answer(offer, "referred", to_cluster="1")
    (linked,) = cluster.reads("//@data-proposal")
    cluster.answer(linked, "taken")
    assert (lampang.reads("//@data-linked", offer), tasks(product)) == (["taken"], [])
    cluster.answer(linked, "declined")
    assert lampang.reads("//@data-funding", offer) == ["nobody"]
    with product.engine.unit_of_work(agency) as uow:
        withdraw(uow, LAMPANG, offer, "ได้งบกรมแล้ว")
    assert disagreements(lampang) == ["funded_by_nobody"]
    lampang.answer(offer, "declined")
    assert (cluster.reads("//@data-position"), tasks(product)) == (["withdrawn"], [])


@pytest.mark.parametrize("outcome", ["taken", "merged"])
def test_an_offices_money_counts_once_on_its_way_to_the_cluster(product, cluster, lampang, outcome):
    joint = cluster.write(ROAD, "5208", 5)
    (proposal,) = propose(product, AGENCY, [FIRE])
    lampang.answer(proposal, "taken")
    uid = lampang.content().every(Project)[0].uid
    offer = lampang.offer(uid)
    cluster.answer(offer, outcome, into=joint)
    remove(lampang, uid)
    assert (lampang.reads("//@data-funding", proposal), tasks(product)) == (["cluster"], [])

    lampang.answer(proposal, "referred", to_cluster="1")
    assert cluster.reads("//@data-position") == ["revised"]
    assert cluster.answer(offer + 1, outcome, into=joint)[0] == 303
    assert (cluster.content().money(), tasks(product)) == ({2028: 100_500}, [])
    remove(lampang, uid)
    lampang.answer(proposal, "taken")
    assert "funded_twice" in disagreements(cluster)


def test_a_declined_referral_is_work_for_the_province_and_a_project_without_money_is_not(product, cluster, lampang):
    lampang.answer(propose(product, AGENCY, [ROAD], baht=0)[0], "taken")
    (proposal,) = propose(product, AGENCY, [FIRE])
    lampang.answer(proposal, "referred", to_cluster="1")
    assert tasks(product) == []
    cluster.answer(cluster.reads("//@data-proposal")[0], "declined", "ไม่ใช่งานร่วม")
    assert (disagreements(lampang), roles_with_tasks(product)) == (["funded_by_nobody"], ["province_strategy"])
    agency = product.browser(product.holder(AGENCY).actor.id)
    records = fetch_texts(agency, PROPOSALS, "//*[@data-proposal]//a[@id]/@href")
    assert [fetch_texts(agency, record, "//@data-funding") for record in records] == [["nobody"], ["nobody"]]
    page = f"{lampang.offers}/{proposal}"
    assert len(fetch_texts(agency, page, "//*[@data-act='relay']")) == 2
    assert fetch_texts(agency, page, "//@data-cluster-answer") == ["declined"]
    assert "ไม่ใช่งานร่วม" in fetch_texts(agency, page, "//*[@data-linked]")[0]
    (notifications,) = fetch_texts(agency, "/notifications", "//main")
    assert ("กลุ่มจังหวัดไม่รับ" in notifications, notifications.count("ไม่ใช่งานร่วม")) == (True, 1)

    host = lampang.write("โครงการรวม", "5208", 5)
    lampang.answer(proposal, "merged", into=host)
    assert tasks(product) == []
    lampang.offer(host)
    assert lampang.answer(proposal, "referred", to_cluster="1")[0] == 422


def test_a_declined_referral_is_funded_by_the_cluster_until_it_declines_too(product, cluster, lampang):
    (proposal,) = propose(product, AGENCY, [FIRE])
    lampang.answer(proposal, "referred", to_cluster="1")
    (linked,) = cluster.reads("//@data-proposal")
    cluster.answer(linked, "taken")
    with product.engine.unit_of_work(product.holder(AGENCY).actor) as uow:
        withdraw(uow, LAMPANG, proposal, "ได้งบกรมแล้ว")
    assert lampang.answer(proposal, "declined")[0] == 303
    assert lampang.reads("//@data-funding", proposal) == ["cluster"]
    cluster.answer(linked, "declined")
    assert (lampang.reads("//@data-funding", proposal), tasks(product)) == (["nobody"], [])


def test_a_declined_merge_is_funded_until_the_cluster_accepts_its_host_without_it(product, cluster, lampang):
    (proposal,) = propose(product, AGENCY, [FIRE])
    host = lampang.write(ROAD, "5208", 5)
    lampang.answer(proposal, "merged", into=host)
    cluster.answer(lampang.offer(host), "taken")

    assert lampang.answer(proposal, "declined")[0] == 303
    assert (lampang.reads("//@data-funding", proposal), cluster.content().money()) == (["cluster"], {2028: 100_500})
    revision = lampang.offer(host)
    assert lampang.reads("//@data-funding", proposal) == ["cluster"]
    cluster.answer(revision, "taken")
    assert (lampang.reads("//@data-funding", proposal), cluster.content().money()) == (["nobody"], {2028: 500})


def test_a_withdrawal_names_the_task_that_ends_and_the_one_that_opens(product, cluster, lampang):
    offer = lampang.offer(lampang.write(FIRE, "5208", 65, "งบกลุ่มจังหวัด"))
    returned = {
        "outcome": "returned",
        "reason": "ลดวงเงิน",
        **date_fields("due", product.day(7), prefix=""),
        "turn": "0",
    }
    assert cluster.send(f"{cluster.offers}/{offer}", returned)[0] == 303

    (changes,) = fetch_texts(lampang.browser, f"/withdraw/cluster_offer/{offer}", "//*[@data-consequences]")

    assert (changes.count("หาข้อยุติข้อเสนอโครงการ"), changes.count("แก้ไขข้อเสนอที่ส่งกลับ")) == (1, 1)


@pytest.mark.parametrize("database_url", ["sqlite"], indirect=True)  # Only SQLite's statements are traced.
def test_the_lists_run_at_most_40_statements(product, cluster, lampang):
    for position in (AGENCY, LOCAL):
        propose(product, position, [f"โครงการที่ {number}" for number in range(rounds(50, 500))])
    ticks = fetch_texts(lampang.browser, PROPOSALS, "//input[@name='uid']/@value")[:41]
    lampang.send(PROPOSALS, {"uid": ticks, "outcome": "referred", "to_cluster": "1", "reason": "ประโยชน์ร่วม"})
    assert len(cluster.reads("//@data-proposal")) == 41
    with traced_statements() as statements:
        for side, url in ((lampang, PROPOSALS), (lampang, lampang.offers), (cluster, cluster.offers)):
            assert 0 < Visitor(product.app, statements, side.actor.id).cost(url).statements <= 40, url


def test_a_carried_disagreement_follows_the_next_cycles_plan(product, cluster, lampang):
    def set_state(key, state):
        with product.engine.unit_of_work() as uow:
            uow.session.execute(update(Document).filter_by(plan_key=key).values(state=state))
        product.engine.run_due()

    lampang.write(ROAD, "5208", 5)
    uid = lampang.write(FIRE, "5208", 65)
    cluster.answer(lampang.offer(uid), "taken")
    items = lampang.content().items.values()
    set_state(LAMPANG, "announced")
    cycle = product.open_cycle(["TH-52"], fiscal_year=2572, first_year=2571)
    later = PlanDrafters(product, f"{cycle}/TH-52", "province_strategy")
    later.write("โครงการใหม่", "5208", 5)
    assert disagreements(later) == ["funded_twice"]
    with product.engine.unit_of_work() as uow, edit_working_copy(uow, later.key) as copy:
        for item in items:
            copy.add(item)
    assert disagreements(later) == ["funded_twice"]
    remove(later, uid)
    assert (disagreements(later), tasks(product)) == ([], [])
    set_state(later.key, "cancelled")
    assert roles_with_tasks(product) == PROVINCE

from collections import Counter
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.models import SealedAmount
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.projects.cell_edits import CellEdit, grid_cells, save_cells
from saanphaen.workflows.plans.content.projects.national_totals import omission_of_amount
from saanphaen.workflows.plans.content.projects.project_index import index_once
from saanphaen.workflows.plans.content.storage.sealing import store_sealed
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.offers import CLUSTER, FIRE, LAMPANG, ROAD, PlanDrafters
from tests.support.plans.submitted_content import submit_content
from tests.support.product import Product

FIGURES = "//*[@data-figure]"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        product.open_cycle(["NU1", "TH-52"])
        yield product


@pytest.fixture
def cluster(product):
    return PlanDrafters(product, CLUSTER, "cluster_office")


@pytest.fixture
def lampang(product):
    return PlanDrafters(product, LAMPANG, "province_strategy")


def press(side, offer, remedy):
    (action,) = side.reads(f"//form[.//@data-mark='{remedy}']/@action", offer)
    assert side.send(action, {})[0] == 303


def type_in_grid(side, uid, baht_by_year):
    content = side.content()
    cells = grid_cells(content, content.items[uid])
    edits = [
        CellEdit(uid, str(year), str(cells.get(str(year), 0) // 100 or ""), str(baht or ""))
        for year, baht in baht_by_year.items()
    ]
    with side.product.engine.unit_of_work(side.actor) as uow:
        assert not isinstance(save_cells(uow, side.key, edits), dict)


def requested(side):
    """Return the baht that a plan requests from its own budget, by year."""
    content = side.content()
    sums = Counter()
    for amounts in content.map_projects(funded_amounts).values():
        for amount in amounts:
            sums[amount.year] += amount.satang // 100 if amount.funder is Funder(content.frame.level) else 0
    return dict(+sums)


def national_total(cluster, province):
    """Return the baht that a national sum counts if both drafts are submitted."""
    with cluster.product.engine.unit_of_work() as uow:
        hashes = []
        for content in (cluster.content(), province.content()):
            file = file_of_items(content.frame, content.items.values())
            hashes.append(store_sealed(uow.session, file))
            index_once(uow.session, file)
        rows = select(SealedAmount.satang, omission_of_amount(hashes[:1])).where(SealedAmount.sha256.in_(hashes))
        return sum(satang for satang, omission in uow.session.execute(rows) if not omission) // 100


def task_holders(product):
    return [task.candidate_groups[0].partition("@")[2] for task in product.engine.tasks(element_id="settle_proposals")]


def accept(cluster, lampang):
    """Let the cluster accept 800 baht in two activities, and return the offer and the uids of both projects."""
    uid = lampang.write(FIRE, "5208", 500)
    with lampang.product.engine.unit_of_work(lampang.actor) as uow:
        commands.add(uow, LAMPANG, Activity(name="อบรม", money=(Money(year=2028, satang=30_000),)), parent=uid)
    offer = lampang.offer(uid)
    cluster.answer(offer, "taken")
    return offer, uid, cluster.content().every(Project)[0].uid


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("remedy", "of_cluster", "of_province"), [("rest", 600, {2028: 200}), ("adopt", 600, {}), ("match", 800, {})]
)
def test_both_sides_see_a_cut_and_each_button_settles_it(product, cluster, lampang, *, remedy, of_cluster, of_province):
    offer, _uid, copy = accept(cluster, lampang)
    press(lampang, offer, "cluster")
    cluster.ask_for(copy, 100, at=1)
    assert cluster.reads(FIGURES) == lampang.reads(FIGURES) == ["800", "600", "0"]
    assert "จาก 800 บาท เป็น 600 บาท" in lampang.told()
    assert task_holders(product) == ["TH-52"]

    press(cluster if remedy == "match" else lampang, offer, remedy)

    assert (requested(cluster), requested(lampang)) == ({2028: of_cluster}, of_province)
    assert (cluster.reads("//@data-group"), lampang.reads("//@data-group"), task_holders(product)) == (
        ["settled"],
        ["settled"],
        [],
    )
    assert national_total(cluster, lampang) == of_cluster + sum(of_province.values())


@pytest.mark.both_databases
def test_a_move_is_notified_and_counted_once_and_the_adopted_amount_is_the_agreed_one(cluster, lampang):
    offer, _uid, copy = accept(cluster, lampang)
    for activity in cluster.content().parts(copy, Activity):
        type_in_grid(cluster, activity.uid, {2028: 0, 2030: activity.body.money[0].satang // 100})
    assert "พ.ศ. 2571: 300 → 0 · พ.ศ. 2573: 500 → 800" in lampang.told()
    assert national_total(cluster, lampang) == 800
    assert lampang.reads("//*[@data-settled-year]") == ["พ.ศ. 2573: 800"]

    press(lampang, offer, "adopt")
    assert (lampang.content().money(), requested(lampang), national_total(cluster, lampang)) == (
        {2030: 80_000},
        {},
        800,
    )
    type_in_grid(cluster, copy, {2030: 400})
    assert cluster.reads(FIGURES) == lampang.reads(FIGURES) == ["800", "400", "0"]


@pytest.mark.both_databases
def test_a_province_that_only_lowers_its_own_request_by_the_clusters_is_settled(cluster, lampang):
    _offer, uid, copy = accept(cluster, lampang)
    type_in_grid(cluster, copy, {2028: 560})
    type_in_grid(lampang, uid, {2028: 240})
    assert (lampang.reads("//@data-group"), national_total(cluster, lampang)) == (["settled"], 800)


def test_a_merged_offer_keeps_its_share_through_a_cut_and_a_move_until_it_is_declined(product, cluster, lampang):
    host = cluster.write(ROAD, "5208", 200)
    offer = lampang.offer(lampang.write(FIRE, "5208", 800))
    cluster.answer(offer, "merged", into=host)
    press(lampang, offer, "cluster")
    type_in_grid(cluster, host, {2028: 500})
    assert lampang.reads(FIGURES) == ["800", "400", "0"]
    type_in_grid(cluster, host, {2028: 250, 2030: 250})
    assert lampang.reads("//*[@data-figure='cluster']") == ["200", "200"]

    cluster.answer(offer, "declined")
    assert (requested(cluster), len(cluster.content().every(Activity))) == ({2028: 50, 2030: 50}, 1)
    press(lampang, offer, "province")
    assert (requested(lampang), task_holders(product)) == ({2028: 800}, [])


def test_a_merge_without_budget_leaves_the_money_with_the_province(product, cluster, lampang):
    uid = lampang.write(FIRE, "5208", 800)
    offer = lampang.offer(uid)
    reply = {"outcome": "merged", "into": cluster.write(ROAD, "5208", 200), "reason": "รวมกัน"}
    assert cluster.send(f"{cluster.offers}/{offer}", reply)[0] == 303
    assert (lampang.reads("//@data-group | //@data-mark"), task_holders(product)) == (["settled"], [])
    assert lampang.send(f"{lampang.offers}/{offer}/funder?funder=cluster", {})[0] == 409

    lampang.ask_for(uid, 800, source="งบกลุ่มจังหวัด")
    assert lampang.reads("//@data-disagreement | //@data-mark") == ["funded_by_nobody", "province"]


def test_the_cluster_gets_the_task_to_take_out_a_withdrawn_project(product, cluster, lampang):
    offer, _uid, _copy = accept(cluster, lampang)
    lampang.withdraw(offer)
    assert task_holders(product) == ["NU1"]
    press(cluster, offer, "release")
    assert (cluster.content().every(Project), requested(lampang), task_holders(product)) == ([], {2028: 800}, [])


def test_an_explained_disagreement_is_not_settled(cluster, lampang):
    offer, _uid, _copy = accept(cluster, lampang)
    assert lampang.send(f"{lampang.offers}/{offer}/explain", {"explanation": "คนละพื้นที่"})[0] == 303
    assert lampang.reads("//@data-group") == ["explained"]


@pytest.mark.parametrize(("remover", "remedy", "baht"), [("province", "adopt", 600), ("cluster", "match", 800)])
def test_a_button_brings_back_a_project_that_its_side_has_removed(cluster, lampang, *, remover, remedy, baht):
    offer, uid, copy = accept(cluster, lampang)
    press(lampang, offer, "cluster")
    type_in_grid(cluster, copy, {2028: 600})
    side, removed = (lampang, uid) if remover == "province" else (cluster, copy)
    remove(side, removed)

    press(side, offer, remedy)

    assert (requested(cluster), lampang.content().money(), requested(lampang)) == ({2028: baht}, {2028: baht * 100}, {})
    assert cluster.reads("//@data-group") == ["settled"]


def remove(side, uid):
    revision = side.content().items[uid].revision
    with side.product.engine.unit_of_work(side.actor) as uow:
        commands.remove(uow, side.key, uid, revision=revision, with_parts=True)


def change_project(side, uid, **fields):
    project = side.content().items[uid]
    with side.product.engine.unit_of_work(side.actor) as uow:
        commands.change(uow, side.key, uid, replace(project.body, **fields), revision=project.revision)


@pytest.mark.parametrize(("cut", "gives_up", "baht"), [(0, False, 0), (0, True, 800), (600, True, 800)])
def test_accepting_a_revision_keeps_even_a_cut_to_zero(cluster, lampang, *, cut, gives_up, baht):
    uid = lampang.write(FIRE, "5208", 800)
    change_project(lampang, uid, stated_total=80_000)
    cluster.answer(lampang.offer(uid), "taken")
    copy = cluster.content().every(Project)[0].uid
    type_in_grid(cluster, copy, {2028: cut})
    change_project(lampang, uid, name=ROAD)
    revision = lampang.offer(uid)
    (checkbox,) = cluster.reads("//*[@data-cut]//@name", revision)

    assert cluster.answer(revision, "taken", **{checkbox: "1"} if gives_up else {})[0] == 303

    assert sum(requested(cluster).values()) == baht
    assert not cut or cluster.content().items[copy].body.stated_total == baht * 100


@pytest.mark.parametrize(("gives_up", "satang"), [(False, 60_000), (True, 80_000)])
def test_accepting_a_revision_keeps_the_cut_of_a_total_without_years(product, cluster, lampang, *, gives_up, satang):
    with product.engine.unit_of_work(lampang.actor) as uow:
        uid = commands.add(uow, LAMPANG, Project(name=FIRE, stated_total=80_000)).item.uid
    cluster.answer(lampang.offer(uid), "taken")
    copy = cluster.content().every(Project)[0].uid
    change_project(cluster, copy, stated_total=60_000)
    change_project(lampang, uid, name=ROAD)
    revision = lampang.offer(uid)
    (checkbox,) = cluster.reads("//*[@data-cut]//@name", revision)
    cluster.answer(revision, "taken", **{checkbox: "1"} if gives_up else {})
    assert cluster.content().items[copy].body.stated_total == satang


def test_the_cluster_gets_the_task_if_the_province_withdraws_and_drops_a_project(product, cluster, lampang):
    offer, uid, _copy = accept(cluster, lampang)
    lampang.withdraw(offer)
    remove(lampang, uid)
    assert (cluster.reads(FIGURES), task_holders(product)) == (["0", "800", "0"], ["NU1"])
    press(cluster, offer, "release")
    assert (requested(cluster), task_holders(product)) == ({}, [])


def test_marking_keeps_the_amount_of_a_revision_that_awaits_its_answer(product, cluster, lampang):
    _offer, uid, _copy = accept(cluster, lampang)
    type_in_grid(lampang, uid, {2028: 1_600})
    revision = lampang.offer(uid)
    press(lampang, revision, "cluster")
    assert (lampang.content().money(), task_holders(product)) == ({2028: 160_000}, [])
    cluster.answer(revision, "taken")
    assert (requested(cluster), lampang.reads("//@data-group")) == ({2028: 1_600}, ["settled"])


def test_a_move_back_to_the_offered_year_is_notified(cluster, lampang):
    offer = lampang.offer(lampang.write(FIRE, "5208", 800))
    cluster.answer(offer, "taken")
    copy = cluster.content().every(Project)[0].uid
    type_in_grid(cluster, copy, {2028: 0, 2030: 800})
    press(lampang, offer, "adopt")
    type_in_grid(cluster, copy, {2028: 800, 2030: 0})
    assert "พ.ศ. 2571: 0 → 800 · พ.ศ. 2573: 800 → 0" in lampang.told()


def test_a_submitted_province_gets_the_task_if_the_clusters_draft_is_cancelled(product, cluster, lampang):
    offer, _uid, _copy = accept(cluster, lampang)
    press(lampang, offer, "cluster")
    with product.engine.unit_of_work() as uow:
        submit_content(uow, LAMPANG, lampang.content().items.values())
        get_document(uow.session, LAMPANG).state = "submitted"
        get_document(uow.session, CLUSTER).state = "cancelled"
    product.engine.run_due()
    assert (task_holders(product), lampang.reads("//@data-settler", offer)) == (["TH-52"], [])

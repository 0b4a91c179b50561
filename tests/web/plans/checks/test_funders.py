"""Writers confirm who pays before a draft is sealed, and pages, forms and national totals follow their answer."""

import pytest
from lxml import html
from sqlalchemy import delete

from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.access.visibility import NATION, Visibility
from saanphaen.workflows.plans.content.history.undo import undo
from saanphaen.workflows.plans.content.models import FunderAnswer, SealedPick
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.projects.project_index import rebuild
from saanphaen.workflows.plans.content.projects.project_search import get_search_scope, money_by_unit
from saanphaen.workflows.plans.content.storage.change_log import last_entry_id
from saanphaen.workflows.plans.content.storage.funder_answers import FundersUnconfirmed
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition, seal_edition
from saanphaen.workflows.plans.states import EditionState
from tests.support.core.conversions import run_conversion
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.pages.page_text import fetch_texts
from tests.support.plans import registration
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.offers import CLUSTER, FIRE, PlanDrafters
from tests.support.plans.plan_pages import LAMPANG, send, taken
from tests.support.plans.working_copy import WRITER, alter, fill, page_of, sign, to_signature
from tests.support.plans.writing import content_of
from tests.support.product import NESDC

PAGE = f"{LAMPANG}/funders"
SOURCES = {"งบจังหวัด": 1, "งบปกติของสำนักงานเกษตรจังหวัด": 20, "งบ CEO": 300, "งบ  ceo.": 4000}


def write(product, sources):
    money = tuple(Money(year=2028, satang=baht * 10**6, source=source) for source, baht in sources.items())
    fill(
        product,
        [Item(uid="p", body=Project(name="ถนน")), Item(uid="a", parent="p", body=Activity(name="งาน", money=money))],
    )


def totals(product):
    return {funder: satang // 10**6 for funder, satang in totals_by_funder(content_of(product)).by_funder.items()}


def test_a_draft_is_sealed_only_after_each_distinct_source_is_confirmed(drafting):
    planner, task = taken(drafting, PLAN, "draft")
    send(planner)
    write(drafting, SOURCES)
    assert totals(drafting) == {"province": 1, "ministry": 20, "other": 4300}
    assert fetch_texts(planner, f"/tasks/{task}", "//*[@data-funders-open]//a/@href") == [PAGE]
    assert fetch_texts(planner, f"{LAMPANG}/projects", "//*[@data-funders-to-confirm]//a/@href") == [PAGE]
    assert fetch_texts(planner, f"{LAMPANG}/findings", "//*[@data-cause-count]")[0].endswith("ก่อนส่ง 1 เรื่อง")
    unknown, office = fetch_texts(planner, PAGE, "//*[@data-source]/@id")
    assert "43,000,000" in fetch_texts(planner, PAGE, "//*[@data-source]/p")[0]

    refused = OpenForm(planner, PAGE, office).send({unknown: "king", office: "other"})
    assert (refused.status_code, OpenForm(planner, refused, office)[office]) == (422, "other")
    assert OpenForm(planner, PAGE, office).send().status_code == 303
    with pytest.raises(FundersUnconfirmed) as blocked:
        drafting.engine.complete(task, {"edition": 1}, drafting.holder(WRITER).actor)
    assert blocked.value.facts["count"] == 1

    OpenForm(planner, PAGE, office).send({unknown: "province"})
    money = content_of(drafting).items["a"].body.money
    alter(drafting, "a", money=(*money, Money(year=2029, satang=5 * 10**10, source="งบ CEO")))
    assert totals(drafting) == {"province": 54301, "ministry": 20}
    drafting.engine.complete(task, {"edition": 1}, drafting.holder(WRITER).actor)
    with drafting.engine.reading() as read:
        ((_edition, file),) = editions_with_content(read.session, get_document(read.session, PLAN))
    printed = fetch_texts(planner, f"/check/{file.sha256}", "//*[@data-funder]")
    assert printed == ["งบของแผนนี้ 543,010,000 บาท", "กระทรวง 200,000 บาท"]

    OpenForm(planner, PAGE, office).send({unknown: "cluster"})
    compared = fetch_texts(planner, page_of(drafting, 2) + "?since=1", "//*[@id='by_funder']//tbody//td[3]")
    assert compared == ["-543,000,000", "+543,000,000", "0"]
    assert "งบของแผนนี้: จาก 543.01 ล้านบาท เป็น 10,000 บาท" in planner.get(page_of(drafting, 2) + "?since=1").text


def test_an_edition_that_is_already_sealed_goes_on_to_its_signature_unasked(drafting):
    send(taken(drafting, PLAN, "draft")[0])
    write(drafting, SOURCES)
    with drafting.engine.unit_of_work() as uow:
        edition = last_edition(uow.session, get_document(uow.session, PLAN))
        seal_edition(uow.session, edition, EditionState.SUBMITTED, now=uow.now)
    to_signature(drafting)
    sign(drafting)
    with drafting.engine.reading() as read:
        assert (get_document(read.session, PLAN).state, read.session.query(FunderAnswer).count()) == ("submitted", 0)


def test_an_older_page_does_not_replace_a_colleagues_funder(drafting):
    write(drafting, {"JICA": 1})
    planner, _task = taken(drafting, PLAN, "draft")
    (name,) = fetch_texts(planner, PAGE, "//*[@data-source]/@id")
    OpenForm(planner, PAGE, name).send({name: "other"})
    assert_keeps_a_colleagues_value(planner, PAGE, name, "ministry", "province")
    assert totals(drafting) == {"province": 1}


def test_an_undone_answer_restores_the_earlier_funder_and_is_asked_for_again(drafting):
    write(drafting, {"JICA": 1})
    planner, _task = taken(drafting, PLAN, "draft")
    (name,) = fetch_texts(planner, PAGE, "//*[@data-source]/@id")
    for funder in ("province", "ministry"):
        OpenForm(planner, PAGE, name).send({name: funder})
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        last = last_entry_id(uow.session, get_document(uow.session, PLAN).id)
        assert undo(uow, PLAN, last, last) is True
    assert totals(drafting) == {"province": 1}
    assert fetch_texts(planner, f"{LAMPANG}/projects", "//*[@data-funders-to-confirm]//a/@href") == [PAGE]


def test_a_registration_asks_who_pays_before_it_is_sent(drafting):
    planner, _task = taken(drafting, PLAN, "draft")
    projects = "ชื่อโครงการ,แหล่งงบประมาณ,งบประมาณ 2566 (บาท)\nโครงการขยายเขตไฟฟ้า,งบ CEO,400000\n"
    asked = registration.send(
        planner, registration.filled(unit="TH-52", projects=registration.upload(projects, "a.csv"))
    )
    (name,) = html.fromstring(asked.text).xpath("//*[@data-source]/@id")
    sent = OpenForm(planner, asked, name).send({name: "province"})
    assert (asked.status_code, sent.status_code) == (422, 303)
    assert "งบ CEO: จังหวัด" in planner.get(sent.location, follow_redirects=True).text


@pytest.mark.parametrize(("typed_by", "is_upgraded"), [((), False), (("TH-52", "NU1"), False), ((), True)])
def test_a_project_that_a_province_and_its_cluster_both_pick_counts_once(drafting, typed_by, is_upgraded):
    lampang = PlanDrafters(drafting, PLAN, "province_strategy")
    cluster = PlanDrafters(drafting, CLUSTER, "cluster_office")
    fire = lampang.write(FIRE, "5206", 8_000_000)
    own = lampang.write("โครงการฝาย", "5201", 500_000)
    cluster.answer(lampang.offer(fire), "taken")
    picks = {"TH-52": [fire, own], "NU1": [cluster.content().every(Project)[0].uid]}
    with drafting.engine.unit_of_work(drafting.holder(NESDC).actor) as uow:
        cycle = open_action_plans(uow, 2571, units_for_cycle(uow.session, list(picks), uow.now), envelopes={})
    for unit, drafters in (("TH-52", lampang), ("NU1", cluster)):
        key = f"{cycle}/{unit}"
        with drafting.engine.unit_of_work(drafters.actor) as uow:
            if unit in typed_by:
                with edit_working_copy(uow, key) as copy:
                    copy.add(Item(uid="typed", body=Project(name=FIRE)))
                    work = Activity(name="ทำ", money=(Money(year=2028, satang=8 * 10**8),))
                    copy.add(Item(uid="work", parent="typed", body=work))
            propose_from_plan(uow, key, picks[unit])
            document = get_document(uow.session, key)
            seal_edition(uow.session, last_edition(uow.session, document), EditionState.SUBMITTED, now=uow.now)
            document.submitted_at = uow.now
    if is_upgraded:
        with drafting.engine.unit_of_work() as uow:
            uow.session.execute(delete(SealedPick))
        run_conversion(drafting.engine, "shared_picks")
    with drafting.engine.unit_of_work() as uow:
        rebuild(uow.session)
        scope = get_search_scope(uow.session, Visibility(NATION), NESDC, cycle=cycle)
        counted = {unit: money.total() for unit, money in money_by_unit(uow.session, scope.sources).items()}
    assert counted == {"TH-52": 500_000_00, "NU1": 8_000_000_00}

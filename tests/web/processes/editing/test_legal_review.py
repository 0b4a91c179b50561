"""An administrator adds a legal officer and a review before the signature, and a real plan passes through it."""

import io
import re
import sys
from dataclasses import replace

import pytest
from flask import get_template_attribute
from lxml import html
from sqlalchemy import text

from saanphaen.engine import SYSTEM, NotAuthorized, downgrade
from saanphaen.web.core.display.whole_process import process_map
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.positions.substitute_rules import Substitutes, change_substitute_rule
from saanphaen.workflows.organization.staff_import.register_loading import load_register_snapshot
from saanphaen.workflows.organization.staffing.added_roles import add_role
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step, remove_step
from tests.acceptance.story import MEETING
from tests.support.organization.staff_lists import proposed, staff_line
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import LAMPANG, add, decided
from tests.support.processes.changed_plans import ProductStory
from tests.support.processes.customising import approve
from tests.support.processes.drafts import ADMIN, FILE, PLAN, REVIEW
from tests.support.processes.statutory_step import FIRST, SECOND

VACANT = "ยังไม่มีผู้ทำหน้าที่ “นิติกร”"


def new_role(admin, name="นิติกร", level="province"):
    return admin.post("/processes/roles", {"v:name_th": name, "v:level": level})


def new_draft(product, files):
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        return uow.drafts.create(files, base_id=uow.deployments.latest("provincial-plan").id, authors={FIRST}).id


def test_a_legal_officer_returns_a_plan_and_then_approves_it(product, tmp_path):
    admin = product.browser(FIRST, ADMIN)
    role = new_role(admin).location.rpartition("/")[2]
    position = f"{role}@{LAMPANG}"
    edit = insert_step(PLAN, FILE, NewStep(REVIEW, role, approval=True), before="sign_submission")
    draft = new_draft(product, edit.files)
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        uow.proposals.propose(draft, revision=uow.drafts.get(draft).revision, note="เพิ่ม")
    proposal = product.browser(SECOND, ADMIN).get(f"/processes/drafts/{draft}").text
    assert f"{VACANT} 76 แห่ง" in proposal
    assert f"จะไม่ผ่าน “{REVIEW}”" not in proposal  # An unchanged plan ends apart, and so bypasses nothing.
    approve(product.engine, draft)

    today, person = product.day(), product.holder("province_strategy@TH-50").actor.id
    start = {"v:start:day": today.day, "v:start:month": today.month, "v:start:year": today.year + 543}
    assert admin.confirm(f"/positions/{position}", {"act": "appoint", "v:person": person} | start).status_code == 303
    assert f"{VACANT} 75 แห่ง" in admin.get(f"/processes/roles/{role}").text
    for page in (f"/positions?unit={LAMPANG}", f"/offices/{LAMPANG}", f"/people/{person}", f"/substitutes/{role}"):
        assert "นิติกร" in admin.get(page).text, page

    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    task, officer = story.task(edit.step, LAMPANG), story.browser(position)
    page = story.page(task)
    assert REVIEW in officer.get("/", follow_redirects=True).text
    assert "แผน.pdf" in decided(page)
    for link in (re.search(r'href="(/plans/[^"]+/files/\d+)"', page.text)[1], f"/plans/{story.key(LAMPANG)}", "/help"):
        with officer.get(link, follow_redirects=True) as answer:
            assert answer.status_code == 200, link

    assert story.send(task, {"v:outcome": "return"}).status_code == 422
    assert story.send(task, {"v:outcome": "return", "v:comment": "อ้างมาตราผิด"}).status_code == 303
    assert "อ้างมาตราผิด" in story.page(story.task("amend", LAMPANG)).text
    add(story, "แผน.pdf", text="สอง")
    story.clock.advance(minutes=1)
    story.do("amend", {"edition": 2, "substance_changed": False}, unit=LAMPANG, comment="แก้แล้ว")
    whole = html.fromstring(officer.get(f"/plans/{story.key(LAMPANG)}?tab=diagram").text)
    states = {card.get("data-map-step"): card.get("data-state") for card in whole.xpath("//*[@data-map-step]")}
    assert [states[step] for step in ("draft", "committee_resolution", edit.step)] == ["done", "current", None]
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    assert story.send(story.task(edit.step, LAMPANG), {"v:outcome": "approve"}).status_code == 303
    story.do("sign_submission", {}, "sign", unit=LAMPANG, comment="ส่งเอกสารตามมา")
    assert story.task("screen").candidate_groups == ("central_team@TH",)


def test_a_refused_edit_adds_no_role_and_a_used_form_is_not_dropped(product):
    admin, draft = product.browser(FIRST, ADMIN), new_draft(product, PLAN)
    sent = {"revision": 1, "act": "before", "step": "draft", "name": REVIEW, "role": "+", "name_th": "นิติกร"}

    def send(action, diagram=PLAN[FILE], **fields):
        fields = sent | {"level": "province", "files": (io.BytesIO(diagram), FILE)} | fields
        return admin.post(f"/processes/drafts/{draft}/{action}", fields)

    wrong = ({"name": ""}, {"due_kind": "working-days", "due": "0"}, {"level": "agency"}, {"diagram": b"<"})
    answers = [send("step-edit", **fields) for fields in wrong]
    assert [(one.status_code, one.json["field"]) for one in answers] == [(422, f) for f in ("name", "due", "level", "")]
    assert [new_role(admin, name).status_code for name in ("นิติกร", " นิติกร ", "{unit}")] == [303, 422, 422]
    assert send("save", drop=f"plan-sign.form/{FILE}").status_code == 200
    with product.engine.reading() as read:
        assert read.drafts.files(draft).keys() == PLAN.keys()
    with pytest.raises(NotAuthorized), product.engine.unit_of_work(product.holder("governor@TH-52").actor) as uow:
        add_role(uow.session, "ที่ปรึกษา", level="province", actor=uow.actor, now=uow.now)


@pytest.mark.parametrize(
    ("level", "unit", "name"), [("province", LAMPANG, "จังหวัดลำปาง"), ("nation", "TH", "ประเทศไทย")]
)
def test_an_installation_for_one_province_is_told_of_its_own_vacancy(product, level, unit, name):
    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, LAMPANG, actor=SYSTEM, now=uow.now)
    admin = product.browser(FIRST, ADMIN)

    role = new_role(admin, level=level).location
    assert f"{VACANT} ใน{name} " in admin.get(role).text
    position = admin.get(f"{role}?unit={unit}", follow_redirects=True)
    assert (position.status_code, position.request.path) == (200, f"/positions/{role.rpartition('/')[2]}@{unit}")
    assert "นิติกร" in admin.get(f"/positions?unit={unit}").text


@pytest.mark.parametrize(("role", "doer"), [("deputy_governor",) * 2, ("cluster_committee", "province_strategy")])
def test_a_step_in_a_consultation_goes_to_the_role_if_the_level_has_it(product, role, doer):
    edit = insert_step(bundle("consultation"), "consultation.bpmn", NewStep(REVIEW, role), before="plan_meeting")
    product.engine.deploy(edit.files)
    story = ProductStory(product)
    story.to_consultation()

    assert story.task(edit.step, LAMPANG).candidate_groups == (f"{doer}@{LAMPANG}",)
    assert REVIEW in product.browser(FIRST, ADMIN).get(f"/plans/{story.key(LAMPANG)}").text


def test_the_page_of_a_draft_keeps_a_removed_step_in_its_place(product):
    draft = new_draft(product, remove_step(PLAN, FILE, "analysis").files)

    page = html.fromstring(product.browser(FIRST, ADMIN).get(f"/processes/drafts/{draft}").text)

    cards = page.xpath("//*[@data-map-stage='data_returns']//li")
    assert [(card.get("data-map-step"), card.get("data-state")) for card in cards[1:]] == [
        ("close_collection", None),
        ("analysis", "removed"),
        ("survey", None),
    ]


def test_a_conditional_step_names_its_condition_on_its_card_and_its_page(product):
    admin = product.browser(FIRST, ADMIN)
    with product.engine.reading() as read:
        version = read.deployments.latest("provincial-plan").id

    (card,) = html.fromstring(admin.get(f"/processes/{version}").text).xpath("//*[@data-map-step='sign_unchanged']")

    assert re.fullmatch("เฉพาะกรณี: .+ → .+", card.get("title"))
    assert card.get("title") in html.fromstring(admin.get(card.xpath("a/@href")[0]).text).xpath("//p/text()")


def test_the_path_names_national_bodies_only_for_the_review(product):
    with product.app.test_request_context(), product.engine.reading() as read:
        plan_map = process_map(read, read.deployments.process(read.deployments.latest("provincial-plan").id))
        for card in plan_map.columns[0].cards:
            card.step = replace(card.step, is_conditional=True)
        path = html.fromstring(get_template_attribute("macros/whole_process.html", "process_path")(plan_map, ""))

    assert path.xpath("//li[span='ส่วนกลาง']/strong/text()") == [plan_map.main_columns[-2].label]
    assert path.xpath("//li[1]/span")


def test_a_returned_draft_shows_why_and_one_province_is_not_warned_about_others(product):
    admin, draft = product.browser(FIRST, ADMIN), new_draft(product, PLAN)
    address = f"/processes/drafts/{draft}"
    admin.post(f"{address}/propose", {"revision": 1, "v:note": "ตามคำสั่งจังหวัด"})
    product.browser(SECOND, ADMIN).post(f"{address}/give_back", {"revision": 2, "note": "นานเกินไป"})

    page = admin.get(address).text
    assert "นานเกินไป" in page.partition('id="next-title"')[0]
    assert "ตามคำสั่งจังหวัด</textarea>" in page
    assert "data-for-all" in page

    with product.engine.unit_of_work() as uow:
        set_served_unit(uow.session, LAMPANG, actor=SYSTEM, now=uow.now)
    admin.post(f"{address}/propose", {"revision": 3, "v:note": "แก้แล้ว"})
    assert not re.search("data-returned|data-for-all", admin.get(address).text)


def test_an_added_role_in_imports_substitutes_and_a_downgrade(product, monkeypatch):
    admin = product.browser(FIRST, ADMIN)
    role = new_role(admin).location.rpartition("/")[2]
    assert f'name="v:{role}"' in admin.get("/substitutes/province_strategy").text
    with product.engine.unit_of_work() as uow:
        able, database = Substitutes(("governor", role)), uow.session.connection().engine
        change_substitute_rule(
            uow.session, "province_strategy", able, start=uow.now, seen=0, reason="x", actor=SYSTEM, now=uow.now
        )
        appoint(uow.session, person_id=FIRST, position=f"{role}@{LAMPANG}", start=uow.now, actor=SYSTEM, now=uow.now)
        known = load_register_snapshot(uow.session, LAMPANG, (), uow.now)
    officer = staff_line("นายนิติ ธรรมดี", "นิติกร", "สำนักงานจังหวัดลำปาง")
    proposal = proposed(officer, known=known, answers={"role:นิติกร": f"role:{role}"})
    assert [term.position for term in proposal.terms] == [f"{role}@{LAMPANG}"]

    monkeypatch.setitem(
        sys.modules, "saanphaen.migrations.versions", None
    )  # An installation has no package of this name.
    downgrade(database, "20261231_0952")

    with database.connect() as connection:
        assert role not in connection.scalars(text("SELECT role FROM org_position")).all()
        assert connection.scalar(text("SELECT office FROM org_substitute_rule")).split() == ["governor"]

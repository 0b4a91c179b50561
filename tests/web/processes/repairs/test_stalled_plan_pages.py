"""The intake, “Stuck” and inbox pages show who can advance a stalled plan."""

from __future__ import annotations

import re
from contextlib import closing
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import delete, select, update

from saanphaen.engine import SYSTEM
from saanphaen.web.cli.doctor.database import _check_stuck_work
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.task_forms import TaskForm, parse_form
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.form_users import FormUsers, text_at_xpath
from tests.support.plans.approval_steps import OVER_AT_ONCE
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import NESDC, Product

OFFICE, GOVERNOR = "province_strategy@TH-52", "governor@TH-50"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    product = shared_product
    product.open_cycle(["TH-50", "TH-52"])
    return product


def test_whoever_closes_the_intake_reads_who_has_sent_by_now(product: Product) -> None:
    (cycle,) = {task.business_key for task in product.engine.tasks(element_id="close_intake")}
    assert cycle is not None
    with product.engine.unit_of_work() as uow:
        plan = uow.session.scalars(select(Document).where(Document.unit == "TH-50")).one()
        plan.review_stage = "arrived"
    desk = product.browser(product.holder(NESDC).actor.id, NESDC)
    task = product.task(cycle, "close_intake").id

    page = desk.get(f"/tasks/{task}").text
    assert page.count("ส่งพิจารณาแล้ว รอกลั่นกรอง") == page.count("ยังไม่ส่ง") == 1

    assert "ปิดรับแผนแล้ว" not in desk.get(f"/cycles/{cycle}").text
    product.act(cycle, "close_intake", {}, "close")
    assert "ปิดรับแผนแล้ว" in desk.get(f"/cycles/{cycle}").text
    assert desk.post(f"/cycles/{cycle}/intake").status_code == 303
    product.engine.run_due()
    assert "close_intake" in product.open(cycle)
    assert "เปิดรับแผนอยู่แล้ว" in desk.post(f"/cycles/{cycle}/intake", follow_redirects=True).text


def test_tasks_that_reach_nobody_are_listed_while_their_plan_goes_on(sqlite_url: str, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(
        "saanphaen.web.organization.accounts.unattended_tasks.BATCH_SIZE", 2
    )  # they stand on several pages
    product = Product(sqlite_url, tmp_path)
    plan = f"{product.open_cycle(['TH-52'])}/TH-52"
    product.act(plan, "work_plan", {})
    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    assert "ไม่มีสิ่งใดติดขัด" in admin.get("/operations").text
    vacant, *_, closed, uninvited = (
        task.candidate_groups[0] for task in product.engine.tasks(element_id="return_data")
    )
    with product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.position == vacant)):
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)
        holders = select(PositionAppointment.person_id).where(PositionAppointment.position == uninvited)
        uow.session.execute(delete(Account).where(Account.person_id.in_(holders)))
        holders = select(PositionAppointment.person_id).where(PositionAppointment.position == closed)
        uow.session.execute(update(Account).where(Account.person_id.in_(holders)).values(disabled_at=uow.now))

    page = admin.get("/operations").text

    assert "งานที่ไม่ถึงผู้ใด 3 งาน" in page
    assert page.count("ตำแหน่งนี้ว่างอยู่") == page.count("ผู้ดำรงตำแหน่งยังไม่มีบัญชี") == page.count("ยังเข้าสู่ระบบไม่ได้") == 1
    with product.engine.reading() as read:
        told = _check_stuck_work(read, Settings(demo=True))
    assert (told.status, told.facts["unattended"]) == ("warning", 3)
    remedies = re.findall(
        r'href="([^"]+)"', page[page.index('id="unattended-title"') : page.index('id="worker-title"')]
    )
    assert f"/positions/{vacant}?appoint=1#appoint" in remedies
    assert [admin.get(address).status_code for address in remedies] == [200] * 4, "the vacant one has an order, too"
    product.close()


def test_a_plan_that_waits_for_a_vacant_position_is_stuck(product: Product) -> None:
    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    assert "ไม่มีผู้ดำรงตำแหน่ง" not in admin.get("/operations").text
    with product.engine.unit_of_work() as uow:
        for held in uow.session.scalars(
            select(PositionAppointment).where(
                PositionAppointment.position == OFFICE, PositionAppointment.valid_to.is_(None)
            )
        ):
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)

    page = admin.get("/operations").text

    assert page.count("ซึ่งไม่มีผู้ดำรงตำแหน่ง") == 1
    assert re.findall(r'href="([^"]+)"[^>]*>แต่งตั้งผู้ดำรงตำแหน่ง', page) == [f"/positions/{OFFICE}?appoint=1#appoint"]
    assert 'id="appoint" open' in admin.get(f"/positions/{OFFICE}?appoint=1").text


@pytest.mark.parametrize("claimed", [False, True])
def test_the_inbox_lists_a_task_of_another_position_and_one_click_opens_it(product: Product, claimed) -> None:
    draft = process("beside").start().user_task("sign", groups="cluster_head@NU1", form="f").end()
    product.engine.deploy({"beside.bpmn": draft.xml(), "f.form": b'{"id": "f", "components": []}'})
    governor = product.browser(product.holder(GOVERNOR).actor.id, GOVERNOR)
    product.engine.start("beside")
    task = max(product.engine.tasks(element_id="sign"), key=lambda task: int(task.id))
    if claimed:
        head = product.browser(product.holder(GOVERNOR).actor.id, "cluster_head@NU1")
        assert head.post(f"/tasks/{task.id}/claim", {}).status_code == 303

    linked = governor.get(f"/tasks/{task.id}")
    (row,) = html.fromstring(governor.get("/tasks").text).xpath(f"//li[@data-task-row='{task.id}']")

    assert linked.status_code == 200
    assert "หัวหน้ากลุ่มจังหวัดภาคเหนือตอนบน 1" in row.xpath("string(*[@data-position])"), "a link switches nothing"

    sent = {field.get("name"): field.get("value") for field in row.xpath("form/*")}
    assert governor.post("/capacity", sent).location == f"/tasks/{task.id}"
    assert html.fromstring(governor.get("/tasks").text).xpath(f"//a[@data-task-link][@href='/tasks/{task.id}']")


def test_an_awaited_task_of_another_position_offers_the_switch(product: Product) -> None:
    draft = process("both").start().user_task("first", groups=GOVERNOR, form="f")
    draft = draft.user_task("next", groups="cluster_head@NU1", form="f").end()
    product.engine.deploy({"both.bpmn": draft.xml(), "f.form": b'{"id": "f", "components": []}'})
    product.engine.start("both", business_key="both")
    product.act("both", "first", {})
    (task,) = product.engine.tasks(element_id="next")

    page = product.browser(product.holder(GOVERNOR).actor.id, GOVERNOR).get(f"/tasks/{task.id}").text

    assert "data-of-others" not in page
    assert html.fromstring(page).xpath("//*[@class='task-columns']//form[@action='/capacity']")


@pytest.mark.parametrize("ends", [True, False])
def test_only_the_body_that_may_end_a_plan_is_offered_it_and_is_asked_once(product: Product, *, ends: bool) -> None:
    file = bundle("national-review")["review-national.form"]
    form = TaskForm(parse_form(file), evaluate=product.engine.evaluate, today=product.day())
    about = {"plans": [{"plan_key": "k", "name": "แผน ก", "edition": 1, "decision": "agree"}], "ends": ends}
    meeting = {"v:meeting_no": ["1/2569"], "v:meeting_date:day": ["2"], "v:meeting_date:month": ["3"]}
    said = {
        "v:outcomes:s0:decision": ["reject"],
        "v:outcomes:s0:comment": ["ไม่สอดคล้อง"],
        "v:meeting_date:year": ["2569"],
    }

    (error,) = form.submit(about, meeting | said).errors

    assert error.asked is ends
    assert ("จะยุติ แผน ก ในรอบนี้" in error.message) is ends


def test_a_plan_that_no_body_has_is_listed_with_its_reason_and_healed_by_its_button(
    sqlite_url: str, tmp_path: Path
) -> None:
    with closing(Product(sqlite_url, tmp_path)) as product:
        story, clerks = ReviewStory(product, tmp_path / "files"), FormUsers(product)
        deploy_unchecked(product.engine, {"national-review.bpmn": OVER_AT_ONCE})
        story.open_cycle("TH-50", "TH-52")
        story.to_review("TH-50")
        product.engine.deploy(bundle("national-review"))

        page = clerks.read(ADMIN, "/operations")
        (line,) = page.xpath("//section[@class='panel'][.//form[contains(@action, '/intake')]]")
        assert all(
            part in text_at_xpath(line, ".") for part in ("เชียงใหม่", "แผนนี้ส่งแล้ว แต่ยังไม่มีองค์กรใดได้รับไปพิจารณา", "เปิดรับแผน")
        ), text_at_xpath(line, ".")
        clerks.send(ADMIN, page, "/intake")
        product.engine.run_due()

        assert story.open() == ["close_intake", "screen"]
        assert "ไม่มีสิ่งใดติดขัด" in text_at_xpath(clerks.read(ADMIN, "/operations"))

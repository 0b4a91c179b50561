"""The forms for escalation policies, deadlines, positions and absences apply valid input and explain errors."""

from __future__ import annotations

import re

import pytest
from lxml.html import fromstring
from sqlalchemy import select

from saanphaen.web.deadlines.escalation.page import step_titles
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.due_dates import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.organization.roles import ADMIN, ROLES
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value, send_edit_form
from tests.support.processes.trip_requests import trip_files
from tests.support.product import NESDC, Product

HEAD, STRATEGY, GOVERNOR = "province_office_head@TH-52", "province_strategy@TH-52", "governor@TH-52"


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    product = shared_product
    product.open_cycle(["TH-52"])
    return product


def day(name: str, number: int, month: int = 3, year: int = 2569) -> dict[str, str]:
    return {f"v:{name}:day": str(number), f"v:{name}:month": str(month), f"v:{name}:year": str(year)}


def test_a_policy_is_changed_on_its_page_and_the_dry_run_follows(product: Product) -> None:
    admin = product.browser(product.holder(ADMIN).actor.id)
    row = {"v:rungs:row": "n0", "v:rungs:n0:days": "0", "v:rungs:n0:tells": "role:governor"}

    refused = send_edit_form(
        admin, "/escalation-policies/default", {**row, "v:title": "บันได", "v:rungs:n0:tells": "", "v:reason": "ทดลอง"}
    )
    saved = send_edit_form(admin, "/escalation-policies/default", {**row, "v:title": "บันไดใหม่", "v:reason": "ทดลอง"})
    page = admin.get("/escalation-policies/default").text
    (due,) = (task.due_at for task in product.engine.tasks(limit=50) if STRATEGY in task.candidate_groups)
    assert due is not None
    ahead = admin.get(f"/escalation-policies/ahead?day={day_of(due)}&unit=NORTH").text

    assert refused.status_code == 422
    assert "ขั้นที่ 1 ไม่ได้แจ้งใคร" in refused.text
    assert saved.status_code == 303
    assert "ทดลอง" in page
    assert product.holder(GOVERNOR).name in ahead


def test_an_order_extends_a_due_date_on_the_page_of_the_clock(product: Product) -> None:
    desk, planner = product.browser(product.holder(NESDC).actor.id), product.browser(product.holder(STRATEGY).actor.id)
    (task,) = (task for task in product.engine.tasks(limit=50) if STRATEGY in task.candidate_groups)
    order = {
        "v:act": "extend",
        "v:number": "ที่ นร 1100/ว 9",
        "v:authority": "ก.น.บ.",
        "v:reason": "อุทกภัย",
        **day("dated", 1),
    }

    without_date = send_edit_form(desk, f"/clocks/{task.id}", order)
    forbidden = planner.post(f"/clocks/{task.id}", {**order, **day("due", 31)})
    saved = send_edit_form(desk, f"/clocks/{task.id}", {**order, **day("due", 31)})
    seen = planner.get(f"/clocks/{task.id}").text

    assert (without_date.status_code, forbidden.status_code, saved.status_code) == (422, 403, 303)
    assert "ที่ นร 1100/ว 9" in without_date.text, "what was typed is kept"
    assert "ที่ นร 1100/ว 9" in seen
    assert "31 มีนาคม 2569" in seen


def test_what_an_order_pauses_is_on_no_board_and_its_task_leads_to_the_clock(product: Product) -> None:
    desk, planner = product.browser(product.holder(NESDC).actor.id), product.browser(product.holder(STRATEGY).actor.id)
    (task,) = (task for task in product.engine.tasks(limit=50) if STRATEGY in task.candidate_groups)
    order = {"v:number": "ลป 2/2569", "v:authority": "ก.น.บ.", "v:reason": "อุทกภัย", **day("dated", 1)}

    send_edit_form(desk, f"/clocks/{task.id}", {**order, "v:act": "pause"})
    paused = planner.get(f"/tasks/{task.id}").text, planner.get("/deadlines?show=all").text
    send_edit_form(desk, f"/clocks/{task.id}", {**order, "v:act": "resume"})
    running = planner.get(f"/tasks/{task.id}").text, planner.get("/deadlines?show=all").text

    assert [f'href="/clocks/{task.id}"' in text for text in (paused[0], running[0])] == [True, False]
    assert [task.name in text for text in (paused[1], running[1])] == [False, True]


def test_a_head_lets_somebody_act_and_ends_it(product: Product) -> None:
    head, planner = product.browser(product.holder(HEAD).actor.id), product.holder(STRATEGY).actor.id
    address = f"/positions/{HEAD}"
    order = {"act": "order", "v:person": planner, "v:kind": "on_behalf", "v:number": "ลป 1/2569", **day("dated", 1)}

    refused = head.post(address, {**order, "v:number": "", **day("start", 2)})
    saved = head.post(address, {**order, **day("start", 2)})
    listed = head.get("/positions").text
    html_ids = re.findall(r' id="([^"]+)"', head.get(address).text)
    number = head.get(address).text.split('name="which" value="order:')[1].split('"')[0]
    ended = head.post(address, {"act": "end", "which": f"order:{number}", "v:reason": "กลับมาแล้ว"})

    assert (refused.status_code, saved.status_code, ended.status_code) == (422, 303, 303)
    assert "ลป 1/2569" in listed
    assert len(html_ids) == len(set(html_ids)), "a label would belong to the wrong form"
    assert "ลป 1/2569" not in head.get("/positions").text
    assert head.post("/positions/governor@TH-52", {**order, **day("start", 2)}).status_code == 403


def test_who_is_away_names_a_colleague_and_comes_back(product: Product) -> None:
    planner, head = product.browser(product.holder(STRATEGY).actor.id), product.holder(HEAD)
    typed = {"v:substitute": head.actor.id, "v:reason": "ลาพักผ่อน", **day("start", 2), **day("end", 6)}

    gone = planner.post("/away", typed)
    again = planner.post("/away", typed)
    page = planner.get("/away").text
    (task,) = (task for task in product.engine.tasks(limit=50) if STRATEGY in task.candidate_groups)
    product.engine.claim(task.id, head.actor.id)
    shown = planner.get(f"/tasks/{task.id}").text
    product.engine.release(task.id, head.actor.id)
    back = planner.post("/away/1/end", {})

    assert (gone.status_code, again.status_code, back.status_code) == (303, 422, 303)
    assert head.name in page
    assert re.search(r"แทน[^<]+\(ลาพักผ่อน\) · 2 มี.ค. 69[^<]* – 6 มี.ค. 69<", shown)
    assert planner.post("/away/1/end", {}).status_code == 409


def test_a_new_policy_is_saved_from_its_page(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder(ADMIN).actor.id)
    level = {"v:rungs:row": "n0", "v:rungs:n0:days": "0", "v:rungs:n0:tells": "role:governor"}
    form = OpenForm(admin, "/escalation-policies/new", "v:name")

    saved = form.send(level | {"v:name": "urgent", "v:title": "งานด่วน", "v:reason": "ทดลอง"})

    assert (saved.status_code, saved.location) == (303, "/escalation-policies/urgent")
    assert "งานด่วน" in admin.get(saved.location).text


def test_a_policy_does_not_replace_the_version_that_a_colleague_saved(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder(ADMIN).actor.id)
    reason = {"v:reason": "ทดลอง"}
    assert_keeps_a_colleagues_value(admin, "/escalation-policies/default", "v:title", "ของเขา", "ของฉัน", also=reason)
    theirs, mine = (OpenForm(admin, "/escalation-policies/default", "v:title") for _copy in range(2))
    first_level = f"v:rungs:{theirs['v:rungs:row']}"
    assert theirs.send(reason | {f"{first_level}:priority": "77"}).status_code == 303

    refused = mine.send(reason)

    assert refused.status_code == 409
    assert "77" in fromstring(refused.text).xpath("string(//*[@data-error-summary])")
    assert OpenForm(admin, "/escalation-policies/default", "v:title")[f"{first_level}:priority"] == "77"


def test_an_assignment_from_an_older_table_is_shown_again(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder(ADMIN).actor.id)
    theirs, mine = (OpenForm(admin, "/escalation-policies", "v:ladder") for _copy in range(2))
    use = {"v:role": "governor", "v:reason": "ทดลอง"}
    assert theirs.send(use | {"v:ladder": "default"}).status_code == 303

    refused = mine.send(use | {"v:ladder": "new"})

    assert refused.status_code == 409
    again = OpenForm(admin, refused, "v:ladder")
    assert (again["v:ladder"], again["v:reason"]) == ("new", "ทดลอง")
    assert again.send().status_code == 303


def test_an_extension_does_not_replace_a_due_date_that_its_page_did_not_show(drafting: Product) -> None:
    desk = drafting.browser(drafting.holder(NESDC).actor.id)
    task = next(task for task in drafting.engine.tasks(limit=50) if task.due_at)
    theirs, mine = (OpenForm(desk, f"/clocks/{task.id}", "v:act") for _copy in range(2))
    order = {"v:act": "extend", "v:number": "9/2569", "v:authority": "ก.น.บ.", "v:reason": "อุทกภัย", **day("dated", 1)}
    assert theirs.send(order | day("due", 15, 9)).status_code == 303

    refused = mine.send(order | day("due", 22, 9))

    assert refused.status_code == 409
    assert day_of(drafting.engine.task(task.id).due_at).day == 15
    assert OpenForm(desk, refused, "v:act").send().status_code == 303
    assert day_of(drafting.engine.task(task.id).due_at).day == 22


def test_steps_are_offered_when_there_are_more_than_fifty_processes(product: Product, memory_driver: Driver) -> None:
    memory_driver.deploy(*(process(f"extra{number}").start().user_task("check").end() for number in range(51)))
    with product.app.test_request_context(), memory_driver.engine.reading() as read:
        assert sum(key.endswith("/check") for key in step_titles(read)) == 51


def test_a_policy_offers_every_role_and_is_assigned_to_a_unit(drafting):
    admin = drafting.browser(drafting.holder(ADMIN).actor.id)
    offered = fromstring(admin.get("/escalation-policies/default").text).xpath(
        "//input[contains(@name, ':tells')]/@value"
    )

    saved = OpenForm(admin, "/escalation-policies", "v:ladder").send(
        {"v:ladder": "local", "v:unit": "TH-52", "v:reason": "ทดลอง"}
    )

    assert {f"role:{role}" for role in ROLES} <= set(offered)
    assert saved.status_code == 303
    with drafting.engine.reading() as read:
        assert read_escalation_policies(read.session).policy_for("consultation", "", "", unit="TH-52").name == "local"


def test_the_history_omits_a_reminder_that_the_tasks_announcement_replaced(drafting: Product) -> None:
    diagram = process("brief").start().user_task("ask", groups=STRATEGY, due="working-days:3", form="ask").end()
    drafting.engine.deploy(diagram.file() | {"ask.form": trip_files("unused", ())["ask.form"]})
    planner = drafting.holder(STRATEGY).actor
    with drafting.engine.unit_of_work(planner) as uow:
        case = uow.instances.start("brief", {"unit": "TH-52"}, "Brief · Lampang")
    (task,) = drafting.engine.tasks(instance_id=case.id)
    drafting.engine.run_due()

    history = drafting.browser(planner.id).get(f"/tasks/{task.id}?detail=history").text

    with drafting.engine.reading() as read:
        fired = select(DeadlineEvent.told).join(TaskDeadline).where(TaskDeadline.task_id == int(task.id))
        assert read.session.scalar(fired.where(DeadlineEvent.rung == -5)) == "{}"
    assert "ไม่ได้แจ้งผู้ใด" not in history

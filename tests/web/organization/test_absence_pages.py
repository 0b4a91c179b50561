"""What the pages say when tasks move with an absence, and when a substitute is away too."""

from lxml import html
from sqlalchemy import select

from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.delegation.pending_moves import MOVES_PER_TRANSACTION
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.plans.documents.official_letters.context import signature_lines
from tests.support.core.task_forms import date_fields
from tests.support.engine.bpmn import process
from tests.support.organization.appointments import STRATEGY, a_planner, a_task_of, account, name
from tests.support.organization.demo_people import ADMIN, DEPUTY, GOVERNOR, HEAD, PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form
from tests.support.pages.page_text import words

ALSO_AWAY = "ซึ่งปฏิบัติหน้าที่แทนท่าน ไม่อยู่ปฏิบัติงานด้วย"


def go_away(product, browser, substitute, first, last, *, page="/away"):
    """Send the form, and confirm it if it asks. Return the question's text."""
    answers = {"v:substitute": substitute, "v:reason": "ไปราชการ", "v:number": "999/2569"}
    answers |= date_fields("start", product.day(first)) | date_fields("end", product.day(last))
    answer = OpenForm(browser, page, "v:substitute").send(answers)
    question = "" if answer.status_code == 303 else words(answer.text)
    if question:
        assert OpenForm(browser, answer, "sure").send().status_code == 303
    product.clock.advance(minutes=1)
    return question


def unread_gap_warnings(product):
    """Return who has an unread warning that their substitute is away too."""
    warnings = select(Notification.person_id).where(Notification.key.startswith("also-away:"))
    with product.engine.reading() as read:
        return read.session.scalars(warnings.where(Notification.read_at.is_(None))).all()


def test_a_substitute_of_two_colleagues_sees_for_whom_each_capacity_and_task_is(product):
    colleague, _held = a_planner(product.engine, "นายบี สมมติ")
    account(product, colleague)
    tasks = {person: a_task_of(product.engine, STRATEGY, person) for person in (PLANNER, colleague)}
    for person in tasks:
        go_away(product, product.browser(person), HEAD, 0, 3)
    head = product.browser(HEAD)

    menu = [
        button.text_content() for button in html.fromstring(head.get("/away").text).xpath("//button[@name='capacity']")
    ]

    for person, task in tasks.items():
        assert sum(name(product, person) in entry for entry in menu) == 1
        page = product.browser(person).get(f"/tasks/{task}")
        assert f"ปฏิบัติหน้าที่แทน{name(product, person)} (ไปราชการ)" in words(page.text)


def test_a_signature_names_the_holder_and_the_order_and_the_open_task_returns_at_once(product):
    signed, waiting = (a_task_of(product.engine, "governor@TH-52", GOVERNOR) for _ in range(2))
    governor = product.browser(GOVERNOR)
    go_away(product, governor, DEPUTY, 0, 3)
    with product.engine.reading() as read:
        (acting,) = (
            held for held in capacities_of(read.session, DEPUTY, read.now) if held.position == "governor@TH-52"
        )
    product.engine.complete(signed, {}, acting.actor)
    with product.engine.reading() as read:
        signer, lines = signature_lines(read, acting.actor, read.now)
    assert signer == name(product, DEPUTY)
    assert lines.splitlines()[-1] == f"(รักษาราชการแทน {name(product, GOVERNOR)} ตามคำสั่งที่ 999/2569)"
    assert "999/2569" in product.browser(DEPUTY).get("/notifications").text

    send_drawn_form(governor, "/away", "/end")

    assert product.engine.task(waiting).assignee == GOVERNOR
    history = words(governor.get(f"/tasks/{signed}?detail=all").text)
    assert f"รักษาราชการแทน {name(product, GOVERNOR)} ตามคำสั่งที่ 999/2569" in history
    assert name(product, DEPUTY) in history


def test_a_substitute_who_goes_away_is_warned_and_the_owner_names_somebody_else(product):
    planner = product.browser(PLANNER)
    colleague, _held = a_planner(product.engine, "นายบี สมมติ")
    account(product, colleague)
    task = a_task_of(product.engine, STRATEGY, PLANNER)
    go_away(product, planner, colleague, 0, 7)
    substitute = product.browser(colleague)
    assert name(product, PLANNER) in words(substitute.get("/notifications").text)

    assert f"ท่านปฏิบัติหน้าที่แทน {name(product, PLANNER)}" in go_away(product, substitute, HEAD, 1, 2)

    assert ALSO_AWAY in words(planner.get("/notifications").text)
    assert unread_gap_warnings(product) == [PLANNER]
    page = planner.get("/away")
    assert ALSO_AWAY in words(page.text)
    (link,) = html.fromstring(page.text).xpath("//a[contains(@href, 'instead=')]/@href")
    go_away(product, planner, HEAD, 1, 7, page=link.partition("#")[0])
    assert ALSO_AWAY not in words(planner.get("/away").text)
    assert unread_gap_warnings(product) == []
    product.clock.advance(days=1)
    product.engine.run_due()
    assert product.engine.task(task).assignee == HEAD


def test_cancelling_a_planned_absence_says_so_and_moves_nothing(product):
    task = a_task_of(product.engine, STRATEGY, PLANNER)
    planner = product.browser(PLANNER)
    go_away(product, planner, HEAD, 2, 3)

    send_drawn_form(planner, "/away", "/end")

    assert "ยกเลิกการไม่อยู่ปฏิบัติงานที่แจ้งล่วงหน้าแล้ว" in planner.get("/away").text
    product.clock.advance(days=2)
    product.engine.run_due()
    assert product.engine.task(task).assignee == PLANNER


def test_the_picker_marks_an_absent_colleague_and_the_confirmation_names_her_substitute(product):
    colleague, _held = a_planner(product.engine, "นายบี สมมติ")
    account(product, colleague)
    task = a_task_of(product.engine, STRATEGY, colleague)
    go_away(product, product.browser(PLANNER), HEAD, 0, 3)
    browser = product.browser(colleague)
    page = browser.get(f"/tasks/{task}/hand-over")
    assert f"ผู้ปฏิบัติหน้าที่แทน: {name(product, HEAD)}" in words(page.text)

    OpenForm(browser, page, "colleague").send({"colleague": PLANNER, "reason": "งานของท่าน"})

    assert product.engine.task(task).assignee == HEAD
    assert f"งานนี้จึงอยู่ที่ {name(product, HEAD)}" in words(browser.get("/tasks").text)


def test_an_administrator_assigns_a_task_that_waits_for_absent_people(product):
    diagram = process("p").start().user_task("t", assignee=PLANNER, form="f").end()
    product.engine.deploy({"p.bpmn": diagram.xml(), "f.form": b'{"id": "f", "components": []}'})
    (task,) = product.engine.tasks(instance_id=product.engine.start("p").id)
    colleague, _held = a_planner(product.engine, "นายบี สมมติ")
    account(product, colleague)
    go_away(product, product.browser(PLANNER), colleague, 0, 3)
    go_away(product, product.browser(colleague), HEAD, 0, 3)
    admin = product.browser(ADMIN)

    (link,) = html.fromstring(admin.get("/operations").text).xpath("//a[contains(@href, '/give')]/@href")
    assert OpenForm(admin, link, "reason").send({"person": DEPUTY, "reason": "เจ้าของงานลาพักผ่อน"}).status_code == 303

    assert product.engine.task(task.id).assignee == DEPUTY
    assert "/give" not in admin.get("/operations").text


def test_the_page_says_that_tasks_are_still_moving_until_the_worker_has_finished(product):
    still_moving = "Some of your tasks are still being transferred"
    for _ in range(MOVES_PER_TRANSACTION + 1):
        a_task_of(product.engine, "governor@TH-52", GOVERNOR)
    governor = product.browser(GOVERNOR)

    go_away(product, governor, DEPUTY, 0, 3)
    governor.post("/preferences/language", {"language": "en"})
    assert len(product.engine.tasks(assignee=GOVERNOR)) == 1
    assert still_moving in governor.get("/away").text
    product.engine.run_due()
    assert still_moving not in governor.get("/away").text

    send_drawn_form(governor, "/away", "/end")
    assert len(product.engine.tasks(assignee=GOVERNOR)) == MOVES_PER_TRANSACTION
    page = governor.get("/away").text
    assert still_moving in page
    assert "your work is yours again" not in page

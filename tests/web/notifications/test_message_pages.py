"""The administrators' pages for notification deliveries and templates."""

from __future__ import annotations

import datetime as dt
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import SYSTEM, Task
from saanphaen.web.core.text.notifications import MESSAGE_TEXTS
from saanphaen.web.notifications.messages.email_rendering import render_parcel
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import Parcel, lease_due_parcels, record_delivery_failure
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, NotificationMessage, notify
from saanphaen.workflows.notifications.templates import newest_wording
from saanphaen.workflows.organization.models import Person
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value, send_edit_form
from tests.support.pages.flashed import DONE, NOT_DONE, tones
from tests.support.product import Product
from tests.support.web import Browser

PLANNER, KEY = "province_strategy@TH-52", "FY2571-NEW/TH-52"
TEXTS = "/message-texts/edit"
OVERDUE_TEXT = f"{TEXTS}?name=overdue&language=th"
GOOD = {
    "subject": "{{task}} ล่าช้า",
    "body": "เรียน {{person}}\n\n{{facts}}",
}


@pytest.fixture(scope="module")
def product(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    folder = tmp_path_factory.mktemp("messages")
    path = folder / "test.db"
    path.write_bytes(sqlite_template.read_bytes())
    product = Product(f"sqlite:///{path}", folder, smtp_url="smtp://127.0.0.1:9", mail_from="a@b.go.th")
    product.open_cycle(["TH-52"])
    yield product
    product.close()


@pytest.fixture
def admin(product: Product) -> Browser:
    opened = Browser(product.app.test_client())
    opened.post("/demo/switch", {"person": product.holder("system_admin@TH").actor.id, "capacity": ""})
    return opened


@pytest.fixture
def dead(product: Product) -> str:
    """A message that did not arrive; returns its person."""
    person: str = product.holder(PLANNER).actor.id
    with product.engine.unit_of_work(SYSTEM) as uow:
        row = uow.session.get(Person, person)
        assert row is not None
        row.email = "pim@example.go.th"
        facts = {"business_key": KEY, "name": "ยกร่างแผน"}
        key = uow.now.isoformat()
        notify(
            uow.session,
            [Notice(person_id=person, kind=MessageKind.OVERDUE, key=key, facts=facts, urgent=True)],
            now=uow.now,
        )
        (parcel,) = lease_due_parcels(uow.session, Channel.EMAIL, now=uow.now)
        record_delivery_failure(uow.session, parcel, "receiver_refused", now=uow.now, final=True)
    product.clock.advance(minutes=1)
    return person


def test_what_did_not_arrive_is_found_and_sent_once_more(product: Product, admin: Browser, dead: str) -> None:
    found = admin.get("/deliveries?state=dead").text
    number = found.split('name="delivery" value="')[1].split('"')[0]

    again = admin.post("/deliveries/again", {"delivery": [number, "x", "999999"]}, follow_redirects=True).text
    nothing = admin.post("/deliveries/again", {"delivery": "999999"}, follow_redirects=True).text

    assert "ปลายทางไม่รู้จักหรือไม่รับที่อยู่นี้" in found
    assert "แผนพัฒนาจังหวัดลำปาง" in found
    assert "กำลังส่งข้อความ 1 รายการอีกครั้ง" in again
    assert "ระบบไม่ได้ส่งซ้ำ 1 ข้อความ เพราะรอส่งอยู่แล้วหรือลบไปแล้ว" in again
    assert "ส่งซ้ำแล้ว" in again
    assert "ยังไม่ได้ส่ง" in nothing
    assert "ควรส่งตั้งแต่" not in again
    product.clock.advance(minutes=10)
    assert "ควรส่งตั้งแต่" in admin.get("/deliveries?state=waiting").text  # no worker runs
    with product.engine.unit_of_work(SYSTEM) as uow:
        assert len(lease_due_parcels(uow.session, Channel.EMAIL, now=uow.now)) == 1


def test_the_log_is_searched_by_a_name_that_stands_in_no_address(admin: Browser, dead: str) -> None:
    one = admin.post("/deliveries/find", {"name": "พิมพ์ใจ"})
    none = admin.post("/deliveries/find", {"name": "ไม่มีใครชื่อนี้"}).text
    many = admin.post("/deliveries/find", {"name": "สมมติ"}).text

    assert one.location == f"/deliveries?person={dead}"
    assert "เฉพาะข้อความถึง" in admin.get(one.location).text
    assert "ไม่พบ" in none
    assert "หมายถึงผู้ใด" in many


def test_one_stays_in_the_list_that_one_has_chosen(admin: Browser, dead: str) -> None:
    listed = {"state": "dead", "channel": "email"}

    found = admin.post("/deliveries/find", {**listed, "name": "พิมพ์ใจ"}).location
    again = admin.post("/deliveries/again", {**listed, "person": dead}).location

    assert found == again == f"/deliveries?state=dead&channel=email&person={dead}"


def test_the_log_is_searched_by_day(product: Product, admin: Browser, dead: str) -> None:
    today = product.clock.now().date()
    asked = {"v:day:day": today.day, "v:day:month": today.month, "v:day:year": today.year + 543}

    def lines(**query: object) -> int:
        return admin.get("/deliveries", query_string=query).text.count('name="delivery"')

    assert lines() == lines(**asked) == lines(day=today.isoformat()) > 0
    assert lines(day=(today - dt.timedelta(days=1)).isoformat()) == 0
    assert "วัน" in admin.get("/deliveries?v:day:day=31&v:day:month=2&v:day:year=2569").text
    assert lines(day="x") > 0
    assert "หลังวันนี้ วันสุดท้าย" in admin.get("/deliveries", query_string=asked | {"v:day:year": today.year + 544}).text


@pytest.mark.parametrize("query", ["state=x&channel=y&before=z", "before=99999999999999999999", "person=%00"])
def test_a_strange_question_to_the_log_is_met_calmly(admin: Browser, query: str) -> None:
    assert admin.get(f"/deliveries?{query}").status_code == 200


def test_a_text_is_tried_saved_and_taken_back(product: Product, admin: Browser) -> None:
    form = OpenForm(admin, OVERDUE_TEXT)
    tried = form.send({**GOOD, "act": "preview"}).text
    saved = form.send({**GOOD, "act": "save", "reason": "สั้นลง"})
    stale = form.send({**GOOD, "act": "save", "reason": "อีกครั้ง"})
    back = send_edit_form(admin, OVERDUE_TEXT, {"act": "shipped", "reason": "เดิมดีกว่า"})

    assert "ยกร่างแผนพัฒนาจังหวัด ล่าช้า" in tried
    assert (saved.status_code, back.status_code) == (303, 303)
    assert stale.status_code == 409
    with product.engine.reading() as read:
        newest = newest_wording(read.session, "overdue", "th")
    assert newest is not None
    assert (newest.version, newest.body) == (2, "")
    assert "{{sentence}}" in admin.get(OVERDUE_TEXT).text


def test_an_unchanged_text_of_a_draft_is_not_confirmed_as_saved(product: Product, admin: Browser) -> None:
    with product.engine.reading() as read:
        process = read.deployments.latest("provincial-plan")
    draft = admin.post("/processes/drafts", {"definition": process.id}).location.split("/")[3]
    page = f"{TEXTS}?draft_id={draft}&name=due_soon&language=th"

    assert [tones(OpenForm(admin, page), {**GOOD, "act": "save"}) for _save in range(2)] == [[DONE], [NOT_DONE]]


def test_a_text_of_one_process_is_written_in_its_draft_and_never_over_another(product: Product, admin: Browser) -> None:
    with product.engine.reading() as read:
        process = read.deployments.latest("provincial-plan")
    draft = admin.post("/processes/drafts", {"definition": process.id}).location.split("/")[3]
    form = OpenForm(admin, f"{TEXTS}?draft_id={draft}&name=due_soon&language=th")
    typed = {**GOOD, "act": "save"}

    saved = form.send(typed)
    late = form.send({**typed, "subject": "ของฉัน"})
    listed = admin.get(f"/message-texts?draft_id={draft}").text
    told = admin.get(f"/processes/drafts/{draft}").text

    with product.engine.reading() as read:
        kept = read.drafts.files(int(draft))["due_soon.th.txt"].decode()
        general = newest_wording(read.session, "due_soon", "th")
    assert (saved.status_code, late.status_code) == (303, 409)
    assert "ของฉัน" in late.text
    assert "{{task}} ล่าช้า</p>" in late.text, "both stand there"
    assert kept == f"{GOOD['subject']}\n\n{GOOD['body']}\n"
    assert general is None
    assert "ข้อความเฉพาะกระบวนการนี้" in listed
    assert "ข้อความแจ้ง “งานใกล้ครบกำหนด (th)”" in told
    OpenForm(admin, late, "subject").send({"act": "shipped"})
    with product.engine.reading() as read:
        assert "due_soon.th.txt" not in read.drafts.files(int(draft))


def test_messages_about_a_run_have_the_words_of_its_version(product: Product) -> None:
    small = process("small").start().user_task("ask", groups=PLANNER, form="ask").end().xml()
    beside = {"small.bpmn": small, "ask.form": b'{"type": "default", "id": "ask", "components": []}'}

    def deploy(subject: str) -> Task:
        with product.engine.unit_of_work(SYSTEM) as uow:
            uow.deployments.deploy({**beside, "digest.th.txt": f"{subject}\n\n{{{{messages}}}}".encode()})
        instance = product.engine.start("small", {}, f"small-{subject}")
        (task,) = product.engine.tasks(instance_id=instance.id)
        return task

    first, second, broken = deploy("งานเล็ก {{count}} เรื่อง"), deploy("งานย่อย"), deploy("{{password}}")

    assert summary(product, first, "small", "small") == "งานเล็ก 2 เรื่อง"
    assert summary(product, second, "small") == "งานย่อย"
    assert summary(product, first, "small", "consultation").startswith("เรื่องที่ควรทราบเช้านี้ 2 เรื่อง")
    assert summary(product, broken, "small").startswith("เรื่องที่ควรทราบเช้านี้")


def test_a_morning_summary_names_a_task_once(product: Product) -> None:
    """Who was given it last afternoon was told then, and stands on another rung this morning."""
    task = product.engine.tasks(limit=1)[0]

    assert "2 เรื่อง" in summary(product, task, "small", "small")
    assert "1 เรื่อง" in summary(product, task, "small", "small", tasks=1)


def summary(product: Product, task: Task, *processes: str, tasks: int = 9) -> str:
    """Return the subject of a morning summary about so many tasks at most, of these processes."""
    now = product.clock.now()
    facts = {"business_key": KEY, "rung": -3, "due": now.isoformat()}
    messages = (
        NotificationMessage(
            id=n,
            kind=MessageKind.DUE_SOON,
            created_at=now,
            read_at=None,
            facts={
                **facts,
                "task_id": f"90000{n}" if 0 < n < tasks else task.id,
                "name": f"{task.name} {n}",
                "process_id": process,
            },
        )
        for n, process in enumerate(processes)
    )
    parcel = Parcel(
        id=1,
        key=uuid.UUID(int=1),
        person=product.holder(PLANNER).actor.id,
        channel=Channel.EMAIL,
        language="th",
        digest=True,
        attempts=1,
        since=now,
        until=now,
        messages=tuple(messages),
    )
    with product.app.test_request_context(), product.engine.reading() as read:
        return render_parcel(read, parcel).subject


@pytest.mark.parametrize(
    ("changed", "words"),
    [
        ({"subject": ""}, "ชื่อเรื่องหนึ่งบรรทัด"),
        ({"subject": "{{facts}}"}, "ไม่มีรหัส “facts”"),
        ({"body": "{{password}}"}, "ไม่มีรหัส “password”"),
        ({"body": "{{ person.name.__class__ }}"}, "ไม่มีรหัส “"),
        ({"body": "{{person"}, "วงเล็บปีกกาสองชั้น"),
        ({"body": "ดู {{link}} ที่นี่"}, "บรรทัดละหนึ่งรายการ"),
        ({"reason": ""}, "ระบุเหตุผล"),
    ],
)
def test_a_text_that_cannot_be_filled_in_is_shown_again(admin: Browser, changed: dict[str, str], words: str) -> None:
    answer = send_edit_form(admin, OVERDUE_TEXT, {**GOOD, "reason": "x", "act": "save", **changed})

    assert answer.status_code == 422
    assert words in answer.text


def test_what_looks_like_markup_is_shown_as_words(admin: Browser) -> None:
    shown = send_edit_form(
        admin, OVERDUE_TEXT, {**GOOD, "body": "<script>alert(1)</script> {% raw %} ${7*7}", "act": "preview"}
    ).text

    assert "<script>alert(1)" not in shown
    assert "&lt;script&gt;alert(1)&lt;/script&gt; {% raw %} ${7*7}" in shown


def test_every_text_has_a_preview(product: Product) -> None:
    admin = product.holder("system_admin@TH").actor
    browser = product.browser(admin.id, admin.capacity)

    assert [name for name in MESSAGE_TEXTS if browser.get(f"{TEXTS}?name={name}").status_code != 200] == []


def test_an_older_page_neither_replaces_nor_resets_a_template(admin: Browser) -> None:
    page = f"{TEXTS}?name=overdue&language=en"
    older = OpenForm(admin, page, "subject")
    assert_keeps_a_colleagues_value(admin, page, "subject", "Theirs", "Mine", also={"reason": "Shorter"})

    previewed = OpenForm(admin, older.send({"act": "preview"}), "subject")

    assert previewed.send({"act": "shipped", "reason": "Clearer"}).status_code == 409
    assert OpenForm(admin, page, "subject")["subject"] == "Mine"

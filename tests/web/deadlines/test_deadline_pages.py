"""The deadline pages: overdue tasks, their assignees, manual reminders, causes of delay and visibility."""

from __future__ import annotations

import html
import json
import re
from pathlib import Path

import pytest
from lxml.html import fromstring
from sqlalchemy import select

from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications.messages import list_notifications
from tests.support.core.charts import map_classes
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import assert_keeps_a_colleagues_value, send_edit_form
from tests.support.product import Product
from tests.support.web import Browser

CYCLE = "FY2571-NEW"
NESDC, HEAD, PLANNER, NEIGHBOUR, AUDITOR = (
    "demo-th-nesdc",
    "demo-th52-head",
    "demo-th52-planner",
    "demo-th51-planner",
    "demo-th-auditor",
)


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    """Work plans of two provinces, due a week after the circular; two more weeks have passed, a test may add a day."""
    product = shared_product
    product.open_cycle(["NU1", "TH-51", "TH-52"])
    product.clock.advance(days=21)
    return product


def browser(product: Product, person: str) -> Browser:
    browser = Browser(product.app.test_client())
    assert browser.post("/demo/switch", {"person": person}).status_code == 303
    return browser


def clock_of(product: Product, unit: str) -> int:
    task = product.task(f"{CYCLE}/{unit}", "work_plan")
    with product.engine.reading() as read:
        found = read.session.scalar(select(TaskDeadline.id).where(TaskDeadline.task_id == int(task.id)))
    assert found is not None
    return found


def words(text: str) -> str:
    """Return the words of a page without its markup."""
    return " ".join(re.sub(r"<[^>]+>", " ", text.split("<main")[1]).split())


def test_the_board_names_who_is_late_and_by_how_many_working_days(product: Product) -> None:
    said = words(browser(product, NESDC).get("/deadlines").text)

    assert "เกินกำหนด 2 งาน" in said
    assert "ลำพูน" in said
    assert "ลำปาง" in said
    assert re.search("เกินกำหนด 1[01] วันทำการ", said)


def test_somebody_sees_their_own_province_and_never_the_neighbour(product: Product) -> None:
    own, foreign = clock_of(product, "TH-52"), clock_of(product, "TH-51")
    planner = browser(product, PLANNER)

    for path in ("", "/calendar?month=2026-03", "/rates", "/rates?cause=", "?unit=TH-51&show=all"):
        assert "ลำพูน" not in planner.get(f"/deadlines{path}").text.replace('aria-label="จังหวัด', "")
    assert planner.get(f"/deadlines/{own}").status_code == 200
    assert planner.get(f"/deadlines/{foreign}").status_code == 404
    assert "ตามปฏิทินของรอบการจัดทำแผน" in words(planner.get(f"/deadlines/{own}/why").text)
    assert planner.get(f"/deadlines/{foreign}/why").status_code == 404
    assert planner.post(f"/deadlines/{foreign}/remind").status_code == 404


def test_a_reminder_reaches_the_owner_once_a_day_and_stands_in_the_history(product: Product) -> None:
    clock, head = clock_of(product, "TH-52"), browser(product, HEAD)
    path = f"/deadlines/{clock}"

    def told() -> list[object]:
        with product.engine.reading() as read:
            found = list_notifications(read.session, PLANNER, limit=100)
        return [message for message in found if message.facts.get("by") == HEAD]

    head.post(f"{path}/remind")
    head.post(f"{path}/remind")

    assert len(told()) == 1
    shown = head.get(path).text
    assert "แจ้งเตือนแล้ววันนี้" in shown
    assert "เจ้าหน้าที่แจ้งเตือน" in shown
    product.clock.advance(days=1)
    browser(product, HEAD).post(f"{path}/remind")
    assert len(told()) == 2


def test_who_only_looks_reminds_nobody(product: Product) -> None:
    auditor, clock = browser(product, AUDITOR), clock_of(product, "TH-52")

    assert "/remind" not in auditor.get("/deadlines").text
    assert auditor.post(f"/deadlines/{clock}/remind").status_code == 403
    assert auditor.post(f"/deadlines/{clock}/cause", {"cause": "quorum"}).status_code == 403


def test_only_the_late_office_is_invited_to_add_a_cause(product):
    link = f"/{clock_of(product, 'TH-51')}#cause"  # Another test gives TH-52 a cause.
    planner, above = browser(product, NEIGHBOUR), browser(product, NESDC)

    for page in ("/deadlines", "/deadlines/rates?cause="):
        assert link in planner.get(page).text
        assert link not in above.get(page).text


def test_a_cause_is_kept_with_its_note_and_counted(product: Product) -> None:
    planner, path = browser(product, PLANNER), f"/deadlines/{clock_of(product, 'TH-52')}"

    refused = send_edit_form(planner, f"{path}/cause", {"cause": "other", "note": " "})
    taken = send_edit_form(planner, f"{path}/cause", {"cause": "agency_data", "note": "รอสำนักงานเกษตร"})
    send_edit_form(planner, f"{path}/cause", {"cause": "quorum", "note": "ประชุม 30 มี.ค."})

    assert refused.status_code == 422
    assert "โปรดเขียนในหมายเหตุ" in refused.text
    assert taken.status_code == 303
    assert "รอสำนักงานเกษตร" in planner.get(path).text  # what was said before stays in the history
    said = words(planner.get("/deadlines/rates?cause=quorum").text)
    assert re.search("องค์ประชุม\\S* 1 1", said)
    assert "ประชุม 30 มี.ค." in planner.get(path).text
    assert "ประชุม 30 มี.ค." not in said + browser(product, NESDC).get(path).text


def test_who_is_above_a_late_office_adds_a_remark_and_leaves_its_cause(product: Product) -> None:
    planner, path = browser(product, PLANNER), f"/deadlines/{clock_of(product, 'TH-52')}"
    send_edit_form(planner, f"{path}/cause", {"cause": "agency_data", "note": "รอข้อมูล"})
    above = browser(product, NESDC)

    empty = above.post(f"{path}/cause", {"cause": "staff", "note": " "})
    above.post(f"{path}/cause", {"cause": "staff", "note": "โปรดเร่งดำเนินการ"})
    shown = planner.get(path).text

    assert empty.status_code == 422
    assert fromstring(empty.text).xpath('//textarea[@name="note"][@aria-invalid]')
    (remark,) = fromstring(shown).xpath('//li[contains(., "โปรดเร่งดำเนินการ")]')
    assert product.holder("nesdc@TH").name in remark.text_content()
    assert 'data-cause="agency_data"' in shown
    assert 'name="cause"' not in above.get(path).text


def test_a_cause_does_not_replace_the_one_that_a_colleague_gave(product: Product) -> None:
    planner, path = browser(product, PLANNER), f"/deadlines/{clock_of(product, 'TH-52')}"

    assert_keeps_a_colleagues_value(planner, f"{path}/cause", "cause", "disaster", "system")


def test_the_calendar_shows_days_off_and_what_is_due(product: Product) -> None:
    planner = browser(product, PLANNER)

    month = words(planner.get("/deadlines/calendar?month=2026-04").text)
    day = words(planner.get("/deadlines/calendar?day=2026-03-09").text)

    assert "สงกรานต์" in month
    assert "เมษายน 2569" in month
    assert "วันจันทร์ที่ 9 มีนาคม 2569" in day
    assert planner.get("/deadlines/calendar?month=99999-77&day=x").status_code == 200


def test_what_a_day_of_the_month_has_no_room_for_is_one_click_away(tmp_path: Path) -> None:
    country = Product(f"sqlite:///{tmp_path / 'country.db'}", tmp_path)
    country.open_cycle(["TH-50", "TH-51", "TH-52", "TH-58"])
    desk = browser(country, NESDC)

    month = desk.get("/deadlines/calendar?month=2026-03").text
    (day,) = re.findall(r'month-more" href="([^"]+)">และอีก 1 งาน', month)

    opened = desk.get(html.unescape(day)).text.split('id="day"')[1]
    assert len(re.findall("วางแผนงาน", opened)) == 4
    links = re.findall(r'class="due-step[^"]*" href="([^"]+)"', opened)
    assert [desk.get(link).status_code for link in links] == [200] * 4, "also where the task is another office's"
    country.close()


def test_the_map_and_the_rates_say_in_a_table_what_they_draw(product: Product) -> None:
    desk = browser(product, NESDC)

    country, rates = desk.get("/deadlines").text, words(desk.get("/deadlines/rates").text)

    assert country.count("data-area=") == 77
    assert map_classes(country)["TH-52"] == "ไม่เกินหนึ่งเดือน"
    assert re.search("ลำปาง 1[01] วัน", words(country))
    assert "ลำปาง" in rates


def test_what_an_address_says_wrongly_counts_as_not_said(product: Product) -> None:
    desk = browser(product, NESDC)

    for query in (
        "region=x&cluster=%00&unit=--",
        "page=99999999999999999999",
        "page=-1",
        "show=x&step=y",
        "fold=" * 90,
    ):
        assert desk.get(f"/deadlines?{query}").status_code == 200


def told_of_a_task_due(product: Product, due: str, cycle: str) -> str:
    """Return what the page of a clock says whose task is due like this."""
    flow = process("before").start().user_task("remind", groups="province_strategy@TH-52", due=due, form="f").end()
    form = json.dumps({"type": "default", "id": "f", "components": []})
    product.engine.deploy({"before.bpmn": flow.xml(), "f.form": form.encode()})
    run = product.engine.start("before", {"cycle": cycle, "unit": "TH-52"}, business_key=f"{CYCLE}/TH-52")
    (task,) = product.engine.tasks(instance_id=run.id, limit=2)
    return words(browser(product, NESDC).get(f"/clocks/{task.id}").text)


def test_a_date_some_days_before_one_of_the_cycle_tells_both_and_how_it_is_counted(product: Product) -> None:
    said = told_of_a_task_due(product, "cycle:submission:working-days:-5", CYCLE)

    assert "วันครบกำหนดนี้จะเลื่อนตาม" in said
    assert re.search("5 วันทำการ ก่อนวัน.*ไม่นับวันนั้น", said)
    order = {"v:act": "extend", "v:due:day": "1", "v:due:month": "6", "v:due:year": "2596"}
    answer = send_edit_form(browser(product, NESDC), f"/clocks/{product.task(f'{CYCLE}/TH-52', 'remind').id}", order)
    assert "เกิน 10 ปี" in words(answer.text), "an order that extends it knows how far is too far"
    assert "ลำดับที่ 1" in said


def test_a_step_that_began_before_the_calendar_tells_how_it_is_counted_instead(product: Product) -> None:
    said = told_of_a_task_due(product, "cycle:draft", "FY2599-NEW")

    assert "ยังไม่มีวันของขั้นตอน “ยกร่างแผนจังหวัด”" in said
    assert re.search("10 วันทำการ นับแต่วันถัดจากวัน", said)
    assert "ลำดับที่ 1" in said

"""The calendar of a cycle, and dates that are moved after it was issued."""

from __future__ import annotations

import datetime as dt
import re
from html import unescape

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.workflows.plans.commands import reschedule_due_date
from saanphaen.workflows.plans.errors import CancelledPlanRescheduled
from saanphaen.workflows.plans.process.cancellation import cancel_plan
from saanphaen.workflows.plans.schedule.cycles import close as close_cycle
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from tests.support.deadlines.calendar_forms import RESCHEDULE_URL, shown_effects, wanted
from tests.support.pages.form_users import text_at_xpath
from tests.support.product import NESDC, Product
from tests.web.plans.cycles.board import CYCLE, cell, desk


def test_a_re_issue_is_looked_at_first_and_then_moves_the_open_tasks_even_after_expiry(product: Product) -> None:
    product.clock.advance(days=9)
    product.act(f"{CYCLE}/TH-52", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    browser = desk(product)
    before = product.task(f"{CYCLE}/TH-50", "work_plan").due_at

    preview = browser.post(RESCHEDULE_URL, wanted()).text

    assert "งานที่ยังไม่เสร็จ 2 งานจะเปลี่ยนวันครบกำหนด" in preview
    assert 'text-break"></th>' not in preview, "each line says whose it is"
    assert "ขณะนี้เกินกำหนด 2 งาน เมื่อใช้กำหนดใหม่ จะเกินกำหนด 0 งาน" in preview
    assert product.task(f"{CYCLE}/TH-50", "work_plan").due_at == before

    done = browser.post(
        RESCHEDULE_URL, wanted(act="confirm", effects=shown_effects(preview)), follow_redirects=True
    ).text

    assert "เลื่อนกำหนดของงานที่เปิดอยู่ 2 งาน" in done
    assert product.task(f"{CYCLE}/TH-50", "work_plan").due_at != before
    assert "<s>9 มี.ค. 69</s>" in done
    for told in ("จาก 9 มี.ค. 69 เป็น 20 มี.ค. 69", "อุทกภัยในพื้นที่", "มติ ครม. 10 มีนาคม 2569", "ปรับหลังพ้นกำหนด"):
        assert told in done
    history = done.split('class="calendar-reissues"')[1].split("</tr>")[0]
    assert "(สมมติ) · สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ (สศช.)" in history
    assert "เกินกำหนด" not in cell(browser.get(f"/cycles/{CYCLE}/steps").text, "TH-50", "work_plan")


def test_one_unit_may_get_its_own_date(product: Product) -> None:
    browser = desk(product)
    before = product.task(f"{CYCLE}/TH-50", "work_plan").due_at
    typed = wanted(**{"v:unit": "TH-52"})

    preview = browser.post(RESCHEDULE_URL, typed).text
    done = browser.post(
        RESCHEDULE_URL, typed | {"act": "confirm", "effects": shown_effects(preview)}, follow_redirects=True
    ).text

    assert "เฉพาะจังหวัดลำปาง" in done
    assert product.task(f"{CYCLE}/TH-50", "work_plan").due_at == before
    assert product.task(f"{CYCLE}/TH-52", "work_plan").due_at != before
    neighbour = product.browser("demo-th51-planner").get(f"/cycles/{CYCLE}/calendar").text
    assert "เฉพาะจังหวัดลำปาง" not in neighbour

    manager = product.holder(NESDC).actor
    with product.engine.unit_of_work(manager) as uow:
        cancel_plan(uow, f"{CYCLE}/TH-52", "เปิดผิดปี")
    offered = html.fromstring(browser.get(RESCHEDULE_URL).text).xpath(
        "//*[@name='v:unit']/descendant-or-self::*/@value"
    )
    assert ("TH-50" in offered, "TH-52" in offered) == (True, False)
    with pytest.raises(CancelledPlanRescheduled), product.engine.unit_of_work(manager) as uow:
        reschedule_due_date(
            uow, CYCLE, step="work_plan", due=dt.date(2026, 4, 1), reason="ก", order_ref="ข", unit="TH-52"
        )


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"v:reason": ""}, "เหตุผล"),
        ({"v:order_ref": " "}, "คำสั่งหรือมติที่อ้างอิง"),
        ({"v:due:day": "31", "v:due:month": "2"}, "ไม่มี"),
        ({"v:due:year": "569"}, "โปรดกรอกปี เช่น 2571"),
        ({"v:due:day": "9", "v:due:month": "3"}, "วันใหม่ตรงกับกำหนดปัจจุบัน"),
        ({"v:step": "party"}, "ขั้นตอน"),
        ({"v:unit": "TH-58"}, "ใช้กับ"),
    ],
)
def test_a_wrong_entry_is_told_beside_its_field_and_nothing_typed_is_lost(
    product: Product, changes: dict[str, str], message: str
) -> None:
    typed = wanted(**changes)

    answer = desk(product).post(RESCHEDULE_URL, typed | {"act": "confirm"})

    assert answer.status_code == 422
    summary = answer.text.split('class="error-summary"')[1].split("</div>")[0]
    assert message in unescape(summary)
    for name in ("v:reason", "v:order_ref"):
        assert typed[name].strip() in answer.text
    assert 'class="preview"' not in answer.text


def test_what_is_confirmed_is_what_was_seen(product: Product) -> None:
    browser = desk(product)
    stale = shown_effects(browser.post(RESCHEDULE_URL, wanted()).text)
    other = wanted(**{"v:due:day": "25"})
    browser.post(
        RESCHEDULE_URL, other | {"act": "confirm", "effects": shown_effects(browser.post(RESCHEDULE_URL, other).text)}
    )

    answer = browser.post(RESCHEDULE_URL, wanted(act="confirm", effects=stale))

    assert answer.status_code == 409
    assert "ข้อมูลนี้เปลี่ยนไปขณะที่ท่านดูอยู่" in answer.text
    assert "อุทกภัยในพื้นที่" in answer.text
    assert browser.post(RESCHEDULE_URL, wanted(act="confirm", effects=shown_effects(answer.text))).status_code == 303


@pytest.mark.parametrize("person", ["demo-th52-planner", "demo-nu1-office", "demo-th-cabinet"])
def test_whoever_plans_or_decides_opens_no_cycle_and_moves_no_date(product: Product, person: str) -> None:
    browser = product.browser(person)

    assert "เปิดรอบใหม่" not in browser.get("/plans").text
    assert "/calendar/reissue" not in browser.get(f"/cycles/{CYCLE}/calendar").text
    for path in ("/cycles/new", RESCHEDULE_URL):
        assert browser.get(path).status_code == 403
        assert browser.post(path, wanted(act="confirm")).status_code == 403


def test_the_dates_of_a_closed_cycle_stay(product: Product) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow:
        close_cycle(uow.session, get_cycle(uow.session, CYCLE))
    browser = desk(product)

    assert "/calendar/reissue" not in browser.get(f"/cycles/{CYCLE}/calendar").text
    assert browser.get(RESCHEDULE_URL).status_code == 409
    assert browser.post(RESCHEDULE_URL, wanted(act="confirm")).status_code == 409


def test_a_date_in_the_past_says_what_closes_at_once(product: Product) -> None:
    product.clock.advance(days=3)
    browser, cluster = desk(product), f"{CYCLE}/NU1"
    past = wanted(**{"v:step": "cluster_inputs", "v:due:day": "3"})

    shown = browser.post(RESCHEDULE_URL, past).text

    assert "ระบบไม่รออีกต่อไป" in shown
    for province in ("จังหวัดลำปาง", "จังหวัดเชียงใหม่"):
        assert province in shown.split('class="preview"')[1]
    assert "consolidate" not in product.open(cluster)
    assert browser.post(RESCHEDULE_URL, past | {"effects": shown_effects(shown)}).status_code == 303
    assert "consolidate" in product.open(cluster)
    waits_for = product.task(cluster, "consolidate").name
    board, listed, plan = (
        html.fromstring(browser.get(url).text) for url in (f"/cycles/{CYCLE}/steps", "/plans", f"/plans/{cluster}")
    )
    assert waits_for in text_at_xpath(plan, "//p[contains(@class, 'answer')]")
    assert waits_for in text_at_xpath(listed, f"//tr[th/a/@href='/plans/{cluster}']")
    assert board.xpath(f"//tr[th/a/@href='/plans/{cluster}']/td/a/@title") == [waits_for]


def test_a_re_issue_is_taken_back_until_something_has_come_of_it(product: Product) -> None:
    browser, plan = desk(product), f"{CYCLE}/TH-52"
    before = product.task(plan, "work_plan").due_at

    def re_issue(**changes: str) -> None:
        typed = wanted(**changes)
        browser.post(RESCHEDULE_URL, typed | {"effects": shown_effects(browser.post(RESCHEDULE_URL, typed).text)})

    def take_back() -> tuple[int, str]:
        address = re.findall(r'href="([^"]+/calendar/withdraw[^"]+)"', browser.get(f"/cycles/{CYCLE}/calendar").text)[0]
        number = unescape(address).split("reissue=")[1]
        page = browser.get(address).text
        action, typed = f"/withdraw/rescheduling/{number}", {"reason": "ประกาศผิดวัน"}
        shown = browser.post(action, typed)
        assert (f'action="{action}"' in page) == (shown.status_code == 200)
        if shown.status_code != 200:
            return shown.status_code, shown.text
        answer = browser.post(action, typed | {"effects": shown_effects(shown.text)}, follow_redirects=True)
        return answer.status_code, answer.text

    re_issue(**{"v:unit": "TH-52"})
    assert product.task(plan, "work_plan").due_at != before
    status, calendar = take_back()
    assert status == 200
    assert "ประกาศผิดวัน" in calendar
    assert "อุทกภัยในพื้นที่" in calendar
    assert product.task(plan, "work_plan").due_at == before

    re_issue()  # the unit follows that of all again
    assert product.task(plan, "work_plan").due_at != before
    product.clock.advance(minutes=1)
    product.act(plan, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    status, refused = take_back()
    assert status == 422
    assert "วางแผนงาน” เสร็จเมื่อ" in refused

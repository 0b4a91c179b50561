"""An uploaded process version takes effect only after a second administrator has seen its impact and approved it."""

from __future__ import annotations

import datetime as dt
import json
import re
from html import unescape

import pytest
from lxml import html

from saanphaen.engine import Actor, ProcessDefinition
from tests.support.engine.bpmn import process
from tests.support.processes.drafts import revision
from tests.support.web import DECIDE_FORM, GOVERNOR, Browser, Office

pytestmark = pytest.mark.usefixtures("second")  # every office here has two administrators


def files(*more: dict[str, object], step: str = "พิจารณาแผน") -> tuple[tuple[str, bytes], ...]:
    """The plan without its draft, with further fields in its form."""
    plan = process("plan", "จัดทำแผน").start().user_task("decide", name=step, groups=GOVERNOR, form="decide").end()
    form = {**DECIDE_FORM, "components": [*more, *DECIDE_FORM["components"]]}
    return ("plan.bpmn", plan.xml()), ("decide.form", json.dumps(form).encode())


def versions(office: Office) -> list[ProcessDefinition]:
    """The versions of the plan, newest first."""
    with office.engine.reading() as read:
        return read.deployments.find(process_id="plan")


def approve(browser: Browser, draft: str) -> int:
    """Approve a proposal as its page does."""
    return browser.post(f"{draft}/approve", revision(browser.get(draft).text)).status_code


def test_an_upload_is_in_force_when_a_second_administrator_has_approved_it(
    office: Office, admin: Browser, second: Browser
) -> None:
    draft = admin.deploy(*files(), note="ตัดขั้นยกร่าง", version_tag="2571-1").location
    before = len(versions(office))
    asked = ["รอท่านพิจารณาอนุมัติ" in browser.get("/processes").text for browser in (admin, second)]
    own, other = approve(admin, draft), approve(second, draft)

    newest = versions(office)[0]
    assert (before, asked, own, other) == (1, [False, True], 422, 303)
    assert (newest.version, newest.author, newest.note, newest.version_tag) == (2, "admin", "ตัดขั้นยกร่าง", "2571-1")
    page = admin.get(f"/processes/{newest.id}/history").text
    facts = re.sub(r"<[^>]+>|\s+", " ", page[page.index('id="files-title"') :])
    assert re.search(r"ผู้จัดทำ\s+ผู้ดูแล ระบบ\s+ผู้อนุมัติ\s+วนิดา พรหมมา", facts)
    assert f'href="{draft}"' in page


def test_an_upload_from_a_day_on_waits_for_it(office: Office, admin: Browser, second: Browser) -> None:
    draft = admin.deploy(*files()).location
    page = admin.get(draft).text
    admin.post(f"{draft}/withdraw", revision(page))
    day = {"v:effective:day": "1", "v:effective:month": "12", "v:effective:year": "2569"}
    admin.post(f"{draft}/propose", {**revision(admin.get(draft).text), "v:note": "เริ่มเดือนหน้า", **day})

    approve(second, draft)

    assert len(versions(office)) == 1
    assert "อนุมัติแล้ว รอวันที่มีผล" in second.get(draft).text


def test_the_same_upload_sent_twice_is_one_proposal(office: Office, admin: Browser) -> None:
    seen = versions(office)[0].id

    first, again = (admin.deploy(*files(), seen=seen).location for _ in range(2))
    other = admin.deploy(*files(step="ตัดสิน"), seen=seen).location

    assert first == again != other
    with office.engine.reading() as read:
        assert len(read.drafts.find()) == 2


def test_files_and_entries_that_are_wrong_are_told_together(admin: Browser) -> None:
    answer = admin.deploy(files()[0], note="")

    assert answer.status_code == 422
    assert "กรอก" in answer.text
    assert "ไม่พบแบบฟอร์ม decide ในชุดที่ส่ง" in answer.text


def test_whoever_approves_sees_what_changes_and_which_runs_stay(
    office: Office, admin: Browser, second: Browser
) -> None:
    for key in ("plan:TH-51", "plan:TH-52"):
        office.start(key)
    caller = process("cycle", "รอบ").start().user_task("wait", groups=GOVERNOR, form="decide").call("ask", "plan").end()
    office.engine.deploy({**caller.file(), "decide.form": json.dumps(DECIDE_FORM).encode()})
    office.engine.start("cycle")
    (old,) = versions(office)

    draft = admin.deploy(*files({"type": "textfield", "key": "place", "label": "สถานที่ประชุม"})).location

    page = second.get(draft).text
    assert "“ยกร่างแผน”" in page  # is left out
    assert "แบบฟอร์ม “พิจารณาแผน” เพิ่มรายการ สถานที่ประชุม" in page
    assert "กระทบเรื่องที่กำลังดำเนินการ 2 เรื่อง" in page
    assert f'href="/processes/{old.id}/history?state=active#runs"' in page
    assert "กระบวนการอื่นที่กำลังดำเนินการ 1 รายการ" in page
    read_first = [page.index(f'id="{part}"') for part in ("changes-title", "impact", "check-title", "decide")]
    assert read_first == sorted(read_first)
    assert page.index("อนุมัติและให้มีผลใช้") > read_first[-1]


def test_whoever_approves_sees_how_many_plans_could_not_go_over_and_why(
    office: Office, admin: Browser, second: Browser
) -> None:
    drafts = [office.start(f"plan:{number}").instance_id for number in range(25)]
    decides = office.start("plan:TH-52")
    office.engine.complete(decides.id, {})

    # A new step replaces the drafting, so no destination is suggested.
    plan = process("plan", "จัดทำแผน").start().user_task("check", name="ตรวจ", groups=GOVERNOR, form="decide")
    plan.user_task("decide", name="พิจารณาแผน", groups=GOVERNOR, form="decide").end()
    draft = admin.deploy(("plan.bpmn", plan.xml()), files()[1]).location

    page = second.get(draft).text
    assert f'hx-get="{draft}/held-back"' in page
    first = second.get(f"{draft}/held-back").text
    assert 'value="25" max="26"' in first
    assert "ที่ “ยกร่างแผน”" in first
    following = re.search(r'hx-get="([^"]+)"', first[first.index('id="held-back"') :])
    assert following is not None
    last = second.get(unescape(following[1])).text
    assert "ย้ายไม่ได้ 25 เรื่อง" in last
    assert "hx-get" not in last[last.index('id="held-back"') : last.index('id="held-back-plans"')]
    assert {office.engine.instance(run).version for run in drafts} == {1}


def test_the_page_of_a_version_names_people_and_leads_to_each_comparison(
    office: Office, admin: Browser, second: Browser
) -> None:
    approve(second, admin.deploy(*files()).location)
    newer, old = versions(office)
    waiting = admin.deploy(*files(step="ตัดสินแผน")).location

    page = admin.get(f"/processes/{newer.id}/history").text

    table = page[page.index('id="versions-title"') :]
    assert "ผู้อนุมัติ วนิดา พรหมมา" in table
    assert f'href="/processes/{newer.id}/compare?before={old.id}&amp;after={newer.id}"' in table
    assert f'href="{waiting}"' in table


def test_going_back_to_an_earlier_version_needs_two_as_well(office: Office, admin: Browser, second: Browser) -> None:
    approve(second, admin.deploy(*files()).location)
    run = office.engine.start("plan", {}, "plan:TH-52").id
    newer, old = versions(office)
    page = admin.get(f"/processes/{newer.id}/history").text
    form = {"reason": "ขั้นยกร่างยังจำเป็น", "form_token": "of one page"}

    without = admin.post(f"/processes/{old.id}/put-back", {"reason": " "})
    draft, again = (admin.post(f"/processes/{old.id}/put-back", form).location for _ in range(2))
    waiting = len(versions(office))
    own, other = approve(admin, draft), approve(second, draft)

    back = versions(office)[0]
    assert f'action="/processes/{old.id}/put-back"' in page  # one step from the version in force
    assert "data-look" not in page  # no two diagrams stand there, to which a change could lead
    assert (without.status_code, waiting, own, other) == (422, 2, 422, 303)
    assert draft == again
    assert (back.version, back.bundle_hash, back.note) == (3, old.bundle_hash, "ขั้นยกร่างยังจำเป็น")
    assert office.engine.instance(run).version == 2
    assert office.start("plan:TH-51").element_id == "draft"
    nothing = admin.post(f"/processes/{old.id}/put-back", {"reason": "อีกครั้ง"}, follow_redirects=True)
    assert "จึงไม่ได้เสนออะไร" in nothing.text


@pytest.mark.parametrize("is_kept", [False, True])
def test_going_back_asks_what_becomes_of_a_scheduled_version(
    office: Office, admin: Browser, second: Browser, *, is_kept: bool
) -> None:
    approve(second, admin.deploy(*files()).location)
    with office.engine.unit_of_work(Actor("admin", "system_admin@TH", frozenset({"system_admin@TH"}))) as uow:
        later = dict(files(step="ตัดสินแผน"))
        scheduled = uow.proposals.submit(later, note="พรุ่งนี้", effective_at=uow.now + dt.timedelta(minutes=5))
    approve(second, f"/processes/drafts/{scheduled.id}")
    address = f"/processes/{versions(office)[1].id}/put-back"
    page = html.fromstring(admin.get(address).text)
    answers = page.xpath("//input[@name='scheduled']/@value")
    assert f"“{scheduled.title}” ได้รับอนุมัติให้เริ่มใช้" in page.text_content()
    assert admin.post(address, {"reason": "กลับไปก่อน"}).status_code == 422

    rollback = admin.post(address, {"reason": "กลับไปก่อน", "scheduled": answers[is_kept]}).location
    assert ("ยังคงเริ่มใช้ตามกำหนด" if is_kept else "ระบบจะส่งคืนผู้จัดทำเป็นร่าง") in second.get(rollback).text
    approve(second, rollback)
    office.clock.advance(minutes=5)
    with office.engine.unit_of_work() as uow:
        uow.proposals.deploy_due()
        state = uow.drafts.get(scheduled.id).state

    assert (state, len(versions(office))) == (("deployed", 4) if is_kept else ("editing", 3))
    assert ("มีรุ่นอื่นเริ่มใช้ก่อน" in admin.get(f"/processes/drafts/{scheduled.id}").text) != is_kept


def test_any_two_versions_are_compared(office: Office, admin: Browser, second: Browser) -> None:
    approve(second, admin.deploy(*files()).location)
    approve(second, admin.deploy(*files(step="ตัดสินแผน")).location)
    third, middle, first = versions(office)
    other = office.engine.deploy(process("other").start().end().file()).definitions[0]
    address = f"/processes/{third.id}/compare"

    last, all_of_it = admin.get(address).text, admin.get(f"{address}?before={first.id}&after={third.id}").text
    same = admin.get(f"{address}?before={middle.id}&after={middle.id}").text

    assert "จาก พิจารณาแผน เป็น ตัดสินแผน" in last
    assert "“ยกร่างแผน”" not in last
    assert "“ยกร่างแผน”" in all_of_it
    assert "ทั้งสองรุ่นทำงานเหมือนกัน" in same
    assert admin.get(f"{address}?before={other.id}").status_code == 404


def test_a_term_that_is_longer_or_shorter_is_told_as_such(office: Office, admin: Browser) -> None:
    for opinion, answer in (30, "P5D"), (15, "P7D"):
        drawn = process("hearing").start().user_task("hear", name="รับฟังความเห็น", due=f'="working-days:{opinion}"')
        drawn.end().boundary("hear", "over", timer=answer).end("late")
        version = office.engine.deploy(drawn.set("over", name="หมดเวลา").file()).definitions[0].id

    page = admin.get(f"/processes/{version}/compare").text

    assert "ลดเวลา “รับฟังความเห็น” จาก 30 เหลือ 15 วันทำการ" in page
    assert "เพิ่มเวลา “หมดเวลา” จาก 5 เป็น 7 วัน" in page


def test_decisions_are_proposed_without_a_diagram(admin: Browser, second: Browser) -> None:
    table = (
        '<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="d" name="d" namespace="urn:d">'
        '<decision id="limit" name="วงเงิน"><literalExpression><text>500000</text></literalExpression></decision></definitions>'
    )

    draft = admin.deploy(("limit.dmn", table.encode())).location

    assert "500000" in second.get(draft).text
    assert approve(second, draft) == 303

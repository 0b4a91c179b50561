"""The test run pages complete tasks, advance the date and undo steps without affecting real data."""

from __future__ import annotations

import json
import re

from sqlalchemy import func, select

from saanphaen.engine import Base, ProcessEngine
from saanphaen.workflows.simulation.test_runs.models import DraftTestRunRow
from tests.support.engine.bpmn import Builder, process
from tests.support.processes.drafts import BEGINNING, DraftTester
from tests.support.product import Product
from tests.support.web import DECIDE_FORM, PLANNERS, Browser, Office


def counted(engine: ProcessEngine) -> dict[str, int]:
    """Return how many rows each table has, without those of trials and sessions."""
    left_out = {DraftTestRunRow.__tablename__, "web_session"}
    with engine.reading() as read:
        return {
            name: read.session.scalar(select(func.count()).select_from(table)) or 0
            for name, table in Base.metadata.tables.items()
            if name not in left_out
        }


def test_a_draft_is_played_through_and_nothing_else_happens(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    before = counted(office.engine)
    assert "ทดลองกระบวนการ" in test_run.page()

    assert "วันแรกที่ระบุได้คือ" in admin.post(test_run.address, BEGINNING | {"v:day:year": "2549"}).text
    begun = admin.post(test_run.address, BEGINNING, follow_redirects=True).text
    assert "ยกร่างแผน" in begun
    assert "กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำปาง" in begun
    assert "วันพุธที่ 22 เมษายน 2569" in begun, "five working days across Songkran"
    assert "วันสงกรานต์" in begun, "and why"

    form = test_run.page("?task=0:draft")
    assert "ชื่อแผน" in form
    assert "ร่างแผนของ จังหวัดลำปาง" in form
    assert re.search(r'<div id="box-\d+" data-conditional>', form), (
        "what depends on another field can be filled in, too"
    )
    decided = test_run.act("/answer", task="0:draft", v__title="แผน", v__budget="5").text
    assert "พิจารณาแผน" in decided
    ended = test_run.act("/answer", task="0:decide", v__outcome="approve").text

    assert "กระบวนการสิ้นสุดในวันศุกร์ที่ 10 เมษายน 2569" in ended
    assert counted(office.engine) == before


def test_what_is_missing_is_asked_for_or_filled_with_examples(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)

    refused = test_run.act("/answer", task="0:draft")
    filled = test_run.act("/answer", task="0:draft", examples="1")

    assert refused.status_code == 422
    assert "ชื่อแผน" in refused.text
    assert "พิจารณาแผน" in filled.text


def test_time_goes_on_and_steps_are_taken_back(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)

    due = test_run.act("/wait", next="1").text
    late = test_run.act("/wait", v__day__day="24", v__day__month="4", v__day__year="2569").text
    past = test_run.act("/wait", v__day__day="1", v__day__month="4", v__day__year="2569").text
    back = test_run.act("/back", moves="1").text

    assert "วันที่ในการทดลองคือวันพุธที่ 22 เมษายน 2569" in due
    assert "เกินกำหนด 2 วันทำการ" in late
    assert "ก่อนครบกำหนด 1 วันทำการ" in late, "the reminder that would have been sent"
    far = test_run.act("/wait", v__day__day="1", v__day__month="4", v__day__year="2596").text
    assert "เกิน 10 ปี" in far
    assert "วันแรกที่ระบุได้คือ วันศุกร์ที่ 24 เมษายน 2569" in past
    assert "วันที่ในการทดลองคือวันพุธที่ 22 เมษายน 2569" in back


def test_a_page_from_before_changes_nothing(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)
    old = re.search(r'name="mark" value="(\w+)"', test_run.page())
    assert old is not None
    test_run.act("/go_on")

    answer = admin.post(f"{test_run.address}/back", {"mark": old[1], "moves": "0"}, follow_redirects=True)

    assert "เปลี่ยนไปแล้วในหน้าต่างอื่น" in answer.text
    assert "กระบวนการสิ้นสุด" in answer.text


def test_a_changed_draft_repeats_the_steps_as_far_as_they_go(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)
    test_run.act("/answer", task="0:draft", examples="1")
    key = int(test_run.address.split("/")[3])
    with office.engine.unit_of_work() as uow:
        uow.proposals.withdraw(key, revision=uow.proposals.propose(key, revision=1, note="เสนอ").revision)
    assert "ร่างถูกแก้ไขหลังจากเริ่มทดลอง" not in test_run.page()
    with office.engine.unit_of_work() as uow:
        uow.drafts.save(key, {"more.form": b'{"id": "more", "components": []}'}, revision=3)
    assert "ร่างถูกแก้ไขหลังจากเริ่มทดลอง" in test_run.page()
    with office.engine.unit_of_work() as uow:
        (name,) = (name for name in uow.drafts.files(key) if name.endswith(".bpmn"))
        drawn = uow.drafts.files(key)[name].replace(b'"draft"', b'"other"')
        drawn = drawn.replace(b'formId="other"', b'formId="draft"')
        uow.drafts.save(key, {name: drawn}, revision=4)

    assert "มี 1 ขั้นที่ทำซ้ำกับร่างฉบับปัจจุบันไม่ได้" in test_run.page()


def test_the_shipped_process_of_a_province_goes_to_its_end_by_examples(drafting: Product) -> None:
    person = drafting.holder("system_admin@TH").actor.id
    test_run = DraftTester(drafting.browser(person), drafting.engine, "provincial-plan")
    before = counted(drafting.engine)
    plain = {name: typed for name, typed in BEGINNING.items() if "data" not in name}
    assert re.search(r'<option value="FY2571-NEW" selected>', test_run.page()), "the newest cycle is proposed"
    test_run.browser.post(test_run.address, plain | {"v:cycle": "FY2571-NEW"})

    ended = test_run.act("/go_on").text

    assert "กระบวนการสิ้นสุดใน" in ended
    assert "มติ ก.บ.จ." in ended
    assert "ส่งหนังสือเชิญ" in ended, "what the system has done in a process that this one calls has its name, too"
    assert "ได้รับข้อความ “ผลการพิจารณาแผน”" in ended
    assert counted(drafting.engine) == before


def test_the_answer_of_the_system_is_chosen_and_given_back(admin: Browser, office: Office) -> None:
    paid = process("pay").start().service_task("send", type="somebody-elses", outputs={"paid": "= receipt"}).end()
    office.engine.deploy(paid.file())
    test_run = DraftTester(admin, office.engine, "pay")
    begun = admin.post(test_run.address, BEGINNING, follow_redirects=True).text
    assert 'href="' + test_run.address + '/system/send"' in begun

    form = test_run.page("/system/send")
    row = {"v__data__row": "n0", "v__data__n0__name": "receipt", "v__data__n0__kind": "number"}
    wrong = test_run.act("/system/send", **row, v__data__n0__value="x")
    chosen = test_run.act("/system/send", **row, v__data__n0__value="7").text
    usual = test_run.act("/system/send", usual="1").text

    assert 'value="receipt"' in form, "the diagram takes it from the answer"
    assert wrong.status_code == 422
    told, _fold, technical = chosen[chosen.index('id="system-title"') :].partition("ข้อมูลทางเทคนิค")
    assert "receipt" not in told, "nobody has given it a label"
    assert re.search(r'receipt</span></td>.*?<span class="pre">7</span>', technical, re.DOTALL)
    assert "ท่านเลือกเอง" in chosen
    assert "ท่านเลือกเอง" not in usual
    assert "ทดลองกระบวนการ" in test_run.page("/system/nothing")


def test_the_form_of_the_beginning_says_once_what_its_rows_are(admin: Browser, office: Office) -> None:
    page = DraftTester(admin, office.engine, "plan").page()

    assert page.partition("<template")[0].count("ข้อมูลเริ่มต้นอื่น") == 1
    assert "ข้อมูลเริ่มต้นอื่น" not in page.partition("<template")[2]


def test_optional_work_is_begun_in_a_test_run(admin: Browser, office: Office) -> None:
    inside = Builder("inside").user_task("ask", name="สอบถาม", groups=PLANNERS, form="decide")
    free = process("free").start().ad_hoc("some", inside, until="= done").end()
    office.engine.deploy({**free.file(), "decide.form": json.dumps(DECIDE_FORM).encode()})
    test_run = DraftTester(admin, office.engine, "free")
    begun = admin.post(test_run.address, BEGINNING, follow_redirects=True).text

    after = test_run.act("/choose", ad_hoc="some", element="ask").text

    assert "ยังไม่มีงานที่ต้องทำ" in begun or "เริ่ม “สอบถาม”" in begun
    assert "?task=0:ask" in after
    assert "“สอบถาม”" in after

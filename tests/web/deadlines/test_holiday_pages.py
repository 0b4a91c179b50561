"""Everyone can view holidays, and administrators change them after a preview of the affected due dates."""

from __future__ import annotations

import dataclasses
import datetime as dt
import io
import re

import lxml.html
import pytest
from openpyxl import Workbook

from saanphaen.engine import Task
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.calendar import BANGKOK, CalendarChange, day_of, end_of, moment_of
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.files.virus_scan import ClamAv
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates import find_deadline, upcoming_escalations
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.plans.commands import reschedule_due_date
from tests.support.deadlines.calendar_forms import a_day, hours, seen
from tests.support.deadlines.earlier_calendar import make_calendar_earlier
from tests.support.engine.bpmn import process
from tests.support.organization.demo_people import ADMIN, switched_browser
from tests.support.pages.edit_forms import OpenForm
from tests.support.product import Product

FORM = b'{"type":"default","id":"f","components":[{"type":"textfield","key":"a","label":"A"}]}'
PLANNER = "demo-th52-planner"
LAMPHUN = "FY2571-NEW/TH-51"


def ask(product: Product) -> Task:
    """Begin something that is due in ten working days."""
    groups = "province_strategy@TH-52"
    letter = process("ask").start().user_task("answer", groups=groups, due="working-days:10", form="f").end()
    product.engine.deploy({**letter.file(), "f.form": FORM})
    run = product.engine.start("ask", {"unit": "TH-52"}, "letter 1")
    return product.engine.tasks(instance_id=run.id)[0]


def due(product: Product, task: Task) -> dt.date:
    moment = product.engine.task(task.id).due_at
    assert moment is not None
    return day_of(moment)


def test_everybody_looks_days_off_up_and_only_administrators_change_them(drafting: Product) -> None:
    planner, admin = (
        switched_browser(drafting, person).get("/holidays?year=2570&area=TH-52") for person in (PLANNER, ADMIN)
    )

    for page in (planner, admin):
        assert "วันอังคารที่ 13 เมษายน 2570" in page.text
        assert "ยังไม่ยืนยันวันที่" in page.text
    assert "ยังไม่ประกาศ" in switched_browser(drafting, PLANNER).get("/holidays?year=2571").text
    assert "/holidays/new" in admin.text
    assert "/holidays/announced" in switched_browser(drafting, ADMIN).get("/holidays?year=2568").text
    assert "/holidays/new" not in planner.text


def test_a_day_off_is_looked_at_then_announced_and_due_dates_follow(drafting: Product) -> None:
    task = ask(drafting)
    before = due(drafting, task)
    browser = switched_browser(drafting, ADMIN)

    shown = browser.post("/holidays/new", a_day(drafting))
    untouched = due(drafting, task)
    done = browser.post("/holidays/new", a_day(drafting, act="confirm", seen=seen(shown.text)))

    assert shown.status_code == 200
    assert "วันครบกำหนดของงานที่ค้างอยู่จะเปลี่ยน" in shown.text
    assert untouched == before
    assert done.status_code == 303
    assert due(drafting, task) > before
    assert "วันครบกำหนดเปลี่ยนแล้ว" in browser.get(done.location).text
    assert "วันหยุดพิเศษทดสอบ" in switched_browser(drafting, PLANNER).get("/notifications").text


def test_who_has_looked_at_another_calendar_looks_again(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    first = seen(browser.post("/holidays/new", a_day(drafting)).text)
    browser.post("/holidays/new", a_day(drafting, 9, act="confirm", seen=first))

    late = browser.post("/holidays/new", a_day(drafting, act="confirm", seen=first))

    assert late.status_code == 409
    assert "ปฏิทินมีการแก้ไขระหว่างที่ท่านดูอยู่" in late.text


@pytest.mark.parametrize(
    ("changed", "words"),
    [({"v:date:day": "32"}, "32"), ({"v:name": ""}, "v:name"), ({"v:date:year": "3500"}, "3500")],
)
def test_what_is_wrong_is_said_and_what_was_typed_stays(drafting: Product, changed: dict[str, str], words: str) -> None:
    answer = switched_browser(drafting, ADMIN).post("/holidays/new", a_day(drafting) | changed)

    assert answer.status_code == 422
    assert words in answer.text
    assert "มติ ครม." in answer.text


def test_an_office_has_working_hours_of_its_own(drafting: Product) -> None:
    groups = "agency@TH-52-AGRI"
    letter = process("ask").start().user_task("answer", groups=groups, due="working-days:10", form="f").end()
    drafting.engine.deploy({**letter.file(), "f.form": FORM})
    for unit in ("TH-52-AGRI", "TH-52"):
        drafting.engine.start("ask", {"unit": unit}, unit)
    typed = {**hours(drafting, "TH-52-AGRI"), "of": "TH-52"}
    browser = switched_browser(drafting, ADMIN)

    shown = browser.post("/holidays/hours", typed)
    done = browser.post("/holidays/hours", typed | {"act": "confirm", "seen": seen(shown.text)})

    times = {
        task.business_key: f"{task.due_at.astimezone(BANGKOK):%H:%M}"
        for task in drafting.engine.tasks(limit=50)
        if task.process_id == "ask" and task.due_at is not None
    }
    assert done.status_code == 303
    assert times == {"TH-52-AGRI": "15:30", "TH-52": "23:59"}
    assert "สำนักงานเกษตรและสหกรณ์จังหวัดลำปาง" in browser.get("/holidays/hours").text


def test_a_step_of_the_cycle_is_due_when_the_offices_of_its_province_close(drafting: Product) -> None:
    admin, typed = switched_browser(drafting, ADMIN), hours(drafting, "TH-51")
    look = admin.post("/holidays/hours", typed)
    admin.post("/holidays/hours", typed | {"act": "confirm", "seen": seen(look.text)})
    drafting.act(LAMPHUN, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    task = drafting.task(LAMPHUN, "close_collection")
    planner = drafting.browser(drafting.holder("province_strategy@TH-51").actor.id)

    shown = planner.get(f"/tasks/{task.id}/due").text
    with drafting.engine.unit_of_work(drafting.holder("nesdc@TH").actor) as uow:
        another = dt.date(2026, 3, 31)
        reschedule_due_date(uow, "FY2571-NEW", step="data_returns", due=another, reason="น้ำท่วม", order_ref="ว 9")

    assert "วันจันทร์ที่ 23 มีนาคม 2569 เวลา 15:30 น." in shown
    assert drafting.engine.task(task.id).due_at == moment_of(another, dt.time(15, 30))
    assert "วันอังคารที่ 31 มีนาคม 2569 เวลา 15:30 น." in planner.get(f"/tasks/{task.id}/due").text


def test_a_large_change_lists_its_holidays_in_pages(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)

    first = lxml.html.fromstring(browser.get("/holidays/changes/1").text)
    second = lxml.html.fromstring(browser.get(first.xpath("//a[@rel='next']/@href")[0]).text)

    first_rows, second_rows = ({row.text_content() for row in page.xpath("//tbody/tr")} for page in (first, second))
    assert len(first_rows) == len(second_rows) == 50
    assert first_rows.isdisjoint(second_rows)


def test_a_day_off_is_withdrawn_with_a_reason(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    page = browser.get("/holidays?year=2570").text
    address = re.findall(r"/holidays/\d+/withdraw", page)[0]
    look = browser.get(address).text

    silent = browser.post(address, {"act": "confirm", "seen": seen(look), "v:note": ""})
    done = browser.post(address, {"act": "confirm", "seen": seen(look), "v:note": "ยกเลิกตามมติ"})

    assert (silent.status_code, done.status_code) == (422, 303)
    assert "ออกจากปฏิทินแล้ว" in browser.get(done.location).text
    assert address not in browser.get("/holidays?year=2570").text
    assert "ยกเลิกตามมติ" in browser.get("/holidays/changes").text


@pytest.mark.parametrize("action", ["correct", "withdraw", "hours"])
def test_a_change_that_was_previewed_before_a_colleagues_is_previewed_again(drafting: Product, action: str) -> None:
    browser = switched_browser(drafting, ADMIN)
    withdrawal = re.findall(r"/holidays/\d+/withdraw", browser.get("/holidays?year=2570").text)[0]
    address, typed = {
        "correct": (withdrawal.removesuffix("/withdraw"), a_day(drafting)),
        "withdraw": (withdrawal, {}),
        "hours": ("/holidays/hours", hours(drafting, "TH-52")),
    }[action]
    preview = OpenForm(browser, browser.post(address, typed | {"v:note": "ตามมติใหม่"}), "v:note")
    browser.post("/holidays/new", a_day(drafting, 9, act="confirm", seen=preview["seen"]))

    late = preview.send({"act": "confirm"})

    assert late.status_code == 409
    again = OpenForm(browser, late, "v:note")
    assert again["v:note"].strip() == "ตามมติใหม่"
    assert again.send({"act": "confirm"}).status_code == 303


def test_a_correction_that_changes_nothing_is_not_saved(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    address = re.findall(r"(/holidays/\d+)/withdraw", browser.get("/holidays?year=2570").text)[0]
    form = OpenForm(browser, browser.get(address), "v:note")

    explained = form.send({"act": "confirm", "v:note": "ตามมติใหม่"})
    silent = form.send({"act": "confirm"})

    assert (explained.status_code, "ตามมติใหม่" in explained.text) == (422, True)
    assert (silent.location, browser.get(address).status_code) == ("/holidays", 200)


def test_a_correction_of_a_holiday_that_a_colleague_replaced_keeps_what_was_typed(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    address = re.findall(r"(/holidays/\d+)/withdraw", browser.get("/holidays?year=2570").text)[0]
    theirs, mine = (OpenForm(browser, browser.post(address, a_day(drafting)), "v:note") for _copy in range(2))
    assert "แก้ไขรายการเป็น" in browser.get(theirs.send({"act": "confirm"}).location).text

    late = mine.send({"act": "confirm", "v:name": "วันหยุดของฉัน"})

    assert late.status_code == 404
    assert "วันหยุดของฉัน" in late.text


def test_the_announced_period_does_not_replace_the_one_that_a_colleague_saved(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    theirs, mine = (OpenForm(browser, "/holidays/announced", "v:note") for _copy in range(2))
    typed = {"v:until:day": "31", "v:until:month": "12", "v:note": "มติ ครม."}
    assert theirs.send(typed | {"v:until:year": "2571"}).status_code == 303

    refused = mine.send(typed | {"v:until:year": "2570"})

    assert refused.status_code == 409
    assert "31 ธันวาคม 2571" in browser.get("/holidays/announced").text
    assert OpenForm(browser, refused, "v:note").send().status_code == 303
    assert "31 ธันวาคม 2570" in browser.get("/holidays/announced").text


def ticked(page: str) -> list[str]:
    return re.findall(r'name="take" value="([^"]+)"[^>]* checked', page)


def test_a_file_is_shown_line_by_line_fixed_and_taken(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    content = "วันที่;ชื่อวันหยุด\n3 มี.ค. 2570;วันหยุดพิเศษ\nไม่ทราบ;วันหยุดอื่น\n".encode("cp874")

    shown = browser.post("/holidays/import", {"file": (io.BytesIO(content), "a.csv")})
    fixed = {"text": content.decode("cp874").replace("ไม่ทราบ", "4/3/2570"), "act": "confirm", "seen": seen(shown.text)}
    keys = ["2027-03-03|TH|วันหยุดพิเศษ", "2027-03-04|TH|วันหยุดอื่น"]
    again = browser.post("/holidays/import", fixed | {"shown": keys[0], "take": keys[0]})
    unticked = browser.post("/holidays/import", fixed | {"shown": "\r\n".join(keys), "act": "preview"})
    done = browser.post("/holidays/import", fixed | {"shown": "\r\n".join(keys), "take": keys})

    assert "อ่านวันที่ไม่ได้" in shown.text
    assert (ticked(again.text), ticked(unticked.text)) == (keys, [])  # the mended day is shown before it is kept
    assert "ไม่ทราบ;วันหยุดอื่น" in shown.text
    assert done.status_code == 303
    assert "วันหยุดอื่น" in browser.get("/holidays?year=2570").text
    assert 'href="/holidays/announced"' in browser.get(done.location).text
    with drafting.engine.unit_of_work() as uow:
        announce(uow, CalendarChange(announced_until=dt.date(2027, 12, 31)), note="มติ ครม.")
    assert 'href="/holidays/announced"' not in browser.get(done.location).text


def test_a_holiday_announced_in_the_future_is_imported_once_its_date_is_corrected(drafting):
    browser = switched_browser(drafting, ADMIN)
    content = "วันที่;ชื่อวันหยุด;วันที่ประกาศ\n3/3/2570;วันหยุดพิเศษ;5/1/2579\n"

    shown = browser.post("/holidays/import", {"file": (io.BytesIO(content.encode()), "a.csv")})
    assert ("วันที่ประกาศเป็นวันในอนาคต" in shown.text, ticked(shown.text)) == (True, [])

    corrected = OpenForm(browser, shown, "text").send({"text": content.replace("2579", "2569"), "act": "preview"})
    assert ticked(corrected.text) == ["2027-03-03|TH|วันหยุดพิเศษ"]


def test_a_workbook_is_read_as_the_table_that_it_shows(drafting: Product) -> None:
    book, file = Workbook(), io.BytesIO()
    assert book.active is not None
    for row in (["วันที่", "ชื่อวันหยุด"], [dt.date(2027, 3, 8), "วันหยุดจังหวัด"], ["9 มี.ค. 2570", "วันหยุดภาค"]):
        book.active.append(row)
    book.save(file)

    shown = (
        switched_browser(drafting, ADMIN)
        .post("/holidays/import", {"file": (io.BytesIO(file.getvalue()), "a.xlsx")})
        .text
    )

    assert "วันจันทร์ที่ 8 มีนาคม 2570" in shown
    assert "วันอังคารที่ 9 มีนาคม 2570" in shown


@pytest.mark.parametrize("content", [b"", b"\xfc\xfd", b"PK\x03\x04"])
def test_a_file_of_another_kind_is_refused_in_words(drafting: Product, content: bytes) -> None:
    answer = switched_browser(drafting, ADMIN).post("/holidays/import", {"file": (io.BytesIO(content), "a.csv")})

    assert answer.status_code == 422
    assert "อ่านวันหยุดจากไฟล์นี้ไม่ได้" in answer.text


def test_a_file_that_only_has_to_be_saved_anew_says_so(drafting: Product) -> None:
    old = b'<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">'

    answer = switched_browser(drafting, ADMIN).post("/holidays/import", {"file": (io.BytesIO(old), "วันหยุด.xls")})

    assert answer.status_code == 422
    assert "“วันหยุด.xls” เป็นไฟล์รูปแบบเก่า" in answer.text
    assert "บันทึกเป็น .xlsx" in answer.text


def test_days_off_on_several_sheets_are_named_with_them(drafting: Product) -> None:
    book, file = Workbook(), io.BytesIO()
    for year, page in ((2570, book.active), (2571, book.create_sheet("2571"))):
        assert page is not None
        page.title = str(year)
        page.append(["วันที่", "ชื่อวันหยุด"])
        page.append([f"8 มี.ค. {year}", "วันหยุดจังหวัด"])
    book["2571"].append(["=A2+1", "วันถัดไป"])
    book.create_sheet("ร่าง").append(["9 มี.ค. 2570", "ยังไม่ประกาศ"])
    book["ร่าง"].sheet_state = "hidden"
    book.save(file)

    shown = (
        switched_browser(drafting, ADMIN)
        .post("/holidays/import", {"file": (io.BytesIO(file.getvalue()), "a.xlsx")})
        .text
    )

    _heading, hidden, formula = lxml.html.fromstring(shown).xpath("//*[@data-unread-parts]//p//text()")
    assert "ประเทศ" in lxml.html.fromstring(shown).xpath("string(//*[@data-assumed])")
    assert ("“ร่าง”" in hidden, "A3" in formula, "ยังไม่ประกาศ" in shown) == (True, True, False)
    cells = {cell.xpath("normalize-space()") for cell in lxml.html.fromstring(shown).iter("td")}
    assert {"2570 · 2", "2571 · 2"} <= cells


def test_a_year_is_handed_out_as_a_file(drafting: Product) -> None:
    browser = switched_browser(drafting, PLANNER)

    table, calendar = (browser.get(f"/holidays/file?year=2570&as={kind}") for kind in ("csv", "ics"))

    assert table.data.startswith(b"\xef\xbb\xbfdate,name")
    assert calendar.text.startswith("BEGIN:VCALENDAR")


def test_a_reminder_that_falls_due_on_a_day_off_is_listed_for_the_next_working_day(drafting: Product) -> None:
    task = ask(drafting)
    drafting.clock.advance(days=5 - day_of(drafting.clock.now()).weekday())
    monday = day_of(drafting.clock.now()) + dt.timedelta(days=2)

    with drafting.engine.unit_of_work() as uow:
        uow.tasks.set_due_of_many({task.id: end_of(monday + dt.timedelta(days=2))}, reason="เร่งรัด")
    with drafting.engine.reading() as read:
        upcoming = upcoming_escalations(read.session, find_deadline(read.session, task.id), areas_of)

    assert (upcoming[0][0].days, day_of(upcoming[0][1])) == (-5, monday)


def test_a_due_date_tells_its_sum(drafting: Product) -> None:
    task = ask(drafting)

    page = switched_browser(drafting, PLANNER).get(f"/tasks/{task.id}/due")

    assert "10 วันทำการ นับแต่วันถัดจาก" in page.text
    assert "ไม่นับ" in page.text
    assert "วันเสาร์" in page.text


def test_each_row_of_the_inbox_leads_to_the_sum_of_its_due_date(drafting: Product) -> None:
    task = ask(drafting)
    browser = switched_browser(drafting, PLANNER)

    page = browser.get("/tasks?tab=takeable")

    (sum_,) = lxml.html.fromstring(page.text).xpath(f'//li[@data-task-row="{task.id}"]//details')
    (link,) = sum_.xpath(".//a/@href")
    assert sum_.get("hx-get") == link
    assert "วันทำการ" in sum_.find("summary").text_content()
    assert "10 วันทำการ นับแต่วันถัดจาก" not in page.text  # it is fetched when it is opened
    assert "10 วันทำการ นับแต่วันถัดจาก" in browser.get(link).text


def test_a_file_whose_area_is_changed_is_shown_again_with_its_days_ticked(drafting: Product) -> None:
    browser = switched_browser(drafting, ADMIN)
    text = "วันที่;ชื่อวันหยุด\n3 มี.ค. 2570;งานประจำปี\n13 เม.ย. 2570;ปี๋ใหม่เมือง\n"
    shown = browser.post("/holidays/import", {"text": text}).text
    sent = {"text": text, "take": "2027-03-03|TH|งานประจำปี", "area": "TH-55"}

    again = browser.post("/holidays/import", sent | {"act": "confirm", "seen": seen(shown)})

    assert again.status_code == 200
    assert ticked(again.text) == ["2027-03-03|TH-55|งานประจำปี"]
    assert "วันสงกรานต์" in again.text  # the nation has that day off already


def test_a_scanner_outage_blocks_only_uploaded_holidays(drafting: Product, tmp_path) -> None:
    drafting.clock.set("2026-12-08T09:00:00+07:00")
    with drafting.engine.unit_of_work() as uow:
        make_calendar_earlier(uow.session)
    store = DirectoryStore(tmp_path / "files", scanner=ClamAv(f"unix://{tmp_path / 'stopped'}"))
    drafting.app.extensions[EXTENSION] = dataclasses.replace(drafting.app.extensions[EXTENSION], files=store)
    browser = switched_browser(drafting, ADMIN)
    text = "2027-03-03,วันหยุดพิเศษ"

    typed = browser.post("/holidays/import", {"text": text}).text
    (form,) = lxml.html.fromstring(typed).xpath("//form[.//input[@name='shown']]")
    edited = browser.post("/holidays/import", dict(form.form_values()) | {"text": text.replace("03,", "04,")}).text
    shipped = browser.post("/holidays/import", {"act": "shipped"}).text
    uploaded = browser.post("/holidays/import", {"file": (io.BytesIO(text.encode()), "a.csv"), "with_hidden": "1"})

    assert [ticked(page)[0][:10] for page in (typed, edited, shipped)] == ["2027-03-03", "2027-03-04", "2026-12-16"]
    assert uploaded.status_code == 422
    assert "โปรแกรมตรวจไวรัสไม่ตอบสนอง" in uploaded.text
    assert lxml.html.fromstring(uploaded.text).get_element_by_id("with-hidden").checked


def test_the_holidays_of_an_upgrade_are_previewed_and_move_due_dates(drafting: Product) -> None:
    drafting.clock.set("2026-12-08T09:00:00+07:00")
    with drafting.engine.unit_of_work() as uow:
        make_calendar_earlier(uow.session)
    task = ask(drafting)
    browser = switched_browser(drafting, ADMIN)
    assert 'id="new-holidays"' in browser.get("/holidays").text
    assert 'id="new-holidays"' not in switched_browser(drafting, PLANNER).get("/holidays").text

    preview = browser.post("/holidays/import", {"act": "shipped"}).text
    assert [key[:10] for key in ticked(preview)] == ["2026-12-16", "2027-05-10"]
    assert due(drafting, task) == dt.date(2026, 12, 23)

    (form,) = lxml.html.fromstring(preview).xpath("//form[.//input[@name='shown']]")
    imported = browser.post("/holidays/import", dict(form.form_values()) | {"take": ticked(preview), "act": "confirm"})
    assert imported.status_code == 303
    assert due(drafting, task) == dt.date(2026, 12, 24)
    assert 'id="new-holidays"' not in browser.get("/holidays").text
    assert browser.post("/holidays/import", {"act": "shipped"}).status_code == 422

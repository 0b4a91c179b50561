"""The staff list import page previews a list, imports it once and returns the rejected rows."""

from __future__ import annotations

import io
import json
import re

import pytest
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.web.organization.staffing.staff_import.labels import REASON_MESSAGES
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.organization.approvals.changes import submit
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.appointments import appoint, correct_person, register_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.staff_import.reasons import StaffImportReason
from saanphaen.workflows.organization.staffing.undo import UndoStaffImport
from tests.support.core.conversions import run_conversion
from tests.support.organization.demo_people import ADMIN
from tests.support.organization.staff_list_pages import (
    CLERK,
    DRIVER,
    GOOD,
    HEAD,
    HEADS,
    NAN,
    UNCLEAR,
    fields,
    names,
    officers,
    people,
    send,
    workbook,
)
from tests.support.product import Product

GOVERNOR = "demo-th52-governor"


def test_a_list_is_seen_then_taken_once(drafting: Product) -> None:
    browser, before = drafting.browser(ADMIN), people(drafting)

    address = send(browser, workbook(*GOOD)).location
    seen = browser.get(address).text
    untouched = people(drafting)
    answers = [browser.post(address, {**fields(seen), "act": "take"}) for _click in range(2)]

    assert "ระบบจะเพิ่มหน่วยงานใหม่: สำนักงานเกษตรจังหวัดน่าน" in seen
    assert untouched == before
    assert [answer.status_code for answer in answers] == [303, 303]
    assert people(drafting) == before + 2
    assert names(drafting, "province_strategy@TH-55") == ["นางสาวบุญ สมมติ"]
    assert "นำเข้าทะเบียนแล้ว" in browser.get(address).text


def test_a_corrected_name_stays_until_somebody_chooses_the_list(drafting: Product) -> None:
    browser, right, wrong = drafting.browser(ADMIN), "นายก้องภพ สมมติ", GOOD[0][1]
    address = send(browser, workbook(GOOD[0])).location
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})
    with drafting.engine.unit_of_work() as uow:
        person = uow.session.scalars(select(Person.id).where(Person.name == wrong)).one()
        correct_person(uow.session, person, name=right, email="kong@nan.example", actor=uow.actor, now=uow.now)

    address = send(browser, workbook(GOOD[0])).location
    seen = browser.get(address).text
    (question,) = [name for name in fields(seen) if name.startswith("answer:") and name != "answer:secretary"]
    browser.post(address, {**fields(seen), question: f"take:{wrong}", "act": "look"})
    chosen = browser.get(address).text

    assert (f"{right} (ตามทะเบียน)" in seen, f"{wrong} (ตามรายชื่อ)" in seen) == (True, True)
    assert fields(seen)[question] == [f"keep:{right}"]
    assert "นำเข้าทะเบียน 1 แถว" not in seen
    assert "นำเข้าทะเบียน 1 แถว" in chosen


def test_ticks_on_several_pages_of_missing_people_are_kept(drafting: Product, monkeypatch) -> None:
    monkeypatch.setattr("saanphaen.web.organization.staffing.staff_import.preview.LINES_PER_PAGE", 1)
    browser, staff = drafting.browser(ADMIN), officers(6)
    address = send(browser, workbook(*staff)).location
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})
    address = send(browser, workbook(*staff[2:])).location
    whole = browser.post(address, {**fields(browser.get(address).text), "answer:whole": "whole", "act": "look"})

    first = fields(browser.get(whole.location).text)
    turned = browser.post(address, {**first, "end": first["there"], "missing_page": "2"})
    second = fields(browser.get(turned.location).text)
    browser.post(address, {**second, "end": second["there"], "act": "take"})

    assert (len(first["there"]), len(second["there"])) == (1, 1)
    with drafting.engine.reading() as read:
        assert set(read.session.scalars(select(Person.name).where(Person.left_at.is_not(None)))) >= {
            row[1] for row in staff[:2]
        }


def test_what_came_of_a_list_adds_up(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    gone = (4, "นางเก่า สมมติ", "นักวิชาการเกษตร", "สนง.เกษตร จ.น่าน", None, "1/10/2560", "30/9/2562")
    address = send(browser, workbook(*GOOD, GOOD[0], gone, UNCLEAR)).location
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})

    page = browser.get(address).text
    said = " ".join(re.sub(r"<[^>]+>", " ", page).split())

    assert "รายชื่อ 5 แถว = บุคลากร 3 คน + 1 แถวที่เป็นบุคคลซ้ำ + 1 แถวที่ยังไม่ได้นำเข้า" in said
    assert "บุคลากร 3 คน = ดำรงตำแหน่งอยู่ 2 คน + พ้นจากตำแหน่งแล้ว 1 คน" in said
    assert "แถวที่เป็นบุคคลซ้ำ แถวที่ 4: นายก้อง สมมติ" in said
    assert {"#again", "#over", "#left"} <= set(re.findall(r'href="(#\w+)"', page))
    assert "ผู้ที่พ้นจากตำแหน่งแล้ว" in said
    assert "นางเก่า สมมติ" in said


def test_what_is_not_taken_comes_back_and_can_be_fixed(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    address = send(browser, workbook(*GOOD, UNCLEAR)).location
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})

    returned = browser.get(f"{address}/returned")
    rows = list(load_workbook(io.BytesIO(returned.data)).active.iter_rows(values_only=True))
    fixed = [cell if cell != "หน่วยเฉพาะกิจ" else "สำนักงานประมงจังหวัดน่าน" for cell in rows[1]]
    again = browser.get(send(browser, workbook(fixed, heads=rows[0])).location).text
    untouched = browser.get(send(browser, returned.data).location).text

    assert rows[0][:-1] == HEADS
    assert (len(rows), rows[1][1:4]) == (2, ("นายกล้า สมมติ", "=หัวหน้าหน่วย", "หน่วยเฉพาะกิจ"))
    assert "หน่วยงาน" in rows[1][-1]
    assert "นำเข้าทะเบียน 1 แถว" in again
    assert "มี 1 แถวที่ต้องแก้ไขก่อน" in untouched


def test_a_result_that_an_earlier_release_stored_as_sentences_still_shows_them(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    address = send(browser, workbook(*GOOD, UNCLEAR)).location
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})
    with drafting.engine.unit_of_work() as uow:
        stored = uow.session.scalars(select(StoredImport)).one()
        counts = {name: value for name, value in json.loads(stored.outcome).items() if name not in {"report", "sum"}}
        stored.outcome = json.dumps(counts | {"reasons": ["ไม่ตรง 100%"], "staffing": ["ยังไม่มีผู้ดำรงตำแหน่ง"]})

    run_conversion(drafting.engine, "import_results")

    page = browser.get(address).text
    assert ("ไม่ตรง 100%" in page, "ยังไม่มีผู้ดำรงตำแหน่ง" in page) == (True, True)
    rows = load_workbook(io.BytesIO(browser.get(f"{address}/returned").data)).active.iter_rows(values_only=True)
    assert list(rows)[1][-1] == "ไม่ตรง 100%"


def test_a_question_is_answered_where_it_is_asked(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    address = send(browser, workbook(UNCLEAR)).location
    asked = fields(browser.get(address).text)
    (question,) = [name for name in asked if name.startswith("answer:")]

    browser.post(address, {**asked, question: "new:agency", "act": "look"})
    answered = browser.get(address).text
    browser.post(address, {**fields(answered), "act": "take"})

    assert "หน่วยเฉพาะกิจ" in answered
    with drafting.engine.reading() as read:
        assert read.session.scalar(select(Person.id).where(Person.name == "นายกล้า สมมติ")) is not None


def test_answers_hold_for_the_next_list_with_the_same_words(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    first = send(browser, workbook(*GOOD, UNCLEAR)).location
    asked = fields(browser.get(first).text)
    (question,) = [name for name in asked if name.startswith("answer:") and "หน่วย" in name]
    browser.post(first, {**asked, question: "leave", "take": ["1"], "act": "look"})

    second = send(browser, workbook(*GOOD, UNCLEAR)).location
    again = fields(browser.get(second).text)
    browser.post(second, {**again, "act": "take"})
    third = send(browser, workbook(GOOD[1], (2, "นายใหม่ สมมติ", *UNCLEAR[2:]))).location
    returned = browser.get(f"{second}/returned").data
    fixed = fields(browser.get(send(browser, returned).location).text)

    assert (again[question], again["take"]) == (["leave"], ["1"])
    assert names(drafting, "province_strategy@TH-55") == ["นางสาวบุญ สมมติ"]
    assert fields(browser.get(third).text)[question] == ["leave"]
    assert (fixed[question], fixed["take"]) == ([""], ["0"])  # what came back is there to be taken


def test_what_was_unticked_is_left_out(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    address = send(browser, workbook(*GOOD)).location
    seen = fields(browser.get(address).text)

    browser.post(address, {**seen, "take": ["0"], "act": "take"})

    assert names(drafting, "province_strategy@TH-55") == []
    assert "ผู้นำเข้าเลือกไม่นำเข้าแถวนี้" in browser.get(address).text


def test_who_is_gone_ends_when_ticked(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    first, other = GOOD[1], (1, "นายใหม่ สมมติ", *GOOD[1][2:5], "1/10/2568")
    for row in (first, other):
        address = send(browser, workbook(row)).location
        browser.post(address, {**fields(browser.get(address).text), "act": "take"})
    address = send(browser, workbook(other)).location
    seen = fields(browser.get(address).text)

    browser.post(address, {**seen, "end": seen["there"], "act": "take"})

    assert names(drafting, "province_strategy@TH-55") == ["นายใหม่ สมมติ"]


def test_what_a_remark_says_is_told_by_its_row_and_ends_nothing_unasked(drafting: Product) -> None:
    browser, remarks = drafting.browser(ADMIN), ("ย้ายปีหน้า", "เกษียณ 30 ก.ย. 2599")
    rows = [(*row[:6], remark) for row, remark in zip((GOOD[0], GOOD[1]), remarks, strict=True)]
    address = send(browser, workbook(*rows, heads=(*HEADS[:6], "หมายเหตุ"))).location
    seen = browser.get(address).text

    browser.post(address, {**fields(seen), "act": "take"})

    assert "หมายเหตุที่ควรตรวจ 2 รายการ" in seen
    assert "แถวที่ 2, นายก้อง สมมติ: โปรดตรวจหมายเหตุ “ย้ายปีหน้า”" in seen
    assert "เป็นวันสุดท้ายในตำแหน่งหรือไม่" in seen
    with drafting.engine.reading() as read:
        (holder,) = holders_of(read.session, "province_strategy@TH-55", read.now)
    assert holder.valid_to is None


def test_nothing_is_taken_that_nobody_has_looked_at(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    governor = (1, "นายก้อง สมมติ", "ผู้ว่าราชการจังหวัดน่าน", "จังหวัดน่าน", None, None, None)
    address = send(browser, workbook(governor)).location
    seen = fields(browser.get(address).text)
    with drafting.engine.unit_of_work() as uow:  # somebody else was faster
        other = register_person(uow.session, "นายอื่น สมมติ").id
        appoint(uow.session, other, "governor@TH-55", start=uow.now, actor=uow.actor, now=uow.now)

    browser.post(address, {**seen, "act": "take"})
    page = browser.get(address).text

    assert "มีผู้แก้ไขทะเบียนในระหว่างนี้" in page
    assert "ปัจจุบัน: นายอื่น สมมติ" in page
    assert names(drafting, "governor@TH-55") == ["นายอื่น สมมติ"]


def test_heads_bring_the_people_of_their_own_province_only(drafting: Product) -> None:
    governor = drafting.browser(GOVERNOR)

    assert governor.get("/people/import/TH-52").status_code == 200
    assert governor.get(NAN).status_code == 403
    away = {"file": (io.BytesIO(workbook(*GOOD)), "a.xlsx"), "province": "TH-55"}
    assert governor.post("/people/import/TH-52", away, content_type="multipart/form-data").status_code == 403


@pytest.mark.parametrize(
    ("content", "name", "words"),
    [
        (b"", "", "โปรดเลือกไฟล์ก่อน"),
        (b"", "empty.xlsx", "ไม่มีข้อมูล"),
        (bytes.fromhex("d0cf11e0a1b11ae1") + bytes(600), "old.xls", ".xlsx"),
        (b"%PDF-1.4", "letter.pdf", "letter.pdf"),
    ],
)
def test_a_file_that_is_no_list_is_told(drafting: Product, content: bytes, name: str, words: str) -> None:
    answer = send(drafting.browser(ADMIN), content, name)

    assert answer.status_code == 422
    assert words in re.sub(r"<[^>]+>", " ", answer.text.split("data-error-summary")[1].split("</div>")[0])


def test_every_reason_has_its_words() -> None:
    assert set(REASON_MESSAGES) == set(StaffImportReason)


def test_the_importer_chooses_who_plans_and_who_is_secretary(drafting: Product) -> None:
    browser, before = drafting.browser(ADMIN), people(drafting)
    address = send(browser, workbook(*GOOD, DRIVER, CLERK, HEAD)).location
    seen = browser.get(address).text
    assert "ผู้ใดเป็นเลขานุการ ก.บ.จ." in seen
    assert (fields(seen)["take"], re.findall(r'name="grant" value="(\d)"', seen)) == (["0", "1", "4"], ["2", "3"])

    browser.post(address, {**fields(seen), "grant": "3", "answer:secretary": "line:4", "act": "look"})
    browser.post(address, {**fields(browser.get(address).text), "act": "take"})

    assert people(drafting) == before + 4
    assert set(names(drafting, "agency@TH-55-A1")) == {GOOD[0][1], CLERK[1]}
    assert names(drafting, "province_committee@TH-55") == names(drafting, "province_office_head@TH-55") == [HEAD[1]]
    assert "ไม่มีหน้าที่ด้านแผน 1 แถว" in browser.get(address).text
    again = browser.get(send(browser, workbook(*GOOD, DRIVER, CLERK, HEAD)).location).text
    assert ("answer:secretary" in again, 'value="take"' in again) == (False, False)


def test_the_result_names_the_roles_that_nobody_holds(drafting: Product) -> None:
    browser = drafting.browser(ADMIN)
    address = send(browser, workbook(GOOD[1], DRIVER)).location

    browser.post(address, {**fields(browser.get(address).text), "act": "take"})

    vacant = re.findall(r"data-staffing>(.*?): ยังไม่มีผู้รับผิดชอบ", browser.get(address).text)
    assert vacant == ["สำนักงานเกษตรจังหวัดน่าน", "เลขานุการ ก.บ.จ. จังหวัดน่าน"]


def test_one_list_of_the_country_is_imported_recognised_again_and_withdrawn(drafting: Product) -> None:
    browser, country = drafting.browser(ADMIN), "/people/import/TH"
    rows = (
        GOOD[0],
        (2, "นายแพร่ สมมติ", "นักวิชาการเกษตร", "สำนักงานเกษตรจังหวัดแพร่"),
        (3, "นางงบ สมมติ", "นักวิเคราะห์งบประมาณ", "สำนักงบประมาณ"),
        (4, "นายกรม สมมติ", "นักวิเคราะห์นโยบายและแผน", "กรมการปกครอง"),
    )
    assert f'href="{country}"' in browser.get("/people/import").text
    assert drafting.browser(GOVERNOR).get(country).status_code == 403
    address = send(browser, workbook(*rows), address=country).location
    answer = {"answer:office:where/กรมการปกครอง": "at:central_team@TH", "act": "look"}
    browser.post(address, {**fields(browser.get(address).text), **answer})

    browser.post(address, {**fields(browser.get(address).text), "act": "take"})

    assert names(drafting, "agency@TH-55-A1") == ["นายก้อง สมมติ"]
    assert names(drafting, "agency@TH-54-A1") == ["นายแพร่ สมมติ"]
    assert "นางงบ สมมติ" in names(drafting, "budget_bureau@TH")
    assert "นายกรม สมมติ" in names(drafting, "central_team@TH")
    again = browser.get(send(browser, workbook(*rows, ()), name="again.xlsx", address=country).location).text
    assert (again.count('name="take"'), again.count("data-counted")) == (len(rows), 0)
    with drafting.engine.unit_of_work() as uow:
        submit(uow, UndoStaffImport(int(address.rpartition("/")[2])))
    assert names(drafting, "agency@TH-54-A1") == []

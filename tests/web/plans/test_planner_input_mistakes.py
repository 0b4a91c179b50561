"""Task pages handle planners' mistakes with dates and plan documents, and preserve their text."""

from __future__ import annotations

import datetime as dt
import io
import re
from collections.abc import Mapping
from pathlib import Path

import pytest
from lxml import html
from openpyxl import load_workbook

from saanphaen import web
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.workflows.core.spreadsheets import ExportSheet
from tests.support.core.task_forms import date_fields, form, typed
from tests.support.plans.plan_pages import A_PDF, fetch, files_of, send
from tests.support.plans.task_steps import GOVERNOR, PLANNER, all_present, begin, filled, to_the_draft
from tests.support.product import Product
from tests.support.speedups.scenario_cache import cached_scenario_step


@cached_scenario_step
def to_the_meeting(product: Product) -> str:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    invited = [{"sector": "regional", "name": "สำนักงานสมมติ"}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    return key


def said_of(product: Product, key: str, element: str, day: dt.date, more: Mapping[str, str]) -> str:
    """Send a task with a day; returns whether it is refused or asked about, and why."""
    planner, task = begin(product, key, element, product.task(key, element).candidate_groups[0])
    form = planner.get(f"/tasks/{task}").text
    sent = all_present(form, day) if element == "hold_meeting" else filled(form) | date_fields("meeting_date", day)
    sent |= more
    page = html.fromstring(planner.post(f"/tasks/{task}/complete", sent).text)
    (told,) = page.xpath("//fieldset/p[@class='field-error' or @class='field-question'] | //*[@data-questions]//li")
    return f"{told.get('class')}: {' '.join(told.text_content().split())}"


def test_what_was_on_paper_shortly_before_is_asked_about_and_what_cannot_be_is_refused(product: Product) -> None:
    key, summary = to_the_meeting(product), {"v:summary": "สรุป"}
    near, far = product.day(-5), product.day(-61)

    assert re.match("field-error.*หนังสือเชิญ.*60 วัน", said_of(product, key, "hold_meeting", far, summary))
    assert re.match("field-question.*ลงนามหนังสือเชิญ", said_of(product, key, "hold_meeting", near, summary))

    product.act(key, "hold_meeting", {"held_on": product.day(-90), "summary": "สรุป", "opinions": []})
    approved = {"v:meeting_no": "3/2569", "v:outcome": "approve"}
    told = [said_of(product, key, "committee_resolution", day, approved) for day in (far, near)]
    assert re.match("field-error.*ไฟล์ของแผนฉบับนี้.*60 วัน", told[0])
    assert told[1].startswith("field-question")
    assert "ไฟล์ของแผนฉบับนี้" in told[1]


def test_minutes_begin_no_edition_and_a_replaced_book_is_named(product: Product) -> None:
    key = to_the_meeting(product)
    planner, address = begin(product, key, "hold_meeting", PLANNER)[0], f"/plans/{key}"
    book, part = next(file for file in files_of(product) if file.role == "plan"), {"HX-Request": "true"}

    minutes = send(planner, name="รายงาน.pdf", address=address, role="minutes", headers=part)
    assert files_of(product)[-1].edition_id is None
    assert 'id="edition-2"' not in minutes.text

    replaced = send(planner, A_PDF + b"4", "แผน_v4.pdf", address=address, replaces=str(book.id), headers=part)
    assert f"ใช้ “แผน_v4.pdf” แทน “{book.name}” ในฉบับที่ 2 แล้ว" in replaced.text
    send(planner, name="เฉพาะฉบับ.pdf", address=address, role="minutes", keep="edition")
    assert files_of(product)[-1].edition_id is not None


def test_sealed_minutes_are_superseded_and_stay_as_they_were(product: Product) -> None:
    key = to_the_meeting(product)
    planner, address = begin(product, key, "hold_meeting", PLANNER)[0], f"/plans/{key}"

    def rows() -> list[str]:
        page = html.fromstring(planner.get(f"{address}?tab=documents").text)
        files = page.xpath("(//*[@id='plan-documents']//ul[@class='file-rows'])[last()]/li")
        return [" ".join(row.text_content().split()) for row in files]

    def offered() -> list[str]:
        page = html.fromstring(planner.get(f"{address}?tab=documents").text)
        return [one.get("value") for one in page.xpath("//*[@id='upload-replaces']/optgroup/option")]

    send(planner, A_PDF + b"1", "ผิด.pdf", address=address, role="minutes")
    wrong = files_of(product)[-1]
    product.act(key, "hold_meeting", {"held_on": product.day(-5), "summary": "สรุป", "opinions": []})
    product.act(key, "committee_resolution", {"meeting_no": "3/2569", "meeting_date": product.day()}, "approve")
    assert "นำออกไม่ได้" in rows()[0]
    assert offered() == [str(wrong.id)]
    told = planner.get(f"{address}?tab=consultations").text
    assert "ลงนามหนังสือเชิญหลังวันประชุม" in told
    assert "เพียง 0 วัน" not in told
    product.clock.advance(minutes=1)

    send(planner, A_PDF + b"2", "ถูก.pdf", address=address, role="minutes")
    said = send(planner, A_PDF + b"2", "ถูก.pdf", address=address, replaces=str(wrong.id), headers={"HX-Request": "1"})
    assert "ใช้ “ถูก.pdf” แทน “ผิด.pdf”" in said.text
    assert 'id="edition-2"' not in said.text
    send(planner, A_PDF + b"3", "ถูก.pdf", address=address, role="minutes")
    send(planner, A_PDF + b"4", "ถูกกว่า.pdf", address=address, replaces=offered()[0])
    first, last = rows()
    assert first.startswith("ถูกกว่า.pdf รายงานการประชุม")
    assert re.match("ผิด.pdf.*ถูกแทนที่ด้วย “ถูกกว่า.pdf”", last)
    assert offered() == [str(files_of(product)[-1].id)]
    assert fetch(planner, wrong, address).data == A_PDF + b"1"
    assert product.engine.verify_audit().verified
    signer, task = begin(product, key, "sign_submission", GOVERNOR)
    assert "ถูกแทนที่ด้วย “ถูกกว่า.pdf”" in signer.get(f"/tasks/{task}").text

    planner.post(f"{address}/files/{files_of(product)[-1].id}/remove", {})
    assert ["ถูกแทนที่" in row for row in rows()] == [False]

    back = filled(signer.get(f"/tasks/{task}").text) | {"v:outcome": "return", "v:comment": "แก้รายงาน"}
    after = signer.get(signer.confirm(f"/tasks/{task}/complete", back).headers["Location"]).text
    assert "“ลงนามส่งแผน (ฉบับที่ 1)”: บันทึกผล “ส่งกลับแก้ไข” แล้ว" in after


@pytest.mark.usefixtures("english")
@pytest.mark.parametrize(
    ("own", "example"),
    [({}, "1,250.50"), ({"decimalDigits": 0}, "1,250"), ({"decimalDigits": 0, "validate": {"max": 30}}, "30")],
)
def test_the_example_of_a_number_is_one_that_the_field_takes(own: dict[str, object], example: str) -> None:
    (error,) = form({"type": "number", "key": "people", "label": "People", **own}).submit({}, typed(people="x")).errors

    assert error.message.endswith(f"such as {example}.")


def test_no_field_for_a_text_lets_the_browser_cut_it() -> None:
    cutting = [
        path.name
        for path in Path(web.__file__).with_name("templates").rglob("*.html")
        for longest in re.findall(r' maxlength="([^"]+)"', path.read_text())
        if path.name not in {"sign_in.html", "entries.html"}  # passwords and codes
        if not longest.isdecimal() or int(longest) > 100  # searches and parts of dates
    ]

    assert cutting == []


def test_a_spreadsheet_shows_the_lines_of_a_text(product: Product) -> None:
    with product.app.test_request_context():
        answer = download_sheet(ExportSheet(name="x", headings=["เหตุผล"], rows=[["- ข้อ ๑\nข้อ ๒\t๕"]]), "xlsx")

    cell = load_workbook(io.BytesIO(answer.get_data())).worksheets[0]["A2"]
    assert (cell.value, cell.alignment.wrap_text) == ("- ข้อ ๑\nข้อ ๒\t๕", True)

"""Previews and commands attribute to a file only what it states, and say each thing once."""

from tests.support.command import Command
from tests.support.imports.import_cases import CASES, JOB
from tests.support.imports.import_pages import count, product, send, upload
from tests.support.imports.list_files import workbook

__all__ = ["product"]
STAFF = (("ที่", "ชื่อ - สกุล", "ตำแหน่ง", "Start date"), (1, "นายปลา ว่ายน้ำ", JOB, "1/25/2025"), (2, "นายปู ม้าลาย", JOB))


def test_guesses_and_running_numbers_are_not_quoted_as_statements(product):
    case = CASES["staff"]
    page = upload(product.browser(case.person), case, workbook(*STAFF, sheet="ประมง")).text

    assert [text for text in ("ระบบอ่านได้", "ระบบอนุมานจากไฟล์", "ระบบเสนอ รอคำตอบ") if text not in page] == []
    assert [text for text in ("ไฟล์ระบุ", "ข้อรอคำตอบ") if text in page] == []


def test_people_are_imported_into_the_office_that_their_sheet_names(product):
    case = CASES["staff"]
    browser, before = product.browser(case.person), count(product, case.table)
    upload(browser, case, workbook(*STAFF, sheet="สสจ.ลำปาง"))
    key = "context:unit@สสจ.ลำปาง"
    browser.post("/imports/1/choices", {"question": key, f"choice:{key}": "สสจ.ลำปาง"})

    send(browser, case, browser.get("/imports/1"))
    assert count(product, case.table) == before + 2


def test_the_command_names_districts_and_prints_a_repeated_warning_once(product, sqlite_url, tmp_path):
    file = tmp_path / "waste.xlsx"
    rows = [("ปริมาณขยะ", area, year, 10, "ตัน") for area in ("แม่ทะ", "เถิน", "อื่น ๆ") for year in (2565, 2566)]
    file.write_bytes(workbook(("ตัวชี้วัด", "อำเภอ", "ปี", "ค่า", "หน่วย"), *rows))

    output = Command(sqlite_url, tmp_path)(*CASES["projects"].command, str(file)).output
    assert "new in the plan: ปริมาณขยะ (อ.แม่ทะ" in output
    assert output.count("It is not clear which district") == 1

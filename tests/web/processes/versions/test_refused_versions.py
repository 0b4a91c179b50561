"""New versions of processes that are refused: hostile, broken or too large files, and entries that cannot be used."""

from __future__ import annotations

import io
import zipfile

import pytest

from tests.support.web import DECIDE_FILE, Browser, Office, plan_diagram


def _zip() -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("plan.bpmn", plan_diagram())
    return packed.getvalue()


BOMB = (
    b'<?xml version="1.0"?><!DOCTYPE d [<!ENTITY a "aaaaaaaaaa"><!ENTITY b "&a;&a;&a;&a;&a;&a;&a;&a;&a;&a;">'
    b'<!ENTITY c "&b;&b;&b;&b;&b;&b;&b;&b;&b;&b;">]><d>&c;</d>'
)
FILE_ENTITY = b'<?xml version="1.0"?><!DOCTYPE d [<!ENTITY a SYSTEM "file:///etc/passwd">]><d>&a;</d>'


HOSTILE = [
    ("bomb.bpmn", BOMB, "DOCTYPE"),
    ("entity.bpmn", FILE_ENTITY, "DOCTYPE"),
    ("broken.bpmn", plan_diagram()[:300], "เนื้อหา XML ผิดรูปแบบที่บรรทัด"),
    ("empty.bpmn", b"", "ไฟล์ว่างเปล่า"),
    ("page.bpmn", b"<html><body>x</body></html>", "ขึ้นต้นด้วย “html”"),
    ("plan.zip", _zip(), "ต้องแก้ไข"),
    ("picture.png", b"\x89PNG\r\n\x1a\n" + b"\x00" * 100, "ต้องแก้ไข"),
    ("deep.bpmn", b"<a>" * 5_000 + b"</a>" * 5_000, "ต้องแก้ไข"),
    ("large.bpmn", b"<" + b"x" * 25_100_000, "ไฟล์ใหญ่เกินกำหนด"),
    ("only.form", DECIDE_FILE[1], "ไม่มีไฟล์แผนภาพ"),
    ("thai.bpmn", "<แผน/>".encode("tis-620"), "ต้องแก้ไข"),
]


def test_hostile_and_broken_files_get_a_clear_answer(admin: Browser) -> None:
    for name, content, told in HOSTILE:
        answer = admin.deploy((name, content), note="เก็บไว้")

        assert (name, answer.status_code) == (name, 422)
        assert told in answer.text, name
        assert "เก็บไว้" in answer.text, name


def test_a_broken_form_is_told_with_its_file(admin: Browser) -> None:
    answer = admin.deploy(("plan.bpmn", plan_diagram()), ("decide.form", b"{not json"))

    assert answer.status_code == 422
    assert "อ่านไม่ได้: ขาดชื่อในเครื่องหมายคำพูด ที่บรรทัด 1 คอลัมน์ 2" in answer.text
    assert "decide.form" in answer.text


def test_more_than_a_request_may_hold_is_refused_by_its_page(sqlite_url: str) -> None:
    office = Office(sqlite_url, upload_limit=100_000)

    answer = office.browser("admin").deploy(("plan.bpmn", b"x" * 200_000))

    assert answer.status_code == 413
    assert "ใหญ่เกิน" in answer.text
    office.close()


@pytest.mark.parametrize(
    ("files", "told"),
    [
        ([], "เลือกไฟล์แผนภาพ"),
        ([("plan.bpmn", b"x"), ("desk/plan.bpmn", b"y")], "มีไฟล์ชื่อ plan.bpmn สองไฟล์"),
        ([("x" * 300 + ".bpmn", b"x")], "ชื่อไฟล์ยาวเกิน"),
    ],
)
def test_entries_that_cannot_be_used_are_told_beside_their_field(
    admin: Browser, files: list[tuple[str, bytes]], told: str
) -> None:
    answer = admin.deploy(*files)

    assert answer.status_code == 422
    assert answer.text.count(told) == 2  # in the summary, and beside the field


def test_a_note_or_name_that_is_too_long_is_told_and_kept(admin: Browser) -> None:
    answer = admin.deploy(("plan.bpmn", plan_diagram()), DECIDE_FILE, note="ก" * 5_001, version_tag="t" * 61)

    assert answer.status_code == 422
    assert "ก" * 5_001 in answer.text
    assert "“เปลี่ยนอะไร เพราะอะไร” ยาวได้ไม่เกิน 5,000 ตัวอักษร" in answer.text
    assert "“ชื่อรุ่น” ยาวได้ไม่เกิน 60 ตัวอักษร" in answer.text

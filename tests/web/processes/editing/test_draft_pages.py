"""Process drafts are created, saved, proposed and approved by a second person on the web pages."""

from __future__ import annotations

import html
import io
import json
import re

import pytest
from werkzeug.test import TestResponse

from tests.support.web import Browser, Office


def _begin(client: Browser, office: Office) -> str:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
    answer = client.post("/processes/drafts", {"definition": version.id})
    assert answer.status_code == 303
    return answer.location.removesuffix("/edit")


def _xml(client: Browser, draft: str) -> tuple[str, int]:
    found = re.search(r'data-settings="([^"]*)"', client.get(f"{draft}/edit").text)
    assert found is not None
    settings = json.loads(html.unescape(found.group(1)))
    return settings["xml"], settings["revision"]


def _save(client: Browser, draft: str, xml: str, revision: int) -> TestResponse:
    return client.post(f"{draft}/save", _drawn(xml, revision))


def _drawn(xml: str, revision: int) -> dict[str, object]:
    return {"revision": revision, "files": (io.BytesIO(xml.encode()), "plan.bpmn")}


def test_what_is_drawn_is_kept_and_checked(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)

    kept = _save(admin, draft, xml.replace('id="decide"', 'id="decide" name="ตัดสิน"', 1), revision)
    broken = _save(admin, draft, xml.replace("sequenceFlow", "noFlow"), kept.json["revision"])

    assert (kept.status_code, kept.json["revision"]) == (200, revision + 1)
    assert broken.status_code == 200
    assert any(problem["refuses"] for problem in broken.json["problems"]), "kept, and told what is wrong"


def test_a_save_from_the_canvas_keeps_the_files_comments(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)
    commented = re.sub(r'<[\w:]+ id="decide"', r"<!-- order 12 -->\g<0>", xml, count=1) + "<!-- licence -->"
    _save(admin, draft, commented, revision)

    for count in (1, 2):
        saved = _save(
            admin, draft, xml.replace('id="decide"', f'id="decide" startQuantity="{count}"', 1), revision + count
        )

    stored = _xml(admin, draft)[0]
    assert saved.json["merged"] is None
    assert re.findall("<!-- (.*?) -->", stored) == ["licence", "order 12"]
    assert re.search(r'order 12 --><[\w:]+ id="decide" startQuantity="2"', stored)


@pytest.mark.parametrize(("encoding", "codec"), [("UTF-16", "utf-16"), ("windows-874", "cp874")])
def test_a_file_drawn_elsewhere_opens_whatever_character_set_it_is_in(
    admin: Browser, office: Office, encoding: str, codec: str
) -> None:
    xml, _ = _xml(admin, _begin(admin, office))
    assert "ยกร่างแผน" in xml
    file = io.BytesIO(xml.replace("UTF-8", encoding, 1).replace("utf-8", encoding, 1).encode(codec))

    begun = admin.post("/processes/drafts", {"files": (file, "plan.bpmn")})

    assert begun.status_code == 303
    assert "ยกร่างแผน" in _xml(admin, begun.location.removesuffix("/edit"))[0]


@pytest.mark.parametrize("name", ["บันทึกข้อความ.docx", "plan.form"])
def test_a_file_that_is_no_diagram_begins_no_draft(admin: Browser, office: Office, name: str) -> None:
    answer = admin.post("/processes/drafts", {"files": (io.BytesIO(b"{}"), name)})

    assert answer.status_code == 422
    assert "ไฟล์นี้ไม่มีแผนภาพที่เปิดได้ โปรดเลือกไฟล์ .bpmn" in answer.text
    with office.engine.reading() as read:
        assert read.drafts.find() == []


def test_the_second_person_reads_what_changes_in_sentences(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)
    assert "ยังไม่มี ทำงานเหมือนรุ่นที่ 1" in admin.get(draft).text

    _save(admin, draft, xml.replace("ยกร่างแผน", "ยกร่างและตรวจแผน"), revision)

    assert "เปลี่ยนชื่อ จาก ยกร่างแผน เป็น ยกร่างและตรวจแผน" in admin.get(draft).text


def test_a_stale_save_names_who_was_faster_and_mine_becomes_a_copy(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    _save(office.browser("second"), draft, xml + "<!-- his -->", revision)

    refused = _save(admin, draft, xml + "<!-- mine -->", revision)
    copy = admin.post(f"{draft}/copy", _drawn(xml + "<!-- mine -->", revision))

    assert refused.status_code == 409
    assert (refused.json["title"], refused.json["by"]) == ("มีคนอื่นแก้ไขร่างนี้แล้ว", "ผู้ดูแล คนที่สอง")
    assert "mine" in _xml(admin, f"/processes/drafts/{copy.json['id']}")[0]


def test_who_was_faster_themselves_in_another_window_is_told_so(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)
    _save(admin, draft, xml, revision)

    drawn = _save(admin, draft, xml, revision)
    listed = admin.post(f"{draft}/step", {"revision": revision, "step": "draft", "v:name": "ยกร่าง"})

    assert drawn.json["title"] == "ท่านแก้ไขร่างนี้ในอีกหน้าต่างหนึ่งแล้ว"
    assert drawn.json["by"] == "ท่านเองในอีกหน้าต่างหนึ่ง"
    assert "ท่านเองในอีกหน้าต่างหนึ่ง แก้ไขร่างนี้เมื่อ" in listed.text


@pytest.mark.parametrize("sent", [{}, {"revision": "1"}, {"revision": "x", "files": "y"}])
def test_what_is_no_save_is_refused_without_a_fault(admin: Browser, office: Office, sent: dict[str, str]) -> None:
    draft = _begin(admin, office)

    assert admin.post(f"{draft}/save", sent).status_code == 400


@pytest.mark.parametrize("name", ["../../plan.bpmn", "a\\\\plan.bpmn", "/plan.bpmn"])
def test_a_file_of_a_draft_has_a_name_and_no_path(admin: Browser, office: Office, name: str) -> None:
    draft = _begin(admin, office)
    xml, revision = _xml(admin, draft)
    files = (io.BytesIO(xml.encode()), name)

    assert admin.post(f"{draft}/save", {"revision": str(revision), "files": files}).status_code == 400
    with office.engine.reading() as read:
        assert name not in read.drafts.files(read.drafts.find()[0].id)


def test_nobody_approves_what_they_proposed(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    without_note = admin.post(f"{draft}/propose", {"revision": 1, "v:note": ""})
    proposed = admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ปรับชื่อขั้นตอน"})

    refused = admin.post(f"{draft}/approve", {"revision": 2})

    assert (without_note.status_code, proposed.status_code, refused.status_code) == (422, 303, 422)
    assert "ผู้ดูแลระบบอีกคน" in refused.text
    with office.engine.reading() as read:
        assert read.deployments.latest("plan").version == 1


def test_an_old_page_of_a_draft_decides_nothing(admin: Browser, office: Office) -> None:
    draft = _begin(admin, office)
    admin.post(f"{draft}/discard", {"revision": 1})

    late = admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ช้าไป"}, follow_redirects=True)

    assert "ร่างนี้เปลี่ยนไปหลังจากท่านเปิดหน้านี้" in late.text
    assert "พักไว้" in late.text
    assert (late.status_code, late.text.count("ช้าไป")) == (409, 1)

    admin.post(f"{draft}/restore", {"revision": 2})
    outdated = admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ช้าไป"})
    repeated = [admin.post(f"{draft}/propose", {"revision": 3, "v:note": "ช้าไป"}).status_code for _ in range(2)]

    assert (outdated.status_code, "ช้าไป</textarea>" in outdated.text) == (409, True)
    assert repeated == [303, 303]


def test_a_new_process_begins_with_a_start(admin: Browser) -> None:
    answer = admin.post("/processes/drafts", {"title": 'ขอ "ขยาย" เวลา'})

    xml, _revision = _xml(admin, answer.location.removesuffix("/edit"))

    assert "startEvent" in xml
    assert "ขอ" in admin.get("/processes/drafts").text

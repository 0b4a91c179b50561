"""The audit page: searching, verifying and exporting the audit log, file access records and account actions."""

from __future__ import annotations

import csv
import dataclasses
import io
import threading
import zipfile
from pathlib import Path

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import SYSTEM, HistoryFilter, InvalidArgument, ProcessEngine, SigningKey
from saanphaen.web.administration.audit import verify_views, views
from saanphaen.web.administration.audit.anchors.delivery import write_anchor
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.plans.models import PlanFile
from tests.acceptance.story import LETTER, MEETING
from tests.support.administration.audit import found, search
from tests.support.engine.bpmn import process
from tests.support.organization.appointments import account, name
from tests.support.organization.demo_people import AUDITOR, GOVERNOR
from tests.support.pages.page_text import words_at
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import LAMPANG
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import FIRST, SECOND

PLANNER = "demo-th52-planner"


@pytest.fixture
def auditor(drafting: Product) -> Browser:
    return drafting.browser(AUDITOR)


def days(first: int, last: int) -> dict[str, str]:
    ends = (("first", first), ("last", last))
    return {
        f"{end}_{part}": str(value) for end, day in ends for part, value in (("day", day), ("month", 3), ("year", 2569))
    }


def proof(auditor: Browser) -> str:
    return words_at(auditor.get("/audit"), '//*[@id="proof"]')


def test_all_histories_are_searched_by_plan_person_act_and_day(sqlite_url: str, tmp_path: Path, monkeypatch) -> None:
    product = Product(sqlite_url, tmp_path)
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG, "TH-50")
    story.to_committee(LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.pass_days(1)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="=ครบถ้วน")
    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้ตัวชี้วัด")
    auditor = product.browser(AUDITOR)

    assert auditor.get("/").location == "/audit"
    (signed,) = search(auditor, person=GOVERNOR, act="task_completed")
    assert all(part in signed for part in (name(product, GOVERNOR), "ลำปาง", "=ครบถ้วน", "3 มี.ค."))
    assert any("แก้ตัวชี้วัด" in line for line in search(auditor, unit=LAMPANG, act="task_completed")), "of the review"
    assert search(auditor, unit="TH-50", act="edition_decided") == []
    decided = [len(search(auditor, unit=LAMPANG, act="edition_decided", **days(*two))) for two in ((2, 2), (3, 3))]
    assert decided == [1, 2]
    for two, told in (((4, 9), "วันสุดท้ายที่ระบุได้คือ วันอังคารที่ 3 มีนาคม"), ((3, 2), "วันแรกที่ระบุได้คือ วันอังคารที่ 3 มีนาคม")):
        asked = {f"v:{name.replace('_', ':')}": text for name, text in days(*two).items()}
        assert told in words_at(auditor.get("/audit", query_string=asked), '//*[@class="field-error"]')
    hashes = html.fromstring(auditor.get("/audit?v:act=edition_decided").text).xpath('//text()[contains(., "SHA-256")]')
    assert any("แผน.pdf" in one for one in hashes)
    assert {one.getparent().xpath("string(ancestor::details[not(@open)]/summary/text())") for one in hashes} == {
        "หลักฐาน"
    }
    sent = {"register": "audit.files", "v:person": GOVERNOR, "v:person:text": name(product, GOVERNOR), "v:act": ""}
    assert auditor.post("/audit/search", sent).location == f"/audit/files?v%3Aperson={GOVERNOR}#lists"
    typed = sent | {"v:person": ""}
    assert auditor.post("/audit/search", typed).location == f"/audit/files?v%3Aperson={GOVERNOR}#lists"
    assert auditor.post("/audit/search", typed | {"v:person:text": "ไม่มีใครชื่อนี้"}).status_code == 422
    assert auditor.get("/audit?v:act=nothing").status_code == 422
    assert auditor.get("/audit?before=" + "-".join(["9" * 17] * 3)).status_code == 200

    sheet = load_workbook(io.BytesIO(auditor.get("/audit?sheet=1").data)).active
    whole = [row[-1] for row in sheet.iter_rows(min_row=2, values_only=True)]
    monkeypatch.setattr(views, "PAGE_SIZE", len(whole) // 2 - 1)
    paged, pages = [], ["/audit"]
    while pages:
        page = auditor.get(pages[0].partition("#")[0])
        paged += [line[line.index("สายประวัติที่") :] for line in found(page)]
        pages = html.fromstring(page.text).xpath('//a[@rel="next"]/@href')
    assert paged == whole
    assert len(set(whole)) == len(whole) > 20
    monkeypatch.setattr(views, "MAX_SHEET_ROWS", 20)
    assert "มากกว่า 20 รายการ" in auditor.get("/audit?sheet=1").text

    with product.engine.reading() as read:
        file = read.session.scalars(select(PlanFile.id)).first()
        (line,) = read.history.search(HistoryFilter(kinds=["task_completed"], actor=GOVERNOR))
        assert [line] == read.history.of_instance(line.instance_id, after=line.seq - 1, limit=1)
    product.browser(GOVERNOR).get(f"/plans/{story.key(LAMPANG)}/files/{file}").close()
    (reading,) = search(auditor, "/files", unit=LAMPANG, person=GOVERNOR, act="saved", **days(3, 3))
    assert all(part in reading for part in ("แผน.pdf", name(product, GOVERNOR)))
    for other in ({"unit": "TH-50"}, {"person": PLANNER}, {"act": "shown"}, days(2, 2)):
        assert search(auditor, "/files", **other) == []
    product.close()


def test_one_button_verifies_chains_and_the_anchors_kept_outside(drafting: Product, auditor, tmp_path: Path) -> None:
    auditor.post("/audit/check")
    assert all(part in proof(auditor) for part in ("ไม่พบการแก้ไขประวัติ", "ยังไม่มีหลักฐานยืนยันประวัติ"))
    assert "ประวัติที่ยังไม่มีรายการไม่ต้องมีหลักฐานนี้" in proof(auditor)

    key = SigningKey.create(tmp_path / "key.pem")
    (tmp_path / "key.pem.pub").write_bytes(key.public.pem)
    for signed in drafting.engine.take_anchors(key):
        write_anchor(tmp_path / "sent", signed)
    parts = drafting.app.extensions[EXTENSION]
    settings = dataclasses.replace(parts.settings, audit_key=tmp_path / "key.pem", audit_export_dir=tmp_path / "sent")
    drafting.app.extensions[EXTENSION] = dataclasses.replace(parts, settings=settings)
    auditor.post("/audit/check")
    assert all(part in proof(auditor) for part in ("ไม่พบการแก้ไขประวัติ", "หลักฐานยืนยันประวัติ 1 ฉบับจากที่เก็บนอกฐานข้อมูล"))
    assert "ไม่ได้ตรวจลายมือชื่อ" not in proof(auditor)
    assert key.id not in proof(auditor)

    share = (tmp_path / "sent").rename(tmp_path / "share")
    auditor.post("/audit/check")
    assert "ที่เก็บนอกฐานข้อมูลใช้งานไม่ได้" in proof(auditor)
    assert html.fromstring(auditor.get("/audit").text).xpath("//*[@id='proof']/*[contains(@class, 'notice-due')]")
    share.rename(tmp_path / "sent")

    next_key = SigningKey.create(tmp_path / "next.pem")
    (tmp_path / "next.pem.pub").write_bytes(next_key.public.pem)
    settings = dataclasses.replace(settings, audit_key=tmp_path / "next.pem")
    drafting.app.extensions[EXTENSION] = dataclasses.replace(parts, settings=settings)
    auditor.post("/audit/check")
    assert "พบความผิดปกติ 1 แห่ง" in proof(auditor)  # Neither a signing record nor the new key vouches for the old one.

    drafting.engine.deploy(process("later").start().end().file())
    drafting.engine.start("later")
    (next_anchor,) = drafting.engine.take_anchors(next_key)
    auditor.post("/audit/check")
    # The database alone cannot show that the earlier anchors are the originals.
    assert all(part in proof(auditor) for part in ("อาศัยกุญแจอื่น", key.id, "ถึงฉบับที่ 1 ", "SAANPHAEN_AUDIT_EXPORT_DIR"))

    write_anchor(tmp_path / "sent", next_anchor)
    auditor.post("/audit/check")
    assert f"กุญแจเดิม {key.id} ใช้ลงนามหลักฐานยืนยันประวัติถึงฉบับที่ 1 " in proof(auditor)
    assert html.fromstring(auditor.get("/audit").text).xpath("//*[@id='proof']/*[contains(@class, 'notice-done')]")

    with drafting.engine.unit_of_work() as uow:
        run = uow.session.scalar(text("SELECT process_instance_id FROM plan_document WHERE unit = 'TH-52'"))
        uow.session.execute(text("DROP TRIGGER bpm_history_no_update"))
        uow.session.execute(
            text("UPDATE bpm_history SET actor = 'x' WHERE instance_id = :run AND seq = 2"), {"run": run}
        )
    auditor.post("/audit/check")
    assert "พบความผิดปกติ 1 แห่ง" in proof(auditor)
    assert f"สายประวัติที่ {run} ไม่ถูกต้องตั้งแต่รายการที่ 2" in proof(auditor)


def test_a_long_verification_tells_how_far_it_is_runs_once_and_may_break_off(drafting, auditor, monkeypatch) -> None:
    may_end, begun = threading.Event(), []

    def slowly(_engine, progress, **_anchors):
        begun.append(True)
        progress(500, 2_000)
        may_end.wait(30)
        raise OSError

    monkeypatch.setattr(ProcessEngine, "verify_audit", slowly)
    monkeypatch.setattr(verify_views, "WAIT_SECONDS", 0.01)
    monkeypatch.setattr("saanphaen.workflows.core.jobs.leases.HEARTBEAT_SECONDS", 0.02)

    def comes(told: str) -> bool:
        return any(told in auditor.get("/audit/check").text or threading.Event().wait(0.02) for _ in range(500))

    auditor.post("/audit/check")
    assert comes("ตรวจแล้ว 500 จาก 2,000")
    auditor.post("/audit/check")
    may_end.set()
    assert comes("หยุดลงก่อนได้ผล")
    assert begun == [True]


def test_the_export_names_the_people_of_the_history_but_none_who_was_anonymised(drafting: Product, auditor) -> None:
    def people() -> list[list[str]]:
        with auditor.post("/audit/export") as answer, zipfile.ZipFile(io.BytesIO(answer.data)) as packed:
            assert packed.namelist() == ["HOW-TO-VERIFY.txt", "authority.csv", "history.txt", "people.csv"]
            return list(csv.reader(packed.read("people.csv").decode("utf-8-sig").splitlines()))

    def rename(new: str) -> None:
        with drafting.engine.unit_of_work() as uow:
            person = uow.session.get_one(Person, PLANNER)
            apply_corrections(uow.session, person, {"name": new}, reason="", actor=SYSTEM, now=uow.now)

    before = name(drafting, PLANNER)
    rename("=ชื่อใหม่")
    rows = people()
    assert [row[1:] for row in rows if row[0] == PLANNER] == [
        [before, drafting.clock.now().isoformat()],
        ["'=ชื่อใหม่", ""],
    ]
    assert AUDITOR not in {row[0] for row in rows}, "she stands in no line"
    assert f"ส่งออกครั้งล่าสุดโดย {name(drafting, AUDITOR)}" in proof(auditor)
    rename("[บุคคล 1]")
    assert [row[1] for row in people() if row[0] == PLANNER] == ["[บุคคล 1]"]


def test_the_account_of_a_governor_is_closed_and_opened_by_two_with_a_reason_and_a_trace(drafting, auditor) -> None:
    drafting.for_two()
    first, second, number = drafting.browser(FIRST), drafting.browser(SECOND), account(drafting, GOVERNOR)
    address = f"/users/{number}/closed"

    def is_closed() -> bool:
        with drafting.engine.reading() as read:
            return read.session.get_one(Account, number).disabled_at is not None

    assert first.post(address, {"closed": "1", "reason": " "}).status_code == 422
    assert "ก" * 5_001 in first.post(address, {"closed": "1", "reason": "ก" * 5_001}).text
    for form, closed in (({"closed": "1", "reason": "โทรศัพท์หาย"}, True), ({"reason": "ได้คืนแล้ว"}, False)):
        asked = first.post(address, form).location
        assert is_closed() != closed
        assert form["reason"] in second.get(asked).text
        second.post(f"{asked}/approved")
        assert is_closed() == closed

    told = words_at(drafting.browser(GOVERNOR).get("/notifications"), "//main")
    assert f"{name(drafting, FIRST)} ปิดบัญชีของท่านแล้ว เหตุผล: “โทรศัพท์หาย” โดย {name(drafting, SECOND)}" in told
    assert "เปิดบัญชีของท่านอีกครั้งแล้ว เหตุผล: “ได้คืนแล้ว”" in told
    assert len(search(auditor, "/accounts", person=SECOND)) == 2
    (line,) = search(auditor, "/accounts", person=GOVERNOR, act="closed")
    assert all(part in line for part in ("โทรศัพท์หาย", *(name(drafting, one) for one in (GOVERNOR, FIRST, SECOND))))
    for statement in ("DELETE FROM web_account_act", "UPDATE web_account_act SET actor = 'x'"):
        with pytest.raises(DBAPIError, match="append-only"), drafting.engine.unit_of_work() as uow:
            uow.session.execute(text(statement))


@pytest.mark.usefixtures("decided")
def test_lines_of_routine_are_found_within_named_runs_only(drafting) -> None:
    with drafting.engine.reading() as read:
        (done,) = read.history.search(HistoryFilter(kinds=["task_completed"]), limit=1)
        key = read.instances.get(done.instance_id).business_key
        found = read.history.search(HistoryFilter(kinds=HistoryFilter.ROUTINE, business_keys={key: ""}))
        with pytest.raises(InvalidArgument, match="business keys to look for task_created"):
            read.history.search(HistoryFilter(kinds=["task_created", "task_completed"]))

    assert {line.kind for line in found} == {"element_entered", "task_created"}

"""A plan's printed audit report is verified against its history and files."""

from __future__ import annotations

import datetime as dt
import re
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import ObstacleCode, RepairAct, RepairPlan, RepairStep, SigningKey
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.forms.repair_fields import has_words
from saanphaen.workflows.plans.models import Decision, PlanFile
from tests.acceptance.story import LETTER
from tests.support.administration.audit import SAME, behind_the_back, report
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.processes.skipped_steps import BASIS, BOTH, FIRST, skip_step, to_invitation, token_at
from tests.support.product import Product

GREEN = "ไม่พบการแก้ไขประวัติ"
NO_SKIP = "ไม่มีขั้นตอนที่ถูกข้าม"


def test_skips_are_told_as_skips_and_the_report_is_held_against_the_history(drafting: Product) -> None:
    run = to_invitation(drafting)
    skip_step(drafting, run, "consult", basis=BASIS)
    skip_step(drafting, run, "committee_resolution", basis=BASIS)
    task = words(
        drafting.browser("demo-th52-governor").get(f"/tasks/{drafting.task(LAMPANG, 'sign_submission').id}").text
    )
    assert f"{BOTH}: บันทึกมติ ก.บ.จ." in task
    assert not re.search(r"ไม่ต้องดำเนินการแล้ว: [^·]*ก\.บ\.จ\.", task)
    assert "ทุกขั้นที่ผ่านมาพิจารณาฉบับเดียวกันนี้" not in task
    assert "ขั้นที่ถูกข้ามไม่ได้พิจารณา" in task
    drafting.act(
        LAMPANG, "sign_submission", LETTER | {"document_date": drafting.day(), "comment": "ส่งตามภายหลัง"}, "sign"
    )
    drafting.browser(AUDITOR).post("/audit/check")

    honest = report(drafting)
    assert not {"differences", "unfounded"} & honest.keys()
    assert all(part in honest["proof"] for part in (GREEN, SAME))
    assert re.search(r"ผู้ขอ: นายก้องภพ ระบบดี .*ผู้อนุมัติ: นางสาวณิชาภัทร รอบคอบ", honest["skipped"])
    assert honest["repairs"].count(WHY) == 2
    assert "ว 1 ลงวันที่ 11 มีนาคม 2569" in honest["letters"]
    assert re.search(r"ส่งโดยไม่มี: [^“]+“ส่งตามภายหลัง”", honest["letters"])

    behind_the_back(drafting, "UPDATE plan_left_out SET approved_by = asked_by WHERE element_id = 'consult'")
    assert "มีในรายงาน แต่ไม่ตรงกับประวัติ: ข้าม: รับฟังความคิดเห็น" in report(drafting)["differences"]

    behind_the_back(
        drafting,
        "DELETE FROM plan_left_out",
        "UPDATE plan_decision SET outcome = 'approve' WHERE outcome = 'skipped'",
        "DELETE FROM plan_decision WHERE outcome = 'sign'",
    )
    forged = report(drafting)
    assert re.search(r"รายงาน: ก\.บ\.จ\. เห็นชอบ .* ส่วนประวัติ: ก\.บ\.จ\. ข้าม", forged["differences"])
    assert forged["differences"].count("มีในประวัติ แต่ไม่ตรงกับรายงาน") == 3, "two skips and the signature"
    assert not any(part in forged["proof"] for part in (GREEN, SAME))
    assert NO_SKIP not in forged["skipped"]
    assert all("ไม่ตรงกับประวัติ" in forged[part] for part in ("decisions", "skipped"))

    behind_the_back(drafting, "UPDATE plan_file SET sha256 = 'abcdef'")
    assert "รายการไฟล์ของฉบับที่ 1 ไม่ตรงกับประวัติ" in report(drafting)["differences"]


def test_another_word_is_a_difference_and_a_decision_from_before_the_lines_is_none(drafting: Product) -> None:
    run = to_invitation(drafting)
    skip_step(drafting, run, "consult", basis=BASIS)
    drafting.act(LAMPANG, "committee_resolution", {"meeting_no": "1/2569", "meeting_date": drafting.day()}, "approve")
    with drafting.engine.unit_of_work() as uow:
        decision = uow.session.scalars(select(Decision).where(Decision.edition_number == 1)).one()
        same = {one.key: getattr(decision, one.key) for one in Decision.__table__.c}
        uow.session.add(Decision(**same | {"id": -1, "at": decision.at - dt.timedelta(days=400)}))

    upgraded = report(drafting)
    assert "differences" not in upgraded
    assert upgraded["decisions"].count("เทียบกับประวัติไม่ได้") == 1
    assert "มีมติที่เทียบกับประวัติไม่ได้ 1 รายการ" in upgraded["proof"]

    behind_the_back(
        drafting, "UPDATE plan_decision SET id = 9999 WHERE id = -1", "UPDATE plan_decision SET word = 'ชื่นชม'"
    )
    forged = report(drafting)["differences"]
    assert "มีในรายงาน แต่ไม่ตรงกับประวัติ" in forged, "an early date does not hide a row that was added later"
    assert re.search(r"รายงาน: ก\.บ\.จ\. ชื่นชม [^:]+:\d\d น\. ส่วนประวัติ: ก\.บ\.จ\. เห็นชอบ", forged)


def test_what_a_repair_of_an_earlier_release_has_decided_is_pointed_out(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = to_invitation(drafting)
    invitation = drafting.task(LAMPANG, "sign_invitation").instance_id
    for guard in ("find_decision_obstacles", "find_forged_decisions"):
        monkeypatch.setattr(f"saanphaen.engine.repair.service.{guard}", lambda *_all: ())
    for module in ("review.decision_sources", "process.handlers"):
        monkeypatch.setattr(f"saanphaen.workflows.plans.{module}.ensure_decided", lambda context, *_all: context.actor)
    monkeypatch.setattr(
        "saanphaen.workflows.plans.signing.decision_steps.ReservedDecisionSteps.note_skipped", lambda *_all: None
    )

    def answer(run: str, step: str, **said: object) -> None:
        drafting.clock.advance(hours=1)
        plan = RepairPlan(run, (RepairStep(RepairAct.SKIP, (token_at(drafting, run, step),), variables=said),))
        drafting.engine.repair(plan, reason=WHY, actor=FIRST)

    answer(invitation, "sign_invitation", outcome="sign", document_number="ลป 9")
    drafting.act(LAMPANG, "hold_meeting", {"held_on": drafting.day(), "attendance": [], "opinions": []})
    drafting.act(LAMPANG, "committee_resolution", {"comment": "รอข้อมูล"}, "defer")
    answer(run, "committee_resolution", outcome="approve")
    answer(run, "sign_submission", outcome="sign")

    found = report(drafting)
    listed = re.findall(r"ก\.บ\.จ\. \S+|ผู้ว่าราชการจังหวัด \S+|หนังสือที่ ลป 9", found["unfounded"])
    assert listed == ["ก.บ.จ. เห็นชอบ", "ผู้ว่าราชการจังหวัด ลงนามแล้ว", "หนังสือที่ ลป 9"]
    assert found["decisions"].count("ไม่พบการพิจารณาหรือลงนามในประวัติ") == 2, "the committee has postponed it itself"
    assert SAME not in found["proof"]


def test_an_altered_or_missing_file_is_named_and_not_handed_out(drafting: Product) -> None:
    to_invitation(drafting)
    with drafting.engine.unit_of_work() as uow:
        number, sha256 = uow.session.execute(select(PlanFile.id, PlanFile.sha256)).one()
    path = drafting.app.extensions[EXTENSION].files.path_of(sha256)
    planner, address = drafting.browser("demo-th52-planner"), f"/plans/{LAMPANG}/files/{number}"
    with planner.get(address) as answer:
        assert answer.data == path.read_bytes()
    assert NO_SKIP in report(drafting)["skipped"]

    path.chmod(0o600)
    path.write_bytes(path.read_bytes()[::-1])
    assert "เล่มแผน.pdf: ไฟล์ที่เก็บไว้ไม่ตรงกับรหัสตรวจสอบ" in report(drafting)["differences"]
    assert planner.get(address).status_code == 409

    path.unlink()
    assert "เล่มแผน.pdf: ไม่พบไฟล์ที่เก็บไว้" in report(drafting)["differences"]
    assert "กู้คืนไฟล์" in planner.get(address).text


def test_the_verdict_names_the_last_anchor_and_the_lines_behind_it(drafting: Product, tmp_path: Path) -> None:
    auditor, key = drafting.browser(AUDITOR), SigningKey.create(tmp_path / "key.pem")
    assert list(drafting.engine.take_anchors(key))
    anchored = drafting.engine.verify_audit().entries
    auditor.post("/audit/check")
    assert "ครอบคลุมทุกรายการที่ตรวจ" in report(drafting)["proof"]

    drafting.clock.advance(days=1)
    to_invitation(drafting)
    auditor = drafting.browser(AUDITOR)
    auditor.post("/audit/check")

    newer = drafting.engine.verify_audit().entries - anchored
    for said in (report(drafting)["proof"], words(auditor.get("/audit").text)):
        assert re.search(r"ฉบับล่าสุดจัดทำเมื่อ 11 ", said)
        assert f"มี {newer} รายการที่ยังไม่มีหลักฐาน" in said
        assert " หลักฐานฉบับถัดไปถึงกำหนดจัดทำตั้งแต่ 11 มี.ค. 69 10:00" in said
    assert not html.fromstring(auditor.get("/audit").text).xpath('//*[@id="proof"]/*[contains(@class, "notice-done")]')

    assert list(drafting.engine.take_anchors(key))
    assert "ฉบับใหม่เมื่อ 12 มี.ค. 69 09:00" in report(drafting)["proof"]
    drafting.act(LAMPANG, "sign_invitation", LETTER | {"document_date": drafting.day()}, "sign")
    auditor.post("/audit/check")
    signed = report(drafting)
    assert "ฉบับถัดไปมีกำหนดจัดทำ 12 มี.ค. 69 10:00" in signed["proof"]
    assert "ไฟล์ในชุดเอกสารที่ลงนามครั้งนี้ เล่มแผน.pdf" in signed["consultations"]


def test_a_dash_is_neither_a_basis_nor_a_reason(drafting: Product) -> None:
    run = to_invitation(drafting)
    admin, address, token = (
        drafting.browser(FIRST),
        f"/processes/instances/{run}/repair",
        token_at(drafting, run, "consult"),
    )
    form = {"act": "skip", "token": token, "do": "preview"}

    assert 'id="basis-error"' in admin.post(address, {**form, "basis": "-"}).text
    seen = hidden_preview_fields(admin.post(address, {**form, "basis": BASIS}).text)
    assert admin.post(address, {**form, **seen, "basis": BASIS, "reason": "-", "do": "repair"}).status_code == 422
    plan = RepairPlan(run, (RepairStep(RepairAct.LEAVE_OUT, (token,), basis="-"),))
    assert [one.code for one in drafting.engine.preview_repair(plan).obstacles] == [ObstacleCode.NO_BASIS]


@pytest.mark.parametrize("typed", ["", "-", "...", "๑๒๓", "ก", "\u200b", "ม.53", "ดี"])
def test_what_counts_as_words(typed: str) -> None:
    assert has_words(typed) is (typed in {"ม.53", "ดี"})

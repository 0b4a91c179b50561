"""Pages, the public site, letters, notifications and the audit trail say what was recorded from paper, and by whom."""

from __future__ import annotations

from contextlib import closing
from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.engine import RepairAct, RepairPlan, RepairStep
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.overview.forecasts import _durations_of, _latest_plans
from saanphaen.workflows.deadlines.overview.on_time_rates import Rate, months_until, on_time_rates
from saanphaen.workflows.deadlines.overview.visibility import find_visible_units
from saanphaen.workflows.plans.access.visibility import NATION, Visibility
from saanphaen.workflows.plans.documents.official_letters.printing import list_plan_letters
from saanphaen.workflows.plans.models import Decision, Document, PlanStep
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, RecordReply
from saanphaen.workflows.plans.states import CycleKind, FileRole
from tests.support.administration.audit import behind_the_back
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.plans.paper_records import ADOPTED, AGENCY, NAMES, LoneOffice, ago, decided
from tests.support.web import new_browser

LETTER = "บันทึกจากหนังสือที่ นร 1112/ว 77 ลงวันที่ 24 พฤศจิกายน 2569 โดย"
CIRCULAR = f"{LETTER} {NAMES['planner']} · ยืนยันโดย {NAMES['secretary']}"
WET = "ผู้ว่าราชการจังหวัดลงนามในเอกสารกระดาษ · บันทึกจากหนังสือที่ นน 0017.2/900"
EARLIER = "ก่อนเริ่มใช้ระบบ"


@pytest.fixture
def nan(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        yield office


def announce(office):
    """Enter everything a year after the dates on the papers, when all deadlines have passed."""
    office.clock.advance(days=365)
    office.start_after("committee")
    office.sign_on_paper(dated=ago(10))
    office.receive(decided("policy_committee", "agree", ago(5)), decided("cabinet", "approve", ago(2)))
    office.announce()


def read(browser, path, part="//main"):
    answer = browser.get(path, follow_redirects=True)
    assert answer.status_code == 200, path
    return " ".join(" ".join(one.text_content() for one in html.fromstring(answer.text).xpath(part)).split())


def generated_letters(office):
    with office.engine.reading() as reading:
        return {str(one.kind) for one in list_plan_letters(reading, reading.session.scalars(select(Document)).one())}


def test_staff_pages_give_the_source_and_the_real_dates_without_lateness(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as nan:
        announce(nan)
        planner, plan = nan.browser("planner"), f"/plans/{nan.key}"
        (signature,) = nan.rows(Decision, Decision.body == "governor")

        for path in (
            f"{plan}?tab=documents",
            f"{plan}?tab=history",
            f"{plan}?tab=dates",
            f"{plan}?tab=documents",
            f"/cycles/{nan.cycle}/decisions",
        ):
            assert {CIRCULAR in (page := read(planner, path)), WET in page} == {True}, path
        assert signature.edition_hash[:12] in read(planner, f"{plan}?tab=documents", "//*[@data-provenance]")
        for stage, ending in {
            "data_returns": f"23 ส.ค. 69 {EARLIER}",
            "consultation": f"20 ก.ย. 69 {EARLIER}",
            "submission": "14 พ.ย. 69 ลงนามในกระดาษ",
            "review": "22 พ.ย. 69 บันทึกจากหนังสือ",
        }.items():
            assert read(planner, plan, f'//*[@id="stage-{stage}"]').endswith(ending)
        cells = read(planner, f"/cycles/{nan.cycle}/steps", '//td[@class="cell cell-done"]')
        assert (cells.count(EARLIER), cells.count("บันทึกจากหนังสือ")) == (7, 1)
        heard = read(planner, f"{plan}?tab=consultations", '//section[starts-with(@aria-labelledby, "round-")]')
        assert f"20 กันยายน 2569 {EARLIER} บันทึกเมื่อ 24 พฤศจิกายน 2570" in heard
        assert "ความเห็น" not in heard
        assert "สำนักงานเกษตร" not in read(planner, f"{plan}?tab=data")
        (step,) = nan.rows(PlanStep, PlanStep.element_id == "record_letter")
        assert CIRCULAR in read(planner, f"/tasks/{step.task_id}", '//div[@class="panel"]')
        assert CIRCULAR in read(planner, f"/tasks/{step.task_id}", '//ol[@class="timeline"]')
        assert generated_letters(nan) == {"announcement"}
        assert {one.element_id for one in nan.rows(TaskDeadline, TaskDeadline.state == "missed")} <= {"announce"}


def test_the_public_reads_the_office_and_no_name(nan):
    announce(nan)
    visitor = new_browser(nan.app)

    page = read(visitor, "/p/TH-55")

    assert f"22 พ.ย. 69 {LETTER} สำนักงานจังหวัด" in page
    assert (WET in page, page.count(EARLIER)) == (True, 3)
    assert [name for name in NAMES.values() if name in page] == []
    assert LETTER in read(visitor, f"/p/TH-55/{nan.cycle}/projects")
    assert bare("นร 1112/ว 77") in bare_text_of(visitor.get("/p/TH-55/share/summary.pdf").data)


def test_the_audit_trail_names_the_recorder_as_such_and_detects_a_changed_record(nan):
    announce(nan)
    auditor, report = nan.browser("auditor"), f"/audit/plans/{nan.key}"
    alarms = '//*[@id="differences" or @id="unfounded" or @id="unresolved"]'

    assert read(auditor, report, alarms) == ""
    assert {CIRCULAR in (upshot := read(auditor, report, '//*[@id="upshot"]')), WET in upshot} == {True}
    assert "ทีมบูรณาการกลาง" not in read(auditor, report)
    assert "บันทึกจาก" not in read(auditor, report, '//*[@id="late-steps"]')
    for act in ("recorded_from_paper", "edition_decided", "task_completed"):
        assert CIRCULAR in read(auditor, f"/audit?act={act}"), act
    sheet = load_workbook(BytesIO(auditor.get("/audit?sheet=1").data)).active
    assert CIRCULAR in {cell for row in sheet.values for cell in row}

    behind_the_back(nan, "UPDATE plan_paper_record SET reference = 'นร 9' WHERE kind = 'external_decision'")

    assert "ไม่ตรงกับประวัติ" in read(auditor, report, '//*[@id="differences"]')
    assert "คณะรัฐมนตรี" in read(auditor, report, '//*[@id="unfounded"]')


def test_work_before_adoption_counts_in_no_rate_and_no_forecast(nan):
    nan.start_after("submission")
    nan.receive(decided("cabinet", "approve"))
    nan.announce()
    nan.do("planner", "record_cluster_letter", comment="ไม่มีโครงการร่วม")
    now = nan.clock.advance(days=300)
    met = [
        one.element_id
        for one in nan.rows(TaskDeadline, TaskDeadline.state == "met", TaskDeadline.business_key == nan.key)
    ]
    since_adoption = len({"record_letter", "announce", "record_cluster_letter"}.intersection(met))
    since_adoption += len(nan.rows(TaskDeadline, TaskDeadline.unit == "TH-55", TaskDeadline.business_key == nan.cycle))

    with nan.engine.reading() as reading:
        session, days_off = reading.session, read_calendar(reading.session, ()).non_working_days
        rates = on_time_rates(session, find_visible_units(session, Visibility(NATION), now), months_until(now), now=now)
        learnt = [
            _durations_of(session, "provincial-plan", step, now=now, days_off=days_off)
            for step in ("draft", "announce")
        ]

        assert "draft" in met
        assert [one.overall for one in rates] == [Rate(since_adoption, since_adoption)]
        assert ([one.cases for one in learnt], _latest_plans(session, "province")) == ([0, 1], [])


def test_a_return_by_letter_shows_the_date_of_the_decision(nan):
    nan.start_after("submission")
    nan.receive(decided("central_team", "return", ago(20), reason="ตัวชี้วัดไม่ครบ"))

    notice = read(nan.browser("planner"), f"/plans/{nan.key}", "//*[@data-returned]")

    assert (" 4 พฤศจิกายน 2569" in notice, CIRCULAR in notice) == (True, True)
    assert CIRCULAR in read(nan.browser("governor"), "/notifications")
    assert LETTER in read(new_browser(nan.app), "/p/TH-55")


def skip(nan, element):
    nan.employ("second", "system_admin@TH")
    run = nan.task(element).instance_id
    tokens = tuple(token.id for token in nan.engine.tokens(run) if token.element_id == element)
    repair = RepairPlan(run, (RepairStep(RepairAct.LEAVE_OUT, tokens, basis="ระเบียบ"),))
    with nan.engine.unit_of_work(nan.actor("second")) as uow:
        uow.repairs.approve(repair, reason="ไม่มีหนังสือ", asked_by="admin")


def test_no_page_speaks_of_a_signature_that_was_skipped(nan):
    nan.start_after("committee")
    skip(nan, "sign_submission")
    nan.clock.advance(minutes=5)
    nan.upload("later.pdf", FileRole.MINUTES, to_edition=False)
    planner = nan.browser("planner")

    assert "แผนฉบับลงนาม" not in read(planner, f"/plans/{nan.key}") + read(planner, "/tasks")
    documents = read(planner, f"/plans/{nan.key}?tab=documents")
    assert ("เพิ่มหลังส่งแผน" in documents, "หลังลงนาม" in documents) == (True, False)


def test_skipping_the_letter_does_not_read_as_approval(nan):
    nan.start_after("submission")
    skip(nan, "record_letter")
    planner = nan.browser("planner")

    assert "ข้ามขั้นตอนการพิจารณา รอประกาศใช้" in read(planner, f"/plans/{nan.key}")
    assert NAMES["admin"] in read(planner, f"/plans/{nan.key}", '//*[@id="stage-review"]')
    assert NAMES["admin"] in read(planner, f"/plans/{nan.key}", "//*[@data-skipped-steps]")
    announcement = bare_text_of(planner.get(f"/plans/{nan.key}/letters/announcement.pdf").data)
    assert bare("จึงประกาศใช้") in announcement
    assert bare("คณะรัฐมนตรี") not in announcement


@pytest.mark.parametrize("letter", ["invitation", "submission", "unchanged"])
def test_the_secretary_prints_the_draft_and_the_governor_is_notified_of_the_signature(sqlite_url, tmp_path, letter):
    kind = CycleKind.REVISION if letter == "unchanged" else CycleKind.NEW_PLAN
    with closing(LoneOffice(sqlite_url, tmp_path, kind=kind)) as nan:
        if letter == "unchanged":
            nan.do("secretary", "decide_review", "no_change", comment="ยังใช้ได้", meeting_date=ADOPTED)
        elif letter == "invitation":
            nan.start_after("draft")
            nan.do("planner", "plan_meeting", meeting_date=ago(-20), place="ศาลากลาง", channel="onsite", invitations=[])
        else:
            nan.start_after("committee")
            dossier = read(
                nan.browser("governor"), f"/tasks/{nan.task('sign_submission').id}", '//dl[@class="dossier"]'
            )
            assert dossier.count(f"{EARLIER} บันทึกเมื่อ") == 2
        secretary, address = nan.browser("secretary"), f"/plans/{nan.key}/letters/{letter}.docx"
        draft = ZipFile(BytesIO(secretary.get(address).data)).read("word/document.xml").decode().replace("\u200b", "")
        assert ("คำปัน" in draft, "แสงทอง" in draft) == (True, False)

        nan.sign_on_paper(f"sign_{letter}", None if letter == "unchanged" else "sign")

        assert secretary.get(address).status_code == 404
        assert WET in read(nan.browser("governor"), "/notifications")
        if letter == "invitation":
            assert WET in read(secretary, f"/plans/{nan.key}/invitation", '//p[@class="letter-close"]')
            assert f'/plans/{nan.key}?tab=documents#letters"' not in secretary.get(f"/plans/{nan.key}/invitation").text
            assert WET in read(secretary, f"/plans/{nan.key}?tab=consultations", "//dl")
            nan.employ("auditor", "auditor@TH")
            assert WET in read(nan.browser("auditor"), "/audit?act=edition_decided")


def test_the_governor_is_notified_of_a_return_by_hand(nan):
    nan.start_after("committee")
    nan.sign_on_paper(outcome="return", number="")

    assert "สั่งการในเอกสารกระดาษ" in read(nan.browser("governor"), "/notifications")
    assert read(nan.browser("auditor"), f"/audit/plans/{nan.key}", '//*[@id="differences" or @id="unfounded"]') == ""


@pytest.mark.parametrize(("dated", "state"), [(ADOPTED, "met"), (ago(-300), "missed")])
def test_an_agencys_reply_is_judged_by_its_date_and_only_staff_get_the_link(nan, dated, state):
    nan.employ("farmer", AGENCY)
    nan.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
    nan.clock.advance(days=365)
    nan.submit(RecordReply(nan.task("return_data").id, nan.letter("นน 0009/12", dated), {"summary": "ข้าว"}))
    planner, path = nan.browser("planner"), f"/plans/{nan.key}?tab=data"

    assert "บันทึกจากหนังสือที่ นน 0009/12" in read(planner, path, "//table")
    assert read(planner, path, "//*[@data-provenance]/a")
    assert not read(nan.browser("farmer"), path, "//*[@data-provenance]/a")
    assert [one.state for one in nan.rows(TaskDeadline, TaskDeadline.element_id == "return_data")] == [state]
    assert bool(read(planner, f"/plans/{nan.key}", '//*[@id="stage-data_returns"]/*[contains(@class, "is-late")]')) == (
        state == "missed"
    )


def test_the_letter_to_an_external_cluster_is_a_stage_of_the_plan(nan):
    nan.clock.advance(days=365)
    planner, stage = nan.browser("planner"), '//*[@id="stage-cluster_inputs"]'
    assert "เกินกำหนด" in read(planner, f"/plans/{nan.key}", stage)

    nan.confirm(
        nan.submit(RecordClusterLetter(nan.task("record_cluster_letter").id, nan.letter(), {"projects": "ถนน"}))
    )

    assert read(planner, f"/plans/{nan.key}", stage).endswith("24 พ.ย. 69 บันทึกจากหนังสือ")


def test_a_cluster_lists_the_letters_of_its_external_members_and_those_who_sent_none(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, "NU2")) as cluster:
        task = cluster.task("record_member_input")
        cluster.confirm(cluster.submit(RecordClusterLetter(task.id, cluster.letter(), {"projects": "ถนน"})))

        rows = read(cluster.browser("planner"), f"/plans/{cluster.key}?tab=data", '//ul[@class="data-rows"]')

        assert rows.count(CIRCULAR) == 1
        assert [name for name in ("แพร่", "น่าน", "พะเยา", "เชียงราย") if name not in rows] == []


def test_the_audit_report_marks_a_confirmer_whom_the_recorder_has_just_appointed(nan):
    nan.start_after("committee")
    nan.employ("newcomer", "province_strategy@TH-55", by=nan.actor("planner"))
    nan.confirm(nan.submit(nan.earlier_work("submission")), by="newcomer")

    page = html.fromstring(nan.browser("auditor").get(f"/audit/plans/{nan.key}").text)

    confirmers = [one.text_content() for one in page.xpath("//*[@data-confirmer]")]
    assert sorted(("newcomer" in one, "ผู้บันทึกเพิ่งแต่งตั้ง" in one) for one in confirmers) == [(False, False), (True, True)]

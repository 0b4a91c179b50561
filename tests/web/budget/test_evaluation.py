"""A lone province evaluates a year and a plan, and starts its next plan from them."""

import datetime as dt
from contextlib import closing
from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import etree, html
from sqlalchemy import update

from saanphaen.engine import NotAuthorized
from saanphaen.workflows import install
from saanphaen.workflows.budget.evaluation.chapter import build_results_chapter
from saanphaen.workflows.budget.evaluation.commands import (
    conclude_evaluation,
    reopen_evaluation,
    save_judgement,
    save_lesson,
)
from saanphaen.workflows.budget.evaluation.next_plan import answer_lesson, count_open_lessons, lessons_for
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.monitoring.actuals import record_actual
from saanphaen.workflows.budget.monitoring.indicators import IndicatorPoint
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress, unpublish_year_progress
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.releases.commands import release
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.content.new_plan.previous_results import results_chapter
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.documents.rendering.filled_forms import SMALL_TEXT_SCALE
from saanphaen.workflows.plans.documents.rendering.text_widths import INSETS, text_width
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.budget.delivery import register_sheet
from tests.support.budget.evaluation import PLAN, PLANNED, YEAR, register_old_plan, reported_year
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs
from tests.support.plans.paper_records import ADOPTED, LoneOffice

URL, NEXT = f"/evaluations/{YEAR.key}", "/plans/FY2571-NEW/TH-55"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as made:
        made.year = reported_year(made)
        yield made


def figures(office, scope, day=None):
    with office.engine.reading() as read:
        return evaluation_figures(read.session, scope, day or day_of(read.now))


def results(office, scope, day=None):
    return {one.key: one.result for one in figures(office, scope, day).projects}


def run(office, command, *args, by="planner", **more):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        return command(uow, *args, **more)


def form_at(browser, url, ending):
    form = next(one for one in html.fromstring(browser.get(url).text).forms if (one.action or "").endswith(ending))
    return lambda **values: browser.post(form.action, dict(form.form_values()) | values)


def test_every_project_and_indicator_has_a_result_or_a_gap(office):
    register_old_plan(office)
    of_year = {"road": "finished_late", "same-name": "unreported"} | dict.fromkeys(
        ("never", "market", "craft"), "not_funded"
    )
    assert results(office, YEAR) == of_year
    assert results(office, PLAN) == of_year | {"early": "no_ledger"}
    assert results(office, PLAN, dt.date(2022, 1, 1))["early"] == "not_due"
    (issue,) = figures(office, PLAN).issues
    assert [one.state for one in issue.indicators] == ["behind", "no_actual"]
    assert [issue.money[name] // MILLION for name in ("planned", "budget", "paid", "committed")] == [40, 12, 5, 1]
    governor, url = office.browser("governor"), f"/evaluations/{PLAN.key}"
    assert "2566, 2567, 2568" in governor.get(url).text
    assert "show=no_spending" in governor.get(url).text
    page = governor.get(f"{url}/projects?show=problems").text
    assert (page.count("data-result="), "รอใช้ที่ป่า" in page) == (1, True)
    run(office, save_lesson, YEAR, "a", "road", "ขอใช้ที่ดิน <ก่อน>")
    word = ZipFile(BytesIO(governor.get(f"{url}/report?format=docx").data)).read("word/document.xml")
    text = "".join(etree.fromstring(word).itertext()).replace("\u200b", "")
    assert [one for one in ("ขุดลอกคลอง", "ไม่มีข้อมูลงบประมาณ", "980.5 / 1,200", "ฝนตก", "<ก่อน>") if one not in text] == []


def test_revisions_belong_to_one_evaluation(office):
    register_old_plan(office, period=FiscalYearRange(2561, 2565))
    register_old_plan(office, {"new-uid": PLANNED["early"], "road": PLANNED["road"]}, indicators=1)
    with office.engine.unit_of_work() as uow:  # a period can be registered only once
        uow.session.execute(update(Cycle).filter_by(plan_from=2561).values(plan_from=2566, plan_to=2570))
    found = results(office, PLAN)
    assert (found["never"], found["new-uid"], "early" in found) == ("dropped", "no_ledger", False)
    assert [one.removed for one in figures(office, PLAN).indicators] == [False, True]


def test_concluding_freezes_the_figures_and_closes_the_task(office):
    register_old_plan(office)
    before = figures(office, YEAR)
    assert "data-evaluation-gap" in office.browser("planner").get(f"/tasks/{office.task('evaluate').id}").text
    with pytest.raises(NotAuthorized):
        run(office, conclude_evaluation, YEAR, by="governor")
    run(office, conclude_evaluation, YEAR)
    run(office, report, office.year, "water", milestone="stopped")
    office.clock.advance(days=1)
    run(office, conclude_evaluation, YEAR)
    assert (figures(office, YEAR), "evaluate" in office.open()) == (before, False)
    run(office, reopen_evaluation, YEAR)
    assert results(office, YEAR)["same-name"] == "dropped"


def test_the_task_is_due_30_days_after_the_year_and_replaces_interim_figures(office):
    office.do("planner", "evaluate")
    scope = EvaluationScope("TH-55", 2570, 2570)
    run(office, funded_year, "TH-55", 2570)
    run(office, conclude_evaluation, scope)
    office.clock.advance(days=(dt.date(2027, 10, 1) - day_of(office.clock.now())).days)
    office.engine.run_due()
    assert day_of(office.task("evaluate").due_at) == dt.date(2027, 10, 30)
    office.do("planner", "evaluate")
    assert figures(office, scope, dt.date(2028, 1, 1)).as_of == dt.date(2027, 10, 1)


@pytest.mark.both_databases
def test_no_text_is_lost_in_a_conflict(office):
    planner = office.browser("planner")
    send = form_at(planner, f"{URL}?judge=overall", URL)
    assert send(text="ก" * 5001).status_code == 422
    assert [send(text="ของเพื่อน").status_code for _click in range(2)] == [303, 303]
    refused = send(text="ของฉันเอง")
    assert (refused.status_code, "ของเพื่อน" in refused.text, "ของฉันเอง" in refused.text) == (409, True, True)
    assert form_at(planner, f"{URL}?judge=overall", URL)(text="").status_code == 303
    assert "ของเพื่อน" not in planner.get(URL).text
    send = form_at(planner, f"{URL}?lesson=new", URL)
    run(office, conclude_evaluation, YEAR)
    refused = send(text="เริ่มจัดซื้อให้เร็ว")
    assert (refused.status_code, "เริ่มจัดซื้อให้เร็ว" in refused.text) == (409, True)


def test_a_judgement_survives_the_registration_of_a_plan(office):
    run(office, save_judgement, YEAR, figures(office, YEAR).issues[0].key, "ได้ผลบางส่วน")
    register_old_plan(office)
    assert len(figures(office, YEAR).issues) == 1
    assert "ได้ผลบางส่วน" in office.browser("planner").get(URL).text


@pytest.mark.parametrize("start", ["last_year", "chapters"])
def test_the_next_plan_opens_with_results_and_lessons(office, start):
    if start == "last_year":
        register_old_plan(office)
    run(office, publish_year_progress, office.year.id)
    run(office, save_lesson, YEAR, "a", "road", "ขอใช้ที่ดินก่อน")
    planner = office.browser("planner")
    assert "data-open-lessons" in planner.get(f"/tasks/{office.task('work_plan').id}").text
    planner.post(f"{NEXT}/content/begin", {"from": start})
    assert f"{NEXT}/previous" in planner.get(f"{NEXT}/findings").text
    send = form_at(planner, f"{NEXT}/previous", "lessons")
    assert send(answer="decline").status_code == 422
    declining = {"answer": "decline", "reason": "ไม่มีงานก่อสร้าง"}
    assert tones_of_two_tabs(planner, f"{NEXT}/previous", "answer", declining) == DONE_THEN_NOT
    assert send(answer="use").status_code == 409
    assert f"{NEXT}/previous" not in planner.get(f"{NEXT}/findings").text
    run(office, save_lesson, YEAR, "a", "road", "ขอใช้ที่ดินล่วงหน้าหนึ่งปี")
    assert f"{NEXT}/previous" in planner.get(f"{NEXT}/findings").text

    def chapter():
        return [one.runs[0].text for one in results_chapter(run(office, working_copy, office.key)).body.blocks]

    first = chapter()
    assert "เบิกจ่ายแล้ว 5,000,000 บาท" in first[1]
    run(office, save_judgement, PLAN, "overall", "บรรลุบางส่วน")
    run(office, conclude_evaluation, PLAN)
    assert planner.get(form_at(planner, f"{NEXT}/previous", "chapter")().location).status_code == 200
    assert sorted(chapter()) == sorted([*first, "บรรลุบางส่วน"])


def test_a_revision_gets_only_the_lessons_that_its_plan_has_not_answered(office):
    first, second = (run(office, save_lesson, YEAR, key, "overall", key) for key in "ab")
    run(office, answer_lesson, office.key, first, used=True)
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        uow.session.execute(update(Document).values(state="announced"))
        units = install.units_for_cycle(uow.session, [office.unit], uow.now)
        period = {"fiscal_year": 2572, "plan_from": 2571, "plan_to": 2575}
        open_cycle(uow, NewCycle(kind=CycleKind.REVISION, units=units, announced=True, **period))
    circular = {"document_number": "นร 1112/ว 2", "document_date": ADOPTED, "basis": "มติ ก.น.บ."}
    office.do("planner", "adopt_criteria", calendar=usual_calendar(ADOPTED), **circular)
    with office.engine.reading() as uow:
        assert [one.lesson.id for one in lessons_for(uow.session, "FY2572-REV/TH-55")] == [second]
        assert count_open_lessons(uow.session, office.key) == 0


def test_the_chapter_has_only_public_values(office):
    def shown():
        (plan,) = office.rows(Document, Document.plan_key == office.key)
        text = str(run(office, lambda uow: build_results_chapter(uow.session, plan, day_of(uow.now))))
        return [one for one in ("980.5", "777", "888", "ยังไม่เผยแพร่ผล") if one in text]

    register_old_plan(office)
    run(office, record_actual, "TH-55", 2569, "income1", IndicatorPoint(2026, Decimal(777), "สสช."))
    assert shown() == ["980.5", "ยังไม่เผยแพร่ผล"]
    run(office, release, 1, ReleaseTerms(notes="รายได้ต่อปี", keywords="รายได้", contact_email="plan@example.org"))
    assert shown() == ["980.5", "777"]
    run(office, record_actual, "TH-55", 2569, "income1", IndicatorPoint(2026, Decimal(888), "สสช."))
    assert shown() == ["980.5", "ยังไม่เผยแพร่ผล"]


def test_the_chapter_has_ledger_totals_only_while_they_are_released(office):
    def shown():
        (plan,) = office.rows(Document, Document.plan_key == office.key)
        text = str(run(office, lambda uow: build_results_chapter(uow.session, plan, day_of(uow.now))))
        return [one for one in ("เบิกจ่ายแล้ว 5,000,000 บาท", "ได้รับงบประมาณ 12", "ล่าสุดของปี พ.ศ. 2569") if one in text]

    assert shown() == ["ล่าสุดของปี พ.ศ. 2569"]
    run(office, publish_year_progress, office.year.id)
    assert shown() == ["เบิกจ่ายแล้ว 5,000,000 บาท", "ได้รับงบประมาณ 12"]
    run(office, unpublish_year_progress, office.year.id)
    assert shown() == ["ล่าสุดของปี พ.ศ. 2569"]


@pytest.mark.both_databases
def test_budget_years_alone_give_judgements_lessons_and_gaps(office):
    run(office, publish_year_progress, office.year.id)
    run(office, save_judgement, YEAR, "overall", "ช้ากว่าที่คาด")
    run(office, save_judgement, YEAR, figures(office, YEAR).issues[0].key, "ได้ผลบางส่วน")
    for text, used in (("ซื้อก่อนฝน", True), ("รวมงานเล็ก", False)):
        lesson = run(office, save_lesson, YEAR, str(used), "overall", text)
        run(office, answer_lesson, office.key, lesson, used=used, reason="ตามมติ")

    def shown():
        (plan,) = office.rows(Document, Document.plan_key == office.key)
        text = str(run(office, lambda uow: build_results_chapter(uow.session, plan, day_of(uow.now))))
        assert "ไม่มีข้อมูลการเบิกจ่าย 6,000,000 บาท" in text
        return [one for one in ("2569: ช้ากว่าที่คาด", "ได้ผลบางส่วน", "ซื้อก่อนฝน", "รวมงานเล็ก") if one in text]

    assert shown() == ["ซื้อก่อนฝน"]
    run(office, conclude_evaluation, YEAR)
    planner = office.browser("planner")
    assert "งบประมาณปี 2569:" in planner.get(f"/tasks/{office.task('work_plan').id}").text
    page = html.fromstring(planner.get(f"{NEXT}/previous").text)
    assert page.xpath("//*[@id='judgement-overall']//p/text()") == ["ช้ากว่าที่คาด"]
    register_old_plan(office)
    assert shown() == ["2569: ช้ากว่าที่คาด", "ได้ผลบางส่วน", "ซื้อก่อนฝน"]


def test_the_report_has_dates_the_reason_for_stopping_and_space_for_totals(office):
    run(office, report, office.year, "water", milestone="stopped", note="ที่ดินมีข้อพิพาท")
    run(office, report, office.year, "water", note="งบลงทุน", source="sheet")
    file = ZipFile(BytesIO(office.browser("planner").get(f"{URL}/report?format=docx").data))
    word = etree.fromstring(file.read("word/document.xml"))
    text = " ".join("".join(word.itertext()).replace("\u200b", "").split())
    assert [one for one in ("ที่ดินมีข้อพิพาท", "เดิม 1 มี.ค. 69") if one not in text] == []
    budget_column = word.findall(".//{*}tblGrid")[-1][2]
    assert int(budget_column.values()[0]) / 20 > INSETS + text_width("12,000,000.00") * SMALL_TEXT_SCALE * 1.5


def test_the_obstacles_of_a_sheet_reach_the_evaluation(office):
    rows = [
        ["โครงการ", "หน่วยงาน", "งบประมาณ (บาท)", "เบิกจ่ายสะสม", "หมายเหตุ", "ปัญหา/อุปสรรค"],
        ["ก่อสร้างฝาย", "อำเภอปัว", 900_000, 100_000, "งวดแรก", "น้ำท่วม"],
        ["จัดงานผ้าทอ", "อำเภอปัว", 500_000, 200_000, "งวดสอง", "ไม่มี"],
    ]
    run(office, register_sheet, "TH-55", 2570, rows)
    parts = [one.years[0] for one in figures(office, EvaluationScope("TH-55", 2570, 2570)).projects]
    assert [(one.owner, one.obstacles) for one in parts] == [("อำเภอปัว", ["น้ำท่วม"]), ("อำเภอปัว", [])]
    rows[1][3:] = 300_000, "งวดสอง", "ไม่มีปัญหา"
    run(office, register_sheet, "TH-55", 2570, rows)
    status = run(office, lambda uow: reported_statuses(uow.session, [parts[0].year_id], dt.date.max))[
        parts[0].project_id
    ]
    assert (status.obstacles, status.note) == ("", "งวดสอง")

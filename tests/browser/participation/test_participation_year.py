"""Nan, with four accounts, runs a survey, a consultation, a committee meeting and a partnership."""

import datetime as dt
from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter
from saanphaen.workflows.simulation.replay.opinion_answers import answer_remaining_opinions
from tests.browser.participation.steps import consultation, meeting, partnership, register, survey
from tests.browser.participation.steps.pages import press
from tests.support.budget.ledger import funded_year
from tests.support.budget.project_changes import change_at_committee
from tests.support.pages.browser import assert_accessible, flaws, served
from tests.support.pages.browser_person import Person
from tests.support.participation.committees import make_packs
from tests.support.participation.invitations import links_of
from tests.support.participation.stakeholders import NAN_LIST, fill_register
from tests.support.plans.paper_records import ADOPTED, LoneOffice

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.timeout(900)]
AREA = "/participation/TH-55"
MEETING_DAY = ADOPTED + dt.timedelta(10)
COMMITTEE_DAY = MEETING_DAY + dt.timedelta(10)


def open_task(nan, person, element):
    person.go(f"/tasks/{nan.task(element).id}")


def run_the_survey(nan, planner, citizen):
    page, address = planner.page, planner.address
    survey.import_google_form(page, address, nan.unit)
    url = survey.open_survey(page, address, nan.unit)
    for _person in range(5):
        survey.answer_survey(citizen, url)
    planner.go("/surveys/2/invitees")
    page.get_by_role("button", name="สร้างลิงก์เฉพาะราย").click()
    survey.answer_survey(citizen, page.locator("[data-link]").first.inner_text())
    planner.go("/surveys/2")
    survey.add_leading_need(page)
    open_task(nan, planner, "survey")
    expect(page.locator("[name='v:respondents']")).to_have_value("65")
    planner.finish()


def invite_200(nan, planner):
    with nan.engine.unit_of_work() as uow:
        fill_register(uow, nan.unit, 193)  # The list has 8 more, and one of them is left out.
    open_task(nan, planner, "plan_meeting")
    planner.fill(place="หอประชุมจังหวัด", meeting_date=MEETING_DAY)
    register.leave_out(planner.page, "regional", "ที่ว่าการอำเภอปัว")
    expect(planner.page.locator("[data-missing-required]")).to_contain_text("ที่ว่าการอำเภอปัว")
    expect(planner.page.locator("[name='v:place']")).to_have_value("หอประชุมจังหวัด")
    planner.page.check("[name='v:channel'][value=onsite]")
    planner.finish()
    FormRenderer(nan.engine, site="").print_due()
    nan.do("governor", "sign_invitation", "sign", document_number="นน 0017.2/ว 812", document_date=ADOPTED)
    return [planner.address + link for link in links_of(nan, nan.key)]


def hold_the_consultation(nan, planner, phone, links):
    desk = planner.page
    planner.go(f"{AREA}/meetings")
    url = planner.address + desk.locator("[data-row-link]").first.get_attribute("href")
    consultation.add_late_invitee(desk, url)
    consultation.check_in_at_the_desk(desk, url, links[:4])
    consultation.scan_with_the_camera_and_undo(phone, url, links[-1])
    consultation.tick_the_list(desk, url, "3-170")
    open_task(nan, planner, "hold_meeting")
    planner.fill(held_on=MEETING_DAY, summary="ที่ประชุมเห็นพ้องกับร่างแผน")
    planner.finish()
    phone.goto(f"{url}?q=00")
    expect(phone.locator("[data-sectors] tfoot td")).to_have_text(["201", "1", "171", "1", "1", "–"])
    assert_accessible(phone, "attendance")


def answer_the_comment(nan):
    """Close the consultation, which sends the plan to the committee."""
    with nan.engine.unit_of_work(nan.actor("planner")) as uow:
        answer_remaining_opinions(uow, nan.key, {"disposition": "noted", "reason": "มีโครงการฝายอยู่ในร่างแผนแล้ว"})
    nan.do("planner", "answer")
    nan.confirm(
        nan.submit(RecordClusterLetter(nan.task("record_cluster_letter").id, nan.letter(), {"projects": "ถนน"}))
    )
    FormRenderer(nan.engine, site="").print_due()
    nan.do("planner", "publish_answers", "publish")
    FormRenderer(nan.engine, site="").print_due()


def meet_on_three_items(nan, secretary):
    """Decide on the plan and a free item. A recusal breaks the quorum for the project change."""
    page = secretary.page
    secretary.go(f"{AREA}/meetings")
    meeting.set_up_seats(page)
    meeting.call_meeting(page, COMMITTEE_DAY)
    url = page.url
    expect(page.locator("[data-item]")).to_have_count(3)
    make_packs(nan)
    expect(page.locator("[data-pack] a")).to_be_visible()
    meeting.record_half_as_present(page)
    meeting.break_the_quorum(page, "คำขอเปลี่ยนแปลง")
    meeting.agree_to_next_item(page)
    meeting.vote_on_next_item(page)
    expect(page.locator("[data-status=resolved]")).to_have_count(2)
    assert flaws(page) == []
    press(page)
    secretary.go(f"{AREA}/meetings")
    expect(page.locator("[data-waiting]")).to_contain_text("คำขอเปลี่ยนแปลง")
    assert flaws(page) == []
    return url


def follow_up_the_commitment(nan, planner, year, url):
    page = planner.page
    planner.go(f"/budget/{year.id}/summary")
    press(page, "[data-section=partners] a[href*=late]")
    expect(page.locator("main tbody .chip-late")).to_have_count(1)
    partnership.keep_late_commitment(page, planner.address, url)
    with nan.engine.unit_of_work() as uow:
        publish_year_progress(uow, year.id)
    project = f"/budget/{year.id}/projects/{year.projects['water']}"
    for path in (f"{AREA}/partnerships", project, "/p/TH-55/support/project/water"):
        planner.go(path)
        expect(page.locator("[data-total=cash]")).to_contain_text("500,000 จาก 500,000")
        assert flaws(page) == []


def test_all_sectors_decide_and_invest_together(sqlite_url, tmp_path, desk, phone, own_page):
    with closing(LoneOffice(sqlite_url, tmp_path)) as nan, served(nan.app) as address:

        def sign_in(login, page=desk):
            page.goto("about:blank")
            page.context.clear_cookies()
            return Person(page, address, login)

        nan.start_after("analysis")
        planner, citizen = sign_in("planner"), own_page("phone", java_script_enabled=False)
        register.import_list(desk, address, NAN_LIST)
        run_the_survey(nan, planner, citizen)
        nan.do("planner", "draft", edition=nan.upload("ร่างแผน.pdf"))

        links = invite_200(nan, planner)
        assert len(set(links)) == 200
        consultation.reply_and_comment(phone, links[0])
        nan.clock.advance(days=10)
        hold_the_consultation(nan, sign_in("planner"), sign_in("secretary", phone).page, links)
        nan.clock.advance(days=10)
        nan.engine.run_due()
        answer_the_comment(nan)

        with nan.engine.unit_of_work(nan.actor("planner")) as uow:
            year = funded_year(uow, nan.unit, 2570, owner="TH-55-A1")
            change_at_committee(uow, year.id)
        url = meet_on_three_items(nan, sign_in("secretary"))
        meeting.sign_minutes(sign_in("governor").page, url)
        for name in ("pack", "minutes"):
            assert desk.request.get(f"{url}/{name}").body().startswith(b"%PDF")
        assert {"sign_submission", "committee_decision"} <= set(nan.open())

        sign_in("planner")
        due = COMMITTEE_DAY + dt.timedelta(14)
        url = partnership.record_agreement(desk, address, nan.unit, COMMITTEE_DAY, due, about="water")
        expect(desk.locator("[data-commitment=waiting]")).to_be_visible()
        nan.clock.advance(days=21)
        nan.engine.run_due()
        follow_up_the_commitment(nan, sign_in("planner"), year, url)

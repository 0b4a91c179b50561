"""The tour of the demo, in English."""

from __future__ import annotations

import datetime as dt

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.organization.translations.catalogue import has_thai
from tests.support.pages.browser import assert_accessible, flaws, served, submit_task
from tests.support.pages.demo_controls import click, complete_first_task, open_start_page, switch_to
from tests.support.simulation.demo import demo_app

pytestmark = [pytest.mark.browser, pytest.mark.timeout(600)]  # it loads the demo data first


def work_an_inbox(page, engine):
    click(page, "Work an inbox")
    complete_first_task(page)
    switch_to(page, "Governor")
    complete_first_task(page)
    expect(page.locator("#messages")).to_contain_text("the outcome “Sign” is recorded")
    assert engine.tasks(business_key="FY2571-NEW/TH-52", element_id="hold_meeting")


def read_a_draft(page):
    click(page, "Read a draft plan")
    expect(page.locator("main")).to_contain_text("Ceramics and creative tourism")


def send_answer(page, reason):
    page.get_by_label("Reason (shown to the sender)").fill(reason)
    click(page, "Send the answer to the province")


def open_task(page, name):
    page.goto(page.get_by_role("link", name=name).first.evaluate("link => link.href"))


def consolidate(page, engine):
    click(page, "Consolidate a cluster's projects")
    open_task(page, "Consolidate the projects")
    click(page, "Offers waiting for an answer: 6", "link")
    expect(page.locator("[data-alike]").first).to_be_visible()  # No worker is running.
    click(page, "Railway tourism", "link")
    page.get_by_label("Accept it into the plan").check()
    send_answer(page, "It links three provinces.")
    click(page, "Community firebreaks", "link")
    page.select_option("#into", page.locator("#into option", has_text="Wildfire prevention").get_attribute("value"))
    expect(page.get_by_label("Merge it into a project of the plan")).to_be_checked()
    send_answer(page, "One firebreak should cross the borders.")
    click(page, "Dredging the Ping River", "link")
    page.get_by_label("Return it for revision").check()
    due = engine.clock.now() + dt.timedelta(days=14)
    page.locator("[name*=due][name$=day]").fill(str(due.day))
    page.locator("[name*=due][name$=month]").select_option(str(due.month))
    page.locator("[name*=due][name$=year]").fill(str(due.year + 543))
    send_answer(page, "Agree on one project with Lamphun.")
    expect(page.locator("[data-proposal] [name=uid]:not([data-singly])")).to_have_count(3)
    expect(page.locator("[data-disagreement]").first).to_contain_text("Requested twice")
    assert not has_thai(page.locator("main").inner_text())
    click(page, "My work", "link")
    open_task(page, "Consolidate the projects")
    page.get_by_label("Note on the consolidation").fill("One offer was accepted and one was merged.")
    submit_task(page, page.get_by_role("button", name="Finish consolidating"))
    expect(page.locator("#messages .notice-done")).to_be_visible()
    assert engine.tasks(business_key="FY2571-NEW/NU1", element_id="draft")


def follow_the_process(page):
    page.set_viewport_size({"width": 1280, "height": 800})
    click(page, "Follow the process")
    expect(page.locator("h1")).to_contain_text("provincial development plan")
    expect(page.locator("main")).to_contain_text("Sign the invitation")
    worker_warning = page.locator("#worker-watch:has(.notice)")  # It loads after the page.
    worker_warning.evaluate("warning => warning.remove()")
    expect(page.locator(".process-map")).to_be_in_viewport(ratio=1)
    expect(page.locator("#all-late")).to_have_text("1 case late")


def change_a_diagram(page, engine):
    click(page, "Change a diagram")
    click(page, "Change this process")
    page.wait_for_selector("[data-editor][data-state=ready]")
    page.get_by_role("button", name="Set the meeting date and invitees").click()
    page.locator("#step-dialog [name=due]").fill("9")
    page.get_by_role("button", name="Change the step").click()
    expect(page.locator("[data-map-step=plan_meeting]")).to_have_attribute("data-state", "changed", timeout=20_000)
    click(page, "Finish editing", "link")
    page.locator("[name='v:note']").fill("More time to plan the meeting")
    page.locator("form[action$=propose] button[type=submit]").click()
    expect(page.locator("form[action$=propose]")).to_have_count(0)
    switch_to(page, "Admin 2")
    page.locator("form[action$=approve] button[type=submit]").click()
    expect(page.locator("form[action$=approve]")).to_have_count(0)
    with engine.reading() as read:
        assert (
            b"working-days:9" in read.deployments.files(read.deployments.latest("consultation").id)["consultation.bpmn"]
        )


def watch_a_deadline_escalate(page):
    click(page, "Watch a deadline escalate")
    click(page, "Read the conversation")
    expect(page.locator("main")).to_contain_text("Which year should the baseline")
    page.go_back()
    click(page, "Advance to the next escalation")
    email = page.locator(".demo-email")
    expect(page.locator(".demo-emails [aria-current]")).to_contain_text("Escalated to a superior")
    expect(email).to_contain_text("surveying the flood damage")
    expect(email.get_by_text("1 working day late", exact=True)).to_have_css("color", "rgb(161, 33, 27)")
    assert not has_thai(page.locator("main").inner_text())
    assert page.locator(".demo-toolbar").bounding_box()["height"] <= 40
    assert_accessible(page, "demo-mailbox")
    email.get_by_role("button").first.click()
    expect(page.locator(".capacity")).to_contain_text("Governor of Mae Hong Son")
    assert "/deadlines/" in page.url
    click(page, "Give the time")
    expect(page.locator("#messages .notice-done")).to_be_visible()


def trace_a_number(page):
    click(page, "Trace a number to its source")
    assert_accessible(page, "demo-baseline")
    page.locator("[data-baseline]").click()
    expect(page.locator("main")).to_contain_text("invented demo data")
    assert "/data/measures/" in page.url
    page.go_back()
    click(page, "Update the baseline")
    expect(page.locator("#baseline")).to_have_value("3,215")
    page.goto(f"{page.url.rpartition('/')[0]}?list=indicator")
    expect(page.locator("[data-indicators] [data-baseline][href*='year.sum.value']")).to_have_count(1)


def rank_projects(page):
    click(page, "Rank a year's projects")
    rows = page.locator("[data-ranked]")
    expect(rows).to_have_count(15)
    last = rows.last.get_attribute("data-ranked")
    page.fill(f"#rank-{last}", "1")
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.keyboard.press("Enter")
    page.reload()
    expect(rows.first).to_have_attribute("data-ranked", last)


def monitor_the_budget(page):
    click(page, "Monitor the budget")
    expect(page.locator(".demo-toolbar [aria-current]")).to_have_text("Governor")
    expect(page.locator("main")).to_contain_text("Ban Pa Miang")


def see_the_country(page):
    click(page, "See the whole country")
    expect(page.get_by_role("row").filter(has_text="Songkhla").first).to_contain_text("%")


def read_the_board(page):
    expect(page.get_by_role("button", name="Start the tour")).to_be_in_viewport(ratio=1)
    click(page, "Read the national board")
    expect(page.get_by_role("row").filter(has_text="Mae Hong Son")).to_contain_text("working days late")


def test_a_visitor_takes_the_tour_in_english(desk, tmp_path_factory):
    with demo_app(tmp_path_factory) as app, served(app) as address:
        engine = app.extensions["saanphaen"].engine
        open_start_page(desk, address)
        expect(desk.locator("main button:visible")).to_have_count(13)
        assert flaws(desk) == []
        read_a_draft(desk)
        click(desk, "Demo start", "link")
        work_an_inbox(desk, engine)
        click(desk, "Demo start", "link")
        consolidate(desk, engine)
        click(desk, "Demo start", "link")
        follow_the_process(desk)
        click(desk, "Demo start", "link")
        change_a_diagram(desk, engine)
        click(desk, "Demo start", "link")
        desk.set_viewport_size({"width": 360, "height": 740})
        watch_a_deadline_escalate(desk)
        click(desk, "Demo start", "link")
        trace_a_number(desk)
        click(desk, "Demo start", "link")
        rank_projects(desk)
        click(desk, "Demo start", "link")
        monitor_the_budget(desk)
        click(desk, "Demo start", "link")
        see_the_country(desk)
        click(desk, "Demo start", "link")
        read_the_board(desk)

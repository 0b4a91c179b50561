"""The deadline impact of drafts and the latest safe dates of plans, as the pages show them.

In the cycle of these tests, the committee decides by Tuesday 5 May 2026, and plans are submitted by Monday 11 May.
"""

from __future__ import annotations

import csv
import io
from contextlib import closing

import pytest

from saanphaen.web.simulation.demo.people import ADMINISTRATOR, PLANNER
from saanphaen.web.simulation.demo.sample_proposal import add_sample_proposal
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.engine import bpmn
from tests.support.pages.page_text import element_texts, fetch_page
from tests.support.plans.drafting import LAMPANG, open_drafting
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser

APPROVER = "demo-th-second-admin"
PLAN = "provincial-plan"
MISSED = "With this draft, plans miss the submission date by 56 working days."
OWN_FORM = b'{"id": "check", "type": "default", "components": []}'
OWN_PROCESS = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="test"><process id="own" isExecutable="true">
  <startEvent id="start"/><sequenceFlow id="in" sourceRef="start" targetRef="check"/>
  <userTask id="check" name="Check"><extensionElements>
    <zeebe:assignmentDefinition candidateGroups="nesdc@TH"/><zeebe:taskSchedule dueDate="working-days:3"/>
    <zeebe:formDefinition formId="check"/>
  </extensionElements></userTask>
  <sequenceFlow id="out" sourceRef="check" targetRef="end"/><endEvent id="end"/>
</process></definitions>"""


def english(app, person):
    browser = new_browser(app)
    browser.post("/demo/switch", {"person": person})
    browser.post("/preferences/language", {"language": "en"})
    return browser


def verdict(page):
    return element_texts(page, "//*[@data-deadline-verdict]")[0]


def files_of(product, process=PLAN):
    with product.engine.reading() as read:
        return dict(read.deployments.files(read.deployments.latest(process).id))


def with_step(product, due, *, name="Review", process=PLAN, before="sign_submission"):
    return insert_step(files_of(product, process), f"{process}.bpmn", NewStep(name, due=due), before=before).files


def authors_page(product, files):
    with product.engine.unit_of_work() as uow:
        draft = uow.drafts.create(files)
    return fetch_page(english(product.app, ADMINISTRATOR), f"/processes/drafts/{draft.id}")


def test_the_approver_sees_that_a_60_day_review_misses_the_submission_date(drafting):
    url = f"/processes/drafts/{add_sample_proposal(drafting.engine).id}"

    assert "แผนจะเกินกำหนดเวลาส่งแผน 56 วันทำการ" in verdict(fetch_page(drafting.browser(APPROVER), url))
    page = fetch_page(english(drafting.app, APPROVER), url)

    (above_button,) = element_texts(
        page, "//form[contains(@action, '/approve')]/preceding-sibling::*[@data-deadline-verdict]"
    )
    assert above_button.startswith(f"{MISSED} They reach it on 5 August 2026; the deadline is 11 May 2026.")
    # The review starts after 5 May. Its 60 working days skip 13 May, 1 and 3 June, and 28 to 30 July.
    (row,) = page.xpath("//*[@data-milestone='submission']")
    assert row.xpath(".//time/@datetime") == ["2026-05-11", "2026-05-05", "2026-08-05"]
    assert element_texts(row, "td/small") == ["4 working days of slack", "56 working days late"]
    assert page.xpath("//*[@data-milestone='committee']//time/@datetime") == ["2026-05-05"] * 3
    assert element_texts(page, "//*[@data-milestone='cabinet']/td[2]/small") == ["At risk: follows a delay"]
    assert "Running cases keep their version unless they are migrated." in above_button
    # The meeting is possible from 20 April and due on the 27th, but the answers need it to be held by the 22nd.
    assert element_texts(page, "//*[@data-milestone='consultation']/td[1]/small") == ["2 working days of slack"]
    review = element_texts(page, "//*[@data-critical-path]//li")[-2]
    assert review.startswith("Legal review 5 May")
    assert review.endswith("60 working days")
    assert page.xpath("//@data-basis") == ["due"], "there is no history yet"


@pytest.mark.parametrize(
    ("due", "expected"),
    [
        (
            "working-days:4",
            "plans meet the submission date with 0 working days to spare. “Sign and submit the plan” must",
        ),
        ("working-days:5", "plans miss the submission date by 1 working day."),
        ("working-days:60", "At most 3 working days fit for “<blink>Review”."),
        ("calendar-days:60", "They reach it on 6 July 2026"),
        ("", "Steps of unknown duration are not counted: <blink>Review"),
    ],
)
def test_the_author_sees_the_verdict_before_proposing(drafting, due, expected):
    page = authors_page(drafting, with_step(drafting, due, name="<blink>Review"))

    assert expected in verdict(page)
    assert page.xpath("//*[@data-deadline-verdict]/following::form[contains(@action, '/propose')]")
    assert not page.xpath("//blink")


@pytest.mark.parametrize("before", ["sign_submission", "draft"])
def test_the_advised_period_is_the_longest_that_raises_no_warning(drafting, before):
    def with_days(days):
        return verdict(authors_page(drafting, with_step(drafting, f"working-days:{days}", before=before)))

    advised = int(with_days(60).split("At most ")[1].split()[0])

    fitting = with_days(advised)
    assert "plans miss" not in fitting
    assert "must be done on the day" not in fitting
    longer = with_days(advised + 1)
    assert "must be done on the day" in longer or "plans miss" in longer


def test_a_draft_that_changes_no_date_gets_one_line(drafting):
    page = authors_page(drafting, files_of(drafting))

    assert element_texts(page, "//*[@data-deadline-verdict]") == ["This draft changes no milestone date."]
    assert not page.xpath("//*[@id='deadline-impact']")


def test_a_draft_of_a_called_process_shows_its_effect_on_both_kinds_of_plans(drafting):
    page = authors_page(drafting, with_step(drafting, "working-days:60", process="consultation", before="plan_meeting"))

    assert "plans miss the submission date" in verdict(page)
    assert page.xpath("//*[@id='deadline-impact']//@data-process") == [PLAN, "cluster-plan"]
    assert "can also affect running cases" in verdict(page)


def test_a_process_without_milestones_shows_its_duration(drafting):
    drafting.engine.deploy(files := {"own.bpmn": OWN_PROCESS, "check.form": OWN_FORM})
    longer = {name: content.replace(b"working-days:3", b"working-days:8") for name, content in files.items()}

    page = authors_page(drafting, longer)

    assert "the process takes 8 working days instead of 3." in verdict(page)
    assert page.xpath("//*[@data-milestone='end']//@datetime") == ["2026-03-16", "2026-03-23"]


def test_a_broken_draft_says_why_it_has_no_dates(drafting):
    files = files_of(drafting)
    files[f"{PLAN}.bpmn"] = files[f"{PLAN}.bpmn"].replace(b'sourceRef="analysis"', b'sourceRef="missing"')

    assert "the path does not lead from start to end" in verdict(authors_page(drafting, files))


def test_a_draft_that_gets_stuck_has_no_dates(drafting):
    drawn = bpmn.process("own").start().exclusive("split").otherwise().parallel("join").end()
    drawn.at("split").flow_if('=unit = "TH-52"').to("join")

    assert "because a case can get stuck" in verdict(authors_page(drafting, drawn.file()))


def test_a_draft_is_not_blamed_for_a_delay_of_the_version_in_force(drafting):
    shorter = with_step(drafting, "working-days:10")
    drafting.engine.deploy(with_step(drafting, "working-days:60"))

    page = authors_page(drafting, shorter)

    assert "by 6 working days. The version in force misses it by 56 working days." in verdict(page)
    assert page.xpath("//@data-deadline-verdict") == ["warning"]


def test_the_preview_of_a_rollback_has_the_verdict(drafting):
    original = files_of(drafting)
    drafting.engine.deploy(with_step(drafting, "working-days:60"))
    with drafting.engine.reading() as read:
        slow = read.deployments.latest(PLAN)
    drafting.engine.deploy(original)

    assert MISSED in verdict(fetch_page(english(drafting.app, ADMINISTRATOR), f"/processes/{slow.id}/put-back"))


@pytest.mark.parametrize(("days", "waits"), [(2, False), (60, True)])
def test_a_single_administrators_upload_waits_if_it_misses_a_deadline(drafting_template, tmp_path, days, waits):
    with closing(open_drafting(drafting_template, tmp_path, single_administrator=True)) as product:
        browser, original = english(product.app, ADMINISTRATOR), files_of(product)

        answer = browser.deploy(*with_step(product, f"working-days:{days}").items())

        assert (files_of(product) == original) is waits
        assert (MISSED in browser.get(answer.location).text) is waits


def test_history_adds_the_same_comparison_with_observed_durations(tmp_path_factory):
    with demo_app(tmp_path_factory) as app:
        page = fetch_page(english(app, APPROVER), "/processes/drafts/1")

    assert page.xpath("//@data-basis") == ["due", "median", "p90"]
    for part in page.xpath("//details[@data-basis]"):
        assert "plans miss the submission date" in element_texts(part, "summary")[0]
        deadline, before, after = part.xpath(".//*[@data-milestone='submission']//time/@datetime")
        assert after > max(before, deadline)


def test_a_plan_lists_the_latest_safe_dates_of_open_and_remaining_steps(drafting):
    page = fetch_page(english(drafting.app, PLANNER), f"/plans/{LAMPANG}?tab=dates")

    dates = {row.get("data-safe-step"): row.xpath(".//@datetime")[0] for row in page.xpath("//*[@data-safe-step]")}

    assert (dates["committee_resolution"], dates["sign_submission"]) == ("2026-05-05", "2026-05-11")
    # The consultation needs 3 + 2 working days, 3 days of notice, then 5 + 3 working days. Songkran lies in between.
    assert dates["draft"] == "2026-04-07"
    assert "analysis" not in dates
    assert not page.xpath("//*[@data-past-pace]")
    summary = fetch_page(english(drafting.app, PLANNER), f"/plans/{LAMPANG}")
    assert "Finish by 7 April 2026 at the latest" in element_texts(summary, "//*[@data-outlook]")[0]


@pytest.mark.parametrize(("days", "has_passed"), [(27, False), (28, True)])
def test_every_page_says_when_the_latest_safe_date_has_passed(drafting, days, has_passed):
    drafting.clock.advance(days=days)  # to 7 or 8 April
    browser = english(drafting.app, PLANNER)
    (row,) = fetch_page(browser, "/deadlines?show=all&step=draft").xpath("//tr[.//*[@data-safe-date]]")
    task = f"/tasks/{drafting.task(LAMPANG, 'draft').id}?detail=about"

    assert ("has passed" in row.text_content()) is has_passed
    for url in (f"/plans/{LAMPANG}", task, *row.xpath(".//a[@data-row-link]/@href")):
        text = browser.get(url).text
        assert ("The latest safe date, 7 April 2026, has passed." in text) is has_passed, url
        assert ("Finish by 7 April 2026 at the latest" in text) is not has_passed, url
    exported = csv.DictReader(io.StringIO(browser.get("/deadlines/late.csv?show=all&step=draft").text))
    assert [line["Latest safe date"] for line in exported] == ["2026-04-07"]


def test_a_step_that_is_its_own_milestone_names_its_date_once(product):
    page = fetch_page(english(product.app, PLANNER), f"/plans/{product.open_cycle(['TH-52'])}/TH-52")

    assert element_texts(page, "//*[@data-outlook]") == ["Plan the work: The latest safe date is 9 March 2026."]

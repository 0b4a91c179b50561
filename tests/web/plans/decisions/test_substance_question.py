"""The task page needs an explicit answer to whether a plan's substance has changed."""

import pytest
from lxml import html

from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.task_steps import filled
from tests.support.plans.working_copy import consulted_and_returned

NAME = "v:substance_changed"
CHOICES = f"//input[@type='radio'][@name='{NAME}']"
ANSWERS = {"v:edition": "1", "v:comment": "ชี้แจงแล้ว"}


@pytest.fixture
def returned(drafting):
    send(drafting.browser(PLANNER))
    consulted_and_returned(drafting)
    return drafting


def test_an_earlier_answer_is_not_preselected_and_no_answer_is_refused(returned):
    planner, first = taken(returned, PLAN, "amend")
    planner.post(f"/tasks/{first}/complete", filled(planner.get(f"/tasks/{first}").text) | ANSWERS | {NAME: "false"})
    resolution = {"meeting_no": "3/2569", "meeting_date": returned.day(), "comment": "ปรับอีกครั้ง"}
    returned.act(PLAN, "committee_resolution", resolution, "return")
    planner, task = taken(returned, PLAN, "amend")
    url = f"/tasks/{task}"

    assert "ไม่ใช่" in fetch_texts(planner, f"/tasks/{first}", "//dd")
    assert fetch_texts(planner, url, f"{CHOICES}[not(@checked)]/@value") == ["true", "false"]
    refused = planner.post(f"{url}/complete", filled(planner.get(url).text) | ANSWERS)

    (error,) = html.fromstring(refused.text).xpath("//*[@data-error-summary]//li")
    assert "โปรดตอบว่าใช่หรือไม่ใช่" in error.text_content()
    assert (refused.status_code, filled(refused.text)["v:comment"]) == (422, ANSWERS["v:comment"])
    assert returned.open(PLAN) == ["amend", "cluster_input"]


@pytest.mark.parametrize(
    ("sent", "following"),
    [
        ({"check_answers": "1", NAME: "true"}, "plan_meeting"),
        ({"check_answers": "1", NAME: "false"}, "committee_resolution"),
        ({NAME: "1"}, "plan_meeting"),
        ({}, "committee_resolution"),
    ],
)
def test_the_page_and_a_client_that_sends_the_checkbox_decide_on_the_consultation(returned, sent, following):
    planner, task = taken(returned, PLAN, "amend")
    shown = filled(planner.get(f"/tasks/{task}").text)["shown"]

    planner.post(f"/tasks/{task}/complete", ANSWERS | sent | {"shown": shown})

    assert returned.open(PLAN) == ["cluster_input", following]

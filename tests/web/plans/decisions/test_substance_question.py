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


def answer(product, fields):
    """Send the amendment with these fields, and return the id of its task."""
    planner, task = taken(product, PLAN, "amend")
    shown = filled(planner.get(f"/tasks/{task}").text)["shown"]
    planner.post(f"/tasks/{task}/complete", ANSWERS | fields | {"shown": shown})
    return task


def return_again(product):
    resolution = {"meeting_no": "3/2569", "meeting_date": product.day(), "comment": "ปรับอีกครั้ง"}
    product.act(PLAN, "committee_resolution", resolution, "return")


def test_the_page_needs_a_new_answer_each_time_and_only_yes_starts_a_consultation(returned):
    first = answer(returned, {"check_answers": "1", NAME: "false"})
    assert returned.open(PLAN) == ["cluster_input", "committee_resolution"]
    return_again(returned)
    planner, task = taken(returned, PLAN, "amend")
    url = f"/tasks/{task}"

    # The earlier answer is not preselected, and a form without an answer is refused.
    assert "ไม่ใช่" in fetch_texts(planner, f"/tasks/{first}", "//dd")
    assert fetch_texts(planner, url, f"{CHOICES}[not(@checked)]/@value") == ["true", "false"]
    refused = planner.post(f"{url}/complete", filled(planner.get(url).text) | ANSWERS)
    (error,) = html.fromstring(refused.text).xpath("//*[@data-error-summary]//li")
    assert "โปรดตอบว่าใช่หรือไม่ใช่" in error.text_content()
    assert (refused.status_code, filled(refused.text)["v:comment"]) == (422, ANSWERS["v:comment"])
    assert returned.open(PLAN) == ["amend", "cluster_input"]

    answer(returned, {"check_answers": "1", NAME: "true"})
    assert returned.open(PLAN) == ["cluster_input", "plan_meeting"]


def test_a_client_that_sends_the_checkbox_decides_on_the_consultation(returned):
    answer(returned, {})
    assert returned.open(PLAN) == ["cluster_input", "committee_resolution"]
    return_again(returned)

    answer(returned, {NAME: "1"})
    assert returned.open(PLAN) == ["cluster_input", "plan_meeting"]

"""The confirmation page of a task, the task that opens next, and the redirect that makes Back safe."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from saanphaen.web.core.http.models import StoredPage
from tests.support.deadlines.calendar_forms import a_day
from tests.support.organization.demo_people import ADMIN, switched_browser
from tests.support.plans.reviewing_bodies import fields_of
from tests.support.plans.signatures import LAMPANG, returned_twice
from tests.support.plans.signing_files import story

__all__ = ["story"]
BROWSER = {"Sec-Fetch-Mode": "navigate", "Accept": "text/html"}
SIGN = {"v:outcome": "sign", "v:comment": "เห็นชอบ <b>ตามเสนอ</b>"}


def test_a_signature_is_confirmed_once_for_the_edition_shown_and_cannot_be_reopened(story):
    returned_twice(story)
    task = story.task("sign_submission", LAMPANG)
    form = fields_of(story.page(task))

    asked = story.post(task, "/complete", form | SIGN)
    carried = fields_of(asked)
    back = story.post(task, "/complete", carried | {"effects_leave": "1"})
    of_another_edition = story.post(task, "/complete", carried | {"shown": ""})

    assert (asked.text.count("data-confirm "), "data-edition" in asked.text, "<b>" in asked.text) == (1, True, False)
    assert carried["shown"] == fields_of(back)["shown"] == form["shown"]
    assert fields_of(back)["v:comment"].strip() == SIGN["v:comment"]
    assert of_another_edition.status_code == 409
    assert story.engine.task(task.id).state == "assigned"
    assert [story.post(task, "/complete", carried).status_code for _ in range(2)] == [303, 303]
    assert story.engine.task(task.id).state == "completed"
    signer = story.browser(task.candidate_groups[0])
    assert signer.post(f"/withdraw/task/{task.id}", {"reason": "บันทึกผิด"}).status_code == 409


def test_a_reversible_step_asks_nothing_and_opens_the_next_unclaimed_task(product):
    key = f"{product.open_cycle(['TH-51'])}/TH-51"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    task = product.task(key, "close_collection")
    planner = product.holder(task.candidate_groups[0]).actor.id
    browser = product.browser(planner, task.candidate_groups[0])

    answer = browser.post(f"/tasks/{task.id}/complete", fields_of(browser.get(f"/tasks/{task.id}")))

    assert answer.location == f"/tasks/{product.task(key, 'analysis').id}"
    assert f'<a href="/tasks/{task.id}/withdraw" data-undo>' in browser.get(answer.location).text
    assert (product.engine.task(task.id).assignee, product.task(key, "analysis").assignee) == (planner, None)


def test_other_forms_ask_on_the_same_page_and_going_back_accepts_nothing(drafting):
    admin, url = switched_browser(drafting, ADMIN), "/holidays/new"

    asked = admin.post(url, a_day(drafting, after=6 * 365))
    back = admin.post(url, fields_of(asked, url) | {"effects_leave": "1"})
    accepted = admin.post(url, fields_of(asked, url))

    assert (asked.status_code, "data-questions" in asked.text) == (422, True)
    assert ("has-question" in back.text, 'name="sure' in back.text) == (True, False)
    assert (accepted.status_code, 'name="sure_before"' in accepted.text) == (200, True)


@pytest.mark.parametrize("then", ["next post", "an hour", "another session"])
def test_a_browser_fetches_a_refusal_after_a_redirect_until_it_is_out_of_date(office, then):
    task, browser = office.start(), office.browser("somchai")

    sent = browser.post(f"/tasks/{task.id}/complete", {"v:budget": "not a number"}, headers=BROWSER)

    assert sent.status_code == 303
    for page in (browser.get(sent.location), browser.get(sent.location)):
        assert (page.status_code, "not a number" in page.text) == (422, True)
    with office.engine.reading() as read:
        assert "not a number" not in read.session.scalars(select(StoredPage.sealed)).one()
    if then == "next post":
        browser.post(f"/tasks/{task.id}/draft", {"v:budget": "5"})
    elif then == "an hour":
        office.clock.advance(minutes=61)
    else:
        browser = office.browser("somchai")
    assert browser.get(sent.location, headers=BROWSER).location == f"/tasks/{task.id}"

"""Working on a task claims it, and of two colleagues only one gets it."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from saanphaen.workflows.processes.tasks.drafts import find_draft
from tests.support.pages.flashed import open_form
from tests.support.plans.reviewing_bodies import fields_of
from tests.support.web import PLANNERS, Office

NAMES = {"first": "หนึ่ง ทดสอบ", "second": "สอง ทดสอบ"}
WAYS = {"autosave": ("draft", {}), "refused submit": ("complete", {"v:budget": "many"})}


@pytest.fixture
def office(database_url):
    office = Office(database_url)
    for person, name in NAMES.items():
        office.hire(person, name, PLANNERS)
    yield office
    office.close()


def opened(office, task, person):
    """Open a task, and return a function that sends its form."""
    browser = office.browser(person)
    fields = fields_of(browser.get(f"/tasks/{task.id}")) | {"v:title": f"Text of {person}"}
    return lambda route, typed: browser.post(f"/tasks/{task.id}/{route}", fields | typed)


def holder_and_draft(office, task):
    with office.engine.reading() as read:
        draft = find_draft(read.session, task.id)
        return read.tasks.get(task.id).assignee, draft and draft.typed["v:title"]


@pytest.mark.parametrize("way", WAYS)
def test_the_first_edit_claims_and_the_slower_colleague_keeps_their_text(office, way):
    task = office.start()
    first, second = (opened(office, task, person) for person in NAMES)
    assert holder_and_draft(office, task) == (None, None)

    first(*WAYS[way])

    saved = second("draft", {})
    assert (saved.status_code, NAMES["first"] in saved.text) == (409, True)
    for typed in ({"v:budget": "5"}, {"v:budget": "many"}, {"effects_leave": "1"}, {"draft_keep": "look"}):
        sent = second("complete", typed)
        assert (sent.status_code, NAMES["first"] in sent.text, "Text of second" in sent.text) == (409, True, True)
    assert holder_and_draft(office, task) == ("first", ["Text of first"])


@pytest.mark.both_databases
@pytest.mark.parametrize("way", WAYS)
def test_of_two_simultaneous_edits_exactly_one_claims(office, way):
    start = threading.Barrier(2)

    def race(send):
        start.wait(30)
        return send(*WAYS[way])

    for number in range(4):
        task = office.start(f"plan:{number}")
        with ThreadPoolExecutor(2) as pool:
            answers = dict(zip(NAMES, pool.map(race, [opened(office, task, one) for one in NAMES]), strict=True))

        winner, draft = holder_and_draft(office, task)
        won, (lost,) = answers.pop(winner), answers.values()
        assert (won.status_code, lost.status_code) == (200 if way == "autosave" else 422, 409)
        assert draft == [f"Text of {winner}"]
        assert NAMES[winner] in lost.text


def test_a_released_task_keeps_its_draft(office):
    task = office.start()
    opened(office, task, "first")("draft", {})

    assert open_form(office.browser("first"), f"/tasks/{task.id}", "/release").send().status_code == 303

    assert holder_and_draft(office, task) == (None, ["Text of first"])

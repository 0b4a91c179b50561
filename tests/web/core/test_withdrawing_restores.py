"""Withdrawing an entry of any kind restores the figures, inboxes and offered actions, and tells those who knew of it."""

import json
import re
from collections import Counter
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import TaskFilter
from saanphaen.web.core.withdrawals.kinds import withdrawable_kinds
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.notifications.models import Notification
from tests.support.core.withdrawal_recipes import RECIPES
from tests.support.speedups.sampling import sample_cases

REASON = "บันทึกผิดรายการ"
# The parts of an address that change although its action does not: a new task's ID, a version's hash, an anchor.
VOLATILE = re.compile(r"(?<=^/tasks/)\d+|\b[0-9a-f]{16}\b|#.*")
TIME = re.compile(r"\d\d:\d\d")
# What a withdrawal does not restore, by recipe and aspect.
EXCEPTIONS = {
    "appointment": {"actions": "The person's page keeps the cancelled term, which links to its position."},
    "called_meeting": {"actions": "A meeting is cancelled, not erased. It keeps its number and stays in the list."},
}


def test_every_kind_of_entry_has_a_recipe(shared_product):
    assert {kind for kind, _office, _steps in RECIPES.values()} == set(withdrawable_kinds(shared_product.app))


@pytest.mark.parametrize("name", sample_cases(list(RECIPES), "withdrawals", every=3))
def test_withdrawing_restores_what_was_there(name, sqlite_url, tmp_path):
    kind, open_office, recipe = RECIPES[name]
    with closing(open_office(sqlite_url, tmp_path)) as office:
        steps = recipe(office)
        scene = next(steps)
        browser = office.browser(scene.by)
        before = observe(office, browser, scene.page)
        read_notifications(office)
        completed = completed_tasks(office)

        entry_id = next(steps)
        deciders = {task.completed_by for task in completed_tasks(office) if task not in completed}
        informed = read_notifications(office) | (deciders & set(office.positions))
        entry_page = scene.entry_page.format(entry_id) or scene.page
        url = f"/withdraw/{kind}/{entry_id}"
        assert scene.inputs or (scene.link.format(entry_id) or url) in links(browser, entry_page), "It is not offered."
        office.clock.advance(minutes=1)
        withdraw(browser, url, scene.inputs)

        after = observe(office, browser, scene.page)
        pages = (browser.get(page).text for page in (scene.trace_page.format(entry_id) or entry_page, scene.page))
        differences = {
            "money": before["money"] != after["money"],
            "inboxes": (before["inboxes"] - after["inboxes"], after["inboxes"] - before["inboxes"]),
            # The history adds texts, and a link to the withdrawn entry.
            "figures": before["figures"] - after["figures"],
            "actions": (before["actions"] ^ after["actions"]) - {entry_page},
            "trace": not any(REASON in page for page in pages),
            "told": informed - read_notifications(office) - {scene.by},
        }
        differences = {aspect: found for aspect, found in differences.items() if found and found != (Counter(),) * 2}
        assert differences.keys() == EXCEPTIONS.get(name, {}).keys(), differences


def observe(office, browser, page):
    office.engine.run_due()
    with office.engine.reading() as read:
        tasks = [(task, step_of(read, task)) for task in read.tasks.find(TaskFilter())]
        years = load_year_positions(read.session, read.session.scalars(select(BudgetYear.id)).all())
    main = main_of(browser.get(page))
    return {
        "money": {year_id: (year.total, year.activities) for year_id, year in years.items()},
        "inboxes": Counter(
            (person, step, task.due_at and task.due_at.date())
            for task, step in tasks
            for person, position in office.positions.items()
            if task.is_offered_to(person, {position})
        ),
        "figures": {TIME.sub("", " ".join(text.split())) for text in main.xpath(".//text()") if re.search(r"\d", text)},
        "actions": {VOLATILE.sub("", url) for url in main.xpath(".//a/@href | .//form/@action")} - {""},
    }


def step_of(read, task):
    """Return what a task asks for. A step of a budget year returns as a task with another name."""
    step = follow_up.requested_step(read, task, follow_up.CONTRACT.actions)
    return step[1].name if step else task.name


def withdraw(browser, url, inputs):
    response = browser.post(url, {"reason": REASON, **inputs})
    if response.status_code == 200:  # Some withdrawals ask to confirm their effects.
        (form,) = main_of(response).xpath(".//form[@method='post']")
        buttons = {button.get("name"): button.get("value") for button in form.xpath(".//button[@name]")}
        response = browser.post(url, dict(form.form_values()) | buttons)
    assert response.status_code == 303, main_of(response).text_content()


def read_notifications(office):
    """Let everybody read their new notifications, and return the people who had any that the application shows."""
    office.engine.run_due()
    with office.engine.unit_of_work() as uow:
        unread = update(Notification).filter_by(read_at=None).values(read_at=uow.now)
        rows = uow.session.execute(unread.returning(Notification.person_id, Notification.facts))
        return {row.person_id for row in rows if "unstarted" not in json.loads(row.facts)}


def completed_tasks(office):
    return office.engine.tasks(state="completed")


def links(browser, page):
    return main_of(browser.get(page)).xpath(".//a/@href")


def main_of(response):
    assert response.status_code in {200, 422}, response.request.url
    return html.fromstring(response.text).xpath("//main")[0]

"""No page of the demo exceeds its budget of SQL statements and bytes. A budget may only fall.

The print view and the larger details have their own budgets, because they miss the targets of 60 and 20 statements.
"""

from __future__ import annotations

import re

import pytest
from lxml import html
from sqlalchemy import delete

from saanphaen.workflows.deadlines.conversation.models import CaseNote
from tests.support.pages.crawl import Visitor, traced_statements
from tests.support.pages.task_targets.demo_run import copy_of_demo, demo_run
from tests.support.pages.task_targets.scripts import MAE_HONG_SON, reach_draft

LAMPANG = "FY2571-NEW/TH-52"
PAGE_STATEMENTS = 60
PAGE_BYTES = 250_000
DETAIL_STATEMENTS = 20
PRINT_VIEW_STATEMENTS = 77  # It puts all nine parts of a plan on one page.
LARGER_DETAILS = {"documents": 32, "diagram": 25, "about": 24, "remarks": 22, "history": 21}
VISITORS = [
    "demo-th52-planner",
    "demo-th52-governor",
    "demo-th52-agency",
    "demo-th-system-admin",
    "demo-th-nesdc",
    None,
]


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    """The demo with an invitation to sign and a draft to write, and the list of its statements."""
    folder = copy_of_demo(tmp_path_factory)
    with demo_run(folder) as run:
        run.do(LAMPANG, "plan_meeting", meeting_date=run.day(20), place="ศาลากลาง", channel="onsite")
        reach_draft(run)
        with traced_statements() as statements:
            yield run, statements


def task_url(run, key, element):
    (task,) = run.engine.tasks(business_key=key, element_id=element)
    return f"/tasks/{task.id}"


def test_the_pages_that_people_wait_for_keep_their_own_budgets(demo):
    run, statements = demo
    budgets = [
        ("demo-th52-governor", task_url(run, LAMPANG, "sign_invitation"), 48),
        ("demo-th58-planner", task_url(run, MAE_HONG_SON, "draft"), 42),
        ("demo-th52-planner", f"/plans/{LAMPANG}", 34),
    ]

    for person, url, budget in budgets:
        assert 0 < Visitor(run.app, statements, person).cost(url).statements <= budget, "\n\n".join(statements)


@pytest.mark.parametrize("person", VISITORS)
def test_every_page_keeps_its_budget_and_anatomy(demo, person):
    run, statements = demo
    first_urls = ["/tasks", f"/plans/{LAMPANG}"] if person else []

    pages = list(Visitor(run.app, statements, person).crawl(first_urls, limit=PAGE_STATEMENTS))

    assert sum(bool(page.statements) for page in pages) > (90 if person else 15)
    excess = {
        page.url: (page.statements, len(page.text.encode()))
        for page in pages
        if page.statements > (PRINT_VIEW_STATEMENTS if "tab=all" in page.url else PAGE_STATEMENTS)
        or len(page.text.encode()) > PAGE_BYTES
    }
    assert excess == {}
    assert {page.url: faults for page in pages if (faults := anatomy_faults(page.text))} == {}


def test_each_open_task_and_its_details_keep_their_budgets_and_a_detail_equals_its_part_of_the_page(demo):
    run, statements = demo
    examples = {(task.process_id, task.element_id): task for task in run.engine.tasks(limit=500)}
    excess, compared = {}, 0

    for task in examples.values():
        person = task.assignee or run.actor(task.candidate_groups[0]).id
        if not person.startswith(("demo-th5", "demo-th-", "demo-nu1")):  # The others have no account.
            continue
        visitor, url = Visitor(run.app, statements, person), f"/tasks/{task.id}"
        page = visitor.cost(url, limit=PAGE_STATEMENTS)
        assert page.statements > 0, task.element_id
        assert anatomy_faults(page.text) == [], task.element_id
        if page.statements > PAGE_STATEMENTS:
            excess[task.element_id] = page.statements
        for part in html.fromstring(visitor.cost(f"{url}?detail=all", limit=1000).text).xpath("//*[@data-detail]"):
            name = part.get("data-detail")
            budget = LARGER_DETAILS.get(name, DETAIL_STATEMENTS)
            detail = visitor.cost(url, detail=name, limit=budget)
            if detail.statements > budget:
                excess[task.element_id, name] = detail.statements
            for taken_over in part.xpath(".//*[starts-with(@id, 'more-facts-')]"):
                taken_over.drop_tree()
            assert words_of(html.fromstring(detail.text)) == words_of(part), (task.element_id, name)
            compared += 1

    assert excess == {}
    assert compared > 60


def words_of(element):
    return re.sub(r"\s+", "", element.text_content())


def anatomy_faults(text):
    """Return the rules of docs/development/conventions.md that a staff page breaks."""
    if '<main class="content"' not in text:
        return []
    main = html.fromstring(text).find(".//main")
    is_apart = "ancestor::dialog or ancestor::template or ancestor-or-self::*[@hidden]"
    filled_buttons = [button for button in main.find_class("btn-primary") if not button.xpath(is_apart)]
    rules = {
        "one heading": len(main.findall(".//h1")) == len(main.find_class("page-head")) == 1,
        "at most six tabs": len(main.xpath(".//*[@id='page-tabs']/a")) <= 6,
        "at most one filled button": len(filled_buttons) <= 1,
    }
    return [rule for rule, holds in rules.items() if not holds]


def test_the_signing_page_stays_within_50_statements_with_200_notes(demo):
    run, statements = demo
    (task,) = run.engine.tasks(business_key=LAMPANG, element_id="sign_invitation")
    with run.engine.unit_of_work() as uow:
        note = {"instance_id": int(task.instance_id), "task_id": int(task.id), "at": uow.now, "capacity": ""}
        note["responsible"] = ",".join(task.candidate_groups)
        uow.session.add_all(
            CaseNote(**note, kind="comment", side="task", author=VISITORS[number % 3], text=f"Note {number}")
            for number in range(200)
        )

    page = Visitor(run.app, statements, "demo-th52-governor").cost(f"/tasks/{task.id}", limit=50)
    with run.engine.unit_of_work() as uow:
        uow.session.execute(delete(CaseNote).filter_by(task_id=int(task.id)))

    assert page.text.count('data-note="comment"') == 200
    assert page.statements <= 50

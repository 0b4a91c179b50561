"""The inbox through HTTP: groups, tabs, filter, and what belongs to others."""

from __future__ import annotations

import datetime as dt
import gc
import re

import pytest
from lxml import html

from saanphaen.engine import Task, TaskList
from saanphaen.web.processes.tasks.inbox_page.lists import TAB_COUNT_LIMITS
from tests.support.web import LAMPHUN, PLANNERS, Office


def test_tasks_are_grouped_by_urgency_with_counts(office: Office) -> None:
    for due in ("2026-11-20T16:30:00+07:00", "2026-11-24T16:30:00+07:00", "2026-12-24T16:30:00+07:00", None):
        office.taken(due=due)

    page = office.browser("somchai").get("/tasks").text

    assert page.index("group-came_late") < page.index("group-soon") < page.index("group-later")
    assert "พ้นกำหนดก่อนงานมาถึง" in page
    assert "group-overdue" not in page
    assert "เกินกำหนด" not in page


@pytest.mark.parametrize("tab", ["todo", "takeable", "waiting"])
def test_what_came_late_is_grouped_counted_and_filtered_apart(
    office: Office, monkeypatch: pytest.MonkeyPatch, tab: str
) -> None:
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", 3)
    if tab == "waiting":
        office.engine.complete(office.taken().id, {"title": "ก"}, "somchai")
    now, whose = office.clock.now(), LAMPHUN if tab == "waiting" else PLANNERS

    def start(*minutes: int) -> list[str]:
        return [office.start(due=(now + dt.timedelta(minutes=one)).isoformat(), groups=whose).id for one in minutes]

    own = start(1, 3, 5)
    office.clock.advance(minutes=10)
    came = start(2, 4)
    browser = office.browser("somchai")

    first = browser.get(f"/tasks?tab={tab}").text
    assert re.findall(r'id="group-(\w+)".*?class="count">(\d+)', first) == [("overdue", "3"), ("came_late", "2")]
    assert re.findall(r'data-task-row="(\d+)"', first) == [*own[:2], came[0]]
    assert "<title>งานของฉัน (เกินกำหนด 3)" in first
    cut = (browser.get(f"/tasks?tab={tab}&due={due}").text for due in ("overdue", "came_late"))
    assert [re.findall(r'data-task-row="(\d+)"', page) for page in cut] == [own, came]


@pytest.mark.both_databases
@pytest.mark.parametrize("page_size", [1, 3, 50])
def test_a_raised_priority_is_shown_and_leads_its_group_from_any_page(office, monkeypatch, page_size):
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", page_size)
    days = ("11-25", "12-21", "12-22", "12-23")
    soon, first, second, raised = (office.start(due=f"2026-{day}T16:30:00+07:00").id for day in days)
    with office.engine.unit_of_work() as uow:
        uow.tasks.set_priority(raised, 80, reason="escalated")
    browser = office.browser("somchai")

    pages = [browser.get("/tasks").text]
    while following := html.fromstring(pages[-1]).xpath("//a[@rel='next']/@href"):
        pages.append(browser.get(following[0]).text)

    assert [task for page in pages for task in _rows(page)] == [soon, raised, first, second]
    assert all(map(_rows, pages))
    assert _groups(pages[0]) == {"soon": 1, "later": 3}
    assert html.fromstring(pages[0]).xpath("//li[.//@data-priority]/@data-task-row") == [raised]


def test_each_tab_shows_its_tasks(office: Office) -> None:
    mine, free = office.taken(), office.start("plan:2")
    browser = office.browser("somchai")

    assert f'data-task-row="{mine.id}"' in browser.get("/tasks").text
    takeable = browser.get("/tasks?tab=takeable").text
    assert f'data-task-row="{free.id}"' in takeable
    assert f'data-task-row="{mine.id}"' not in takeable


def test_claimed_and_unclaimed_tasks_are_one_list_in_order_of_urgency(office, monkeypatch):
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", 3)
    makers = {24: office.taken, 23: office.start, 22: office.taken, 21: office.start}
    ids = [make(key=f"plan:{day}", due=f"2026-12-{day}T16:30:00+07:00").id for day, make in makers.items()][::-1]
    browser = office.browser("somchai")

    first = browser.get("/tasks").text
    page = html.fromstring(first)

    assert _rows(first) + _rows(browser.get(page.xpath("//a[@rel='next']/@href")[0]).text) == ids
    assert _groups(first) == {"later": 4}
    assert page.xpath("//li[.//@data-claimed]/@data-task-row") == [ids[1]]
    assert [_rows(browser.get(f"/tasks?tab={tab}").text) for tab in ("takeable", "mine")] == [ids[::2], ids[1::2]]


def test_what_one_has_passed_on_waits_for_others_and_says_for_whom(office: Office) -> None:
    task = office.taken()
    office.engine.complete(task.id, {"title": "x"}, "somchai")
    browser = office.browser("somchai")

    waiting = browser.get("/tasks?tab=waiting").text
    assert "พิจารณาแผน" in waiting
    assert "อยู่ที่ ผู้ว่าราชการจังหวัดลำปาง" in waiting
    assert f'data-task-row="{task.id}"' in browser.get("/tasks?tab=done").text


def test_a_row_that_was_shown_to_one_is_told_to_the_next_in_their_own_language_and_not_as_open(office: Office) -> None:
    task = office.start()
    thai, english = office.browser("somchai"), office.browser("somchai")
    english.post("/preferences/language", {"language": "en", "next": "/tasks"})

    opened = thai.get(f"/tasks?tab=takeable&task={task.id}").text
    closed = thai.get("/tasks?tab=takeable").text
    other = english.get("/tasks?tab=takeable").text

    assert [text.count('class="task-row is-open"') for text in (opened, closed, other)] == [1, 0, 0]
    assert ("ไม่มีกำหนด" in closed, "no due date" in closed) == (True, False)
    assert ("ไม่มีกำหนด" in other, "no due date" in other) == (False, True)


def test_the_number_of_what_waits_says_when_there_is_more(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(TAB_COUNT_LIMITS, TaskList.WAITING, 1)
    for key in ("plan:1", "plan:2"):
        office.engine.complete(office.taken(key=key).id, {"title": "x"}, "somchai")

    assert '<span class="count">1+</span>' in office.browser("somchai").get("/tasks?tab=waiting").text


def test_an_officer_never_sees_the_neighbours_tasks(office: Office) -> None:
    task = office.start("plan:TH-51", groups=LAMPHUN)
    browser = office.browser("somchai")

    assert all(task.id not in _rows(browser.get(f"/tasks?tab={tab}").text) for tab in TaskList)
    assert browser.get(f"/tasks/{task.id}").status_code == 404
    assert browser.get("/tasks/999999").status_code == 404
    for act in ("claim", "release", "complete", "draft", "hand-over"):
        assert browser.post(f"/tasks/{task.id}/{act}").status_code == 404
    assert office.browser("lamphun").get(f"/tasks/{task.id}").status_code == 200


def test_a_filter_in_the_address_narrows_the_list(office: Office) -> None:
    office.taken(key="plan:TH-52:2570")
    office.taken(key="plan:TH-52:2571")
    browser = office.browser("somchai")

    assert len(_rows(browser.get("/tasks?q=2571").text)) == 1
    assert len(_rows(browser.get("/tasks?q=ยกร่าง").text)) == 2
    nothing = browser.get("/tasks?q=ไม่มี").text
    assert "ไม่พบรายการตามเงื่อนไขที่เลือก" in nothing


def test_pages_continue_and_a_made_up_continuation_is_refused(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", 2)
    for n in range(3):
        office.taken(key=f"plan:{n}")
    browser = office.browser("somchai")

    first = browser.get("/tasks").text
    following = first.split('rel="next" href="')[1].split('"')[0].replace("&amp;", "&")
    assert len(_rows(first)) == 2
    assert len(_rows(browser.get(following).text)) == 1
    assert browser.get("/tasks?after=nonsense").status_code == 422


def test_a_group_that_goes_on_beyond_the_page_says_how_many_it_has(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", 3)
    late, today = "2026-11-20T16:30:00+07:00", "2026-11-24T16:30:00+07:00"
    for number, due in enumerate((late, late, today, today, today, None)):
        office.taken(key=f"plan:{number}", due=due)
    browser = office.browser("somchai")

    first = browser.get("/tasks").text
    following = first.split('rel="next" href="')[1].split('"')[0].replace("&amp;", "&")

    assert _groups(first) == {"came_late": 2, "soon": 3}
    assert _groups(browser.get(following).text) == {"soon": 3, "later": 1}


def test_a_page_leaves_nothing_of_its_tasks_in_memory(office: Office) -> None:
    office.taken()
    browser = office.browser("somchai")
    browser.get("/tasks")
    gc.collect()
    gc.disable()
    gc.set_debug(gc.DEBUG_SAVEALL)
    try:
        browser.get("/tasks")
        gc.collect()
        left = [one for one in gc.garbage if isinstance(one, Task)]
    finally:
        gc.set_debug(0)
        gc.garbage.clear()
        gc.enable()

    assert left == []


@pytest.mark.parametrize("query", ["tab=other", "due=never", "q=%00", "task=1", "task=x", "after=~"])
def test_an_odd_address_is_met_calmly(office: Office, query: str) -> None:
    assert office.browser("somchai").get(f"/tasks?{query}").status_code in {200, 422}


def test_an_empty_inbox_says_so_kindly(office: Office) -> None:
    assert "ขณะนี้ไม่มีงานรอท่าน" in office.browser("somchai").get("/tasks").text


def test_an_empty_filter_does_not_say_that_there_is_no_work(office: Office) -> None:
    browser = office.browser("somchai")

    nothing = browser.get("/tasks?tab=mine").text
    office.start()
    offered = browser.get("/tasks?tab=mine").text

    assert ["ขณะนี้ไม่มีงานรอท่าน" in page for page in (nothing, offered)] == [True, False]
    assert html.fromstring(offered).xpath("//main//p/a[@href='/tasks?tab=todo']")


def _rows(page: str) -> list[str]:
    return [part.split('"')[0] for part in page.split('data-task-row="')[1:]]


def _groups(page: str) -> dict[str, int]:
    """Return the number beside the heading of each group."""
    found = re.findall(r'id="group-([a-z_]+)".*?class="count">(\d+)', page)
    return {name: int(count) for name, count in found}

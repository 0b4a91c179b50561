"""Task search: partial Thai words, literal special characters, permissions, pagination and all inbox lists."""

from __future__ import annotations

import re

import pytest
from lxml import html

from saanphaen.engine import Actor, describe_subjects
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.translations.custom import save_translations
from tests.support.engine.bpmn import process
from tests.support.web import GOVERNOR, LAMPHUN, PLANNERS, Browser, Office

LAMPANG, NEIGHBOUR = "plan:TH-52", "plan:TH-51"


@pytest.fixture
def planner(office: Office) -> Browser:
    """Somebody of Lampang; one plan of the own province and one of the neighbour's are described."""
    with office.engine.unit_of_work() as uow:
        words = {LAMPANG: "แผนพัฒนาจังหวัดลำปาง พ.ศ. 2571–2575", NEIGHBOUR: "แผนพัฒนาจังหวัดลำพูน พ.ศ. 2571–2575"}
        describe_subjects(uow.session, words)
    office.start(LAMPANG, groups=PLANNERS)
    office.start(NEIGHBOUR, groups=LAMPHUN)
    return office.browser("somchai")


def found(browser: Browser, text: str, **more: str) -> int:
    """Return how many tasks a search shows."""
    answer = browser.get("/tasks", query_string={"q": text, **more})
    assert answer.status_code == 200
    return len(re.findall(r"data-task-row=", answer.text))


def test_any_part_of_a_name_or_subject_finds_the_task(planner: Browser) -> None:
    for text in (
        "ยกร่าง",
        "กร่างแ",
        "ร่",
        "ลำปาง",
        "ำปา",
        "จังหวัดลํา",
        "๒๕๗๑",
        "2571–2575",
        "PLAN:th-52",
        "  ลำปาง  ",
        "เเผนพัฒนา",
    ):
        assert found(planner, text) == 1, text


def test_signs_mean_themselves(planner: Browser) -> None:
    for text in (
        "ลำปาง%",
        "_ำปาง",
        '"ลำปาง"',
        "ลำปาง OR ลำพูน",
        "NOT ลำพูน",
        "ลำ*",
        "'; DROP TABLE bpm_task; --",
        "\\\\",
        "((",
        "ก" * 5_000,
    ):
        assert found(planner, text) == 0, text

    assert found(planner, "ลำปาง") == 1


def test_each_word_may_name_step_plan_office_person_or_number(planner: Browser, office: Office) -> None:
    task = office.taken("somchai", key=LAMPANG)
    office.engine.complete(task.id, {"title": "ก"}, "somchai")
    (decide,) = office.engine.tasks(business_key=LAMPANG, element_id="decide")
    office.engine.claim(decide.id, "wichai")
    with office.engine.unit_of_work() as uow:
        uow.session.merge(Person(id="wichai", name="นายวิชัย คำแสน"))
    (listed,) = re.findall(r'data-task-row="(\d+)"', planner.get("/tasks?tab=waiting&q=พิจารณา").text)
    (shown,) = re.findall(r"data-task-number>[· ]*([^<]+)", planner.get(f"/tasks/{listed}").text)

    for text in ("2575 พิจารณา", "พิจารณา ผู้ว่าราชการจังหวัดลำปาง", "คำแสน ลำปาง", "นายวิชัย", shown, f"{decide.id} พิจารณา"):
        assert found(planner, text, tab="waiting") == 1, text
    assert shown == f"งานเลขที่ {decide.id}"
    assert found(planner, "ยกร่าง คำแสน", tab="waiting") == 0
    assert found(office.browser("lamphun"), shown, tab="waiting") == 0


def test_what_others_work_on_is_not_found(planner: Browser, office: Office) -> None:
    assert found(planner, "ลำพูน") == 0
    assert found(office.browser("lamphun"), "ลำพูน") == 1
    assert found(office.browser("lamphun"), "ลำปาง") == 0


def test_a_search_leads_to_the_list_where_something_is(planner: Browser, office: Office) -> None:
    task = office.taken("somchai", key="plan:done")
    office.engine.complete(task.id, {"title": "ก"}, "somchai")

    page = planner.get("/tasks", query_string={"q": "plan:done"}).text

    assert re.search(r'tab=waiting[^"]*" aria-current="page"', page)  # now it is with the governor
    assert "พิจารณาแผน" in page


def test_the_lists_say_how_much_of_the_search_they_have(planner: Browser, office: Office) -> None:
    office.taken("somchai", key=LAMPANG)

    page = planner.get("/tasks", query_string={"q": "ลำปาง", "tab": "takeable"}).text

    counts = re.findall(r'tab=(\w+)[^"]*"[^>]*>[^<]*<span class="count">([^<]*)</span>', page)
    assert counts == [("todo", "2"), ("waiting", "0"), ("done", "0")]


def test_what_is_found_comes_in_pages(planner: Browser, office: Office) -> None:
    for _ in range(60):
        office.start(LAMPANG)

    first = planner.get("/tasks", query_string={"q": "ลำปาง", "tab": "takeable"}).text
    following = re.search(r'rel="next" href="([^"]+)"', first) or re.search(r'href="([^"]+)" rel="next"', first)
    assert following
    second = planner.get(following[1].replace("&amp;", "&")).text

    rows = [re.findall(r'data-task-row="(\d+)"', page) for page in (first, second)]
    assert [len(page) for page in rows] == [50, 11]
    assert not set(rows[0]) & set(rows[1])


@pytest.mark.both_databases
def test_a_task_is_found_by_its_english_name_with_pages_and_counts(
    planner: Browser, office: Office, monkeypatch
) -> None:
    monkeypatch.setattr("saanphaen.web.processes.tasks.inbox_page.lists.PAGE_SIZE", 2)
    office.start(LAMPANG)
    office.start(LAMPANG)

    first = html.fromstring(planner.get("/tasks", query_string={"q": "Draft the PLAN"}).text)
    second = html.fromstring(planner.get(first.xpath("//a[@rel='next']/@href")[0]).text)

    assert [len(page.xpath("//@data-task-row")) for page in (first, second)] == [2, 1]
    assert first.xpath("//a[contains(@href, 'tab=todo')]/span[@class='count']/text()") == ["3"]
    assert (found(planner, "raft ลำปาง"), found(planner, "draft budget")) == (2, 0)


@pytest.mark.both_databases
def test_a_computed_name_and_an_offices_own_translation_are_found(planner: Browser, office: Office) -> None:
    diagram = process("letter").start().user_task("record", groups=PLANNERS).end().xml().decode()
    name = """ xmlns:s="https://saanphaen.org/schema/1.0" s:taskName='="บันทึกหนังสือจากจังหวัด" + place'"""
    step = '<bpmn:userTask id="record"'
    office.engine.deploy({"letter.bpmn": diagram.replace(step, step + name).encode()})
    for place in ("น่าน", "แพร่"):
        office.engine.start("letter", {"place": place})
    assert (found(planner, "record the letter"), found(planner, "letter phrae"), found(planner, "compose")) == (2, 1, 0)

    with office.engine.unit_of_work() as uow:
        administrator = Actor("admin", ADMIN, frozenset({ADMIN}))
        save_translations(uow.session, {"ยกร่างแผน": "Compose the plan"}, actor=administrator, now=uow.now)

    assert (found(planner, "compose"), found(planner, "draft")) == (1, 0)


def test_a_subject_is_found_by_its_new_words_only(planner: Browser, office: Office) -> None:
    with office.engine.unit_of_work() as uow:
        describe_subjects(uow.session, {LAMPANG: "แผนพัฒนาเขลางค์นคร"})

    assert found(planner, "เขลางค์") == 1
    assert found(planner, "2571") == 0


def test_without_an_index_of_words_searches_find_the_same(planner: Browser, office: Office) -> None:
    from saanphaen.engine.services import search

    with office.engine._database.engine.begin() as connection:
        for name in ("added", "changed", "removed"):
            connection.exec_driver_sql(f"DROP TRIGGER tr_bpm_subject_{name}")
        connection.exec_driver_sql("DROP TABLE bpm_subject_words")
    search._indexed.clear()

    assert found(planner, "ำปา") == 1
    assert found(planner, "ลำพูน") == 0


def test_the_governor_finds_what_waits_for_the_governor(planner: Browser, office: Office) -> None:
    task = office.taken("somchai", key=LAMPANG)
    office.engine.complete(task.id, {"title": "ก"}, "somchai")

    assert found(office.browser("wichai"), "ลำปาง") == 1
    assert GOVERNOR in office.engine.tasks(business_key=LAMPANG, element_id="decide")[0].candidate_groups

"""A development issue has one number on every page and in the book."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.workflows.plans.content.linking.issues import find_issue, with_derived_issues
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label, numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.printing import SEALED, as_file
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import DESK, add_content_object, content_of, form_in, save_object_form
from tests.unit.plans.content.plans import FRAME

NAMES = ["ประเด็นที่ 1 คน", "ประเด็นที่ 2 เกษตร", "ประเด็นที่ 2 การค้า", "ประเด็นที่ 3 ป่า"]
PROJECTS = [Project(name="งาน", links=(Link(kind=Kind.ISSUE, typed=name),)) for name in NAMES]


@pytest.mark.parametrize(
    ("option", "expected"),
    [(0, ["1. คน", "2. เกษตร", "3. การค้า", "4. ป่า"]), (1, ["1. คน", "2. เกษตร", "2. เกษตร", "3. ป่า"])],
)
def test_names_with_the_same_number_are_added_only_after_a_question(drafting, option, expected) -> None:
    for project in PROJECTS:
        add_content_object(drafting, project)
    planner = drafting.browser(PLANNER)
    url = f"{LAMPANG}/names"

    question = planner.post(url, {"add_rest": fetch_texts(planner, url, "//*[@name='add_rest']/@value")})
    radio = html.fromstring(question.text).xpath("//main//input[@type='radio']")[option]
    refused = planner.post(url, form_in(question, url) | {radio.name: "unknown"})
    assert "โปรดเลือกคำตอบ" in refused.text
    assert content_of(drafting).every(Issue) == []
    planner.post(url, form_in(refused, url) | {radio.name: radio.get("value")})

    content = content_of(drafting)
    assert [item_label(content, issues_of(content, project)[0]) for project in content.every(Project)] == expected


def test_a_number_in_a_stored_name_gives_way_to_the_position(drafting) -> None:
    *_others, forest = [add_content_object(drafting, Issue(name=name)) for name in NAMES]
    add_content_object(drafting, Project(name="ปลูกป่า", links=(Link(kind=Kind.ISSUE, uid=forest),)))
    planner = drafting.browser(PLANNER)
    content = content_of(drafting)

    assert fetch_texts(planner, f"{DESK}/{forest}", "//*[@id='writing-title']/h2 | //*[@id='name']") == ["4. ป่า", "ป่า"]
    assert "4. ป่า" in planner.get(f"{LAMPANG}/projects").text
    assert find_issue(content, "ประเด็นที่ 4").uid == forest
    book = lay_out_book(as_file(content), SEALED, DocumentStyle())
    assert "ประเด็นการพัฒนาที่ ๔ ป่า" in [heading.text for heading in book.headings]
    assert "๔. ป่า" in dict(book.forms.briefs[0].lines).values()
    save_object_form(planner, forest, {"name": "ประเด็นที่ 9 ป่าไม้"})
    assert content_of(drafting).items[forest].body.name == "ป่าไม้"


def test_a_plan_that_consists_of_lists_keeps_their_numbers() -> None:
    content = with_derived_issues(Content(FRAME, [Item(uid=str(row), body=body) for row, body in enumerate(PROJECTS)]))

    assert [issue.number for issue in numbered_issues(content).values()] == [1, 2, 2, 3]


def test_the_editor_counts_the_findings_as_their_page_does(drafting) -> None:
    add_content_object(drafting, Issue(name="น้ำ"))
    add_content_object(drafting, PROJECTS[0])
    planner = drafting.browser(PLANNER)

    assert fetch_texts(planner, DESK, f"//nav/a[@href='{FINDINGS}']/span") == [
        str(len(fetch_texts(planner, FINDINGS, "//*[@data-cause]")))
    ]


def test_merged_names_lose_the_suffixes_in_which_they_differ(drafting) -> None:
    for suffix in ("การเกษตร", "การค้า", "การท่องเที่ยว"):
        add_content_object(
            drafting, Project(name=suffix, links=(Link(kind=Kind.ISSUE, typed=f"ประเด็นที่ 1 เศรษฐกิจ ({suffix})"),))
        )
    planner = drafting.browser(PLANNER)
    url = f"{LAMPANG}/names"

    question = planner.post(url, {"add_rest": fetch_texts(planner, url, "//*[@name='add_rest']/@value")})
    radios = html.fromstring(question.text).xpath("//main//input[@type='radio']")
    planner.post(url, form_in(question, url) | {radio.name: radio.get("value") for radio in radios})

    content = content_of(drafting)
    assert {item_label(content, issues_of(content, project)[0]) for project in content.every(Project)} == {"1. เศรษฐกิจ"}

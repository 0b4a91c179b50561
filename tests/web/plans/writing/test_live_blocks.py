"""The picker and previews of live blocks, and the buttons that draft chapters."""

from __future__ import annotations

import datetime as dt

from saanphaen.workflows.plans.content.assignments.assign_parts import assign
from saanphaen.workflows.plans.content.objects.kinds import Project, Section
from tests.support.data.catalogue import NAME
from tests.support.organization.demo_people import browser_of
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.live_blocks import live, recorded
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import DESK, WRITERS, add_content_object

LIVE, AGENCY = f"{DESK}/live", "agency@TH-52-AGRI"


def test_a_drafted_chapter_shows_unreleased_data_and_leads_to_its_release(drafting):
    planner, measure = (
        browser_of(drafting, WRITERS),
        recorded(drafting.engine, {"2023": 4000, "2024": 4321}, released=False),
    )
    planner.post(f"{DESK}/begin", {})
    offers = "//*[@data-more-actions]//input[@name='from']/@value"
    assert fetch_texts(planner, DESK, offers) == ["data", "tasks"]
    chapter = planner.post(f"{DESK}/draft", {"from": "data"}).location
    planner.post(f"{DESK}/draft", {"from": "tasks"})
    assert fetch_texts(planner, DESK, offers) == []
    release, together = fetch_texts(planner, chapter, "//*[@id='writing-live']//a/@href")
    assert together == f"/data/releases?measures={measure}"
    assert together in fetch_texts(planner, f"{FINDINGS}?kind=live_unreleased", "//a/@href")
    assert together in fetch_texts(planner, FINDINGS, "//a[@data-fix]/@href")
    assert release == f"/data/measures/{measure}/release"
    html = planner.get(f"{LIVE}?query=trend&view=table&measure={measure}").json["html"]
    assert ("4,321" in html, release in html) == (True, False)
    assert release in planner.get(f"{LIVE}?pick=1&measure={measure}").json["html"]
    assert "4,321" in fetch_texts(planner, chapter, "//template/@data-preview")[0]


def test_the_picker_corrects_choices_and_shows_no_other_province(drafting):
    planner, own = browser_of(drafting, WRITERS), recorded(drafting.engine, {"2024": 4321})
    other = recorded(drafting.engine, {"2024": 8765}, catalogue="TH-83", name="ของภูเก็ต", released=False)
    answer = planner.get(f"{LIVE}?pick=1&measure={own}&query=districts&view=map&series=x&period=9").json
    assert (answer["live"]["query"], answer["live"]["view"], NAME in answer["caption"]) == ("trend", "line", True)
    for pick in ("", "&pick=1"):
        answer = str(planner.get(f"{LIVE}?query=trend&view=table&measure={other}{pick}").json)
        assert ("8,765" in answer, "ของภูเก็ต" in answer) == (False, False)
    assert planner.get(f"{LIVE}?pick=1&q=zzz").json["live"] is None


def test_an_office_does_not_see_other_projects_through_its_chapter(drafting):
    add_content_object(drafting, Project(name="ฝายของหน่วยงานอื่น"))
    uid = add_content_object(drafting, Section(name="บท", blocks=(live("projects"),)))
    with drafting.engine.unit_of_work(drafting.holder(WRITERS).actor) as uow:
        assign(uow, LAMPANG, uid=uid, position=AGENCY, due=uow.now.date() + dt.timedelta(days=7), note="")
    for position in (WRITERS, AGENCY):
        for pick in ("", "&pick=1"):
            html = browser_of(drafting, position).get(f"{LIVE}?query=projects&view=table{pick}").json["html"]
            assert ("ฝายของหน่วยงานอื่น" in html) == (position == WRITERS)

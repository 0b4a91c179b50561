"""Edits, checks, tries and submits drafts of the shipped processes."""

from __future__ import annotations

import json
import re

from lxml import html
from werkzeug.test import TestResponse

from saanphaen.engine import ProcessEngine
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.acceptance.story import MEETING
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import LAMPANG, add
from tests.support.web import PLANNERS, Browser

UNLAWFUL = "ไม่ชอบด้วยกฎหมาย"
ADMIN = "system_admin@TH"
FILE = "provincial-plan.bpmn"
PLAN = bundle("provincial-plan")
REVIEW = "ตรวจสอบทางกฎหมาย"
RISKS = """<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="d" name="d" namespace="urn:d">
  <decision id="risk" name="ระดับความเสี่ยง"><variable name="risk"/><decisionTable hitPolicy="COLLECT" aggregation="MAX">
    <input label="งบประมาณ"><inputExpression typeRef="number"><text>budget</text></inputExpression></input>
    <input><inputExpression typeRef="boolean"><text>is late</text></inputExpression></input><output name="คะแนน"/><annotation name="n"/>
    <rule><inputEntry><text>&gt; 1000</text></inputEntry><inputEntry><text>-</text></inputEntry>
      <outputEntry><text>3</text></outputEntry><annotationEntry><text>มติ ก.บ.ภ.</text></annotationEntry></rule>
    <rule><inputEntry><text/></inputEntry><inputEntry><text>true</text></inputEntry>
      <outputEntry><text>2</text></outputEntry><annotationEntry><text/></annotationEntry></rule>
  </decisionTable></decision>
  <decision id="sum" name="ผลรวม"><literalExpression><text>risk + 1</text></literalExpression></decision></definitions>"""
BEGINNING = {
    "v:day:day": "10",
    "v:day:month": "4",
    "v:day:year": "2569",
    "v:unit": "TH-52",
    "v:data:row": ["n0", "n1"],
    "v:data:n0:name": "who",
    "v:data:n0:kind": "text",
    "v:data:n0:value": PLANNERS,
    "v:data:n1:name": "due",
    "v:data:n1:kind": "text",
    "v:data:n1:value": "working-days:5",
}


def problems(engine, files):
    with engine.reading() as read:
        return read.deployments.check_proposed(files)


def refused(engine, files):
    return [
        (problem.rule, problem.facts.get("name")) for problem in problems(engine, files) if problem.severity == "error"
    ]


def with_outcome(files, name, value="unlawful", label=UNLAWFUL):
    form = json.loads(files[name])
    next(component for component in form["components"] if component.get("key") == "outcome")["values"].insert(
        0, {"value": value, "label": label}
    )
    return {**files, name: json.dumps(form).encode()}


def revision(page: str) -> dict[str, str]:
    """What a form of the page of a draft says of the draft."""
    found = re.search(r'name="revision" value="(\d+)"', page)
    assert found is not None
    return {"revision": found[1]}


def send(browser: Browser, draft: int, act: str, **said: str) -> int:
    address = f"/processes/drafts/{draft}"
    page = browser.get(address).text
    newer = {field.name: field.value for field in html.fromstring(page).xpath("//input[@name='newer']")}
    return browser.post(f"{address}/{act}", {**revision(page), **newer, **said}).status_code


def approved_by_committee(product, tmp_path, **where):
    engine = product.engine
    step = NewStep(REVIEW, "province_office_head", due="working-days:5", approval=True)
    edit = insert_step(PLAN, FILE, step, **where)
    address = f"/processes/{engine.deploy(edit.files).definitions[0].id}/migrate"
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    return story, edit, address


class DraftTester:
    """The trial of a draft in one browser."""

    def __init__(self, browser: Browser, engine: ProcessEngine, process_id: str) -> None:
        with engine.unit_of_work() as uow:
            draft = uow.drafts.begin_from(uow.deployments.latest(process_id).id, title="ร่าง")
        self.browser = browser
        self.address = f"/processes/drafts/{draft.id}/try"

    def page(self, query: str = "") -> str:
        """Return the page as it stands."""
        return self.browser.get(self.address + query, follow_redirects=True).text

    def act(self, act: str = "", **typed: str) -> TestResponse:
        """Send one of its forms, as the page of this moment does."""
        mark = re.search(r'name="mark" value="(\w+)"', self.page(act if act.startswith("/system/") else ""))
        data = {"mark": mark[1] if mark else "", **{name.replace("__", ":"): text for name, text in typed.items()}}
        return self.browser.post(self.address + act, data, follow_redirects=True)

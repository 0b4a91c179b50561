"""A test run asks for the inputs of a draft and follows its own tables, whose mistakes block it or are named."""

import json
import re

import pytest
from lxml import html

from saanphaen.engine import DeploymentRejected
from saanphaen.workflows.simulation.test_runs.storage import find_test_run
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.statutory_step import FIRST
from tests.unit.engine.decisions.models import decision, dmn, table

TRIP = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
  id="definitions" targetNamespace="https://example.org/trip">
  <process id="trip" name="Trip" isExecutable="true">
    <startEvent id="start"/>
    <businessRuleTask id="decide" name="Who checks"><extensionElements>
      <z:calledDecision decisionId="_who" resultVariable="checker"/></extensionElements></businessRuleTask>
    <exclusiveGateway id="which" name="Who?" default="which_end"/>
    <userTask id="check" name="Check the cost"><extensionElements><z:userTask/><z:formDefinition formId="check"/>
      <z:assignmentDefinition candidateGroups='="governor@" + unit'/></extensionElements></userTask>
    <endEvent id="end"/>
    <sequenceFlow id="start_decide" sourceRef="start" targetRef="decide"/>
    <sequenceFlow id="decide_which" sourceRef="decide" targetRef="which"/>
    <sequenceFlow id="which_check" sourceRef="which" targetRef="check">
      <conditionExpression>=checker = "governor" and kind = "abroad"</conditionExpression></sequenceFlow>
    <sequenceFlow id="which_end" sourceRef="which" targetRef="end"/>
    <sequenceFlow id="check_end" sourceRef="check" targetRef="end"/>
  </process>
</definitions>"""
COST = "v:input_trip_2ecost"
REMARK = {"type": "textarea", "key": "comment", "label": "Remark"}


@pytest.fixture(scope="module")
def admin(shared_product):
    return shared_product.browser(FIRST, "system_admin@TH")


def trip(small="<= 80000", large="> 80000", *, reads="trip.cost", field=REMARK):
    rules = table([reads], ["checker"], [[small, '"nobody"'], [large, '"governor"']])
    form = {"id": "check", "type": "default", "components": [field]}
    return {"trip.bpmn": TRIP, "who.dmn": dmn(decision("who", rules)), "check.form": json.dumps(form).encode()}


def draft_of(product, files):
    with product.engine.unit_of_work() as uow:
        return uow.drafts.create(files).id


def shipped_draft(product, process_id, key="", pattern=b"", replacement=b""):
    with product.engine.reading() as read:
        files = dict(read.deployments.files(read.deployments.latest(process_id).id))
    if key:
        files[f"{key}.dmn"], count = re.subn(pattern, replacement, files[f"{key}.dmn"])
        assert count
    return draft_of(product, files)


def start_form(admin, draft_id):
    return OpenForm(admin, f"/processes/drafts/{draft_id}/try?begin=1", "v:unit")


def played(product, admin, draft_id, typed=None):
    """Start a test run with its form, choose "To the end", and return the completed steps."""
    assert start_form(admin, draft_id).send(typed).status_code == 303
    address = f"/processes/drafts/{draft_id}/try"
    OpenForm(admin, address, "mark", containing="go_on").send()
    with product.engine.reading() as read:
        script = find_test_run(read.session, draft_id, FIRST).script
    return [move.element_id for move in script.moves if hasattr(move, "outcome")]


@pytest.mark.parametrize(
    ("authority", "case", "bodies"),
    [("committee", "4", 1), ("regional", "1", 2), ("national", "1", 3), ("", "1", 1), ("", "2", 2), ("", "4", 3)],
)
def test_a_project_change_follows_the_drafts_table(shared_product, admin, authority, case, bodies):
    change = ("saanphaen-change-authority", rb'(?<=<outputEntry><text>")\w+', authority.encode()) if authority else ()
    draft_id = shipped_draft(shared_product, "project-change", *change)

    steps = played(shared_product, admin, draft_id, {"v:input_change_case": case})

    route = ["committee_decision", "regional_decision", "national_decision"][:bodies]
    assert steps == ["bureau_opinion", *route, "record_transfer"]


@pytest.mark.parametrize(
    ("key", "project", "was_blocked"),
    [
        ("saanphaen-eligibility", {"handouts": "true"}, True),
        ("saanphaen-readiness", {"works": "construction"}, False),
    ],
)
def test_the_criteria_decide_whether_the_committee_can_approve(shared_product, admin, key, project, was_blocked):
    typed = {f"v:input_sample_project_2e{name}": text for name, text in (project | {"amount": "2 ล้านบาท"}).items()}
    opposite = (rb"(?<=<outputEntry><text>)(true|false)", lambda old: b"false" if old[0] == b"true" else b"true")
    drafts = [shipped_draft(shared_product, "action-plan", *change) for change in ((), (key, *opposite))]

    paths = [played(shared_product, admin, draft_id, typed) for draft_id in drafts]

    assert [path[-1] for path in paths] == (["rank", "announce"] if was_blocked else ["announce", "rank"])


def test_the_envelope_table_chooses_no_path_so_the_run_shows_its_result(shared_product, admin):
    change = ("saanphaen-envelope", rb"(?<=<outputEntry><text>)(?=\d)", b"1")
    draft_id = shipped_draft(shared_product, "action-plan", *change)

    page = admin.get(start_form(admin, draft_id).send().location).text

    results = html.fromstring(page).xpath("string(//*[@data-table-results])")
    assert re.findall(r": (\d+)", results) == ["1150", "1200"]


def test_the_start_form_asks_for_what_a_process_and_its_table_read(shared_product, admin):
    draft_id = draft_of(shared_product, trip())
    form = start_form(admin, draft_id)

    def open_tasks(typed):
        return re.findall(r"task=\d+:(\w+)", admin.get(form.send(typed).location).text)

    # A real case of an office's own process does not get the cycle's `kind`.
    assert {name: form[name] for name in form.values if "input_" in name} == {COST: "", "v:input_kind": ""}
    assert open_tasks({COST: "80,000", "v:input_kind": "abroad"}) == []
    assert open_tasks({COST: "๑ แสน", "v:input_kind": "abroad"}) == ["check"]
    assert start_form(admin, draft_id)[COST] == "100000"
    refused = form.send({COST: "a lot"})
    assert (refused.status_code, OpenForm(admin, refused, "v:unit")[COST]) == (422, "a lot")


def test_a_table_that_was_deployed_apart_is_asked_for_and_used(product):
    files = trip()
    product.engine.deploy({"who.dmn": files.pop("who.dmn")})
    admin = product.browser(FIRST, "system_admin@TH")

    steps = played(product, admin, draft_of(product, files), {COST: "90,000", "v:input_kind": "abroad"})

    assert steps == ["check"]


@pytest.mark.parametrize(
    ("files", "rule"),
    [
        (trip(large=">= 80000"), "decision_overlap"),
        (trip(small="< 80,000", large="> 90000"), "decision_cell_misread"),
        (
            trip(large='"a lot"', reads="cost", field={"type": "number", "key": "cost", "label": "Cost"}),
            "table_cell_misfits_field",
        ),
        ({"who.dmn": trip(large=">= 80000")["who.dmn"]}, "decision_overlap"),
    ],
)
def test_a_mistake_in_an_imported_table_blocks_it(shared_product, files, rule):
    with pytest.raises(DeploymentRejected) as refusal:
        shared_product.engine.deploy(files)

    assert rule in {problem.rule for problem in refusal.value.problems if problem.severity == "error"}


def test_a_word_in_a_column_of_numbers_is_reported_once(shared_product):
    files = trip(large='"a lot"', reads="cost", field={"type": "number", "key": "cost", "label": "Cost"})
    files["who.dmn"] = files["who.dmn"].replace(b"<inputExpression", b'<inputExpression typeRef="number"')

    with pytest.raises(DeploymentRejected) as refusal:
        shared_product.engine.deploy(files)

    assert [problem.rule for problem in refusal.value.problems if "cell" in problem.rule] == ["decision_cell"]


def test_the_hint_for_satang_gives_an_example_that_is_accepted(shared_product, admin):
    form = start_form(admin, shipped_draft(shared_product, "project-change"))

    assert "เช่น 5 ล้านบาท" in form.send({"v:input_amount": "5 ล้าน"}).text
    assert form.send({"v:input_amount": "5 ล้านบาท"}).status_code == 303


@pytest.mark.parametrize(
    ("cells", "cost", "is_tables_fault"),
    [
        (("<= 80000", ">= 80000"), 80_000, True),
        (('"more than 1 million"', '"less"'), 80_000, True),
        (("<= 80000", "> 80000"), "a lot", False),
        (("<= 80000", "> 80000"), None, False),
    ],
)
def test_an_incident_says_whether_the_table_or_the_data_is_at_fault(product, cells, cost, is_tables_fault):
    files = trip(*cells, reads="cost")
    files["who.dmn"] = files["who.dmn"].replace(b"<inputExpression", b'<inputExpression typeRef="number"')
    with product.engine.unit_of_work() as uow:
        uow.deployments.deploy_approved(files)  # as an earlier release did
    product.engine.start("trip", {"unit": "TH-52", "cost": cost})

    page = product.browser(FIRST, "system_admin@TH").get("/operations").text

    assert ("สาเหตุอยู่ที่ตารางตัดสินใจ" in page, "ข้อมูลของเรื่องขาดค่า" in page) == (is_tables_fault, not is_tables_fault)

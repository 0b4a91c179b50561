"""Findings, decision tables and generated subjects follow the reader's language, and an empty draft gets a hint."""

from __future__ import annotations

import json

import pytest
from flask_babel import force_locale
from lxml import html

from saanphaen.engine import SYSTEM, DeploymentRejected, validate
from saanphaen.web.processes.drafts.labels import describe_violation
from saanphaen.web.processes.start import find_case_subjects
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.workflows.organization.custom_cases import case_business_key
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.required_steps import REQUIRED_STEP_GONE
from saanphaen.workflows.processes.deploy_rules.table_contracts import table_contracts
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.engine.bpmn import process
from tests.unit.engine.decisions.models import decision, dmn, literal, table


def new_draft(office, files):
    with office.engine.unit_of_work(SYSTEM) as uow:
        return uow.drafts.create(files)


def text_of(page, path):
    return " ".join(node.text_content() for node in html.fromstring(page.text).xpath(path))


@pytest.mark.parametrize(("language", "name"), [("en", "Draft the plan"), ("th", "ยกร่างแผน")])
def test_a_finding_names_a_step_in_the_readers_language(office, language, name):
    problem = REQUIRED_STEP_GONE.problem(name="ยกร่างแผน", law="section 53/1", how="out")

    with office.app.test_request_context(), force_locale(language):
        (finding,) = describe_problems([problem])
        assert f"“{name}”" in finding.message
        assert f"“{name}”" in describe_violation(finding)

    assert finding.facts["name"] == "ยกร่างแผน", "the approver confirms the step by its stored name"


@pytest.mark.parametrize(
    ("language", "message"),
    [
        ("en", "In rule 1, the result “ยกร่างแผน” is not an allowed value."),
        ("th", "ในกฎที่ 1 ผลลัพธ์ “ยกร่างแผน” ไม่ใช่ค่าที่ใช้ได้"),
    ],
)
def test_a_finding_quotes_a_cell_as_it_is_written(office, language, message):
    files = {"a.dmn": dmn(decision("route", table(["x"], ['who|"a"'], [["-", '"ยกร่างแผน"']])))}

    with office.app.test_request_context(), force_locale(language):
        assert [finding.message for finding in describe_problems(validate(files).problems)] == [message]


def test_a_wrong_call_blocks_a_proposal_and_a_deployment(product):
    files = {"a.dmn": dmn(decision("route", literal("abs(m: 1)")))}

    with product.engine.unit_of_work(SYSTEM) as uow:
        assert [problem.severity for problem in uow.deployments.check_proposed(files)] == ["error"]
        with pytest.raises(DeploymentRejected, match="decision_unknown_argument"):
            uow.deployments.deploy(files)


@pytest.mark.parametrize(("column", "similar"), [("budgte", ["budget"]), ("budget", []), ("from_a_handler", [])])
def test_a_table_input_that_resembles_a_result_of_the_process_is_named(column, similar):
    diagram = process("p").start().script("sum", "=1", "budget").decide("choose", "_route", "who").end()
    files = {**diagram.file(), "a.dmn": dmn(decision("route", table([column], ["who"], [["-", "1"]])))}

    assert [problem.facts["allowed"] for problem in validate(files, rules=[table_contracts]).problems] == similar


@pytest.mark.parametrize("process_id", ["project-change", "action-plan"])
def test_an_english_reader_sees_no_thai_in_a_shipped_table(office, admin, process_id):
    files = bundle(process_id)
    draft = f"/processes/drafts/{new_draft(office, files).id}"
    admin.post("/preferences/language", {"language": "en"})

    overview = text_of(admin.get(draft), "//h3[starts-with(@id, 'decision-')]/..")
    listed = text_of(admin.get(f"{draft}/decisions"), "//a[@data-row-link]")
    editor = text_of(admin.get(f"{draft}/decision"), "//h1 | //*[@id='grid-editor']")

    assert all((overview, listed, editor))
    assert [word for word in f"{overview} {listed} {editor}".split() if has_thai(word)] == []


@pytest.mark.parametrize(("language", "meaning"), [("en", "5 = Use leftover money"), ("th", "5 = ใช้เงินเหลือจ่าย")])
def test_the_project_change_table_explains_its_case_numbers(office, admin, language, meaning):
    draft = f"/processes/drafts/{new_draft(office, bundle('project-change')).id}"
    admin.post("/preferences/language", {"language": language})

    for page in (admin.get(draft), admin.get(f"{draft}/decision")):
        assert meaning in text_of(page, "//*[@data-legend]/li")
        assert "No rule matches this case" not in page.text


@pytest.mark.parametrize(
    ("subject", "english"),
    [
        ("คำขอเปลี่ยนแปลงโครงการที่ 1/2570", "Project change request 1/2570"),
        ("ประชุม ก.บ.จ. ครั้งที่ 3/2569", "Provincial committee meeting 3/2569"),
        ("งบประมาณ พ.ศ. 2570 รอบ 31/12/2569", "Budget for fiscal year 2027, period ending 31/12/2026"),
        (
            "แผนพัฒนาจังหวัดน่าน พ.ศ. 2566–2570 (ลงทะเบียนจากหนังสือ นร 1112/1)",
            "Nan development plan 2023–2027 (registered from letter นร 1112/1)",
        ),
        ("ยกร่างแผน", "ยกร่างแผน"),
    ],
)
def test_only_a_generated_subject_is_translated(office, subject, english):
    key = case_business_key(subject, "ลำปาง")

    for language, title in (("en", english), ("th", subject)):
        with office.app.test_request_context(), force_locale(language):
            assert find_case_subjects(None, [key], linked=False)[key].title == title


def test_an_empty_draft_shows_a_hint_and_cannot_be_proposed(office, admin):
    draft = new_draft(office, new_diagram("ขอใช้รถ"))
    address = f"/processes/drafts/{draft.id}"

    (settings,) = html.fromstring(admin.get(f"{address}/edit").text).xpath("//@data-settings")
    assert [finding["is_hint"] for finding in json.loads(settings)["problems"]] == [True]
    for page in (admin.get(address), admin.get(f"{address}/steps")):
        assert "กระบวนการนี้ยังไม่มีขั้นตอน" in text_of(page, "//*[@data-first-step]")
        assert "problem-list" not in page.text
    with pytest.raises(DeploymentRejected), office.engine.unit_of_work(SYSTEM) as uow:
        uow.proposals.propose(draft.id, revision=draft.revision, note="A new process")

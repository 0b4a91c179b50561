"""The deploy rule that checks diagrams against the contracts of their features."""

import json

import pytest

from saanphaen.engine import DiagramSteps, EventKind, validate
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.processes.contracts import ACTION, shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.case_paths import evaluate_condition
from saanphaen.workflows.processes.deploy_rules.declared_steps import DeclaredSteps
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.processes.diagram_edits import DiagramEdit

FILE = "project-change.bpmn"
CHANGE = bundle("project-change")
TO_REGION = "committee_decided_to_regional_decision"
NEEDS_REGION = '=authority != "committee"'


def findings(files):
    (file,) = (name for name in files if name.endswith(".bpmn"))
    (definitions,) = validate({file: files[file]}).definitions
    return [(problem.rule, problem.element_id) for problem in DeclaredSteps(CONTRACTS)(definitions, files)]


def edited(change, files=CHANGE):
    diagram = DiagramSteps(files[FILE], FILE)
    change(diagram)
    return {**files, FILE: diagram.written()}


@pytest.mark.parametrize("process_id", SHIPPED)
def test_the_shipped_diagrams_meet_their_contracts(process_id):
    assert findings(bundle(process_id)) == []


@pytest.mark.parametrize("contract", CONTRACTS.values(), ids=CONTRACTS)
def test_a_contract_names_real_steps_and_gives_short_reasons(contract):
    process = shipped_process(contract.process_id)
    for action in contract.actions:
        assert process.elements[action.step].properties.get(ACTION, action.name) == action.name
    for requirement in contract.requirements:
        assert requirement.action in contract.actions
        assert max(len(requirement.reason.english), len(requirement.reason.thai)) <= 200  # longer facts are cut


@pytest.mark.parametrize(
    ("condition", "result"),
    [
        ('a.outcome = "approve"', True),
        ('a.outcome in ("return", "reject")', False),
        ("minor", None),
        ("a.minor = true", None),
        ('a.outcome = "approve" and minor', None),
        ('a.outcome = "return" and minor', False),
        ('minor or a.outcome = "approve"', True),
        ('level = "and" or level = "or"', False),
        ("amount between 1 and 9", True),
        ('if minor then level = "x" else false or true', None),
        ('today() > date("2020-01-01")', None),
        ("a.outcome = ", None),
    ],
)
def test_a_condition_is_decided_only_by_what_is_known(condition, result):
    assert evaluate_condition(condition, {"a.outcome": "approve", "level": "province", "amount": 5}) is result


@pytest.mark.parametrize(
    "condition",
    [
        f"{NEEDS_REGION} and minor = false",
        f"{NEEDS_REGION} and opinion.minor != true",
        f"{NEEDS_REGION} and amount > 100000",
        f'{NEEDS_REGION} and today() < date("2100-01-01")',
        '=authority = "national"',
        "=false",
    ],
)
def test_a_condition_that_can_skip_a_body_is_refused_at_that_body(condition):
    files = edited(lambda diagram: diagram.decide(TO_REGION, condition))

    assert ("needed_step_skipped", "regional_decision") in findings(files)


@pytest.mark.parametrize(
    "condition",
    ['=authority in ("regional", "national")', '=authority != "committee" or amount > 100000', "=true"],
)
def test_a_condition_that_asks_a_body_at_least_as_often_passes(condition):
    assert findings(edited(lambda diagram: diagram.decide(TO_REGION, condition))) == []


def test_a_step_that_overwrites_the_authority_cannot_be_trusted():
    files = insert_step(CHANGE, FILE, NewStep("ตรวจ"), before="committee_decision").files
    files[FILE] = files[FILE].replace(
        b'source="={comment: comment}" target="step_', b'source="=comment" target="authority.'
    )

    assert ("needed_step_skipped", "regional_decision") in findings(files)


def test_a_rejection_that_leads_on_is_refused():
    flow = "committee_decided_to_revise_request"
    files = edited(lambda diagram: diagram.decide(flow, '=committee.outcome = "return"'))

    assert findings(files) == [("refusal_ignored", "committee_decision"), ("step_too_late", "committee_decision")]


def test_a_returned_change_is_not_decided_again():
    files = edited(lambda diagram: diagram.redirect(["committee_decided_to_revise_request"], "bureau_opinion"))

    assert findings(files) == [("step_too_late", "committee_decision")]


@pytest.mark.parametrize(("target", "rules"), [("closed", set()), ("record_transfer", {"needed_step_skipped"})])
def test_a_time_limit_may_end_a_case_but_not_approve_it(target, rules):
    files = edited(
        lambda diagram: diagram.attach("committee_decision", EventKind.TIMER, interrupts=True, target=target)
    )

    assert {rule for rule, _step in findings(files)} == rules


def test_the_opinion_may_be_asked_beside_the_committee():
    def in_parallel(diagram):
        diagram.redirect(["find_authority_to_bureau_opinion"], "fork")
        diagram.connect("fork", "bureau_opinion")
        diagram.connect("fork", "committee_decision")
        diagram.redirect(["opinion_given_to_committee_decision"], "join")
        diagram.redirect(
            [f"{body}_decided_to_record_transfer" for body in ("committee", "regional", "national")], "merge"
        )
        diagram.connect("merge", "join")
        diagram.connect("join", "record_transfer")
        for source in ("opinion_given", "committee_decided", "regional_decided", "national_decided"):
            diagram.redirect([f"{source}_to_revise_request"], "closed")
        diagram.remove("revise_request")

    gateways = b'<bpmn:parallelGateway id="fork"/><bpmn:exclusiveGateway id="merge"/><bpmn:parallelGateway id="join"/>'
    files = CHANGE | {FILE: CHANGE[FILE].replace(b"</bpmn:process>", gateways + b"</bpmn:process>")}

    assert findings(edited(in_parallel, files)) == []


def test_an_unknown_action_is_named():
    files = CHANGE | {FILE: CHANGE[FILE].replace(b'"change.revise"', b'"change.revize"')}

    assert findings(files) == [("action_unknown", "revise_request")]


def test_a_form_keeps_the_answers_that_its_action_records():
    form = json.loads(CHANGE["change-transfer.form"])
    form["components"] = [field for field in form["components"] if field.get("key") != "document_date"]

    assert findings(CHANGE | {"change-transfer.form": json.dumps(form).encode()}) == [
        ("action_answer_missing", "record_transfer")
    ]


def test_a_required_task_cannot_become_a_step_that_nobody_does():
    files = DiagramEdit("committee-meeting", "remove", "sign_minutes").files()
    diagram = files["committee-meeting.bpmn"].replace(b"bpmn:userTask", b"bpmn:task")

    assert ("needed_step_missing", "committee-meeting") in findings(files | {"committee-meeting.bpmn": diagram})


def test_a_mapping_cannot_give_a_fixed_step_to_another_role():
    output = b'<zeebe:output source="={document_number: document_number'
    mapped = CHANGE[FILE].replace(output, b'<zeebe:input source="=requester" target="secretariat" />' + output)

    assert findings(CHANGE | {FILE: mapped}) == [("role_fixed", "record_transfer")]


def test_a_decision_cannot_be_asked_several_times():
    last = b"<bpmn:outgoing>committee_decision_to_committee_decided</bpmn:outgoing>"
    twice = b"<bpmn:multiInstanceLoopCharacteristics><bpmn:loopCardinality>2</bpmn:loopCardinality></bpmn:multiInstanceLoopCharacteristics>"

    assert findings(CHANGE | {FILE: CHANGE[FILE].replace(last, last + twice)}) == [
        ("action_repeated", "committee_decision")
    ]


def test_a_form_offers_only_the_outcomes_that_its_action_knows():
    files = bundle("committee-meeting")
    files["meeting-sign.form"] = files["meeting-sign.form"].replace(b'"value": "sign"', b'"value": "approve"')

    assert findings(files) == [("action_outcome_unknown", "sign_minutes")]

"""The one line about an added approval hides no edit from the administrator who approves the draft."""

from dataclasses import replace

import pytest

from saanphaen.engine import DiagramSteps
from saanphaen.web.processes.changes.versions import changes_between
from saanphaen.workflows.processes.step_edits import NewStep, SelectedStep, insert_step
from tests.support.processes.dialog_drafts import FILE, IN_LAMPANG, TRIP

PAY = insert_step(TRIP, FILE, NewStep("Pay", "governor"), after="ask")
REVIEW = NewStep("Review", "governor", approval=True, return_to="ask")


def listed(office, files):
    with office.engine.unit_of_work() as uow:
        drafts = [uow.drafts.create(version).id for version in (PAY.files, files)]
    with office.app.test_request_context(), office.engine.reading() as read:
        before, after = (read.drafts.bundles(draft)[0] for draft in drafts)
        return [change.text for change in changes_between(read, before, after)]


def test_only_an_unedited_approval_is_one_line(office):
    files = insert_step(
        PAY.files, FILE, replace(REVIEW, other_roles=("deputy_governor",), everyone=True), after="ask"
    ).files
    edits = {
        "condition": ('.outcome = "return"</', '.outcome = "never"</'),
        "answer": ("outcome: outcome", "outcome: null"),
        "loop": ('.outcome = "return" or', '.outcome = "approve" or'),
        "form": ('formId="approval_', 'formId="other_'),
        "end": ("terminateEventDefinition", "escalationEventDefinition"),
        "end's name": ("ไม่ได้รับความเห็นชอบ", "อนุมัติ"),
        "result": ('"refused"', '"approved"'),
    }
    diagram = files[FILE].decode()
    assert len(listed(office, files)) == 1
    for name, (old, new) in edits.items():
        assert old in diagram, name
        assert len(listed(office, {**files, FILE: diagram.replace(old, new).encode()})) > 1, name

    form = next(name for name in files if name.startswith("approval_"))
    edited_form = files[form].replace(b'"reject"', b'"approve"')
    assert len(listed(office, {**files, form: edited_form})) == 2


@pytest.mark.parametrize("conditions", [(), (IN_LAMPANG,)])
def test_a_step_that_only_returned_work_reaches_is_listed_as_skipped(office, conditions):
    edit = insert_step(PAY.files, FILE, replace(REVIEW, only_if=conditions), after="ask")
    selected = SelectedStep(edit.files, FILE, edit.step)
    decision = selected.outcome_branching(selected.step)
    returned = next(flow for flow in decision.other_flows if flow.target == "ask")
    diagram = DiagramSteps(edit.files[FILE])
    diagram.redirect([decision.approved_flow.id], "end")
    diagram.redirect([returned.id], decision.approved_flow.target)

    lines = listed(office, {**edit.files, FILE: diagram.written()})

    assert len(lines) > 1, lines


def test_a_condition_on_the_only_path_to_an_approval_is_listed(office):
    edit = insert_step(PAY.files, FILE, REVIEW, after="ask")
    diagram = edit.files[FILE].replace(
        f'sourceRef="ask" targetRef="{edit.step}"/>'.encode(),
        f'sourceRef="ask" targetRef="{edit.step}"><conditionExpression>=amount > 700</conditionExpression></sequenceFlow>'.encode(),
    )

    assert "700" in " ".join(listed(office, {**edit.files, FILE: diagram}))

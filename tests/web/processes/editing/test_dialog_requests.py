"""What the step dialog has built in an office's own process keeps working on its pages."""

from dataclasses import replace

import pytest
from lxml import html

from saanphaen.engine import DiagramSteps
from saanphaen.web.processes.changes.drafts import describe_draft_changes
from saanphaen.workflows.core.calendar.late_choice import LAPSE
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind
from saanphaen.workflows.processes.step_edits import Condition, NewStep, change_step, insert_step
from saanphaen.workflows.processes.step_edits.branch_returns import undo_branch_return
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.reading import return_flow_of
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.dialog_drafts import FILE, TRIP, with_parallel_steps
from tests.support.processes.drafts import ADMIN
from tests.support.processes.statutory_step import FIRST

REVIEW = NewStep("ตรวจ", "governor", approval=True, return_to="ask")
ONLY_APPROVERS = "ต้องให้ผู้พิจารณาส่งเรื่องคืน"
PLANNER = "province_strategy@TH-52"


def new_draft(product, files):
    with product.engine.unit_of_work(product.holder(ADMIN).actor) as uow:
        return uow.drafts.create(files).id


def browser_of(product, task):
    position = task.candidate_groups[0]
    return product.browser(product.holder(position).actor.id, position)


@pytest.mark.parametrize("place", ["join", "before join"])
def test_steps_that_a_return_repeats_keep_their_answers(product, place):
    note = insert_step(with_parallel_steps(TRIP), FILE, NewStep("บันทึก", "deputy_governor"), after="hotel")
    review = insert_step(note.files, FILE, REVIEW, after="join" if place == "join" else note.step)
    product.engine.deploy(review.files)
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        case = start_case(uow, NewCase("trip", "ไปงาว", "TH-52")).id
    typed = {"ask": "v:amount", "hotel": "v:hotel", "car": "v:car", note.step: "v:comment"}
    answered = set()
    kept = {}

    while len(kept) < len(typed):
        task = min(product.engine.tasks(instance_id=case), key=lambda task: task.element_id == review.step)
        person = browser_of(product, task)
        step = task.element_id
        if step in answered:
            page = html.fromstring(person.get(f"/tasks/{task.id}", follow_redirects=True).text)
            field = page.xpath("//*[@name=$name]", name=typed[step])[0]
            kept[step] = field.value.strip()
        answered.add(step)
        values = {typed[step]: "7"} if step in typed else {"v:outcome": "return", "v:comment": "แก้"}
        assert person.post(f"/tasks/{task.id}/complete", values).status_code == 303
        product.engine.run_due()

    assert kept == dict.fromkeys(typed, "7")


def test_saving_an_approval_fixes_a_return_that_was_drawn_out_of_its_branch(product):
    edit = insert_step(with_parallel_steps(TRIP), FILE, REVIEW, after="hotel")
    selected, diagram = SelectedStep(edit.files, FILE, edit.step), DiagramSteps(edit.files[FILE])
    undo_branch_return(diagram, selected.process, return_flow_of(selected))
    drawn = {**edit.files, FILE: diagram.written()}

    fixed = change_step(drawn, FILE, edit.step, REVIEW).files

    with product.engine.reading() as read:
        checked = [read.deployments.check_proposed(files) for files in (drawn, fixed)]
    assert [any(problem.severity == "error" for problem in problems) for problems in checked] == [True, False]
    assert change_step(fixed, FILE, edit.step, REVIEW).files == fixed


def test_a_request_is_asked_back_after_one_of_its_parallel_steps(product):
    product.engine.deploy(insert_step(with_parallel_steps(TRIP), FILE, REVIEW, after="join").files)
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        case = start_case(uow, NewCase("trip", "ไปงาว", "TH-52")).id

    def complete_next():
        task = product.engine.tasks(instance_id=case)[0]
        assert browser_of(product, task).post(f"/tasks/{task.id}/complete", {}).status_code == 303
        return task

    request = complete_next()
    planner = browser_of(product, request)
    url = f"/corrections/{OriginalKind.TASK}/{request.id}"

    def shown():
        return planner.get(f"/tasks/{request.id}", follow_redirects=True).text

    assert ONLY_APPROVERS not in shown()
    complete_next()
    assert ONLY_APPROVERS in shown()
    assert OpenForm(planner, url, "correction").send({"correction": "ค่ารถผิด"}).status_code == 303
    assert "ค่ารถผิด" in shown()
    assert ONLY_APPROVERS not in shown()
    complete_next()

    (approval,) = product.engine.tasks(instance_id=case)
    governor = browser_of(product, approval)
    page = html.fromstring(governor.get(f"/tasks/{approval.id}", follow_redirects=True).text)
    assert governor.post(page.xpath("//form[contains(@action, '/return')]/@action")[0], {}).status_code == 303
    assert [task.element_id for task in product.engine.tasks(instance_id=case)] == ["ask"]


@pytest.mark.parametrize(("operator", "problems"), [("in", []), ("not in", ["condition_misfits_field"])])
def test_a_condition_follows_the_kind_of_its_field_or_is_refused_there(product, operator, problems):
    step = replace(REVIEW, only_if=(Condition("vehicle", operator, ("air",)),))
    files = insert_step(TRIP, FILE, step, after="ask").files
    draft = new_draft(
        product,
        {**files, "ask.form": files["ask.form"].replace(b'"key": "vehicle"', b'"id": "vehicle", "key": "vehicle"')},
    )
    admin = product.browser(FIRST, ADMIN)
    url = f"/processes/drafts/{draft}/form?form=ask&field=vehicle"

    assert OpenForm(admin, url, "v:type").send({"v:type": "checklist", "v:label": "พาหนะ"}).status_code == 303

    with product.engine.reading() as read:
        assert [problem.rule for problem in read.drafts.problems(draft) if problem.severity == "error"] == problems
    findings = [" ".join(notice.text_content().split()) for notice in _findings_at_fields(admin.get(url).text)]
    assert len(findings) == len(problems)
    for finding in findings:
        assert finding.startswith("ต้องแก้ไข")
        assert "เพราะคำถามเป็นชนิดอื่น" in finding
        assert ("“ตรวจ”" in finding, "““" in finding) == (True, False)


def _findings_at_fields(page):
    return html.fromstring(page).xpath("//li[starts-with(@id, 'part-')]//strong[contains(., ':')]/..")


def test_the_dialog_names_the_local_policy_and_a_lapse_is_one_change(product):
    edit = insert_step(TRIP, FILE, REVIEW, after="ask")
    lapsing = change_step(edit.files, FILE, edit.step, replace(REVIEW, if_late=LAPSE)).files
    draft = new_draft(product, edit.files)

    shown = product.browser(FIRST, ADMIN).get(f"/processes/drafts/{draft}/step-edit?act=change&step={edit.step}")

    assert "การแจ้งเตือนภายในจังหวัด" in shown.json["html"]
    with product.app.test_request_context(), product.engine.reading() as read:
        for versions in ((edit.files, lapsing), (lapsing, edit.files)):
            texts = [change.text for change in describe_draft_changes(read, draft, *versions)]
            assert ["ให้คำขอตกไป" in text for text in texts] == [True], texts

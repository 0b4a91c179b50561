"""Each field type that the form editor offers can be added, deployed and answered, in a shipped and a new process."""

import io

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.web.core.task_forms import parse_form
from saanphaen.web.processes.editor.forms.actions import EditorSubmission, apply_submission
from saanphaen.web.processes.editor.forms.document import LIST, FormDocument
from saanphaen.web.processes.editor.forms.field_settings import apply_settings
from saanphaen.web.processes.editor.forms.field_types import KINDS, NOT_IN_LISTS, OUTCOME, WITHOUT_ANSWER
from saanphaen.workflows.processes import definitions
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.changed_plans import ADMIN, PLAN, UNIT, ProductStory
from tests.support.processes.trip_requests import PLANNER, browser_of, trip_files
from tests.support.security.permissions import PDF


@pytest.fixture(scope="module")
def product(shared_product):
    return shared_product


def open_editor(product, files, form):
    with product.engine.unit_of_work(SYSTEM) as uow:
        return f"/processes/drafts/{uow.drafts.create(files).id}/form?form={form}"


def add_field(files, form, kind, label, inside=""):
    """Add a required field as the editor does, and return its ID."""
    new_field = {"kind": kind, "label": label, "inside": inside}
    changes, field_id = apply_submission(files, EditorSubmission(form, "", "", "", "add", "", new_field), None)
    document = FormDocument(changes[f"{form}.form"])
    part = document.part(field_id)
    options = {"options": [{"label": "Yes"}]} if part.component.get("values") == [] else {}
    apply_settings(document, part, {"required": kind not in WITHOUT_ANSWER, **options})
    files |= changes | {f"{form}.form": document.written()}
    return field_id


def deploy_every_field(product, files, form):
    page = html.fromstring(browser_of(product, ADMIN).get(open_editor(product, files, form)).text)
    kinds = page.xpath("//select[@name='new_kind']/option/@value")
    with product.app.test_request_context():
        ids = {kind: add_field(files, form, kind, f"new {kind}") for kind in kinds}
        for kind in sorted(set(kinds) - NOT_IN_LISTS):
            add_field(files, form, kind, f"cell {kind}", ids[LIST])
    deploy_unchecked(product.engine, files)
    return set(kinds)


def assert_answers_are_stored(product, task, kinds):
    """Fill in each input with what the page offers, and complete the task."""
    browser = browser_of(product, PLANNER)
    page = browser.get(f"/tasks/{task.id}")
    typed = {}
    for control in html.fromstring(page.text).xpath("//*[starts-with(@name, 'v:')][not(ancestor::template)]"):
        name = control.get("name")
        offered = control.xpath("(option/@value | @value)[. != '']") or ["2570" if name.endswith(":year") else "1"]
        typed.setdefault(name, (io.BytesIO(PDF), "offer.pdf") if control.get("type") == "file" else offered[0])

    response = OpenForm(browser, page, "v:new_number").send(typed)

    assert response.status_code == 303, html.fromstring(response.text).xpath("string(//*[@data-error-summary])")
    variables = product.engine.instance(task.instance_id).variables
    assert [kind for kind in kinds - WITHOUT_ANSWER - {OUTCOME} if not variables.get(f"new_{kind}")] == []
    assert all(variables[f"new_{LIST}"][0].values())
    return browser


def test_every_field_works_in_a_new_process(product):
    kinds = deploy_every_field(product, trip_files("fields", []), "ask")
    case = product.engine.start("fields", {"unit": UNIT}, "Fields · Lampang")

    assert kinds == KINDS.keys() - {"file", "edition"}
    assert_answers_are_stored(product, product.engine.tasks(instance_id=case.id)[0], kinds)


def test_every_field_works_in_a_shipped_process(product):
    kinds = deploy_every_field(product, definitions.bundle(PLAN), "plan-analysis")
    story = ProductStory(product)
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=UNIT)
    story.do("close_collection", unit=UNIT, comment="ปิดรับ")
    story.upload(UNIT)
    plan_key = f"{story.cycle}/{UNIT}"

    assert kinds == KINDS.keys()
    browser = assert_answers_are_stored(product, product.task(plan_key, "analysis"), kinds)
    story.do("survey", {"respondents": 10, "summary": "สรุป"}, unit=UNIT)
    assert "offer.pdf" in browser.get(f"/tasks/{product.task(plan_key, 'draft').id}").text


def test_a_list_refuses_what_it_cannot_hold_and_a_field_overwrites_no_unit(product):
    files = trip_files("lists", [])
    with product.app.test_request_context():
        list_id = add_field(files, "ask", LIST, "Unit")
    address = open_editor(product, files, "ask")
    admin = browser_of(product, ADMIN)

    assert parse_form(files["ask.form"]).fields[-1].key == "unit_2"
    for kind in NOT_IN_LISTS:
        sent = {"form": "ask", "act": "add", "new_kind": kind, "new_inside": list_id}
        assert admin.post(address, sent).status_code == 422

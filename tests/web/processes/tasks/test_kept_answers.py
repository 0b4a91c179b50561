"""Forms keep their answers and files through drafts, returns and migrations, and forget hidden answers."""

import io
import json
import re

import pytest

from saanphaen.web.processes.changes.forms import describe_form_changes
from saanphaen.web.processes.editor.forms.actions import EditorSubmission, apply_submission
from saanphaen.web.processes.editor.forms.document import component_hash
from saanphaen.web.processes.tasks import uploads
from saanphaen.web.processes.test_runs.forms import answer_with_examples
from saanphaen.workflows.deadlines.conversation import form_files
from saanphaen.workflows.simulation.test_runs.autoplay import play_to_end
from saanphaen.workflows.simulation.test_runs.environment import environment_for_version
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.script import Script
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm
from tests.support.processes.trip_requests import COMMENT, GOVERNOR, PLANNER, QUOTATION, TripRequest, browser_of
from tests.support.security.permissions import PDF

ABROAD = {"type": "checkbox", "key": "abroad", "label": "Abroad"}
FARE = {"id": "fare", "type": "number", "key": "fare", "label": "Air fare"}


@pytest.fixture(scope="module")
def product(shared_product):
    return shared_product


def upload(name="offer.pdf", content=PDF):
    return {"v:quotation:file": (io.BytesIO(content), name)}


def links(page):
    return re.findall(r'href="(/task-files/[^"]+)"', page)


@pytest.mark.parametrize("mapped", [True, False])
def test_a_returned_request_keeps_its_text_and_forgets_a_hidden_answer(product, mapped):
    trip = TripRequest(product, ABROAD, FARE | {"conditional": {"hide": "=abroad != true"}}, mapped=mapped)
    trip.send({"v:comment": "Inspect the weir", "v:abroad": "1", "v:fare": "90000"})
    trip.give_back()
    form = trip.form()
    assert (form["v:comment"], form["v:fare"]) == ("Inspect the weir", "90000")

    form.send({"v:abroad": None})

    assert trip.variables["fare"] is None
    assert trip.form()["v:comment"] == ""


def rename_fare(trip):
    submission = EditorSubmission("ask", "fare", component_hash(FARE), "", "", "", {})
    changes, _field = apply_submission(trip.files, submission, {"name": "cost"})
    engine = trip.product.engine
    engine.deploy(trip.files | changes)
    assert engine.migrate(engine.plan_migration(trip.key, 1, 2), trip.id).moves
    return changes["ask.form"]


def test_the_list_of_changes_names_a_field_that_becomes_read_only(shared_product):
    open_form, locked_form = (
        json.dumps({"components": [{"type": "number", "key": "fare", "label": "Fare", "readonly": is_locked}]}).encode()
        for is_locked in (False, True)
    )

    with shared_product.app.test_request_context():
        (locking,) = describe_form_changes("ask", open_form, locked_form)
        (opening,) = describe_form_changes("ask", locked_form, open_form)

    assert locking.endswith("“Fare”: เปลี่ยนเป็นอ่านได้อย่างเดียว")
    assert opening.endswith("“Fare”: เปลี่ยนเป็นกรอกได้")


def test_a_renamed_field_keeps_its_answer(product):
    trip = TripRequest(product, FARE)
    trip.send({"v:fare": "90000"})

    new_form = rename_fare(trip)

    assert trip.variables["cost"] == 90000
    assert "90,000" in trip.page()
    with product.app.test_request_context():
        (change,) = describe_form_changes("ask", trip.files["ask.form"], new_form)
    assert "“cost”" in change
    product.engine.undo_migration(trip.id)
    assert "cost" not in trip.variables


def test_a_renamed_field_keeps_its_draft(product):
    trip = TripRequest(product, FARE)
    trip.browser.post(f"/tasks/{trip.task.id}/draft", {"v:fare": "700"})

    rename_fare(trip)

    assert trip.form()["v:cost"] == "700"


def test_a_file_stays_with_the_draft_reaches_the_approver_and_comes_back(product):
    trip = TripRequest(product, QUOTATION)
    governor = browser_of(product, GOVERNOR)
    assert trip.form().send().status_code == 422
    trip.send(upload("mistake.pdf") | {"attach_file": "1"})
    (replaced,) = links(trip.page())

    trip.send(upload())

    (link,) = links(trip.page())
    with governor.get(link) as download:
        assert download.data == PDF
    assert governor.get(replaced).status_code == 404
    assert governor.get(f"{replaced.partition('?')[0]}?task={trip.task.id}").status_code == 404
    assert browser_of(product, "governor@TH-50").get(link).status_code == 404
    trip.give_back()
    trip.send()
    page = trip.page()
    assert "offer.pdf" in page
    assert "case-file" not in page


def test_a_refused_file_is_named_and_the_text_stays(product, monkeypatch):
    monkeypatch.setattr(form_files, "MAX_FILES_PER_TASK", 1)
    trip = TripRequest(product, QUOTATION)

    refused = trip.form().send(upload("notes.pdf", b"plain text") | {"v:comment": "Kept", "attach_file": "1"})

    assert refused.status_code == 422
    assert "“notes.pdf”" in refused.text
    assert trip.form()["v:comment"] == "Kept"
    trip.send(upload() | {"attach_file": "1"})
    assert trip.form().send(upload("second.pdf")).status_code == 422
    assert "offer.pdf" in trip.page()


def test_a_file_of_another_case_is_refused(product):
    first, second = (TripRequest(product, QUOTATION) for _case in range(2))
    first.send(upload())

    assert second.form().send({"v:quotation": first.variables["quotation"]}).status_code == 422


def test_a_file_survives_the_confirmation_page_and_reopening(product):
    trip = TripRequest(product, QUOTATION, FARE | {"saanphaen": {"checks": [{"when": "=fare > 9", "say": "Sure?"}]}})
    planner = browser_of(product, PLANNER)
    request_id = trip.task.id
    question = trip.form().send(upload() | {"v:fare": "10"})

    assert OpenForm(planner, question, "v:quotation").send().status_code == 303
    assert planner.confirm(f"/withdraw/task/{request_id}", {"reason": "Wrong fare"}).status_code == 303

    assert trip.form()["v:quotation"].startswith("case-file:")


def test_a_field_that_the_approver_never_sees_keeps_the_requested_value(product):
    change = {"type": "checkbox", "key": "change", "label": "Change the fare"}
    read_only = ABROAD | {"disabled": True, "conditional": {"hide": "=true"}}
    fields = [change, FARE | {"conditional": {"hide": "=change != true"}}, read_only]
    trip = TripRequest(product, ABROAD, FARE, of_approver=fields)
    trip.send({"v:abroad": "1", "v:fare": "900"})

    trip.give_back()

    assert (trip.variables["fare"], trip.variables["abroad"]) == (900, True)


def test_a_step_forgets_its_answer_when_an_earlier_step_hides_the_field(product):
    trip = TripRequest(product, ABROAD, of_approver=[FARE | {"conditional": {"hide": "=abroad != true"}}])
    trip.send({"v:abroad": "1"})
    trip.send({"v:fare": "900", "v:outcome": "return", "v:comment": "Too dear"})
    trip.send({"v:abroad": None})

    trip.give_back()

    assert trip.variables["fare"] is None


def test_the_quota_counts_the_files_of_earlier_rounds(product, monkeypatch):
    monkeypatch.setattr(
        uploads, "attach_to_form", lambda *args, **_limits: form_files.attach_to_form(*args, quota=len(PDF))
    )
    trip = TripRequest(product, QUOTATION)
    trip.send(upload())
    trip.give_back()

    refused = trip.form().send(upload("second.pdf"))

    assert refused.status_code == 422
    assert "“second.pdf”" in refused.text
    trip.send()


@pytest.mark.parametrize(("business_key", "status"), [("Weir · Lampang", 200), ("2571/TH-52/survey", 404)])
def test_an_outside_office_reads_others_files_only_in_a_custom_case(product, business_key, status):
    agency = "agency@TH-52-AGRI"
    diagram = process("survey").start().user_task("ask", groups=PLANNER, form="ask")
    diagram.user_task("reply", groups=agency, form="ask").end()
    form = json.dumps({"id": "ask", "components": [COMMENT, QUOTATION]}).encode()
    engine = product.engine
    engine.deploy(diagram.file() | {"ask.form": form})
    case = engine.start("survey", {"unit": "TH-52"}, business_key).id
    OpenForm(browser_of(product, PLANNER), f"/tasks/{engine.tasks(instance_id=case)[0].id}", "v:comment").send(upload())
    file_id = engine.instance(case).variables["quotation"].partition(":")[2]
    reply = engine.tasks(instance_id=case)[0].id
    browser = browser_of(product, agency)

    with browser.get(f"/task-files/{file_id}?task={reply}") as download:
        assert download.status_code == status
    assert ("offer.pdf" in browser.get(f"/tasks/{reply}").text) == (status == 200)


def test_a_test_run_passes_a_required_upload(product):
    trip = TripRequest(product, QUOTATION, of_approver=[QUOTATION | {"conditional": {"hide": "=true"}}])
    with product.app.test_request_context(), product.engine.reading() as read:
        environment = environment_for_version(read, trip.task.definition_id)
        with play_script(environment, Script(begins=read.now, variables={"unit": "TH-52"})) as run:
            play_to_end(run, answer_with_examples)
            assert run.is_over

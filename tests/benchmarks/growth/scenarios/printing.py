"""Printing a working copy's forms, and submitting and sealing a draft."""

from saanphaen.workflows.plans.content.queries import content_file
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
from tests.scale.deadline_day.country import CYCLE, MISSING_FILES, Country, complete_step, write_content

UNIT = "TH-58"
PLAN = f"{CYCLE}/{UNIT}"
PLANNER = "demo-th58-planner"


def grow_forms_of_a_working_copy(trial):
    papers = _write_plan(trial, trial.size(50))  # The briefs of 1,500 such projects exceed the memory for printing.
    planner = trial.visitor(PLANNER)
    (form,) = (form for form in planner.get(papers).forms("csrf_token") if form.action.endswith("/papers/forms"))
    with trial.measure("Order a working copy's forms"):
        waiting = planner.send(form)
    assert waiting.root.xpath("//*[@data-requested-forms='waiting']")
    with trial.measure("Print a working copy's forms", through="worker"):
        trial.run_worker(RequestedFormRenderer)
    with trial.measure("Download a working copy's forms"):
        pdf = planner.get(f"{papers}/pdf")
    assert pdf.data.startswith(b"%PDF"), planner.get(papers).text


def grow_submission(trial):
    papers = _write_plan(trial, trial.size(150))
    planner = trial.visitor(PLANNER)
    (task,) = trial.engine.tasks(business_key=PLAN, element_id="draft")
    form = _completion_form(planner.get(f"/tasks/{task.id}"))
    with trial.measure("Submit the draft and seal it"):
        result = planner.send(form, {"v:comment": MISSING_FILES})
        if result.root.xpath("//*[@data-confirm]"):
            result = planner.send(_completion_form(result))
    assert trial.engine.tasks(business_key=PLAN, element_id="plan_meeting"), result.text
    with trial.measure("Print the summary that a decision waits for", through="worker"):
        trial.run_worker(FormRenderer)
    assert planner.get(f"{papers}/form-pdf").data.startswith(b"%PDF")


def _write_plan(trial, projects):
    """Take a plan to its drafting step, fill its working copy, and return the address of its forms."""
    complete_step(trial.engine, PLAN, "close_collection", {"comment": "ปิดรับตามกำหนด"})
    complete_step(trial.engine, PLAN, "analysis", {"summary": "วิเคราะห์"})
    complete_step(trial.engine, PLAN, "survey", {"respondents": 10, "summary": "สำรวจ"})
    write_content(trial.engine, Country("", trial.folder, 94, projects), UNIT)
    with trial.engine.reading() as read:
        return f"/plans/{PLAN}/files/{content_file(read, PLAN, 1)[1].id}/papers"


def _completion_form(page):
    return next(form for form in page.forms("csrf_token") if form.action.endswith("/complete"))

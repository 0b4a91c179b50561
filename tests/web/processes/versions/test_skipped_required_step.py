"""A migration skips a new step that the law requires only with a legal basis, on its page and on the command line."""

from functools import partial

import pytest
from lxml import html

from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.command import Command
from tests.support.plans.signing_files import LAMPANG
from tests.support.processes.drafts import ADMIN, FILE, approved_by_committee
from tests.support.processes.migration_pages import confirmation
from tests.support.processes.statutory_step import FIRST


@pytest.fixture
def passed_step(product, tmp_path, monkeypatch):
    """Add a required step behind a plan. Return its ID, the plan's instance and the address of the migration page."""
    story, edit, address = approved_by_committee(product, tmp_path, before="sign_submission")
    added = insert_step(
        edit.files, FILE, NewStep("ตรวจผังเมือง", "province_office_head", approval=True), before=edit.step
    )
    product.engine.deploy(added.files)
    required = ReservedDecisionSteps.required
    monkeypatch.setattr(
        ReservedDecisionSteps,
        "required",
        lambda self, process: [*required(self, process), *process.elements.keys() & {added.step}],
    )
    return added.step, story.task(edit.step, LAMPANG).instance_id, address


def test_the_page_asks_for_the_legal_basis_and_the_history_shows_it(product, passed_step):
    step, run, address = passed_step
    admin = product.browser(FIRST, ADMIN)

    def answered(page, field, value):
        (form,) = html.fromstring(page).xpath(f"//form[.//input[@name='basis:{step}']]")
        form.fields[f"{field}:{step}"] = value
        return admin.post(address, {**dict(form.form_values()), "preview": "1"}, follow_redirects=True).text

    refused = answered(admin.get(address).text, "approval", "skip")
    assert f'name="run" value="{run}"' not in " ".join(refused.split())
    admin.post(address, confirmation(answered(refused, "basis", "มาตรา 12")))
    product.engine.run_due()

    assert "ข้ามขั้นตอน: ตรวจผังเมือง (มาตรา 12)" in admin.get(f"/processes/instances/{run}").text


def test_the_command_previews_each_choice(passed_step, sqlite_url, tmp_path):
    step, _run, _address = passed_step
    preview = partial(Command(sqlite_url, tmp_path / "files"), "migration", "preview", "provincial-plan", "2", "3")

    assert f"approval_undecided: `{step}`" in preview().stdout
    assert f"is cancelled, and {step} starts" in preview("--go-back", step).stdout
    assert f"no_basis: `{step}`" in preview("--skip", step).stdout
    assert f"can be migrated\n  skipped: {step}" in preview("--skip", step, "--basis", "Section 12").stdout

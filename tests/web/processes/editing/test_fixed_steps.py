"""The editors say what is fixed about a step, and write roles that work for provinces and clusters."""

from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import DiagramSteps
from saanphaen.web.processes.editor.steps.forms import step_settings_from_form
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.text.versions import VersionDescriber
from saanphaen.workflows.organization.assignees import role_at_level
from saanphaen.workflows.participation.committees.process import CONTRACT
from saanphaen.workflows.processes.bindings.binding import unit_variables
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.simulation.test_runs.start_data import planning_data
from tests.support.plans.paper_records import LoneOffice

FILES = bundle("committee-meeting")


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, kind=None)) as opened:
        yield opened


@pytest.fixture
def draft(office):
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        return uow.drafts.create(FILES).id


def test_the_list_of_steps_gives_the_reasons_in_the_readers_language(office, draft):
    admin, reason = office.browser("admin"), CONTRACT.requirements[0].reason
    listed = html.fromstring(admin.get(f"/processes/drafts/{draft}/steps").text)
    assert listed.xpath("//@data-required") == ["call_meeting", "record_committee_meeting"]
    assert reason.thai in listed.text_content()
    admin.post("/preferences/language", {"language": "en"})
    step = html.fromstring(admin.get(f"/processes/drafts/{draft}/step?step=call_meeting").text)
    (beside_removal,) = step.xpath("//*[@aria-labelledby='elsewhere-title']//*[@data-required]")
    assert f"must come before “Record the committee meeting”. {reason.english}" in beside_removal.text_content()


def test_a_role_is_written_for_both_levels_and_needs_no_starting_office(office):
    step = next(step for step in DiagramSteps(FILES["committee-meeting.bpmn"]).steps() if step.id == "call_meeting")
    with office.app.test_request_context(), office.engine.reading() as read:
        assert role_at_level(step_settings_from_form(step, {"role": "governor"}, (), shared=True)["role"]) == "governor"
        roles = {choice["value"] for choice in load_picker_choices(read, FILES, "committee-meeting")["roles"]}
    assert {"governor", "cluster_head", "agency"} & roles == {"governor", "cluster_head"}


def test_the_comparison_of_versions_names_an_action_by_its_title(office, draft):
    with office.app.test_request_context(), office.engine.reading() as read:
        words = VersionDescriber(read, read.drafts.bundles(draft)[0])
        assert words.value("properties.saanphaen:action", "meeting.sign", "sign_minutes") == "“ลงนามรายงานการประชุม”"


@pytest.mark.parametrize("unit", ["TH-55", "NU2"])
def test_a_test_run_starts_with_the_variables_of_a_bound_case(office, unit):
    with office.engine.reading() as read:
        assert unit_variables(unit).items() <= planning_data(read.session, unit, "", read.now.date()).items()

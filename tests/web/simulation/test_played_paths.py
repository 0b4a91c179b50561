"""Sample answers reach the end of the shipped processes, and "Play it" leads to findings and untested steps."""

from __future__ import annotations

import re

import pytest
from flask_babel import force_locale

from saanphaen.web.processes.test_runs.forms import answer_with_examples
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import TOTAL, UNIT, Condition, NewStep, insert_step
from saanphaen.workflows.simulation.test_runs.autoplay import play_to_end
from saanphaen.workflows.simulation.test_runs.environment import environment_for_version
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.script import MessageMove, Script, TaskAnswer
from saanphaen.workflows.simulation.test_runs.start_data import start_data
from tests.support.engine.bpmn import process
from tests.support.pages.page_text import words_at
from tests.support.processes.playable_findings import conditional_review, return_across_split
from tests.support.processes.statutory_step import FIRST, files_of
from tests.support.speedups.sampling import is_sampled
from tests.support.web import GOVERNOR


def shipped_run(read, process_id):
    unit = "NU1" if process_id == "cluster-plan" else "TH-52"
    version = read.deployments.latest(process_id).id
    environment = environment_for_version(read, version)
    start = start_data(
        read, read.deployments.process(version), environment.files, unit=unit, cycle="", day=read.now.date()
    )
    return play_script(environment, Script(begins=read.now, variables=start.variables), seconds=120)


@pytest.fixture(scope="module")
def admin(shared_product):
    return shared_product.browser(FIRST, "system_admin@TH")


def draft_url(product, files):
    with product.engine.unit_of_work() as uow:
        return f"/processes/drafts/{uow.drafts.create(files).id}"


def open_tasks(response):
    return re.findall(r"task=\d+:(\w+)", response.text)


@pytest.mark.parametrize(
    "process_id", [name for name in SHIPPED if name == "provincial-plan" or is_sampled(name, every=4)]
)
def test_sample_answers_reach_the_end(shared_product, process_id):
    with (
        shared_product.app.test_request_context(),
        force_locale("en"),
        shared_product.engine.reading() as read,
        shipped_run(read, process_id) as run,
    ):
        play_to_end(run, answer_with_examples)
        assert run.is_over, (run.refused, run.incidents)


def test_units_that_join_a_cycle_open_no_second_intake(shared_product):
    joined = MessageMove(name="plans-joined", key="TRIAL", values={"awaited": []})
    opened = MessageMove(name="review-intake", key="TRIAL/next", values={"bundle": 2})
    with shared_product.engine.reading() as read, shipped_run(read, "national-review") as run:
        for _round in range(2):
            for move in (joined, joined, opened, opened):
                run.do(move)
            assert [task.element_id for _answer, task in run.tasks].count("close_intake") == 1
            run.do(TaskAnswer(element_id="close_intake"))


def test_each_addendum_opens_its_own_task(shared_product):
    with (
        shared_product.app.test_request_context(),
        shared_product.engine.reading() as read,
        shipped_run(read, "cluster-plan") as run,
    ):
        while not (waits := [wait for wait in run.awaited_events if wait.name == "cluster-addendum"]):
            run.do(answer_with_examples(run, run.tasks[0][0]) if run.tasks else run.next_clock_move[1])
        for province in ("ลำปาง", "ลำพูน"):
            run.do(
                MessageMove(
                    name=waits[0].name, key=waits[0].correlation_key, values={"cluster_input": {"name": province}}
                )
            )
        tasks = [run.task(answer) for answer, task in run.tasks if task.element_id == "settle_addendum"]
        assert [task.variables["cluster_input"]["name"] for task in tasks] == ["ลำปาง", "ลำพูน"]


def test_a_doubled_task_is_played(shared_product, admin):
    url = draft_url(shared_product, return_across_split())
    mark = re.search(r'name="play_finding"\s+value="([^"]+)"', admin.get(url).text)[1]

    assert open_tasks(admin.post(f"{url}/try", {"play_finding": mark}, follow_redirects=True)).count("other") == 2
    assert admin.post(f"{url}/try", {"play_finding": "outdated"}).location == url


def test_an_untested_step_is_listed_and_played(shared_product, admin):
    url = draft_url(shared_product, conditional_review('=unit in ["TH-55"] and amount != null and amount > 500'))
    assert 'value="review"' in admin.get(url).text

    played = admin.post(f"{url}/try", {"play_step": "review"}, follow_redirects=True)
    assert open_tasks(played) == ["review"]
    assert 'id="unreached"' not in played.text

    admin.post(f"{url}/try/keep", {"mark": re.search(r'name="mark" value="(\w+)"', played.text)[1], "name": "Nan"})
    assert 'id="unreached"' not in admin.get(url).text


def test_the_steps_of_the_dialog_are_played(shared_product, admin):
    only_if = (Condition(TOTAL, ">", ("900000000",)), Condition(UNIT, "in", ("TH-55",)))
    review = NewStep("Review", "deputy_governor", approval=True, other_roles=("nesdc",), everyone=True, only_if=only_if)
    files = bundle("provincial-plan")
    for step in (NewStep("Notice", "governor", notice="The plan is ready."), review):
        edit = insert_step(files, "provincial-plan.bpmn", step, before="sign_submission")
        files = edit.files
    url = draft_url(shared_product, files)
    assert "play_finding" not in admin.get(url).text

    played = admin.post(f"{url}/try", {"play_step": edit.step}, follow_redirects=True)

    assert open_tasks(played).count(edit.step) == 2
    assert "<strong>The plan is ready.</strong>" in played.text


def test_a_step_that_depends_on_a_checklist_is_played(shared_product, admin):
    field = {"type": "checklist", "key": "needs", "values": [{"label": name, "value": name} for name in "ab"]}
    condition = '=needs != null and (some choice in needs satisfies choice in ["b"])'
    url = draft_url(shared_product, conditional_review(condition, field))

    assert open_tasks(admin.post(f"{url}/try", {"play_step": "review"}, follow_redirects=True)) == ["review"]


def test_sample_answers_fill_in_an_upload(shared_product, admin):
    upload = {"type": "filepicker", "key": "quote", "label": "Quote", "validate": {"required": True}}
    url = draft_url(shared_product, conditional_review("=quote != null", upload))

    assert "play_finding" not in admin.get(url).text
    assert open_tasks(admin.post(f"{url}/try", {"play_step": "review"}, follow_redirects=True)) == ["review"]


def test_a_run_explains_that_the_cycle_has_no_date_yet(shared_product, admin):
    diagram = process("due").start().user_task("review", groups=GOVERNOR, form="decide", due='="cycle:proposals"').end()
    url = draft_url(shared_product, files_of(diagram))

    played = admin.post(f"{url}/try", {"play_step": "review"}, follow_redirects=True)

    assert "ปฏิทินของรอบการจัดทำแผนยังไม่มีวันของขั้นตอน “หน่วยงานเสนอโครงการ”" in words_at(played, "//*[@class='due-sum']")

"""An outcome must not silently follow the default flow of another outcome."""

from contextlib import closing

import pytest

from saanphaen.engine import DiagramSteps
from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.engine.stuck_paths import joined_before
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.processes.deletions import without
from tests.support.processes.drafts import UNLAWFUL, problems, refused, with_outcome

PLAN, FILE = bundle("provincial-plan"), "provincial-plan.bpmn"


@pytest.fixture(scope="module")
def engine():
    with closing(install.open_engine("sqlite://", deploy=True)) as opened:
        yield opened


def test_the_shipped_processes_pass(engine):
    assert [one for key in PLANNING_CYCLE_PROCESSES for one in problems(engine, bundle(key))] == []


@pytest.mark.parametrize(
    ("process", "form"),
    [
        ("provincial-plan", "plan-committee"),
        ("provincial-plan", "plan-rejection"),
        ("cluster-plan", "plan-sign"),
        ("consultation", "consultation-publish"),
        ("national-review", "review-screening"),
    ],
)
def test_a_new_outcome_of_a_shipped_step_gives_one_error(engine, process, form):
    (found,) = problems(engine, with_outcome(bundle(process), f"{form}.form", "disagree"))

    assert (found.rule, found.severity, found.facts["name"]) == ("outcome_without_way", "error", UNLAWFUL)


@pytest.mark.parametrize(
    "flow",
    [
        "signed_to_amend",
        "committee_decided_to_committee_resolution",
        "reviewed_to_correct",
        "reviewed_to_await_outcome",
    ],
)
def test_a_deleted_flow_is_refused_until_it_is_drawn_again(engine, flow):
    assert [rule for rule, _ in refused(engine, {**PLAN, FILE: without(PLAN[FILE], flow)})] == ["outcome_without_way"]
    assert refused(engine, {**PLAN, FILE: PLAN[FILE].replace(flow.encode(), b"drawn_again")}) == []


@pytest.mark.parametrize("process", [b"provincial-plan", b"never-deployed"])
def test_both_remedies_work_for_an_inserted_approval(engine, process):
    files = {**PLAN, FILE: PLAN[FILE].replace(b'"provincial-plan"', b'"%s"' % process)}
    edit = insert_step(files, FILE, NewStep("ตรวจ", "nesdc", approval=True), before="sign_submission")
    (form,) = edit.files.keys() - files.keys()
    files, outcome = with_outcome(edit.files, form), form.replace(".form", ".outcome")
    drawn, named, returned = (DiagramSteps(files[FILE]) for _ in range(3))
    model = drawn.parsed().processes[0]
    gateway = model.elements[model.flows[model.elements[edit.step].outgoing[0]].target]
    (back,) = set(gateway.outgoing) - {gateway.default_flow}
    drawn.decide(drawn.connect(gateway.id, "draft"), f'={outcome} = "unlawful"')
    named.decide(gateway.default_flow, f'={outcome} in ("approve", "unlawful")')
    returned.decide(back, f'={outcome} in ("return", "unlawful")')

    assert refused(engine, files) == [("outcome_without_way", UNLAWFUL)]
    assert [refused(engine, {**files, FILE: one.written()}) for one in (drawn, named, returned)] == [[], [], []]


def test_a_default_flow_that_is_already_shared_stays_approvable():
    files = with_outcome(PLAN, "plan-sign.form", "sign_urgently", "ลงนามด่วน")
    with closing(install.open_engine("sqlite://", deploy=True)) as own:
        deploy_unchecked(own, files)

        assert refused(own, files) == []
        assert refused(own, with_outcome(files, "plan-sign.form")) == [("outcome_without_way", UNLAWFUL)]


def test_the_path_to_a_dead_join_leaves_out_the_cluster_branch(engine):
    (found,) = problems(engine, {**PLAN, FILE: joined_before(PLAN[FILE], "work_plan")})

    assert [step.element_id for step in found.path] == ["received", "open", "split", "which_kind", "injected"]

"""New and migrated plans obey the steps of the step dialog."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import TOTAL, UNIT, Condition, NewStep, UnitDue, insert_step
from tests.support.processes.diagram_edits import APPROVAL
from tests.support.processes.planning_cases import NEIGHBOUR, PROVINCE, PlanningCase, Route

REVIEW = NewStep(
    APPROVAL,
    "deputy_governor",
    approval=True,
    other_roles=("province_office_head",),
    everyone=True,
    # The action plan exceeds this total. The development plan has no budget, so its total is unknown.
    only_if=(Condition(TOTAL, ">", ("1,000 บาท",)), Condition(UNIT, "in", (PROVINCE,))),
    unit_dues=(UnitDue((PROVINCE,), ""),),
)
ELSEWHERE = replace(REVIEW, name="Elsewhere", only_if=(Condition(UNIT, "in", (NEIGHBOUR,)),))
NOTICE = NewStep("Notice", "governor", notice="The plan is ready.")


class MigratingCase(PlanningCase):
    """Moves the plan to `files` while its committee decides."""

    files = None

    def _interfere(self):
        if self.files and (tasks := self.engine.tasks(element_id="committee_resolution")):
            self.engine.deploy(self.files)
            self.files = None
            verdict = self.engine.migrate(self.engine.plan_migration(tasks[0].process_id, 1, 2), tasks[0].instance_id)
            assert verdict.moves, verdict.obstacles


@pytest.mark.parametrize(
    ("process", "kind", "is_migrated"),
    [("provincial-plan", CycleKind.REVISION, True), ("action-plan", CycleKind.ACTION_PLAN, False)],
)
def test_a_plan_passes_the_steps_that_apply_to_it(database_url, tmp_path, process, kind, is_migrated):
    files = bundle(process)
    for step in (REVIEW, ELSEWHERE, NOTICE):
        files = insert_step(files, f"{process}.bpmn", step, before="sign_submission").files

    with closing(MigratingCase(database_url, tmp_path, Route(kind=kind))) as case:
        with case.engine.reading() as read:
            assert [problem.rule for problem in read.deployments.check_proposed(files)] == []
        if is_migrated:
            case.files = files
        else:
            case.engine.deploy(files)
        case.run()

        assert (case.engine.incidents(), case.running()) == ([], [])
    reviews = [answer for answer in case.answered if answer.name in {APPROVAL, ELSEWHERE.name}]
    assert [answer.outcome for answer in reviews] == ["return", "approve", "approve"]
    assert {answer.position for answer in reviews[1:]} == {f"{role}@{PROVINCE}" for role in REVIEW.roles}

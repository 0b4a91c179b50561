"""An instance that waits at a removed step continues at another one, and an undo brings it back."""

import datetime as dt

import pytest

from tests.integration.engine.migrating import codes, plan
from tests.support.engine.bpmn import process


def suggested(driver, old, new):
    moving = plan(driver, old, new)
    with driver.engine.reading() as read:
        return moving.edited(read.migrations.successors(moving.source, moving.target))


def begin():
    return process("p").start()


def signed(built, due="P3D"):
    return built.user_task("sign", groups="governor", due=due).end().boundary("sign", "late", timer="P4D").end("e")


@pytest.mark.parametrize(
    "old",
    [
        signed(begin().user_task("gone", assignee="law", due="P9D")).boundary("gone", "t", timer="P2D").end("e2"),
        signed(begin().user_task("gone", each="= [1, 2]")),
        signed(begin().user_task("gone").user_task("also_gone")),
        signed(begin().catch("gone", timer="P2D")),
        signed(begin().receive("gone", message="m", key_="= 1")),
    ],
)
def test_the_next_task_starts_afresh_also_after_an_undo(driver, old):
    moving, engine = suggested(driver, old, signed(begin())), driver.engine
    run = engine.start("p", version=1).id
    before = engine.tasks(instance_id=run)
    driver.pass_time(days=1)
    preview = engine.try_migration(moving, run)

    assert engine.migrate(moving, run) == preview
    engine.undo_migration(run)
    assert engine.tasks(instance_id=run) == before
    assert engine.migrate(moving, run) == preview

    (task,) = engine.tasks(instance_id=run)
    assert (task.element_id, task.assignee, task.candidate_groups) == ("sign", None, ("governor",))
    assert preview.times[0].after == task.due_at == task.created_at + dt.timedelta(days=3)
    assert preview.redirected == (("gone", "sign"),)
    assert "sign" not in [one.element_id for one in preview.changes if one.outlook == "lost"]
    driver.pass_time(days=3)
    assert driver.open(run) == ["sign"]
    driver.pass_time(days=1)
    assert driver.path(run)[-2:] == ["late", "e"]


def test_one_plan_serves_instances_before_at_and_after_the_step(driver):
    moving = suggested(driver, signed(begin().user_task("a").user_task("gone")), signed(begin().user_task("a")))
    runs = [driver.engine.start("p", version=1).id for _ in range(3)]
    for step, run in (("a", runs[1]), ("a", runs[2]), ("gone", runs[2])):
        driver.engine.complete(driver.task(step, run).id)
    signing = driver.task("sign", runs[2]).id

    verdicts = [driver.engine.migrate(moving, run) for run in runs]

    assert [[(one.element_id, one.outlook) for one in v.changes] for v in verdicts] == [[("gone", "lost")], [], []]
    assert [driver.open(run) for run in runs] == [["a"], ["sign"], ["sign"]]
    assert driver.task("sign", runs[2]).id == signing


@pytest.mark.parametrize("groups", ["law", "= nobody"])
def test_the_suggestion_does_not_skip_automatic_work(driver, groups):
    old, new = (signed(one.script("n", "= 7", "n")) for one in (begin().user_task("gone", groups=groups), begin()))
    moving = suggested(driver, old, new)
    run = driver.engine.start("p", version=1).id

    with driver.engine.unit_of_work() as uow:
        uow.migrations.migrate(moving, run, resume=True)
    driver.engine.run_due()

    assert (driver.open(run), driver.variables(run)) == (["sign"], {"n": 7})


@pytest.mark.parametrize("waiting", [[], ["b"]])
def test_the_last_step_of_a_branch_goes_to_its_join(driver, waiting):
    old, new = begin().parallel("split").task("a").user_task("gone"), begin().parallel("split").task("a")
    for one in (old, new):
        signed(one.parallel("join")).at("split").user_task("b").to("join")
    moving = suggested(driver, old, new)
    run = driver.engine.start("p", version=1).id
    if not waiting:
        driver.complete("b")

    for wrong in ("b", "sign"):
        assert codes(driver, moving.edited({"gone": wrong}), run) == ["no_such_state"]
    assert driver.engine.migrate(moving, run).moves
    driver.engine.run_due()
    for step in waiting:
        driver.complete(step)
    assert driver.open(run) == ["sign"]


def test_no_suggestion_skips_a_new_step_and_a_bad_due_date_is_an_obstacle(driver):
    old, new = begin().user_task("gone", assignee="law"), begin().user_task("audit", groups="finance")
    moving = suggested(driver, signed(old), signed(new, due='= "nonsense"'))
    run = driver.engine.start("p", version=1).id

    assert codes(driver, moving, run) == ["no_place"]
    assert codes(driver, moving.edited({"gone": "sign"}), run) == ["approval_undecided", "expression_failed"]

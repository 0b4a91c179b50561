"""A read-only preview shows which running instances could not migrate to a draft."""

from __future__ import annotations

from saanphaen.engine import ObstacleCode
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver


def reasons(driver: Driver, *drafted: Builder) -> dict[str, set[str]]:
    """Draft these processes; return for each running instance of the first one what is in its way."""
    files = {name: content for builder in drafted for name, content in builder.file().items()}
    with driver.engine.unit_of_work() as uow:
        draft = uow.drafts.create(files, title="ร่าง")
    with driver.engine.reading() as read:
        migration = next(found for found in read.drafts.migrations(draft.id) if found.process.id == "p")
        return {
            run.id: {str(obstacle.code) for obstacle in migration.try_out(run).obstacles}
            for run in read.instances.find(process_id="p", state="active")
        }


def test_what_the_draft_leaves_out_holds_those_back_who_stand_there(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("write").user_task("sign").end())
    writes, signs = driver.start("p").id, driver.start("p").id
    driver.complete("write", instance=signs)

    found = reasons(driver, process("p").start().user_task("write").user_task("check").end())

    assert found == {writes: set(), signs: {ObstacleCode.NO_PLACE}}
    with driver.engine.reading() as read:
        assert [version.version for version in read.deployments.find(process_id="p")] == [1]


def test_times_that_are_still_to_be_chosen_hold_nobody_back(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("write", due="2026-03-01").end())
    run = driver.start("p").id
    again = process("p").start().user_task("write", due="2026-04-01").end()

    found = reasons(driver, again.boundary("write", "slow", interrupting=False, timer="P9D").end("told"))

    assert found == {run: set()}


def test_a_call_that_goes_on_below_would_call_what_is_drafted_with_it(driver: Driver) -> None:
    inner = process("inner").start().user_task("inside").end()
    outer = process("p").start().call("ask", "inner", binding="deployment").end()
    driver.deploy(inner, outer)
    run = driver.start("p").id
    driver.engine.run_due()
    longer = process("p").start().call("ask", "inner", binding="deployment").user_task("more").end()

    assert reasons(driver, longer) == {run: set()}
    other = process("inner").start().user_task("inside").user_task("after").end()
    assert reasons(driver, longer, other) == {run: {ObstacleCode.CALL_CHANGED}}

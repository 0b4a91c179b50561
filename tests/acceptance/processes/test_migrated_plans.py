"""Running plans migrate to a new process version with their deadlines and board entries."""

from __future__ import annotations

from pathlib import Path

from sqlalchemy import text

from saanphaen.workflows.deadlines.due_dates import find_deadline
from tests.support.product import Product

LAMPANG, KEY = "TH-52", "provincial-plan"


def test_a_provincial_plan_gets_another_term_and_a_step_more(sqlite_url: str, tmp_path: Path) -> None:
    product = Product(sqlite_url, tmp_path)
    engine = product.engine
    cycle = product.open_cycle([LAMPANG])
    plan = f"{cycle}/{LAMPANG}"
    task = product.task(plan, "work_plan")
    with engine.reading() as read:
        old = read.deployments.latest(KEY)
        files = read.deployments.files(old.id)
    drawn = files[old.file].decode()
    drawn = drawn.replace('="cycle:work_plan"', '="working-days:5"').replace(
        'name="วางแผนงาน"', 'name="วางแผนการทำงาน"'
    )
    engine.deploy({**files, old.file: drawn.encode()})
    product.clock.advance(days=1)

    moving = engine.plan_migration(KEY, 1, 2)
    asked = engine.try_migration(moving, task.instance_id).obstacles
    assert [(str(each.code), each.to) for each in asked] == [("time_undecided", "work_plan")]
    admin = product.holder("system_admin@TH").actor
    verdict = engine.migrate(moving.edited(times={"work_plan": "restart"}), task.instance_id, actor=admin)

    assert verdict.moves
    (time,) = verdict.times
    assert time.after != time.before
    with engine.reading() as read:
        clock = find_deadline(read.session, task.id)
        step = read.session.execute(
            text("SELECT name, due_step FROM plan_step WHERE task_id = :task"), {"task": task.id}
        ).one()
    assert clock is not None
    assert (clock.due, clock.rule) == (time.after, "working-days:5")
    assert tuple(step) == ("วางแผนการทำงาน", "")
    before = product.open(plan)
    engine.undo_migration(task.instance_id, actor=admin)
    assert product.task(plan, "work_plan").due_at == time.before == task.due_at
    assert product.open(plan) == before
    product.close()

"""A signal that only makes a plan check its dates again does not show in the figures."""

from contextlib import closing

from saanphaen.workflows.deadlines.analytics import common_paths
from saanphaen.workflows.plans import commands
from tests.integration.deadlines.analytics.conftest import ask, steps
from tests.support.product import NESDC, Product


def test_rescheduling_another_step_does_not_restart_a_wait(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        engine, cycle = product.engine, product.open_cycle(["TH-52", "NU1"])
        product.clock.advance(days=2)
        before = steps(engine, process_id="cluster-plan"), ask(engine, common_paths, process_id="cluster-plan")
        with engine.unit_of_work(product.holder(NESDC).actor) as uow:
            commands.reschedule_due_date(
                uow, cycle, step="consultation", due=product.day(60), reason="อุทกภัย", order_ref="1"
            )
        engine.run_due()

        after = steps(engine, process_id="cluster-plan"), ask(engine, common_paths, process_id="cluster-plan")
        assert before[0]["wait_cut_off"].open == 1
        assert after == before

"""A product with a small history whose durations are known."""

from __future__ import annotations

import datetime as dt
from contextlib import closing, contextmanager

from saanphaen.workflows.simulation.replay.script import at
from tests.support.product import Product

WORK_PLAN = {"note": "ประชุมทุกสัปดาห์", "questions": "ผลการดำเนินงาน"}


@contextmanager
def product_with_history(url, folder):
    """The work plan takes 2 working days in TH-50 and 7 in TH-52 (3 of them waiting). In TH-51 it is open after 8."""
    with closing(Product(url, folder, morning=at("2026-03-09").astimezone(dt.UTC).isoformat())) as product:

        def go_to(day):
            product.clock.advance(days=day - product.clock.now().day)
            product.engine.work()

        cycle = product.open_cycle(["TH-50", "TH-51", "TH-52"])
        go_to(11)
        product.act(f"{cycle}/TH-50", "work_plan", WORK_PLAN)
        go_to(12)
        task = product.task(f"{cycle}/TH-52", "work_plan")
        product.engine.claim(task.id, product.holder(task.candidate_groups[0]).actor)
        go_to(18)
        product.act(f"{cycle}/TH-52", "work_plan", WORK_PLAN)
        go_to(19)
        yield product

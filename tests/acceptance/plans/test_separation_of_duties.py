"""A planner who also acts for the governor cannot sign a plan or invitation that they wrote."""

from __future__ import annotations

import datetime as dt
import io
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier

import pytest

from saanphaen.engine import SYSTEM, Actor, TaskNotActive
from saanphaen.workflows.organization.authority import OwnWork
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.queries import changed_by
from saanphaen.workflows.plans.signing.authorship import is_author_of_task_plan
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import A_PDF, Story
from tests.acceptance.story import MEETING as RESOLVED
from tests.support.product import Product

PLAN, PLANNER, DEPUTY = "FY2571-NEW/TH-52", "demo-th52-planner", "demo-th52-deputy"
MEETING = {"place": "หอประชุม", "channel": "onsite", "invitations": [{"sector": "civil", "name": "เครือข่ายสมมติ"}]}


def capacity_of(product: Product, person: str) -> str:
    """Return the capacity in which somebody acts by order."""
    with product.engine.reading() as read:
        return next(one.capacity for one in capacities_of(read.session, person, read.now) if one.order is not None)


@pytest.mark.both_databases
def test_who_has_written_something_does_not_sign_it_in_another_position(database_url: str, tmp_path: Path) -> None:
    product = Product(database_url, tmp_path)
    product.open_cycle(["TH-52"])
    with product.engine.unit_of_work(SYSTEM) as uow:  # an order of before: it stays valid
        issue_acting_order(
            uow.session,
            PLANNER,
            "governor@TH-52",
            kind=ActingKind.ON_BEHALF,
            number="1/2569",
            dated=uow.now.date(),
            start=uow.now,
            actor=SYSTEM,
            now=uow.now,
        )
    product.act(PLAN, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(PLAN, "close_collection", {"comment": "ปิดรับ"})
    product.act(PLAN, "analysis", {"summary": "วิเคราะห์"})
    product.act(PLAN, "survey", {"respondents": 10, "summary": "สำรวจ"})
    stored = product.app.extensions["saanphaen"].files.put(io.BytesIO(A_PDF))
    with product.engine.unit_of_work(product.holder("province_strategy@TH-52").actor) as uow:
        edition = commands.attach_file(uow, PLAN, stored, name="แผน.pdf", role=FileRole.PLAN).edition
    planner, draft = product.browser(PLANNER, "province_strategy@TH-52"), product.task(PLAN, "draft").id
    planner.post(f"/tasks/{draft}/claim")
    warned = planner.get(f"/tasks/{draft}").text.partition("data-will-not-sign")[2].partition("</p>")[0]
    assert ("ในฐานะผู้ว่าราชการจังหวัดลำปางไม่ได้" in warned, product.holder("governor@TH-52").name in warned) == (True, True)
    product.act(PLAN, "draft", {"edition": edition, "substance_changed": True})
    day = product.clock.now().date() + dt.timedelta(days=30)
    product.act(PLAN, "plan_meeting", {**MEETING, "meeting_date": day})
    task = product.task(PLAN, "sign_invitation")
    acting = Actor(PLANNER, capacity_of(product, PLANNER))

    for act in (product.engine.claim, lambda key, actor: product.engine.complete(key, {}, actor)):
        with pytest.raises(OwnWork):
            act(task.id, acting)
    with pytest.raises(OwnWork):
        product.engine.claim(task.id, Actor(PLANNER))
    page = product.browser(PLANNER, acting.capacity).get(f"/tasks/{task.id}").text

    assert "ผู้จัดทำลงนามในงานของตนเองไม่ได้" in page
    assert "ผู้จัดทำลงนามในงานของตนเองไม่ได้" in planner.get(f"/tasks/{task.id}").text, "in her usual position, too"
    assert f"/tasks/{task.id}/claim" not in page
    assert product.engine.claim(task.id, DEPUTY).assignee == DEPUTY
    deputy = product.browser(DEPUTY, capacity_of(product, DEPUTY))
    refused = deputy.post(f"/tasks/{task.id}/hand-over", {"colleague": PLANNER, "reason": "ลาพักผ่อน"})
    assert refused.status_code == 422
    assert "โปรดเลือกผู้อื่น" in refused.text
    assert "ลาพักผ่อน" in refused.text

    product.engine.release(task.id, DEPUTY)
    start = Barrier(2)

    def sign(actor: Actor) -> None:
        start.wait()
        product.engine.complete(task.id, {"outcome": "sign"}, actor, outcome="sign")

    with ThreadPoolExecutor(2) as pool:  # at the same moment
        author, other = (pool.submit(sign, one) for one in (acting, Actor(DEPUTY, capacity_of(product, DEPUTY))))
    assert isinstance(author.exception(), OwnWork | TaskNotActive)
    assert other.exception() is None
    assert product.engine.task(task.id).completed_by == DEPUTY
    product.close()


def test_a_newer_draft_of_a_colleague_does_not_hide_who_wrote_what_is_signed(story: Story) -> None:
    def write(person: str) -> None:
        stored = story.store.put(io.BytesIO(A_PDF + f"%{person}\n".encode()))
        with story.engine.unit_of_work(Actor(person, "province_strategy@TH-52")) as uow:
            commands.attach_file(uow, story.key("TH-52"), stored, name="แผน.pdf", role=FileRole.PLAN)

    story.open_cycle("TH-52")
    story.to_draft("TH-52")
    write("author")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit="TH-52")
    story.do("committee_resolution", RESOLVED, "approve", unit="TH-52")
    write("colleague")

    task = story.task("sign_submission", "TH-52")
    with story.engine.reading() as read:
        found = [
            is_author_of_task_plan(read.session, task, one, changed_by=changed_by)
            for one in ("author", "colleague", "other")
        ]
        assert found == [True, True, False]

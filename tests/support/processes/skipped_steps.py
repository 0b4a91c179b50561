"""Skips steps of a running plan with the approval of a second administrator."""

from __future__ import annotations

from lxml import html

from saanphaen.engine import Actor, RepairAct, RepairPlan, RepairStep
from tests.acceptance.story import Story
from tests.support.pages.page_text import words
from tests.support.participation.comment_period import assume_meeting_day_over
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.product import Product
from tests.support.speedups.scenario_cache import cached_scenario_step

ANN = Actor("ann")
BOB = Actor("bob")
BASIS = "พ.ร.ฎ. ว่าด้วยการบริหารงานเชิงพื้นที่แบบบูรณาการ พ.ศ. 2565"
NO_QUORUM = "ไม่มีองค์ประชุมตามประกาศภัยพิบัติ"
FIRST = "demo-th-system-admin"
SECOND = "demo-th-second-admin"
BOTH = "ข้ามโดย นายก้องภพ ระบบดี (สมมติ), นางสาวณิชาภัทร รอบคอบ (สมมติ)"


def repair_at(story: Story, act: str, element: str, unit: str | None = None, **more: object) -> RepairPlan:
    """Return a repair of the run that waits at an element."""
    found = story.engine.tasks(business_key=unit and story.key(unit), limit=1_000)
    task = next(candidate for candidate in found if candidate.element_id == element)
    tokens = [token.id for token in story.engine.tokens(task.instance_id) if token.element_id == element]
    return RepairPlan(task.instance_id, (RepairStep(RepairAct(act), tuple(tokens), **more),))


def approve_repair(story: Story, plan: RepairPlan) -> None:
    with story.engine.unit_of_work(BOB) as uow:
        uow.repairs.approve(plan, reason=NO_QUORUM, asked_by=ANN.id)


def leave_out(story: Story, element: str, unit: str | None = None) -> None:
    approve_repair(story, repair_at(story, "leave_out", element, unit, basis=BASIS))


def token_at(product: Product, run: str, element: str) -> str:
    return next(token.id for token in product.engine.tokens(run) if token.element_id == element)


def skip_step(product: Product, run: str, element: str, **more: str) -> str:
    """Skip a step by two administrators; return the preview."""
    admin, second = product.browser(FIRST), product.browser(SECOND)
    address = f"/processes/instances/{run}/repair"
    form = {"act": "skip", "token": token_at(product, run, element), "do": "preview", **more}
    seen = admin.post(address, form)
    assert seen.status_code == 200, words(seen.text)
    request = admin.post(address, {**form, **hidden_preview_fields(seen.text), "reason": WHY, "do": "repair"}).location
    assert second.post(f"{request}/approved", hidden_preview_fields(second.get(request).text)).status_code == 303
    product.engine.work()
    return words(seen.text)


@cached_scenario_step
def to_invitation(product: Product) -> str:
    """Bring the plan to the signature of its invitation; return the run of the plan."""
    run = product.task(LAMPANG, "draft").instance_id
    upload(product.browser("demo-th52-planner"))
    product.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": product.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    product.act(LAMPANG, "plan_meeting", meeting)
    return run


def stage_text(product: Product, code: str) -> str:
    page = html.fromstring(product.browser("demo-th52-planner").get(f"/plans/{LAMPANG}").text)
    return " ".join(page.get_element_by_id(f"stage-{code}").text_content().split())


def skip(product: Product, key: str, *steps: str) -> None:
    for step in steps:
        if step == "hold_meeting":
            assume_meeting_day_over(product.engine, key)
        run = product.task(key, step).instance_id
        plan = RepairPlan(run, (RepairStep(RepairAct.LEAVE_OUT, (token_at(product, run, step),), basis=BASIS),))
        with product.engine.unit_of_work(Actor(SECOND, "system_admin@TH")) as uow:
            uow.repairs.approve(plan, reason=WHY, asked_by=FIRST)

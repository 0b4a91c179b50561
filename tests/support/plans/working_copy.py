"""Changes the working copy of Lampang's plan through commands, and takes that plan to its later steps."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

from saanphaen.workflows.core.richtext.blocks import Run
from saanphaen.workflows.core.richtext.walk import map_blocks, run_text
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Issue, Project, Target
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Kind, Link, Money, Place, YearValue
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.acceptance.story import LETTER
from tests.support.files.images import stored
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.rich_chapter import rich_blocks
from tests.support.plans.writing import WRITERS, content_of
from tests.support.processes.skipped_steps import BASIS, skip_step
from tests.support.product import Product
from tests.support.web import Browser

WRITER = "province_strategy@TH-52"
FINDINGS = f"{LAMPANG}/findings"
TEXT = "ตั้งจุดรับซื้อเศษข้าวโพด {} จุด เพื่อให้เกษตรกรมีรายได้"


def do(product, verb, *arguments, **more):
    with product.engine.unit_of_work(product.holder(WRITER).actor) as uow:
        return verb(uow, PLAN, *arguments, **more)


def fill(product, items) -> None:
    with product.engine.unit_of_work(product.holder(WRITER).actor) as uow, edit_working_copy(uow, PLAN) as copy:
        for item in items:
            copy.add(item)


def projects(count: int, **fields) -> list[Item]:
    return [Item(uid=f"p{n}", body=Project(name=f"งาน {n}", **fields)) for n in range(count)]


def write(product: Product, name: str = "สร้างฝาย", stated: int | None = None) -> str:
    with product.engine.unit_of_work(product.holder(WRITER).actor) as uow:
        body = Project(name=name, stated_total=stated, places=(Place(text="อำเภอแจ้ห่ม", area="5206"),))
        uid = commands.add(uow, PLAN, body).item.uid
        commands.add(uow, PLAN, Activity(name="งาน", money=(Money(year=2028, satang=250_000_000),)), parent=uid)
    return uid


def key_of(browser: Browser, code: str) -> str:
    return fetch_texts(browser, f"{FINDINGS}?kind={code}", f"//li[@data-finding='{code}']/@id")[0].removeprefix(
        "finding-"
    )


def to_signature(product: Product) -> None:
    product.act(PLAN, "draft", {"edition": 1})
    run = product.task(PLAN, "plan_meeting").instance_id
    with product.engine.reading() as read:
        run = read.instances.get(run).parent_id
    for step in ("consult", "committee_resolution"):
        skip_step(product, run, step, basis=BASIS)


def sign(product: Product) -> None:
    product.act(PLAN, "sign_submission", LETTER | {"document_date": product.day(), "comment": "ส่งตามที่มี"}, "sign")


def write_plan(product):
    with product.engine.unit_of_work(product.holder("province_strategy@TH-52").actor) as uow:

        def add(body, parent=None):
            return commands.add(uow, PLAN, body, parent=parent).item.uid

        add(Target(name="เมืองเซรามิกน่าอยู่"))
        water, forest = add(Issue(name="ประเด็นที่ 7 น้ำ")), add(Issue(name="ป่า"))
        targets = (YearValue(year=2028, target=Decimal(50)), YearValue(year=2032, target=Decimal(90)))
        add(Indicator(name="ฝาย", unit="แห่ง", baseline=Baseline(value=Decimal(40), year=2025), values=targets), water)
        for millions, issues in ((1, [water]), (2, [water]), (4, [water, forest]), (8, [])):
            links = tuple(Link(kind=Kind.ISSUE, uid=uid) for uid in issues)
            project = add(Project(name=f"โครงการ {millions}", links=links))
            add(Activity(name="ก่อสร้าง", money=(Money(year=2028, satang=millions * 10**8),)), project)


def alter(product: Product, uid: str, **fields: object) -> None:
    item = content_of(product).items[uid]
    with product.engine.unit_of_work() as uow:
        commands.change(uow, PLAN, uid, replace(item.body, **fields), revision=item.revision)


def page_of(product: Product, number: int) -> str:
    with product.engine.reading() as read:
        file = editions_with_content(read.session, get_document(read.session, PLAN))[number - 1][1]
        return f"{LAMPANG}/files/{file.id}/content/compare"


def invite(product: Product, key: str) -> None:
    product.act(key, "draft", {"edition": 1})
    invited = [{"sector": "local", "name": "เทศบาล"}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)


def consulted_and_returned(product: Product) -> None:
    invite(product, PLAN)
    product.act(PLAN, "sign_invitation", {}, "sign")
    product.act(PLAN, "hold_meeting", {"held_on": product.day(), "opinions": [], "summary": "สรุป"})
    said = {"meeting_no": "2/2569", "meeting_date": product.day(), "comment": "ปรับงบ"}
    product.act(PLAN, "committee_resolution", said, "return")


def rewrite(product, uid, blocks):
    item = content_of(product).items[uid]
    with product.engine.unit_of_work(product.holder(WRITERS).actor) as uow:
        commands.change(uow, PLAN, uid, replace(item.body, blocks=tuple(blocks)), revision=item.revision)


def revise(product, uid):
    """Replace the image and cut the merged amount."""

    def cut(block):
        return replace(block, runs=(Run(text="4,500,000"),)) if run_text(block) == "5,000,000" else block

    rewrite(product, uid, (map_blocks(block, cut) for block in rich_blocks(stored(product, "blue"))))

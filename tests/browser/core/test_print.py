"""Printed pages preserve the line breaks, lists and tables in users' text."""

from __future__ import annotations

from dataclasses import replace

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM
from saanphaen.workflows.plans.content.objects.kinds import Activity, Target
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.queries import content_file
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from tests.acceptance.story import LETTER
from tests.benchmarks.workloads import content_plans as plans
from tests.support.pages.browser import sign_in
from tests.support.pages.drafting_site import PLANNER, product
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.working_copy import WRITER
from tests.support.product import Product
from tests.support.web import Office

__all__ = ["product"]


pytestmark = pytest.mark.browser

TYPED = "Heading\n\n- first\n   - inner\nRoad\tSeventy\nWaterworks\tNine"
WHERE = """(typed, words) => Object.fromEntries(words.map(word => {
  const texts = document.createTreeWalker(typed, NodeFilter.SHOW_TEXT), range = document.createRange();
  while (texts.nextNode() && !texts.currentNode.data.includes(word));
  const at = texts.currentNode.data.indexOf(word);
  range.setStart(texts.currentNode, at);
  range.setEnd(texts.currentNode, at + word.length);
  return [word, range.getBoundingClientRect().toJSON()];
}))"""
WORDS = ["Heading", "first", "inner", "Road", "Seventy", "Waterworks", "Nine"]


def test_lines_lists_and_tables_keep_their_shape_in_print(office: Office, address: str, desk: Page) -> None:
    done, open_task = office.taken(), office.taken()
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.tasks.complete(done.id, {}, comment=TYPED)
    sign_in(desk, address, person="somchai")
    desk.goto(f"{address}/tasks/{done.id}?detail=all")
    desk.emulate_media(media="print")

    at = desk.locator(".typed:visible", has_text="Heading").first.evaluate(WHERE, WORDS)

    line = at["inner"]["y"] - at["first"]["y"]
    assert line > 0
    assert at["first"]["y"] - at["Heading"]["y"] == pytest.approx(2 * line, abs=1)  # the empty line
    assert at["inner"]["x"] > at["first"]["x"]
    assert at["inner"]["y"] < at["Road"]["y"] == at["Seventy"]["y"] < at["Waterworks"]["y"] == at["Nine"]["y"]
    assert at["Seventy"]["x"] == at["Nine"]["x"] > at["Waterworks"]["right"]
    shown = desk.locator("details.fold:not([open]) > :not(summary)").evaluate_all(
        "parts => parts.map(part => part.checkVisibility())"
    )
    assert shown
    assert all(shown), "what is folded is printed too"

    desk.emulate_media(media="screen")
    desk.goto(f"{address}/tasks/{open_task.id}")
    desk.get_by_label("สาระสำคัญเปลี่ยน").check()
    field = desk.locator("textarea:visible").first
    field.fill("\n".join([TYPED] * 12))
    desk.emulate_media(media="print")

    assert field.evaluate("field => field.scrollHeight - field.clientHeight") <= 1  # no line is scrolled away


def signed_at_short_notice(product: Product) -> None:
    product.act(LAMPANG, "draft", {"edition": 1})
    invited = [{"sector": "local", "name": "เทศบาล"}]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(LAMPANG, "plan_meeting", meeting)
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "opinions": [], "summary": "สรุป"})
    product.act(LAMPANG, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": product.day()}, "approve")
    why = {"document_date": product.day(), "comment": "เอกสารประกอบจะส่งตามไป " * 100}
    product.act(LAMPANG, "sign_submission", LETTER | why, "sign")


def test_an_edition_of_sixty_projects_with_changes_is_one_sheet(product: Product, address: str, desk: Page) -> None:
    send(taken(product, LAMPANG, "draft")[0])
    writer, sources = product.holder(WRITER).actor, ("งบจังหวัด", "กระทรวงเกษตรและสหกรณ์", "อบจ.", "งบกลุ่มจังหวัด", "เอกชน")
    with product.engine.unit_of_work(writer) as uow, edit_working_copy(uow, LAMPANG) as copy:
        copy.add(Item(uid="aim", body=Target(name="เมืองแห่งความสุข บนฐานทรัพยากรที่ยั่งยืน " * 3)))
        for at, item in enumerate(plans.objects(60, chapters=0)):
            copy.add(item)
            if isinstance(item.body, Activity):
                money = tuple(replace(one, source=sources[at % 5]) for one in item.body.money)
                copy.change(item.uid, replace(item.body, money=money))
    signed_at_short_notice(product)
    product.act(LAMPANG.partition("/")[0], "screen", {"comment": "ปรับลดงบประมาณ " * 100}, "return")
    with product.engine.unit_of_work(writer) as uow:
        with edit_working_copy(uow, LAMPANG) as copy:
            for at in range(0, 60, 7):
                project, activity, *_others = copy.subtree_content(plans.uid(Kind.PROJECT, at)).items.values()
                copy.change(project.uid, replace(project.body, name=f"ต่อยอด{project.body.name}"))
                copy.remove(activity.uid)
        file = content_file(uow, LAMPANG)[1].id
    sign_in(desk, address, PLANNER)
    desk.goto(f"{address}/plans/{LAMPANG}/files/{file}/content/summary")

    printed = desk.pdf(format="A4", margin=dict.fromkeys(("top", "right", "bottom", "left"), "10mm"))

    assert (desk.locator("[data-change]").count(), desk.locator("#by_funder tr").count()) == (6, 4)
    expect(desk.locator("#shortfalls")).to_contain_text("แจ้งล่วงหน้าเพียง 0 วัน จากที่กำหนด 3 วัน")
    expect(desk.locator("#shortfalls")).to_contain_text("ไม่มีผู้รับเชิญจาก ราชการส่วนกลาง, ราชการส่วนภูมิภาค, หน่วยงานอื่นของรัฐ")
    expect(desk.locator("#returns")).to_contain_text("ปรับลดงบประมาณ")
    assert printed.count(b"/Type /Page\n") == 1
    desk.locator("#changes").get_by_role("link", name="และอีก 3").click()
    expect(desk.locator("[data-change]")).to_have_count(9)

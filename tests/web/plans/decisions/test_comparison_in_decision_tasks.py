"""Every decision task, up to the Cabinet's, compares the edition with the one that its body last saw."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.workflows.plans.documents import print_data
from tests.acceptance.story import LETTER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.offers import CLUSTER, PlanDrafters
from tests.support.plans.plan_pages import send, taken
from tests.support.product import Product

MILLIONS = {1: 1, 2: 2, 3: 4, 4: 8}
"""What the one project of each edition asks for."""
WAY = (
    # the step; its outcome, or the edition that it sends on; the edition with which who decides there compares
    ("draft", 1, None),
    ("plan_meeting", "", None),
    ("sign_invitation", "sign", 0),
    ("hold_meeting", 2, None),
    ("amend_draft", 2, None),
    ("committee_resolution", "return", 1),
    ("amend", 3, None),
    ("plan_meeting", "", None),
    ("sign_invitation", "sign", 1),
    ("hold_meeting", "", None),
    ("committee_resolution", "approve", 2),
    ("sign_submission", "sign", 1),
    ("screen", "return", 2),
    ("correct", 4, None),
    ("sign_submission", "sign", 3),
    ("screen", "approve", 3),
)
ABOVE = ("regional_review", "policy_resolution", "cabinet_resolution")


def total(old: int, new: int) -> str:
    return f"งบประมาณรวมเพิ่มขึ้น {MILLIONS[new] - MILLIONS[old]} ล้านบาท เป็น {MILLIONS[new]} ล้านบาท"


def beside(product: Product, key: str, element: str) -> list[str]:
    """Return the first sentence of each comparison in a task, also of those that unfold; then of those that it leads to."""
    browser, task = taken(product, key, element)
    page = html.fromstring(browser.get(f"/tasks/{task}").text)
    folds = page.xpath("//*[@data-on-demand]/@href")
    parts = [page, *(html.fromstring(browser.get(one, headers={"HX-Request": "true"}).text) for one in folds)]
    first = "//*[@data-sentences]/li[1]"
    links = set(
        page.xpath("//a[contains(@href, '/compare')][not(@data-since-seen or ancestor::*[@data-substance])]/@href")
    )
    led_to = {one for link in links for one in fetch_texts(browser, link, first)}
    return [*(one.text_content() for part in parts for one in part.xpath(first)), *sorted(led_to)]


def test_each_body_compares_with_the_edition_that_it_has_seen_last(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(print_data, "render_forms", lambda *_given: b"%PDF-")
    day = drafting.day()
    said = {
        **LETTER,
        "document_date": day,
        "meeting_no": "2/2569",
        "meeting_date": day,
        "comment": "ตามที่ประชุม",
        "place": "หอประชุม",
        "channel": "onsite",
        "invitations": [{"sector": "local", "name": "เทศบาล"}],
        "held_on": day,
        "opinions": [],
        "summary": "สรุป",
        "note": "ปรับแล้ว",
        "fix_by": drafting.day(8),
    }
    drafting.act(CLUSTER, "close_gathering")
    drafting.act(CLUSTER, "consolidate", {"note": "รวมแล้ว"})
    found, wanted = [], []
    for key, role in ((LAMPANG, "province_strategy"), (CLUSTER, "cluster_office")):
        side, edition = PlanDrafters(drafting, key, role), 1
        send(side.browser, address=f"/plans/{key}")
        uid = side.write("สร้างฝาย", "5206", 1_000_000)
        for element, done, since in WAY:
            whose = CYCLE if element == "screen" else key
            if since is not None:
                found.append((key, element, beside(drafting, whose, element)))
                wanted.append((key, element, [total(since, edition)] * 2 if since else []))
            if isinstance(done, int):
                side.ask_for(uid, MILLIONS[edition := done] * 1_000_000)
            sends = {"edition": edition, "substance_changed": element == "amend"} if isinstance(done, int) else {}
            ahead = {"meeting_date": drafting.day(10)} if element == "plan_meeting" else {}
            drafting.act(whose, element, said | sends | ahead, done if isinstance(done, str) else None)
    drafting.act(CYCLE, "close_intake", {"comment": "ปิดรับ"})
    for element in ABOVE:
        found.append((CYCLE, element, beside(drafting, CYCLE, element)))
        wanted.append((CYCLE, element, [total(3, 4)] * 3))
        outcomes = [{"plan_key": key, "decision": "approve"} for key in (LAMPANG, CLUSTER)]
        drafting.act(CYCLE, element, said | {"outcomes": outcomes})

    assert found == wanted

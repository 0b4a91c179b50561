"""Operates the pages of project offers as the drafters of a province or cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Money, Place
from saanphaen.workflows.plans.documents import print_data
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.writing import form_in
from tests.support.product import Product
from tests.support.web import Browser

SEEKING = "//@data-seeking"
CYCLE = "FY2571-NEW"
CLUSTER, LAMPANG, LAMPHUN = (f"{CYCLE}/{unit}" for unit in ("NU1", "TH-52", "TH-51"))
FIRE = "โครงการจัดทำแนวกันไฟป่าโดยชุมชน"
ROAD = "โครงการถนนเชื่อมแหล่งท่องเที่ยว"


class PlanDrafters:
    """The writers of one plan."""

    def __init__(self, product: Product, key: str, role: str) -> None:
        self.product = product
        self.key = key
        self.offers = f"/plans/{key}/offers"
        self.actor = product.holder(f"{role}@{key.partition('/')[2]}").actor
        self.browser: Browser = product.browser(self.actor.id, self.actor.capacity)

    def write(self, name: str, area: str, baht: int, source: str = "") -> str:
        with self.product.engine.unit_of_work(self.actor) as uow:
            uid = commands.add(uow, self.key, Project(name=name, places=(Place(area=area),))).item.uid
            money = (Money(year=2028, satang=baht * 100, source=source),)
            commands.add(uow, self.key, Activity(name="งาน", money=money), parent=uid)
        return uid

    def content(self) -> Content:
        with self.product.engine.reading() as read:
            return queries.working_copy(read, self.key)

    def ask_for(self, uid: str, baht: int, at: int = 0, source: str = "") -> None:
        activity = self.content().parts(uid, Activity)[at]
        with self.product.engine.unit_of_work(self.actor) as uow:
            body = replace(activity.body, money=(Money(year=2028, satang=baht * 100, source=source),))
            commands.change(uow, self.key, activity.uid, body, revision=activity.revision)

    def offer(self, *uids: str, **typed: object) -> int:
        """Return the id of the newest offer."""
        assert self.send(self.offers, {"uid": list(uids), "note": "ไฟข้ามจังหวัด", **typed})[0] == 303
        with self.product.engine.reading() as read:
            return max(read.session.scalars(select(Offer.id)))

    def answer(self, offer: int, outcome: str, reason: str = "ตามมติ", **typed: str) -> tuple[int, str]:
        address = f"{self.offers}/{offer}"
        shown = form_in(self.browser.get(address), address)
        return self.send(address, shown | {"outcome": outcome, "reason": reason, **typed})

    def withdraw(self, offer: int, reason: str = "ส่งผิด") -> tuple[int, str]:
        return self.send(f"/withdraw/cluster_offer/{offer}", {"reason": reason})

    def send(self, address: str, form: dict) -> tuple[int, str]:
        """Return the status, and the page of a refusal."""
        answer = self.browser.post(address, {"proof_from": address, **form})
        return answer.status_code, answer.text

    def reads(self, path: str, below: object = "") -> list[str]:
        """Return the texts at an XPath. If it concerns the duplicate search, also start that search."""
        address = f"{self.offers}/{below}".rstrip("/")
        texts = fetch_texts(self.browser, address, path)
        for order in (
            fetch_texts(self.browser, address, "//*[@id='seeking']//@hx-post")
            if "hx-get" in path or SEEKING in path
            else ()
        ):
            assert self.browser.post(order, {}, headers={"HX-Request": "true"}).status_code == 204
        return texts

    def inputs(self) -> list[tuple[str, str, list[str]]]:
        """Return each province's input as the cluster's page shows it."""
        page = html.fromstring(self.browser.get(f"/plans/{self.key}?tab=data").text)
        return [
            (
                row[0].text.strip().removeprefix("จังหวัด"),
                row[0][0].text_content().strip(),
                [item.text.strip() for item in row.xpath("ul/li")],
            )
            for row in page.xpath("//*[@class='data-rows']/li")
        ]

    def to_the_meeting(self, write: Callable[[], None], patch: pytest.MonkeyPatch) -> Iterator[tuple[str, Browser]]:
        """Send a cluster's first edition, write, and consult on the second; yields its two steps with who does each."""
        patch.setattr(print_data, "render_forms", lambda *_given: b"%PDF-")
        product = self.product
        invited = [{"sector": "local", "name": "เทศบาล"}]
        product.act(self.key, "consolidate", {"note": "รวมแล้ว"})
        send(self.browser, address=f"/plans/{self.key}")
        product.act(self.key, "draft", {"edition": 1})
        write()
        yield "plan_meeting", taken(product, self.key, "plan_meeting")[0]
        meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
        product.act(self.key, "plan_meeting", meeting | {"edition": 2})
        yield "sign_invitation", taken(product, self.key, "sign_invitation")[0]
        product.act(self.key, "sign_invitation", {}, "sign")

    def strays(self) -> int:
        """Return how many findings say that a part of an offer stays against its answer."""
        return len(fetch_texts(self.browser, f"/plans/{self.key}/findings?kind=left_of_offer", "//li[@data-finding]"))

    def told(self) -> str:
        """Return the text of the notifications page."""
        return " ".join(fetch_texts(self.browser, "/notifications", "//main"))

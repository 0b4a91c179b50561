"""Opens the pages on which Lampang's planners and offices write projects, baselines and chapters."""

from __future__ import annotations

import json
from decimal import Decimal

from lxml import html
from sqlalchemy import select

from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import YearValue
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.models import PlanFile
from tests.support.data.catalogue import record_values
from tests.support.pages.edit_forms import OpenForm
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.writing import DESK, WRITERS
from tests.support.product import Product
from tests.support.web import Browser

PAGE = f"{LAMPANG}/projects/p"
AGRI = "agency@TH-52-AGRI"
PROJECTS = f"{LAMPANG}/projects"
DUE = {"v:position": AGRI, "v:due:day": "20", "v:due:month": "3", "v:due:year": "2569"}
PICK = f"{DESK}/baseline"
LINK = "//a[@data-baseline]/@href"
OFFERED = "//button[@name='value']/@value"
TARGETS = (YearValue(year=2028, target=Decimal(9876)),)
PUBLIC = "/p/TH-52/FY2571-NEW/1"


class Window:
    """The form as its script keeps it."""

    def __init__(self, browser) -> None:
        self.browser, page = browser, html.fromstring(browser.get(PAGE).text)
        self.base = json.loads(page.xpath("//input[@name='base']/@value")[0])
        self.values = dict(self.base)
        assert sorted(self.base) == sorted(page.xpath("//form[@data-part]/fieldset//@name"))
        self.activities = [name.partition(":")[0] for name in self.base if name.endswith(":name")]

    def send(self, typed: dict[str, str], accept: str = "application/json", **more: str):
        form = {**self.values, **typed, "base": json.dumps(self.base), **more}
        return self.browser.post(PAGE, form, headers={"Accept": accept})

    def save(self, typed: dict[str, str], **more: str) -> str:
        answer = self.send(typed, **more).json
        self.values, self.base = answer["values"], answer["base"]
        return answer["clashes"]


def plan(product: Product, *items: Item):
    with product.engine.unit_of_work() as uow:
        with edit_working_copy(uow, PLAN) as copy:
            for item in items:
                copy.add(item)
        return queries.working_copy(uow, PLAN)


def record(product, values, **fields):
    with product.engine.unit_of_work() as uow:
        return record_values(uow.session, values, now=uow.now, **fields)


def writer_browser(product, position=WRITERS):
    return product.browser(product.holder(position).actor.id)


def newest_file(product):
    with product.engine.reading() as read:
        return f"/plans/{PLAN}/files/{max(read.session.scalars(select(PlanFile.id).filter_by(role='content')))}"


def assign_part(planner: Browser, part: str):
    """Give a part of the plan to an office, on the part's page."""
    return OpenForm(planner, f"{DESK}/{part}", containing="/assign").send(DUE)


def two(product: Product, part: str) -> tuple[Browser, Browser]:
    """Return a writer of the plan, and somebody of an office to which a part is given."""
    planner, office = (product.browser(product.holder(position).actor.id) for position in (WRITERS, AGRI))
    assert assign_part(planner, part).status_code == 303
    return planner, office

"""A working copy for tests of the workspace, and its forms as a browser without scripts sends them."""

from __future__ import annotations

from typing import Any

from lxml import html
from playwright.sync_api import Page, expect
from werkzeug.test import TestResponse

from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Block, Run
from tests.support.plans.drafting import LAMPANG
from tests.support.product import Product
from tests.support.web import Browser

WRITERS = "province_strategy@TH-52"
DESK = f"/plans/{LAMPANG}/content"


def add_content_object(product: Product, body: Body, parent: str | None = None) -> str:
    """Add an object; returns its uid."""
    with product.engine.unit_of_work() as uow:
        return commands.add(uow, LAMPANG, body, parent=parent).item.uid


def chapter(name: str, *texts: str) -> Section:
    """Return a chapter with these paragraphs."""
    return Section(name=name, blocks=tuple(Block(id=f"p{n}", runs=(Run(text=text),)) for n, text in enumerate(texts)))


def content_of(product: Product) -> Content:
    """Return the working copy."""
    with product.engine.unit_of_work() as uow:
        return queries.working_copy(uow, LAMPANG)


def texts_of(product: Product, uid: str) -> list[str]:
    """Return the paragraphs of a chapter."""
    return ["".join(run.text for run in block.runs) for block in content_of(product).items[uid].body.blocks]


def form_in(page: TestResponse, ending: str) -> dict[str, Any]:
    """Return the values of the first form whose URL ends in `ending`."""
    form = next(
        candidate for candidate in html.fromstring(page.text).forms if (candidate.action or "").endswith(ending)
    )
    return {name: value.removeprefix("\n") for name, value in form.form_values() if name != "csrf_token"}


def save_object_form(browser: Browser, uid: str, fields: dict[str, str]) -> TestResponse:
    """Open the page of an object, type into some fields, and save."""
    return browser.post(f"{DESK}/{uid}", form_in(browser.get(f"{DESK}/{uid}"), uid) | fields)


def type_after(page: Page, paragraph: int, text: str) -> None:
    """Type at the end of a paragraph in the editor."""
    page.locator("#blocks > *").nth(paragraph).click()
    page.keyboard.press("End")
    page.keyboard.type(text)


def save(page: Page, state: str = "บันทึกแล้ว") -> None:
    """Trigger autosave, and wait for the given status text."""
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")  # as on a look at another window
    expect(page.locator("[data-state]")).to_contain_text(state)

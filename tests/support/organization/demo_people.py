"""The IDs of the demo's people, and browsers that are signed in as them."""

from __future__ import annotations

from tests.support.product import Product
from tests.support.web import Browser

ADMIN = "demo-th-system-admin"
GOVERNOR = "demo-th52-governor"
DEPUTY = "demo-th52-deputy"
HEAD = "demo-th52-head"
AUDITOR = "demo-th-auditor"
PLANNER = "demo-th52-planner"


def switched_browser(product: Product, person: str) -> Browser:
    browser = Browser(product.app.test_client())
    assert browser.post("/demo/switch", {"person": person, "capacity": ""}).status_code == 303
    return browser


def browser_in_position(product: Product, position: str) -> Browser:
    return product.browser(product.holder(position).actor.id, position)


def browser_of(product, position):
    actor = product.holder(position).actor
    return product.browser(actor.id, actor.capacity)


def as_(product: Product, person: str) -> Browser:
    return product.browser(person)

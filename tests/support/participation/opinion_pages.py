"""A client that submits the forms of the opinion register without JavaScript."""

from __future__ import annotations

import lxml.html
from werkzeug.datastructures import MultiDict

from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS
from tests.support.product import Product

DESK = f"/plans/{LAMPANG}/opinions/1"


class OpinionRegisterClient:
    def __init__(self, product: Product, position: str = WRITERS) -> None:
        actor = product.holder(position).actor
        self.browser = product.browser(actor.id, actor.capacity)
        self.browser.post("/preferences/language", {"language": "en"})

    def status(self, path: str) -> int:
        return self.browser.get(DESK + path).status_code

    def open(self, path: str = "", **query):
        return _page(self.browser.get(DESK + path, query_string=query), 200)

    def send(self, page, to: str, status: int = 200, *, action: str = "", **typed):
        """Send the form of a page whose address ends in `to`, and return the page that follows."""
        form = next(
            candidate
            for candidate in page.forms
            if candidate.method == "POST" and candidate.action.partition("?")[0].endswith(to)
        )
        data = MultiDict(MultiDict(form.form_values()).to_dict(flat=False) | typed)
        return _page(self.browser.client.post(action or form.action, data=data, follow_redirects=True), status)


def _page(answer, status: int):
    assert answer.status_code == status
    return lxml.html.fromstring(answer.text)

"""Simulated users who submit only the fields that a page's forms offer, including hidden ones."""

from __future__ import annotations

import datetime as dt
import io
from collections.abc import Mapping

from lxml import html
from werkzeug.datastructures import MultiDict
from werkzeug.test import TestResponse

from saanphaen.engine import Task
from saanphaen.workflows.core.form_values import mapping, text
from tests.support.product import Product
from tests.support.web import Browser

Answers = Mapping[str, object]
Page = html.HtmlElement


def text_at_xpath(page: Page, path: str = "//main") -> str:
    """Return the text at an XPath as one line."""
    return " ".join(" ".join(part.text_content() for part in page.xpath(path)).split())


class FormUsers:
    """The users of an installation, each with a separate browser."""

    def __init__(self, product: Product, *, with_details: bool = True) -> None:
        self.product = product
        self._with_details = with_details
        self._browsers: dict[str, Browser] = {}

    def read(self, office: str, address: str) -> Page:
        """Open a page as the holder of a position."""
        browser = self._browser_for(office)
        answer = (browser if self._with_details else browser.client).get(address, follow_redirects=True)
        assert answer.status_code == 200, address
        return html.fromstring(answer.text)

    def find(self, key: str, element: str, about: str = "") -> Task:
        """Return an open task; of the national review the one that is about a unit's plan."""
        engine = self.product.engine
        engine.run_due()
        for task in engine.tasks(business_key=key, element_id=element):
            variables = engine.task(task.id).variables
            plans = variables.get("plans") if element != "screen" else [variables.get("plan")]
            if not about or about in [text(mapping(plan), "unit") for plan in plans or ()]:
                return task
        raise AssertionError(f"no {element!r} of {key} {about}, open are {self.product.open(key)}")

    def take(self, key: str, element: str, about: str = "") -> tuple[str, Page]:
        """Open a task, and return its position and its page."""
        task = self.find(key, element, about)
        office = task.candidate_groups[0]
        return office, self.read(office, f"/tasks/{task.id}")

    def do(self, key: str, element: str, outcome: str = "", *, about: str = "", **answers: object) -> Page:
        """Finish a task, and confirm what its page asks; returns the page as it was read before."""
        office, seen = self.take(key, element, about)
        if seen.xpath("//*[@name='v:missing_files_reason'][not(@type='hidden')]"):
            answers.setdefault("missing_files_reason", "เอกสารประกอบจะส่งตามไป")
        page = self.send(office, seen, "/complete", answers, outcome)
        if page.xpath("//*[@data-confirm]"):
            page = self.send(office, page, "/complete")
        assert "เลขอ้างอิง" in text_at_xpath(page, "//*[@id='messages']"), text_at_xpath(page, "//*[@data-error-summary]")
        return seen

    def send(self, office: str, page: Page, action: str, answers: Answers | None = None, outcome: str = "") -> Page:
        """Fill in and submit the form whose URL ends in `action`, and return the next page.

        A mapping fills the row with that heading, a date fills three fields, and a tuple of bytes and a name is a file.
        An option is selected by its code or by the start of its label.
        """
        form, data = _filled_form(page, action, answers or {})
        if outcome:
            pressed = form.xpath(".//*[@name='v:outcome'][@value=$code]", code=outcome)
            assert pressed, f"the page does not offer {outcome!r}"
            data["v:outcome"] = outcome
        answer = self._browser_for(office).client.post(form.get("action"), data=data, follow_redirects=True)
        assert answer.status_code < 500
        return html.fromstring(answer.text)

    def _browser_for(self, office: str) -> Browser:
        if office not in self._browsers:
            self._browsers[office] = self.product.browser(self.product.holder(office).actor.id, office)
        return self._browsers[office]


def send_drawn_form(browser: Browser, page: str | TestResponse, action: str, **answers: object) -> TestResponse:
    """Open a page, fill in its form as `FormUsers.send` does, and submit it. A field that it lacks fails the test."""
    response = browser.get(page) if isinstance(page, str) else page
    root = html.fromstring(response.text)
    for form in root.forms:
        form.set("action", form.get("action") or response.request.path)  # Without one, a form is sent to its page.
    form, data = _filled_form(root, action, answers)
    return browser.client.post(form.action, data=data)


def _filled_form(page: Page, action: str, answers: Answers) -> tuple[Page, MultiDict]:
    form = next((form for form in page.forms if form.get("action", "").endswith(action)), None)
    assert form is not None, f"No form's URL ends in {action}: {[form.get('action') for form in page.forms]}"
    files = {name: value for name, value in answers.items() if isinstance(value, tuple)}
    fill(form, {name: value for name, value in answers.items() if name not in files})
    data = MultiDict(form.form_values())
    for name, (content, filename) in files.items():
        assert form.inputs[name].type == "file"
        data.add(name, (io.BytesIO(content), filename))
    return form, data


def fill(part: Page, answers: Answers) -> None:
    """Enter answers in the fields of a form, as `FormUsers.send` describes."""
    for name, value in answers.items():
        if isinstance(value, Mapping):
            (row,) = part.xpath(".//fieldset[@data-list-row][contains(legend, $name)]", name=name)
            fill(row, value)
        elif isinstance(value, dt.date):
            fill(part, {f"{name}:day": value.day, f"{name}:month": value.month, f"{name}:year": value.year + 543})
        elif radios := part.xpath(".//*[@type='radio'][@name=$name]", name=f"v:{name}"):
            for radio in radios:
                radio.checked = radio.get("value") == str(value).lower()
        else:
            inputs = part.xpath(".//*[@name][not(starts-with(@name, 'version:'))]")
            (field,) = [control for control in inputs if f":{control.get('name')}".endswith((f":{name}", f".{name}"))]
            _set_field_value(field, value)


def _set_field_value(field: Page, value: object) -> None:
    if field.get("type") == "checkbox":
        field.checked = bool(value)
    elif field.tag == "select":
        choice = str(value)
        codes = [option.get("value") for option in field if option.get("value") == choice]
        field.value = (codes or [option.get("value") for option in field if option.text_content().startswith(choice)])[
            0
        ]
    else:
        field.value = str(value)

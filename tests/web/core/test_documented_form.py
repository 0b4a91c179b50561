"""The form example of the recipe for new pages runs as it is printed."""

import datetime as dt

from flask import request
from flask_babel import gettext

from tests.support.environment.manual import python_examples
from web.core.forms import page_forms


def test_the_example_form_returns_the_selected_person(drafting):
    (example,) = python_examples("docs/recipes/add-a-page.md")
    posted = {"v:person": "demo-th52-planner", "v:start:day": "1", "v:start:month": "10", "v:start:year": "2568"}
    browser = drafting.browser("demo-th52-planner")
    with browser.client:
        browser.get("/")
        cookie = {"Cookie": request.headers["Cookie"]}

    with (
        drafting.app.test_request_context(method="POST", data=posted, headers=cookie),
        drafting.engine.reading() as read,
    ):
        names = {**vars(page_forms), "read": read, "request": request, "_": gettext}
        exec(example, names)

    assert not names["bound"].errors
    assert names["bound"].values == {"person": "demo-th52-planner", "start": dt.date(2025, 10, 1)}

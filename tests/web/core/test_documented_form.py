"""The example of the recipe for forms runs as it is printed."""

import datetime as dt

from flask import request
from flask_babel import lazy_gettext

from saanphaen.web.core import record_forms
from tests.support.environment.manual import python_examples


def test_the_example_form_returns_the_selected_person(drafting):
    (example,) = python_examples("docs/recipes/add-a-form.md")
    posted = {"person": "demo-th52-planner", "start:day": "1", "start:month": "10", "start:year": "2568"}
    browser = drafting.browser("demo-th52-planner")
    with browser.client:
        browser.get("/")
        cookie = {"Cookie": request.headers["Cookie"]}
    names = {**vars(record_forms), "_l": lazy_gettext}
    exec(example, names)

    with drafting.app.test_request_context(method="POST", data=posted, headers=cookie):
        form = names["AppointmentForm"]()
        assert form.validate()

    assert form.values == {"person": "demo-th52-planner", "start": dt.date(2025, 10, 1), "note": ""}

"""A pytest plugin that borrows the set-up of page tests, and sends each form that they save again.

`pytest -p tests.support.pages.resending_plugin TESTS` prints a line for each form that those tests save.
"""

from __future__ import annotations

import json
from pathlib import Path
from unittest.mock import patch

import pytest
from werkzeug.test import Client

from saanphaen.web.core.record_forms import FilterForm, Form
from tests.support.pages.changed_answers import changed_answers
from tests.support.pages.repeated_sending import SentForm, committed_writes, faults_of_changes, faults_of_repeat

TABLE = Path(__file__).parents[2] / "web/core/record_forms/tests_that_save_forms.txt"
_FORM_TYPES = ("application/x-www-form-urlencoded", "multipart/form-data")
_results = {}


def read_table():
    """Return the ID of the test that saves each form, by the form's name."""
    lines = TABLE.read_text("utf-8").splitlines()
    return dict(line.split(maxsplit=1) for line in lines if line and not line.startswith("#"))


def name_of(form_class):
    """Return a form's name in the table, such as `plans.seals.forms.RegisterForm`."""
    return f"{form_class.__module__.removeprefix('saanphaen.web.')}.{form_class.__name__}"


def pytest_addoption(parser):
    parser.addoption(
        "--resent-forms", type=Path, help="write the results here, and end each test at its last listed form"
    )


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    """Watch the forms that the test's clients send."""
    listed = {name for name, test in read_table().items() if test == item.nodeid}
    is_listed_run = item.config.getoption("resent_forms")
    send = Client.run_wsgi_app

    def send_and_repeat(client, environ, buffered=False):
        if not _is_form(environ):
            return send(client, environ, buffered)
        sent = SentForm(client, environ, statements)
        first = sent.send_first(send)
        for name, form in _saved_forms(first).items():
            if name not in _results and (name in listed or not is_listed_run):
                _results[name] = {"test": item.nodeid} | _send_again(sent, first, form)
        if is_listed_run and listed <= _results.keys():
            pytest.skip("Its forms were sent again.")
        return first.response.response, first.response.status, first.response.headers

    with committed_writes() as statements, patch.object(Client, "run_wsgi_app", send_and_repeat):
        return (yield)


def pytest_terminal_summary(terminalreporter, config):
    if path := config.getoption("resent_forms"):
        path.write_text(json.dumps(_results), "utf-8")
    for name, result in sorted(_results.items()):
        terminalreporter.write_line(" ".join([name, result["test"], *result["faults"]]))


def _is_form(environ):
    is_post = environ["REQUEST_METHOD"] == "POST" and environ.get("CONTENT_TYPE", "").startswith(_FORM_TYPES)
    return is_post and "HTTP_HX_REQUEST" not in environ


def _saved_forms(outcome):
    if not outcome.writes or outcome.response.status_code >= 400:
        return {}
    return {name_of(type(form)): form for form in outcome.forms if _was_submitted(form)}


def _was_submitted(form):
    if isinstance(form, Form):
        return form.is_submitted and not isinstance(form, FilterForm)
    return type(form).__module__.startswith("saanphaen.web.public.")


def _send_again(sent, first, form):
    changes = changed_answers(form, sent.values, sent.files)[:1]
    faults = [*faults_of_repeat(sent, first), *faults_of_changes(sent, changes)]
    return {"changed": [change.name for change in changes], "faults": faults}

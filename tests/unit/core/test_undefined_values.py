"""A template that reads a missing value fails in tests. In an installation it renders, and the place is logged."""

import subprocess
import sys

import pytest
from flask import render_template
from jinja2 import DictLoader, StrictUndefined

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.runtime.application import configured_application
from saanphaen.web.core.runtime.undefined_values import STRICT_TEMPLATES_VARIABLE
from tests.support.environment.captured_logs import capture_logs

SETTINGS = Settings(database_url="sqlite://", secret_key="k" * 40)


def test_the_applications_of_tests_and_of_their_child_processes_are_strict():
    program = "from saanphaen.web.core.runtime.undefined_values import undefined_class as c; print(c().__name__)"
    child = subprocess.run([sys.executable, "-c", program], env={}, capture_output=True, text=True, check=True)

    assert configured_application(SETTINGS).jinja_env.undefined is StrictUndefined
    assert child.stdout == "StrictUndefined\n"


@pytest.mark.parametrize(
    ("use", "shown"),
    [
        ("{{ people[typed] }}", ""),
        ("{{ 'yes' if people[typed] else 'no' }}", "no"),
        ("{{ people[typed]|join }}", ""),
        ("{{ people[typed]|length }}", "0"),
        ("{{ people[typed] != 1 }}", "True"),
        ("{{ typed in people[typed] }}", "False"),
        ("{{ people[typed] in people }}", "False"),
    ],
)
def test_an_installation_renders_the_page_and_logs_the_line_once_without_the_key(use, shown, monkeypatch, request):
    monkeypatch.delenv(STRICT_TEMPLATES_VARIABLE)
    app, name = configured_application(SETTINGS), request.node.name
    app.jinja_loader = DictLoader({name: "{{ absent|default('-') }}\n" + use})

    with app.test_request_context(), capture_logs() as logged:
        pages = [render_template(name, people={}, typed="สมชาย ใจดี") for _time in range(2)]

    assert pages == [f"-\n{shown}"] * 2
    assert logged == [{"event": "template_value_undefined", "log_level": "warning", "template": name, "line": 2}]
